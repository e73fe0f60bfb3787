using Synod.SeededBugs;

namespace Synod.Simulation.Tests;

/// <summary>Restores and promotions under faults.</summary>
public class SetbacksTests
{
    private static readonly RunOptions First = new(1, SimulationKind.Setbacks);

    [Fact]
    public void The_first_seeds_find_nothing() => Seeds.AssertFindNothing(First, last: 3);

    [Fact]
    public void The_same_seed_is_the_same_run() =>
        Assert.Equal(Simulation.Run(First).Transcript.Hash, Simulation.Run(First).Transcript.Hash);

    [Fact]
    [Trait("Tier", "Thorough")]
    public Task More_seeds_find_nothing() => Seeds.AssertFindNothingAsync(SimulationKind.Setbacks, 4, 100);

    [Theory]
    [Trait("Tier", "Long")]
    [InlineData("backup-copies-half-a-closing")]
    [InlineData("cursor-compares-only-sizes")]
    [InlineData("service-writes-before-it-asks")]
    public void A_seeded_bug_is_caught(string name) => Assert.NotNull(BuggyCampaign.Run(BugCatalog.Find(name)).CaughtBy);
}
