using Synod.SeededBugs;

namespace Synod.Simulation.Tests;

/// <summary>Credits that expire, under faults.</summary>
public class GrantsTests
{
    [Fact]
    public void The_first_seed_finds_nothing_and_repeats_itself() => Assert.Equal(
        Seeds.AssertFindNothing(new RunOptions(1, SimulationKind.Grants), 1),
        Seeds.AssertFindNothing(new RunOptions(1, SimulationKind.Grants), 1));

    [Fact]
    [Trait("Tier", "Thorough")]
    public Task More_seeds_find_nothing() => Seeds.AssertFindNothingAsync(SimulationKind.Grants, 2, 300);
}
