namespace Synod.SeededBugs;

/// <summary>Debit limits and freezes.</summary>
internal static class LimitBugs
{
    public static IReadOnlyList<SeededBug> All { get; } =
    [
        Of(
            "void-keeps-the-limit-used", "A cancelled authorization uses up the day's limit.",
            new("Synod.Ledger.LimitCounter", "UInt128.Min(change.Fall, inherited)", "UInt128.Zero")),
        Of(
            "leg-passes-the-limit", "A spender passes a limit by letting another shard decide the payment.",
            new("Synod.Ledger.HoldRules", "entry.Id, FundsRules.IsPassedBy(entry))", "entry.Id, true)")),
        Of(
            "estimate-uses-up-the-warning", "A budget warns of an estimate that is then released, and not of the money that is spent.",
            new("Synod.Ledger.WarningRules", "before[i].Posted, after[i].Posted", "before[i].Used, after[i].Used")),
        Of(
            "freeze-stays-on-its-shard", "A frozen account's scheduled payment leaves, because another shard decides it.",
            new("Synod.Engine.LedgerShards", "change.Status is null ||", "change.Revision is not null ||")) with
        {
            Checker = Checkers.RulesHold,
        },
    ];

    private static SeededBug Of(string name, string harm, SourceEdit edit) => new()
    {
        Name = name,
        Checker = Checkers.ChainAudits,
        MaxSeeds = 20,
        Kind = SimulationKind.Cards,
        Harm = harm,
        Edits = [edit],
    };
}
