using Synod.SeededBugs;

namespace Synod.Simulation.Tests;

/// <summary>Whole silos, which must heal after their faults.</summary>
public class SilosTests
{
    [Fact]
    public void The_first_seed_finds_nothing_and_repeats_itself() => Assert.Equal(
        Seeds.AssertFindNothing(new RunOptions(1, SimulationKind.Silos), 1),
        Seeds.AssertFindNothing(new RunOptions(1, SimulationKind.Silos), 1));

    [Fact]
    [Trait("Tier", "Thorough")]
    public Task More_seeds_find_nothing() => Seeds.AssertFindNothingAsync(SimulationKind.Silos, 2, 200);
}
