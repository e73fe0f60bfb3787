using Synod.SeededBugs;

namespace Synod.Simulation.Tests;

/// <summary>Three machines under faults: first starts, a replicated value, and disks that are lost or put back.</summary>
public class NodeTests
{
    [Fact]
    public void The_first_seeds_find_nothing() => Seeds.AssertFindNothing(new RunOptions(1, SimulationKind.Machines), last: 10);

    [Fact]
    [Trait("Tier", "Thorough")]
    public Task More_seeds_find_nothing() => Seeds.AssertFindNothingAsync(SimulationKind.Machines, 11, 1_000);

    [Fact]
    [Trait("Tier", "Thorough")]
    public void The_same_seed_is_the_same_run() => Assert.All(Enumerable.Range(1, Effort.Of(3, 20)), seed =>
    {
        var options = new RunOptions((ulong)seed, SimulationKind.Machines);

        Assert.Equal(Simulation.Run(options).Transcript.Hash, Simulation.Run(options).Transcript.Hash);
    });
}
