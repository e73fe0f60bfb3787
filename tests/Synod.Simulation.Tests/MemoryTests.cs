using Synod.SeededBugs;

namespace Synod.Simulation.Tests;

/// <summary>Shards that run out of memory lose no acknowledged payment, book no id twice, and return.</summary>
public class MemoryTests
{
    [Fact]
    public void The_first_seeds_run_out_of_memory_at_every_point_and_find_nothing()
    {
        var runs = Enumerable.Range(1, 3).Select(seed => Simulation.Run(new RunOptions((ulong)seed, SimulationKind.Memory))).ToArray();

        Assert.All(runs, run => Assert.Null(run.Failure));
        Assert.Equal(Enum.GetValues<AllocationPoint>(), runs.SelectMany(run => run.Shortages.Keys).Distinct().Order());
    }

    [Fact]
    [Trait("Tier", "Thorough")]
    public Task More_seeds_find_nothing() => Seeds.AssertFindNothingAsync(SimulationKind.Memory, 4, 300);
}
