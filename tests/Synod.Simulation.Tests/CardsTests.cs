using Synod.SeededBugs;

namespace Synod.Simulation.Tests;

/// <summary>Replacements of reservations, under faults.</summary>
public class CardsTests
{
    [Fact]
    public void The_first_seed_finds_nothing_and_repeats_itself() => Assert.Equal(
        Seeds.AssertFindNothing(new RunOptions(1, SimulationKind.Cards), 1),
        Seeds.AssertFindNothing(new RunOptions(1, SimulationKind.Cards), 1));

    [Fact]
    [Trait("Tier", "Thorough")]
    public Task More_seeds_find_nothing() => Seeds.AssertFindNothingAsync(SimulationKind.Cards, 2, 300);
}
