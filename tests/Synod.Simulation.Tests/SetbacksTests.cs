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

    [Fact]
    [Trait("Tier", "Thorough")]
    public void Restores_to_random_moments_pass_the_checkers()
    {
        for (var (options, total) = (First, 0); total < Effort.Of(5, 200); options = options with { Seed = options.Seed + 1 })
        {
            var (rewinds, failure) = Simulation.RunBackInTime(options);
            Assert.True(failure is null, $"Seed {options.Seed}: {failure}");
            total += rewinds;
        }
    }

    [Theory]
    [Trait("Tier", "Long")]
    [InlineData("backup-copies-half-a-closing")]
    [InlineData("cursor-compares-only-sizes")]
    [InlineData("service-writes-before-it-asks")]
    public void A_seeded_bug_is_caught(string name) => Assert.NotNull(BuggyCampaign.Run(BugCatalog.Find(name)).CaughtBy);
}
