using Synod.SeededBugs;

namespace Synod.Simulation.Tests;

/// <summary>Tests the checkers with a sample of the seeded bugs. <c>.ci/run --soak</c> hunts all of them.</summary>
public class SeededBugTests
{
    // Each costs a compilation, so most simulations have one, which an early seed catches.
    [Theory]
    [Trait("Tier", "Long")]
    [InlineData("lower-ballot-accepted")]
    [InlineData("commits-before-the-decision-is-durable")]
    [InlineData("member-votes-after-the-last-block")]
    [InlineData("purge-removes-votes")]
    [InlineData("demoted-silo-accuses")]
    [InlineData("follower-takes-a-block-early")]
    [InlineData("witness-counts-twice")]
    [InlineData("ended-reservation-replaced")]
    [InlineData("estimate-uses-up-the-warning")]
    [InlineData("revocation-skipped")]
    [InlineData("equal-texts-both-win")]
    [InlineData("cursor-compares-only-sizes")]
    [InlineData("base-moves-before-settling")]
    [InlineData("journal-cut-by-position")]
    [InlineData("sleep-round-throws-once")]
    [InlineData("cut-off-silo-keeps-its-timers")]
    [InlineData("new-leader-skips-the-repair")]
    [InlineData("repeated-frame-executed")]
    public void A_mistake_is_caught(string name) => Assert.NotNull(BuggyCampaign.Run(BugCatalog.Find(name)).CaughtBy);

    [Fact]
    [Trait("Tier", "Long")]
    public void Code_without_a_bug_is_not_caught() => Assert.All(
        Enumerable.Range(1, Effort.Of(1, 50)), seed => Assert.Null(BuggyCampaign.CheckerOfTwo((ulong)seed, (int)SimulationKind.Ledger)));
}
