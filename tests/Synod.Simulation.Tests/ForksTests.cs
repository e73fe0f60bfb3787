using Synod.SeededBugs;

namespace Synod.Simulation.Tests;

/// <summary>Forked servers and their witnesses, under faults.</summary>
public class ForksTests
{
    private static readonly RunOptions First = new(1) { IsOfWitnesses = true };

    [Fact]
    public void The_first_seeds_find_nothing() => Seeds.AssertFindNothing(First, last: 3);

    [Fact]
    public void The_same_seed_is_the_same_run() =>
        Assert.Equal(Simulation.Run(First).Transcript.Hash, Simulation.Run(First).Transcript.Hash);

    [Fact]
    [Trait("Tier", "Thorough")]
    public Task The_rest_of_a_hundred_seeds_find_nothing() => Seeds.AssertFindNothingAsync(4, 100, "--witnesses");

    [Theory]
    [Trait("Tier", "Thorough")]
    [InlineData("witness-counts-twice")]
    [InlineData("follower-cosigns-before-it-has-the-block")]
    public void A_seeded_bug_is_caught(string name) => Assert.NotNull(BuggyCampaign.Run(BugCatalog.Find(name)).CaughtBy);
}
