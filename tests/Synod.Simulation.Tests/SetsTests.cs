using Synod.SeededBugs;

namespace Synod.Simulation.Tests;

/// <summary>Acceptors that change under faults: those of a ledger, and those of three machines.</summary>
public class SetsTests
{
    [Theory]
    [InlineData(SimulationKind.Sets, 2)]
    [InlineData(SimulationKind.MachineSets, 1)]
    public void The_first_seeds_find_nothing(SimulationKind kind, int last) =>
        Seeds.AssertFindNothing(new RunOptions(1, kind), last);

    [Theory]
    [Trait("Tier", "Thorough")]
    [InlineData(SimulationKind.Sets, 3, 250)]
    [InlineData(SimulationKind.MachineSets, 2, 100)]
    public Task More_seeds_find_nothing(SimulationKind kind, int first, int last) => Seeds.AssertFindNothingAsync(kind, first, last);

    [Fact]
    [Trait("Tier", "Thorough")]
    public void The_same_seed_is_the_same_run() => Assert.All(Enumerable.Range(1, Effort.Of(2, 12)), seed =>
    {
        var options = new RunOptions((ulong)seed, seed % 3 == 2 ? SimulationKind.MachineSets : SimulationKind.Sets);

        Assert.Equal(Simulation.Run(options).Transcript.Hash, Simulation.Run(options).Transcript.Hash);
    });
}
