using Synod.SeededBugs;

namespace Synod.Simulation.Tests;

/// <summary>A follower under faults, of two sources of which one is a fork of the other.</summary>
public class FollowersTests
{
    [Fact]
    public void The_first_seeds_find_nothing() =>
        Seeds.AssertFindNothing(new RunOptions(1, SimulationKind.Followers), last: Effort.Of(1, 3));

    [Fact]
    [Trait("Tier", "Thorough")]
    public Task More_seeds_find_nothing() => Seeds.AssertFindNothingAsync(SimulationKind.Followers, 4, 50);

    [Fact]
    [Trait("Tier", "Thorough")]
    public void The_same_seed_is_the_same_run() => Assert.All(Enumerable.Range(1, Effort.Of(1, 5)), seed =>
    {
        var options = new RunOptions((ulong)seed, SimulationKind.Followers);

        Assert.Equal(Simulation.Run(options).Transcript.Hash, Simulation.Run(options).Transcript.Hash);
    });
}
