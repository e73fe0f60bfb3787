using static Synod.SeededBugs.Checkers;

namespace Synod.SeededBugs;

/// <summary>What accountants ask for: dates, changes of accounts, refunds and captures in part, formulas, proofs, and the clock.</summary>
internal static class BookkeepingBugs
{
    private const string Decider = "Synod.Ledger.CommandDecider";
    private const string Clock = "Synod.Engine.ShardClock";

    public static IReadOnlyList<SeededBug> All { get; } =
    [
        new()
        {
            Name = "refund-counted-against-the-last-one",
            Checker = BooksBalance,
            MaxSeeds = 500,
            Harm = "A refund in part counts the one before it, and none of those before that.",
            Edits = [new("Synod.Ledger.Refund", "new Amount(before.Value + now.Value)", "now")],
        },
        new()
        {
            Name = "posted-refund-released-too",
            Checker = ChainAudits,
            MaxSeeds = 300,
            Harm = "The end of a reserved refund makes all of it refundable again, also the part that it posted.",
            Edits = [new("Synod.Ledger.Refund", "new Amount(now.Value - posted.Value)", "now")],
        },
        new()
        {
            Name = "voided-refund-counts-on",
            Checker = ChainAudits,
            MaxSeeds = 300,
            Harm = "A sale counts as refunded by a reservation that was voided or has expired.",
            Edits = [new(Decider, "original = AfterEndedRefunds(original);", "_ = AfterEndedRefunds(original);")],
        },
        new()
        {
            Name = "mark-drops-earlier-marks",
            Checker = AcknowledgedOnce,
            MaxSeeds = 300,
            Harm = "A change of metadata starts from the pairs that the transaction was made with, and loses those of earlier changes.",
            Edits = [new(Decider, "change.ResultOn(known.NewestMetadata,", "change.ResultOn(known.Metadata,")],
        },
        new()
        {
            Name = "mark-outlives-an-erasure",
            Checker = VotesNeverGoBack,
            MaxSeeds = 500,
            Harm = "A change of metadata during its erasure copies the pairs into a version that the erasure does not know of.",
            Edits = [new("Synod.Engine.ShardEraser", "entry < end", "entry < end && erased.Count == 0")],
        },
        new()
        {
            Name = "formula-rounds-up",
            Checker = Linearizable,
            MaxSeeds = 500,
            Harm = "A computed amount is rounded up, to more than the share.",
            Edits =
            [
                new(
                    "Synod.Ledger.Formula",
                    "* formula.Share / formula.Parts;",
                    "* formula.Share / formula.Parts + (formula.Parts > 1 ? 1 : 0);"),
            ],
        },
        new()
        {
            Name = "change-of-an-older-revision",
            Checker = Linearizable,
            MaxSeeds = 500,
            Harm = "An account is changed by a client that has not read the newest revision.",
            Edits = [new(Decider, "account.Revision - (change.Revision ?? account.Revision);", "0;")],
        },
        new()
        {
            Name = "balance-stated-before-its-block",
            Checker = BooksBalance,
            MaxSeeds = 1_000,
            Harm = "A balance that is written down lacks what its own block has posted before it.",
            Edits =
            [
                new(
                    "Synod.Ledger.BlockOverlay",
                    "public Account Existing(",
                    "public ShardState Below => state;\npublic Account Existing("),
                new(
                    Decider,
                    "overlay.Accounts.TryGet(state.Id, out var account)",
                    "overlay.Below.TryGetAccount(state.Id, out var account)"),
            ],
        },
        new()
        {
            Name = "correction-lost-in-a-merge",
            Checker = PastAddsUp,
            MaxSeeds = 1_000,
            Harm = "Of two transfers that one late posting takes from an account, the past gets the second only.",
            Edits = [new("Synod.Engine.CorrectedPast", "(debits + amount.Value, credits)", "(amount.Value, credits)")],
        },
        new()
        {
            Name = "clock-followed-at-every-step",
            Checker = HoldsEndInTime,
            MaxSeeds = 200,
            Harm = "A clock that jumps ahead for a moment ends reservations for good.",
            Edits = [new(Clock, "if (ahead <= Tolerance)", "if (ahead > TimeSpan.Zero)")],
        },
        new()
        {
            Name = "time-waits-for-the-clock",
            Checker = HoldsEndInTime,
            MaxSeeds = 200,
            Harm = "A shard's time stands still while the machine's clock is behind, and so do its reservations.",
            Edits = [new(Clock, "_time + (passed * 0.9)", "_time")],
        },
        new()
        {
            Name = "expiry-awaited-by-the-wall-clock",
            Checker = HoldsEndInTime,
            MaxSeeds = 200,
            Harm = "A shard asks the machine's clock how long a reservation lasts, and sleeps for too long if that is behind.",
            Edits =
            [
                new(
                    "Synod.Engine.PaxosRole",
                    "expiry.ToDateTimeOffset() - now.ToDateTimeOffset();",
                    "expiry.ToDateTimeOffset() - _ports.Time.GetUtcNow();"),
            ],
        },
    ];
}
