using Synod.SeededBugs;

namespace Synod.Simulation.Tests;

/// <summary>Restores and promotions under faults.</summary>
public class SetbacksTests
{
    private static readonly RunOptions First = new(1, SimulationKind.Setbacks);

    [Fact]
    public void The_first_seed_finds_nothing_and_repeats_itself() =>
        Assert.Equal(Seeds.AssertFindNothing(First, 1), Seeds.AssertFindNothing(First, 1));

    [Fact]
    [Trait("Tier", "Thorough")]
    public Task More_seeds_find_nothing() => Seeds.AssertFindNothingAsync(SimulationKind.Setbacks, 2, 100);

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
}
