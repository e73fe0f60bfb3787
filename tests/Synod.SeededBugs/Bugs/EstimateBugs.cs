using static Synod.SeededBugs.GrantBugs;

namespace Synod.SeededBugs;

/// <summary>Synod.Ledger: reservations that hold only an amount, and the expired grants that are kept for them.</summary>
internal static class EstimateBugs
{
    private const string Estimates = "Synod.Ledger.EstimateRules";
    private const string Keeps = "Synod.Ledger.KeepRules";

    public static IReadOnlyList<SeededBug> All { get; } =
    [
        Of(
            "estimate-makes-the-pack-pay", "The post of an estimate takes permanent money, while the allowance lapses.",
            new SourceEdit($"{Estimates}.Draw", "while (rest > 0 &&", "while (rest == UInt128.MaxValue &&")),
        Of(
            "expired-grant-keeps-nothing", "A grant lapses although open reservations need it, so their posts overdraw.",
            new SourceEdit($"{Keeps}.KeepOf", "!due.IsUsable ||", "due.IsUsable ||")),
        Of(
            "payment-uncovers-an-estimate", "A payment takes the grant that a reservation needs, so its post overdraws.",
            new SourceEdit(Estimates, "|= after.UncoveredOf(estimated) >", "|= isEstimate && after.UncoveredOf(estimated) >")),
    ];
}
