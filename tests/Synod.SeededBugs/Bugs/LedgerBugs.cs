using static Synod.SeededBugs.Checkers;

namespace Synod.SeededBugs;

/// <summary>Synod.Ledger: execution, and what a draft leaves behind.</summary>
/// <remarks>
/// Not here: posting a reservation that is due to expire. The request makes it expire first, and the rule for ending a reservation refuses
/// it too.
/// </remarks>
internal static class LedgerBugs
{
    private const string Decider = "Synod.Ledger.CommandDecider";
    private const string Accounts = "Synod.Ledger.AccountOverlay";
    private const string BlockDraft = "Synod.Ledger.BlockDraft";
    private const string Staged = "Synod.Ledger.StagedAccount";
    private const string State = "Synod.Ledger.ShardState";
    private const string Terms = "Synod.Ledger.AccountTerms";

    public static IReadOnlyList<SeededBug> All { get; } =
    [
        new()
        {
            Name = "refund-counted-against-the-whole",
            Checker = BooksBalance,
            MaxSeeds = 300,
            Harm = "A refund in part does not count what was refunded before it.",
            Edits = [new(Decider, "Refund.Next(posted, original.RefundedAmounts,", "Refund.Next(posted, null,")],
        },
        new()
        {
            Name = "frozen-account-pays",
            Checker = BooksBalance,
            MaxSeeds = 300,
            Harm = "What is posted in columns does not ask whether an account is frozen.",
            Edits =
            [
                new(
                    "Synod.Ledger.AccountOverlay",
                    "Terms: { Status: AccountStatus.Open } terms }",
                    "Terms: { Status: not AccountStatus.Closed } terms }"),
            ],
        },
        new()
        {
            Name = "repeat-executed-again",
            Checker = BooksBalance,
            MaxSeeds = 100,
            Harm = "A transaction's id is looked for in the block in hand only, so a repeat in a later block moves the amounts again.",
            Edits =
            [
                new(
                    Decider,
                    "if (overlay.Find(submit.Id, history) is { } known)",
                    "if (overlay.Find(submit.Id, History.Empty) is { } known)"),
            ],
        },
        new()
        {
            Name = "reversed-in-a-later-block-too",
            Checker = Linearizable,
            MaxSeeds = 300,
            Harm = "That a transaction is reversed already is looked for in the block in hand only.",
            Edits =
            [
                new(
                    Decider,
                    "if (original.ReversedBy is { } other)",
                    "if (overlay.FindReversal(reverse.Reverses) is { Entry.Id: var other })"),
            ],
        },
        new()
        {
            Name = "draft-writes-through",
            Checker = NoCrash,
            MaxSeeds = 20,
            Harm = "A draft changes the accounts as it goes, and when another block wins nobody undoes it.",
            Edits =
            [
                new(
                    Accounts,
                    "return new AccountTotals(draft.Id, draft.Place, totals);",
                    "accounts.Set(draft.Place, totals);\nreturn new AccountTotals(draft.Id, draft.Place, totals);"),
                new(
                    Accounts,
                    "return new[] { Commit(ref _drafts[row], row, default) };",
                    "accounts.Add(id, terms, openedAt, default);\nreturn new[] { Commit(ref _drafts[row], row, default) };"),
            ],
        },
        new()
        {
            Name = "block-before-overlooked",
            Checker = ChainAudits,
            MaxSeeds = 100,
            Harm = "A block that is executed while the one before it is decided does not see what that one does to accounts.",
            Edits = [new(Accounts, "_before?.FindRow(place) ?? -1", "-1")],
        },
        new()
        {
            Name = "dropped-block-kept-in-the-tree",
            Checker = NoCrash,
            MaxSeeds = 200,
            Harm = "A draft's entries go into the tree of the state itself, and stay there when another block wins.",
            Edits = [new(BlockDraft, "Frontier = _state.Frontier.Clone();", "Frontier = _state.Frontier;")],
        },
        new()
        {
            Name = "block-time-by-the-local-clock",
            Checker = ChainAudits,
            MaxSeeds = 20,
            Harm = "A block bears its leader's clock, which may be behind that of the leader before.",
            Edits =
            [
                new(
                    State,
                    "return new BlockDraft(this, HeadTimestamp.Next(clock), proposer);",
                    "return new BlockDraft(this, clock, proposer);"),
            ],
        },
        new()
        {
            Name = "part-posted-whole-credited",
            Checker = ChainAudits,
            MaxSeeds = 100,
            Harm = "The end of a reservation credits all that was reserved, however little was posted.",
            Edits = [new(Staged, "Staged.CreditsPosted.Value + posted.Value", "Staged.CreditsPosted.Value + reserved.Value")],
        },
        new()
        {
            Name = "reservation-holds-nothing",
            Checker = BooksBalance,
            MaxSeeds = 100,
            Harm = "What an account has reserved does not count against its overdraft, and is spent twice.",
            Edits =
            [
                new(
                    Terms,
                    "? Allow(totals.DebitsPosted.Value + totals.DebitsPending.Value + held, totals.CreditsPosted.Value)",
                    "? Allow(totals.DebitsPosted.Value + held, totals.CreditsPosted.Value)"),
            ],
        },
    ];
}
