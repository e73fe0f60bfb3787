using Synod.SeededBugs;

namespace Synod.Simulation.Tests;

/// <summary>A ledger that is deleted under faults.</summary>
public class DeletionTests
{
    [Fact]
    public void The_first_seeds_find_nothing_and_repeat_themselves() => Assert.Equal(
        Seeds.AssertFindNothing(new RunOptions(1, SimulationKind.Deletion), 2),
        Seeds.AssertFindNothing(new RunOptions(1, SimulationKind.Deletion), 2));

    [Fact]
    [Trait("Tier", "Thorough")]
    public Task More_seeds_find_nothing() => Seeds.AssertFindNothingAsync(SimulationKind.Deletion, 3, 500);
}
