using Synod.SeededBugs;

namespace Synod.Simulation.Tests;

/// <summary>Single payments that share their steps, under faults.</summary>
public class GatheringTests
{
    [Fact]
    public void The_first_seeds_gather_payments_under_faults_and_find_nothing()
    {
        var runs = Enumerable.Range(1, 3).Select(seed => Simulation.Run(new RunOptions((ulong)seed, SimulationKind.Gathering))).ToArray();

        Assert.All(runs, run => Assert.Null(run.Failure));
        Assert.InRange(runs.Sum(run => run.Gathered), 10, long.MaxValue);
    }

    [Fact]
    [Trait("Tier", "Thorough")]
    public Task More_seeds_find_nothing() => Seeds.AssertFindNothingAsync(SimulationKind.Gathering, 4, 300);
}
