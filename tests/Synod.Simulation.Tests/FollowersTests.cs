using Synod.SeededBugs;

namespace Synod.Simulation.Tests;

/// <summary>A follower under faults, of two sources of which one is a fork of the other.</summary>
public class FollowersTests
{
    [Fact]
    public void Fifty_seeds_find_nothing()
    {
        using var said = new StringWriter();
        var campaign = new Campaign(said) { First = new RunOptions(1) { IsOfFollowers = true }, Runs = 50, IsQuiet = true };

        Assert.True(campaign.Run(), said.ToString());
    }

    [Fact]
    public void The_same_seed_is_the_same_run() => Assert.All(Enumerable.Range(1, 5), seed =>
    {
        var options = new RunOptions((ulong)seed) { IsOfFollowers = true };

        Assert.Equal(Simulation.Run(options).Transcript.Hash, Simulation.Run(options).Transcript.Hash);
    });

    [Theory]
    [InlineData("follower-takes-a-block-early")]
    [InlineData("follower-misses-an-erasure")]
    public void A_seeded_bug_is_caught(string name) => Assert.NotNull(BuggyCampaign.Run(BugCatalog.Find(name)).CaughtBy);
}
