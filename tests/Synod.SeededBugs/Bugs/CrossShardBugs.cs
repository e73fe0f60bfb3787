using static Synod.SeededBugs.Checkers;

namespace Synod.SeededBugs;

/// <summary>Transactions across shards: votes, decisions, holds, and queries about them (docs/internals/cross-shard.md).</summary>
internal static class CrossShardBugs
{
    private const string Transaction = "Synod.Engine.CrossShardTransaction";
    private const string Resolver = "Synod.Engine.LegResolver";
    private const string Keeper = "Synod.Engine.HoldExpiry";
    private const string Across = "Synod.Engine.CrossShardLedger";
    private const string LedgerShards = "Synod.Engine.LedgerShards";
    private const string Past = "Synod.Engine.ReadPast";
    private const string Decisions = "Synod.Engine.DecisionReader";
    private const string CommandDecider = "Synod.Ledger.CommandDecider";
    private const string Legs = "Synod.Ledger.Legs";
    private const string Snapshot = "Synod.Ledger.SnapshotCodec";

    public static IReadOnlyList<SeededBug> All { get; } =
    [
        new()
        {
            Name = "decides-without-all-votes",
            Checker = ChainAudits,
            MaxSeeds = 200,
            Harm = "A participant that refuses counts as one that has nothing against it, if another has agreed.",
            Edits =
            [
                new(Transaction, "if (refused < 0)", "if (refused < 0 || _votes.Count > 0)"),
                new(Transaction, "if (_votes.Count < _participants.Count)", "if (_votes.Count == 0)"),
                new(
                    Legs,
                    "participants.Count > 0 && participants.SequenceEqual(agreement.Votes.Select(v => v.Shard))",
                    "participants.Count > 0"),
            ],
        },
        new()
        {
            Name = "commits-before-the-decision-is-durable",
            Checker = ChainAudits,
            MaxSeeds = 100,
            Harm = "The participants are told to commit while the home is still asked to decide.",
            Edits =
            [
                new(
                    Transaction,
                    "var votes = new ValueList<LegVote>([.. _votes.Select(v => new LegVote(v.Key, v.Value))]);",
                    "var votes = new ValueList<LegVote>([.. _votes.Select(v => new LegVote(v.Key, v.Value))]);\n"
                    + "ledger.InBackground(() => FollowAsync(new CommandResult.Done(default, false)));"),
            ],
        },
        new()
        {
            Name = "leg-counts-from-its-own-time",
            Checker = ChainAudits,
            MaxSeeds = 100,
            Harm = "A leg that is settled late counts from when it was held, and not from the date of its decision.",
            Edits = [new(Resolver, "EffectiveAt = decision.EffectiveAt,", "EffectiveAt = hold.Since,")],
        },
        new()
        {
            Name = "formula-that-asks-nobody",
            Checker = Linearizable,
            MaxSeeds = 1_000,
            Harm = "An amount is computed without what another shard has decided already.",
            Edits =
            [
                new(
                    "Synod.Ledger.CommandDecider",
                    "HasFrom(overlay.Accounts.FindNumber(id), checkedBefore)",
                    "HasFrom(overlay.Accounts.FindNumber(id), checkedBefore | ulong.MaxValue)"),
            ],
        },
        new()
        {
            Name = "last-part-of-a-reservation-only",
            Checker = BooksBalance,
            MaxSeeds = 200,
            Harm = "A home tells of the newest part of a reservation, and of none before it.",
            Edits =
            [
                new(Decisions, "at = entry.Additions?.Capture?.Previous;", "at = null;"),
                new(Decisions, " { Previous = capture.Previous }", ""),
            ],
        },
        new()
        {
            Name = "closing-that-one-shard-forgets",
            Checker = BooksBalance,
            MaxSeeds = 200,
            Harm = "The books are closed on all shards but the first.",
            Edits = [new(LedgerShards, "shards.Select(async shard", "shards.Skip(shards.Count > 1 ? 1 : 0).Select(async shard")],
        },
        new()
        {
            Name = "late-posting-into-closed-books",
            Checker = BooksBalance,
            MaxSeeds = 200,
            Harm = "A transaction is dated into a period whose books are closed.",
            Edits = [new("Synod.Ledger.DateRules", "date < Closing.Before ?", "date < default(Timestamp) ?")],
        },
        new()
        {
            Name = "past-without-what-is-held",
            Checker = PastAddsUp,
            MaxSeeds = 1_000,
            Harm = "Balances at a date are read although a leg of that time is decided and not written down.",
            Edits =
            [
                new(
                    Past,
                    "ReconcileAsync(group.Key, [.. group], cancellationToken)",
                    "ReconcileAsync(group.Key, [], cancellationToken)"),
            ],
        },
        new()
        {
            Name = "past-that-is-still-present",
            Checker = PastAddsUp,
            MaxSeeds = 500,
            Harm = "A shard is asked for balances at a date that it has not reached, and decides something of that time afterwards.",
            Edits = [new(Past, ".ReachAsync(Past.Before, cancellationToken)", ".ReachAsync(default, cancellationToken)")],
        },
        new()
        {
            Name = "late-posting-counts-twice",
            Checker = PastAddsUp,
            MaxSeeds = 200,
            Harm = "What was posted late is added at its date, and not taken back at its recording.",
            Edits =
            [
                new(
                    "Synod.Engine.CorrectedPast",
                    "_corrections.Add(posted with { At = new(recordedAt, posted.At.Index), IsTakenBack = true });",
                    ""),
            ],
        },
        new()
        {
            Name = "vote-forgotten-by-the-snapshot",
            Checker = NoCrash,
            MaxSeeds = 300,
            Harm = "A participant's snapshot leaves its holds out, and after a start it knows nothing of its votes.",
            Edits =
            [
                new(Snapshot, "WriteHolds(ref writer, state.Holds);", "WriteHolds(ref writer, []);"),
            ],
        },
        new()
        {
            Name = "decided-for-after-decided-against",
            Checker = ChainAudits,
            MaxSeeds = 200,
            Harm = "The home does not look whether it has aborted the attempt that it is asked to decide for.",
            Edits =
            [
                new(
                    CommandDecider,
                    "if (overlay.FindAbort(entry.Id, history) is { } aborted && agreement.Attempt <= aborted.Attempt)",
                    "if (overlay.FindAbort(entry.Id, history) is { } aborted && agreement.Attempt < 0)"),
                new(
                    "Synod.Ledger.TransactionRules",
                    "if (entry.Agreement is { } agreement && agreement.Attempt <= (",
                    "if (entry.Agreement is { } agreement && -agreement.Attempt > ("),
            ],
        },
        new()
        {
            Name = "hold-leaked",
            Checker = Progress,
            MaxSeeds = 300,
            Harm = "Nobody looks after what a lost process has left held.",
            Edits = [new(Keeper, "_watched[h.Position].IsDue()", "_watched[h.Position].IsDue() && h.Attempt < 0")],
        },
        new()
        {
            Name = "read-that-asks-nobody",
            Checker = Linearizable,
            MaxSeeds = 500,
            Harm = "A strong read of an account with holds does not ask their homes, and misses what was acknowledged.",
            Edits = [new(Across, "seen.GroupBy(legs => legs.Shard)", "seen.Take(0).GroupBy(legs => legs.Shard)")],
        },
        new()
        {
            Name = "mark-that-outlives-its-reservation",
            Checker = Linearizable,
            MaxSeeds = 1_000,
            Harm = "A strong read counts a marked leg as pending, although its home has posted or voided the transaction.",
            Edits = [new("Synod.Engine.ListReservationChanges", "AffectsRead: changed.Any(IsRead)", "AffectsRead: false")],
        },
        new()
        {
            Name = "refused-for-what-was-paid-in",
            Checker = Linearizable,
            MaxSeeds = 1_000,
            Harm = "That the money is not there is said although a hold that would bring it is decided already.",
            Edits = [new(LedgerShards, "await RetryAsync(shard, command, submitOptions, refused),", "refused,")],
        },

        // Needs a process that leads the participant, has missed the home's newest block, and asks before the hold's outcome is recorded.
        // Only an earlier workload has caught it, once.
        new()
        {
            Name = "decision-of-yesterday",
            Checker = Linearizable,
            MaxSeeds = 1_000,
            IsBlindSpot = true,
            Harm = "A home says what it has decided without making sure that it still leads.",
            Edits = [new("Synod.Engine.FindDecisions", "await shard.ConfirmAsync(cancellationToken);", "await Task.CompletedTask;")],
        },
        new()
        {
            Name = "repeat-commits-its-own-hold",
            Checker = BooksBalance,
            MaxSeeds = 1_000,
            Harm = "Whoever hears that the transaction was decided before commits the hold that he has made, which may be another one.",
            Edits = [new(Transaction, "if (decided.IsRepeat ||", "if ((decided.IsRepeat && decided.Place.Height == 0) ||")],
        },
        new()
        {
            Name = "money-held-twice-over",
            Checker = BooksBalance,
            MaxSeeds = 200,
            Harm = "What is held of an account does not count against its funds.",
            Edits = [new("Synod.Ledger.StagedAccount", "lost: Against(_held), released: 0", "lost: 0, released: 0")],
        },
    ];
}
