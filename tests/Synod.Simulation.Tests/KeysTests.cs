using Synod.SeededBugs;

namespace Synod.Simulation.Tests;

/// <summary>The key log under faults: the move, racing writers, erasures and changes of the acceptors.</summary>
public class KeysTests
{
    [Fact]
    public void The_first_seeds_find_nothing() => Seeds.AssertFindNothing(new RunOptions(1, SimulationKind.Keys), last: 5);

    [Fact]
    [Trait("Tier", "Thorough")]
    public Task More_seeds_find_nothing() => Seeds.AssertFindNothingAsync(SimulationKind.Keys, 6, 1_000);
}
