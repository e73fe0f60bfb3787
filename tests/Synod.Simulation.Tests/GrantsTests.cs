using Synod.SeededBugs;

namespace Synod.Simulation.Tests;

/// <summary>Credits that expire, under faults.</summary>
public class GrantsTests
{
    [Fact]
    public void The_first_seeds_find_nothing_and_repeat_themselves() => Assert.Equal(
        Seeds.AssertFindNothing(new RunOptions(1, SimulationKind.Grants), 2),
        Seeds.AssertFindNothing(new RunOptions(1, SimulationKind.Grants), 2));

    [Fact]
    [Trait("Tier", "Thorough")]
    public Task More_seeds_find_nothing() => Seeds.AssertFindNothingAsync(SimulationKind.Grants, 3, 300);

    [Theory]
    [Trait("Tier", "Long")]
    [InlineData("due-grant-drawn-in-a-backlog")]
    [InlineData("snapshot-forgets-held-draws")]
    public void A_seeded_bug_is_caught(string name) => Assert.NotNull(BuggyCampaign.Run(BugCatalog.Find(name)).CaughtBy);
}
