using Synod.SeededBugs;

namespace Synod.Simulation.Tests;

/// <summary>Acceptors that change under faults: those of a ledger, and those of three machines.</summary>
public class SetsTests
{
    [Theory]
    [InlineData(SimulationKind.Sets, 4)]
    [InlineData(SimulationKind.MachineSets, 2)]
    public void The_first_seeds_find_nothing(SimulationKind kind, int last) =>
        Seeds.AssertFindNothing(new RunOptions(1, kind), last);

    [Theory]
    [Trait("Tier", "Thorough")]
    [InlineData(SimulationKind.Sets, 5, 250)]
    [InlineData(SimulationKind.MachineSets, 3, 100)]
    public Task More_seeds_find_nothing(SimulationKind kind, int first, int last) => Seeds.AssertFindNothingAsync(kind, first, last);

    [Fact]
    [Trait("Tier", "Thorough")]
    public void The_same_seed_is_the_same_run() => Assert.All(Enumerable.Range(1, Effort.Of(3, 12)), seed =>
    {
        var options = new RunOptions((ulong)seed, seed % 3 == 0 ? SimulationKind.MachineSets : SimulationKind.Sets);

        Assert.Equal(Simulation.Run(options).Transcript.Hash, Simulation.Run(options).Transcript.Hash);
    });

    [Theory]
    [Trait("Tier", "Long")]
    [InlineData("base-moves-before-settling")]
    [InlineData("settled-when-all-have-it")]
    public void A_seeded_bug_is_caught(string name) => Assert.NotNull(BuggyCampaign.Run(BugCatalog.Find(name)).CaughtBy);
}
