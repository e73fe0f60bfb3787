namespace Synod.SeededBugs;

/// <summary>Synod.Ledger: replacements and settlements of reservations.</summary>
internal static class CardBugs
{
    private const string Decider = "Synod.Ledger.CommandDecider";

    public static IReadOnlyList<SeededBug> All { get; } =
    [
        Of(
            "ended-reservation-replaced", "Two workers raise one reservation, and both amounts are reserved.",
            new(Decider, "return NotOpen(replaced);", "return DecideNew(submit, agreement, estimates);")),
        Of(
            "replacement-counts-as-a-void", "A cancellation of a replaced reservation succeeds, and the money stays reserved.",
            new(Decider, "PendingVoided { ReplacedBy: null }", "PendingVoided")),
        Of(
            "captured-amount-reserved-again", "A raise overlooks a capture, and the order costs that amount twice.",
            new(Decider, "RefusalOfRemaining(reservation, submit.IfRemaining)", "RefusalOfRemaining(reservation, null)")),
        Of(
            "final-bill-overlooks-a-capture", "A bill without ifRemaining charges a capture a second time.",
            new(Decider, "submit.IfRemaining is null && reservation.LastCapture is not null", "reservation.LastCapture == 0")),
        Of(
            "settlement-overlooks-a-capture", "A capture between a settlement's read and its post is charged on top of the price.",
            new(Decider, "RefusalOfRemaining(reservation, post.IfRemaining)", "RefusalOfRemaining(reservation, null)")),
        Of(
            "repeated-void-lets-a-second-bill-pass", "Two workers void one reservation, and each bills it in its atomic batch.",
            new("Synod.Engine.AtomicBatchRule", "repeated.Index < firstIndex", "repeated.Index > firstIndex")),
    ];

    private static SeededBug Of(string name, string harm, SourceEdit edit) => new()
    {
        Name = name,
        Checker = Checkers.BooksBalance,
        MaxSeeds = 20,
        Kind = SimulationKind.Cards,
        Harm = harm,
        Edits = [edit],
    };
}
