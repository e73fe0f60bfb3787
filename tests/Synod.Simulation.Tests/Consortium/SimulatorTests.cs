using Synod.Consensus.Simulation;
using Synod.SeededBugs;
using Xunit.Abstractions;

namespace Synod.Server.Consortium.Tests;

/// <summary>The protocol's simulator in a small size, and the bugs that it has to catch.</summary>
public class SimulatorTests(ITestOutputHelper output)
{
    private const string Rules = "Synod.Consensus.SlotMember";
    private const int MaxSeeds = 1_000;

    private static readonly SeededBug[] Bugs =
    [
        Bug("quorum-of-2f", Referee.OneBlockASlot, "Synod.Consensus.Committee", "(2 * MaxFaulty) + 1", "2 * MaxFaulty"),
        Bug(
            "vote-made-anew", Referee.NoHonestMemberConvicted, Rules, "in said)",
            "in said.Where(say => say.Ballot.Kind != VoteKind.Vote))"),
        Bug(
            "finals-not-loaded", Referee.NoHonestMemberConvicted, Rules, "in said)",
            "in said.Where(say => say.Ballot.Kind != VoteKind.Final))"),
        Bug("skip-after-final", Referee.NoHonestMemberConvicted, Rules, "{ Votes: null, HasFinal: false, HasSkipped", "{ HasSkipped"),
        Bug("skip-names-no-vote", Referee.OneBlockASlot, Rules, "round, state.OwnVote, []", "round, BlockId.None, []"),
        Bug("all-but-one-decide", Referee.OneBlockASlot, Rules, "? committee.Members :", "? committee.Members - 1 :"),
        Bug(
            "finals-of-several-rounds", Referee.DecisionsCountedAnew, Rules, "var alike = round.Ballots.FindAll(",
            "var alike = (ballot.Kind != VoteKind.Final ? round.Ballots : [.. _rounds.Values.SelectMany(one => one.Ballots)]).FindAll("),
        Bug(
            "decision-counted-ballot-by-ballot", Referee.Progress, Rules, "Decision ??= ballots;",
            "foreach (var one in ballots) { Receive(one); }"),
        Bug(
            "round-left-out-of-a-pass", Referee.LaterVotesAgree, "Synod.Consensus.RoundCertificate",
            "!demands && round > 0 :", "false :"),
        Bug("read-ignores-votes", Referee.FreshReads, Rules, "round.OwnVote != BlockId.None)", "false)"),
    ];

    private static readonly SeededBug[] BugsOfExecution =
    [
        Bug(
            "new-block-without-earlier-ids", "each id once", "Synod.Ledger.MemberBlocks",
            "Execute(draft, order, history));", "Execute(draft, order, History.Empty));"),
        Bug(
            "owner-of-debit-not-compared", "no debit without its owner's order", "Synod.Ledger.MemberRules",
            "Own(\"debited account\", transfer.Debit.AsSpan()) ?? ", ""),
    ];

    public static IEnumerable<SeededBug> AllBugs => Bugs.Concat(BugsOfExecution);

    public static TheoryData<string> Names => [.. Bugs.Take(Effort.Of(1, Bugs.Length)).Select(bug => bug.Name)];

    public static TheoryData<string> NamesOfExecution => [.. BugsOfExecution.Take(Effort.Of(1, int.MaxValue)).Select(bug => bug.Name)];

    [Fact]
    public void Up_to_f_faulty_members_break_nothing_in_the_first_seeds() => AssertNothingBreaks(first: 1, last: 10);

    [Fact]
    [Trait("Tier", "Thorough")]
    public void Up_to_f_faulty_members_break_nothing() => AssertNothingBreaks(first: 11, last: Effort.Of(100, MaxSeeds));

    [Fact]
    [Trait("Tier", "Thorough")]
    public void One_faulty_member_more_makes_two_chains_and_the_signatures_convict()
    {
        var campaign = Campaign.Run(Enumerable.Range(1, Effort.Of(30, 300)), hasTooManyFaulty: true);

        Assert.True(campaign is { Failures.Count: 0, Forks: > 0 }, campaign.ToString());
    }

    [Theory]
    [Trait("Tier", "Thorough")]
    [MemberData(nameof(Names))]
    public void A_seeded_bug_of_the_protocol_is_caught(string name)
    {
        var bug = Bugs.Single(bug => bug.Name == name);

        var seed = new BuggyWorld(bug).Call(
            "Synod.Simulation", typeof(Campaign).FullName!, nameof(Campaign.FirstSeed), bug.Checker, bug.MaxSeeds);

        Assert.InRange((int)seed!, 1, MaxSeeds);
        output.WriteLine($"Caught by seed {seed}.");
    }

    [Theory]
    [Trait("Tier", "Long")]
    [MemberData(nameof(NamesOfExecution))]
    public void A_seeded_bug_of_the_execution_is_caught(string name)
    {
        var bug = BugsOfExecution.Single(bug => bug.Name == name);

        Assert.Equal(
            bug.Checker,
            new BuggyWorld(bug).Call(
                "Synod.Simulation.Tests", typeof(FaultyMemberTests).FullName!, nameof(FaultyMemberTests.FindBrokenRule)));
    }

    private static void AssertNothingBreaks(int first, int last)
    {
        var campaign = Campaign.Run(Enumerable.Range(first, last - first + 1), hasTooManyFaulty: false);

        Assert.True(campaign is { Failures.Count: 0, Accusations: > 0 }, campaign.ToString());
    }

    private static SeededBug Bug(string name, string checker, string place, string original, string replacement) =>
        new()
        {
            Name = name,
            Checker = checker,
            MaxSeeds = MaxSeeds,
            Harm = $"It breaks: {checker}.",
            Edits = [new(place, original, replacement)],
        };
}
