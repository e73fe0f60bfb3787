using Synod.SeededBugs;

namespace Synod.Simulation.Tests;

/// <summary>Ledgers that sleep under faults.</summary>
public class SleepTests
{
    [Fact]
    public void The_first_seeds_find_nothing_and_repeat_themselves() => Assert.Equal(
        Seeds.AssertFindNothing(new RunOptions(1, SimulationKind.Sleep), 2),
        Seeds.AssertFindNothing(new RunOptions(1, SimulationKind.Sleep), 2));

    [Fact]
    [Trait("Tier", "Thorough")]
    public Task More_seeds_find_nothing() => Seeds.AssertFindNothingAsync(SimulationKind.Sleep, 3, 1_000);
}
