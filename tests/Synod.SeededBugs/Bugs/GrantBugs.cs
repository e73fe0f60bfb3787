namespace Synod.SeededBugs;

/// <summary>Synod.Ledger: credits that expire.</summary>
internal static class GrantBugs
{
    private const string Draft = "Synod.Ledger.BlockDraft";
    private const string Rules = "Synod.Ledger.GrantRules";
    private const string Decider = "Synod.Ledger.CommandDecider.UndoGrantChanges";

    // Lets a lapse move another amount than the grant's rest.
    private static readonly SourceEdit LapseMovesItsTransfer = new(
        $"{Rules}.StageLapse", "Amount.Zero, grant.Left)", "Amount.Zero, lapse.Transfers[0].Amount)");

    public static IReadOnlyList<SeededBug> All { get; } =
    [
        Of(
            "due-grant-drawn-in-a-backlog", "A payment draws from an expired grant whose lapse still waits.",
            new(Draft, "&& TryLapseFor(command, history)", ""),
            new(Rules, "Grants.FirstDueOf(transfer.Debit, Time)", "Grants.FirstDueOf(transfer.Debit, default)")),
        Of(
            "leg-passes-over-grants", "A payer on another shard pays with permanent money, while its allowance lapses.",
            new SourceEdit("Synod.Ledger.CommandDecider", "!prepare.IsReversal &&", "prepare.Attempt < 0 &&")),
        Of(
            "lapse-stops-at-the-balance", "A grant pays off its holder's debt, because only the balance lapses.",
            LapseMovesItsTransfer,
            new(
                Rules, "[new(holder, due.Giver, due.Left)]",
                """
                [new(holder, due.Giver, new Amount((UInt128)System.Numerics.BigInteger.Clamp(
                    block.Existing(holder).Totals.Balance(NormalSide.Credit), 1, due.Left.Value)))]
                """)),
        Of(
            "lapse-takes-reserved-credit", "A lapse also takes the credit that a pending transaction holds.",
            LapseMovesItsTransfer,
            new(Rules, "[new(holder, due.Giver, due.Left)]", "[new(holder, due.Giver, new(due.Left.Value + due.Reserved.Value))]")),
        Of(
            "late-release-becomes-permanent", "Credit that is released after its expiry stays as permanent money, and the auditor agrees.",
            new("Synod.Ledger.KeepRules", "ReturnLate(keep.Amount - amount, date)", "ReturnLate(0, date)"),
            new("Synod.Ledger.AuditBooks.ReleaseSurplus", "Return(holder, kept.Grant.Draw(0, (UInt128)surplus), reserved: -1, date)",
                "Move(holder, kept.Grant.Draw(0, (UInt128)surplus), left: 0, reserved: -1)")),
        Of(
            "late-refund-becomes-permanent", "Credit that is refunded after its expiry stays as permanent money.",
            new SourceEdit(
                Decider, "from < to", "from < to && (change.Kind == GrantChangeKind.Given || entry.Timestamp < change.ExpiresAt)")),
        Of(
            "giver-draws", "A grant is paid from a grant, and its lapse turns that credit into permanent money.",
            new SourceEdit(Rules, "&& permanent < transfer.Amount.Value", "&& permanent > transfer.Amount.Value")),
        Of(
            "grant-pays-for-a-reversal", "The reversal of a top-up counts grants among the account's funds.",
            new SourceEdit(Rules, "|= permanent > 0", "|= permanent > 0 && entry?.Original is null")),
        Of(
            "lapse-overflows-the-holder", "A holder's debits leave no room for the lapses of its grants.",
            new SourceEdit(Rules, "!account.FitsDebit(left)", "!account.FitsDebit(Amount.Zero)")),
        Of(
            "lapse-overflows-the-giver", "A giver's credits leave no room for the lapses of its grants.",
            new SourceEdit(Rules, "!account.FitsCredit(given)", "!account.FitsCredit(Amount.Zero)")),
        Of(
            "giver-closed", "An account is closed although a lapse may still credit it.",
            new SourceEdit($"{Rules}.RefusalOfClosing", "Grants.GivenBy(id) > 0", "Grants.GivenBy(id) == UInt128.MaxValue")),
        Of(
            "refund-to-a-closed-giver", "A refund brings back a grant whose giver is closed.",
            new SourceEdit(Rules, "giver.Status == AccountStatus.Closed", "giver.Status == AccountStatus.Frozen")),
        Of(
            "latest-grant-drawn-first", "A payment draws from the grant that expires last.",
            new SourceEdit(
                $"{Rules}.Draw", "Grants.StagedOf(transfer.Debit).Next",
                "Grants.StagedOf(transfer.Debit).Where(one => !one.Left.IsZero).MaxBy(one => one.ExpiresAt)")),
        Of(
            "first-draw-refunded-first", "A partial refund returns the first draw before the last one.",
            new SourceEdit(Decider, "var change in byTransfer[i]", "var change in byTransfer[i].Reverse()")),
        Of(
            "posting-skips-the-draw", "A plain payment in columns takes the fast path, and draws nothing.",
            new SourceEdit($"{Draft}.InvolvesGrants", "MayDraw(transfer.Debit) ||", "")),
        Of(
            "step-skips-the-draw", "A plain payment to another shard is decided from its bytes, and draws nothing.",
            new SourceEdit(Draft, "|| DebitsGrants(steps.Transactions, number)", "")),
        Of(
            "snapshot-forgets-kept-grants", "After a restart, a pending transaction posts without the grants that were kept for it.",
            new("Synod.Ledger.SnapshotCodec", "WriteKeep(ref writer, grant.Keep)", "WriteKeep(ref writer, null)"),
            new("Synod.Ledger.SnapshotCodec", "|| !AreDrawsReserved(state)", "")),
        Of(
            "second-expiry-dropped", "Only a transaction's first grant expires, and the others are permanent money.",
            new SourceEdit("Synod.Ledger.SubmitTransaction", ".Select(GiftOf)", ".Take(1).Select(GiftOf)")) with
        {
            Checker = Checkers.CreditExpires,
        },
        Of(
            "lapse-waits-for-a-call", "An idle shard does not wake for the expiry of a grant.",
            new SourceEdit("Synod.Ledger.GrantBook", "_byExpiry.Count == 0 ? null : _byExpiry.Min.Expiry", "null")) with
        {
            Checker = Checkers.CreditExpires,
        },
    ];

    /// <summary>A bug that the simulation of grants must catch, by default with its book of grants.</summary>
    public static SeededBug Of(string name, string harm, params SourceEdit[] edits) => new()
    {
        Name = name,
        Checker = Checkers.GrantsAddUp,
        MaxSeeds = 300,
        Kind = SimulationKind.Grants,
        Harm = harm,
        Edits = edits,
    };
}
