using Synod.SeededBugs;

namespace Synod.Simulation.Tests;

/// <summary>Forked servers and their witnesses, under faults.</summary>
public class ForksTests
{
    private static readonly RunOptions First = new(1, SimulationKind.Witnesses);

    [Fact]
    public void The_first_seeds_find_nothing() => Seeds.AssertFindNothing(First, last: 3);

    [Fact]
    public void The_same_seed_is_the_same_run() =>
        Assert.Equal(Simulation.Run(First).Transcript.Hash, Simulation.Run(First).Transcript.Hash);

    [Fact]
    [Trait("Tier", "Thorough")]
    public Task More_seeds_find_nothing() => Seeds.AssertFindNothingAsync(SimulationKind.Witnesses, 4, 100);
}
