using static Synod.SeededBugs.GrantBugs;

namespace Synod.SeededBugs;

/// <summary>Synod.Ledger: changes of a grant's expiry, charges and debts.</summary>
internal static class ChangedGrantBugs
{
    private const string Rules = "Synod.Ledger.GrantRules";
    private const string Grants = "Synod.Ledger.GrantOverlay";
    private const string Decider = "Synod.Ledger.CommandDecider";

    public static IReadOnlyList<SeededBug> All { get; } =
    [
        Of(
            "refund-ignores-the-note", "A refund brings back a spent grant with its original expiry.",
            new SourceEdit(
                $"{Rules}.Return", "Grants.Find(holder, change)", "Grants.StagedOf(holder).Find(Grant.Of(change)) ?? Grant.Of(change)")),
        Of(
            "note-ends-with-its-grant", "An ended grant loses its note, so a refund revives it until its original expiry.",
            new SourceEdit("Synod.Ledger.GrantNote", "time < LatestExpiry", "time < ExpiresAt")),
        Of(
            "expired-grant-charged", "A chargeback takes permanent money for an amount that has lapsed.",
            new SourceEdit($"{Rules}.StageReversal", "grant.ExpiresAt <= Time", "grant.ExpiresAt <= Time && !mayCharge")),
        Of(
            "spent-grant-gets-no-note", "A change of a spent grant is recorded, and has no effect.",
            new SourceEdit($"{Grants}.StageExpiry", "var note =", "if (grant.IsSpent) { return; } var note =")),
        Of(
            "expired-grant-extended", "A late change revives a grant that has expired.",
            new(Decider, "present > Time && present != expiry", "present != expiry"),
            new(Decider, "areAllExpired && expiry > Time", "areAllExpired && moved.Count == 0"),
            new($"{Rules}.StageExpiry", "grant.ExpiresAt <= Time ||", "")),
        Of(
            "order-ignores-a-change", "Payments draw from grants in the order of their original expiries.",
            new SourceEdit(
                $"{Rules}.Draw", "Grants.StagedOf(transfer.Debit).Next",
                "Grants.StagedOf(transfer.Debit).Where(one => !one.Left.IsZero).MinBy(one => one.OriginalExpiry)")),
        Of(
            "charge-forgotten", "A chargeback keeps no charge, so a later refund refills the grant and leaves the debt.",
            new SourceEdit(
                $"{Rules}.StageReversal", "Grants.ChargeOf(transfer.Debit, grant) + (transfer.Amount.Value - taken)", "UInt128.Zero")),
        Of(
            "charge-repaid-twice", "A return leaves the charge as it was, so the next one also becomes permanent money.",
            new SourceEdit($"{Rules}.Return", "charge - repaid", "charge")),
        Of(
            "charge-never-repaid", "A return refills a charged grant, and the holder keeps the debt.",
            new SourceEdit($"{Rules}.Return", "UInt128.Min(amount, charge)", "UInt128.Zero")),
        Of(
            "any-draw-skips-the-funds-check", "A payment that grants cover only in part passes the overdraft.",
            new SourceEdit("Synod.Ledger.StagedAccount", "Draws && !TakesPermanentMoney", "Draws")),
        Of(
            "charge-needs-no-flag", "A plain reversal charges the used part of a grant, whatever the overdraft.",
            new SourceEdit($"{Rules}.StageTransfer", "FundsRules.IsPassedBy(entry)", "true")),
        Of(
            "snapshot-forgets-notes", "After a restart, charges and the expiries of spent grants are lost.",
            new SourceEdit("Synod.Ledger.StateCopy", "[.. state.GrantBook.Notes.CountingAt(Head.Timestamp)]", "[]")) with
        {
            Checker = Checkers.ChainAudits,
        },
        Of(
            "change-sets-no-alarm", "A shortened grant is not scheduled, so an idle shard does not wake for it.",
            new SourceEdit(
                $"{Grants}.StageExpiry", "Stage(holder, grant.ExpiringAt(expiry), default);",
                "Stage(holder, grant.ExpiringAt(expiry), default); _entry.Rescheduled.RemoveAll(due => due.Expiry == expiry);")) with
        {
            Checker = Checkers.CreditExpires,
        },
    ];
}
