using Synod.SeededBugs;

namespace Synod.Simulation.Tests;

/// <summary>The rule that demotes silos, under faults.</summary>
public class FailoverTests
{
    [Fact]
    public void The_first_seeds_find_nothing() => Seeds.AssertFindNothing(new RunOptions(1, SimulationKind.Failover), last: 10);

    [Fact]
    [Trait("Tier", "Thorough")]
    public Task More_seeds_find_nothing() => Seeds.AssertFindNothingAsync(SimulationKind.Failover, 11, 200);

    [Fact]
    [Trait("Tier", "Thorough")]
    public Task Many_silos_find_nothing() => Seeds.AssertFindNothingAsync(SimulationKind.ManySilos, 1, 40);

    // The hashes are from the FailoverRule of 1.6, for the seeds from 1 on. After a change of the simulation, take them from that again.
    [Theory]
    [InlineData(2, false, "dc07c694f918decd 88e9086cfeafdc98 4a2f2e57d5123687")]
    [InlineData(3, false, "8f3163927aded646 3fb3e74fb478386e 5a69f406e9b35ae8")]
    [InlineData(4, false, "fbc0a8fe48d1649f 83db2e243ed9b510 bd5006434a9364d3")]
    [InlineData(5, false, "e09794fd90647900 0ddd36122814cbc4 04c567e6941936da")]
    [InlineData(9, true, "9ea4f4b6bda4528f")]
    public void The_heartbeats_and_lists_are_those_of_1_6(int silos, bool isBesideOlder, string hashes) => Assert.All(
        hashes.Split(' '), (hash, index) => Assert.Equal(hash, FailoverSimulation.Trace((ulong)index + 1, silos, isBesideOlder)));
}
