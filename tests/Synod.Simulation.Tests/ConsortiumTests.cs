using Synod.SeededBugs;

namespace Synod.Simulation.Tests;

/// <summary>Whole members that change their list under faults.</summary>
public class ConsortiumTests
{
    private static readonly RunOptions First = new(1, SimulationKind.Consortium);

    [Fact]
    public void The_first_seeds_find_nothing_and_are_the_same_each_time() =>
        Assert.Equal(Seeds.AssertFindNothing(First, last: 2), Seeds.AssertFindNothing(First, last: 2));

    [Fact]
    [Trait("Tier", "Thorough")]
    public Task More_seeds_find_nothing() => Seeds.AssertFindNothingAsync(SimulationKind.Consortium, 3, 60);
}
