using Microsoft.EntityFrameworkCore;

namespace Synod.EntityFrameworkCore;

/// <summary>The decisions of the protocol (docs/internals/entity-framework.md), without I/O.</summary>
internal static class PaymentRules
{
    /// <summary>An error message if a command must not be saved; otherwise null.</summary>
    public static string? ProblemOf(LedgerName ledger, Command command)
    {
        if (ledger == default)
        {
            return "The ledger name is missing.";
        }

        if (command is not (SubmitTransaction or ReverseTransaction or PostPending or CapturePending or VoidPending))
        {
            return $"A context saves transactions, refunds, posts, captures and voids. Send {command.GetType().Name} with ISynodClient.";
        }

        var (kind, id) = Effect.Of(command);
        return kind == EffectKind.Created && (StepIds.IsReserved(id) || PaymentIds.IsAttempt(id.Value))
            ? $"Only Synod gives ids such as '{id}'. Begin the id with a part of your own."
            : CommandSyntax.Problem(command);
    }

    /// <summary>An error message if no reservation can guarantee a payment; otherwise null.</summary>
    public static string? WhyNotReservable(SubmitTransaction payment)
    {
        var kind = payment switch
        {
            { Expiries: not null } => "A grant",
            { Formulas: not null, Total: null } => "A transaction with a formula",
            { Replaces: not null } => "A replacement",
            { EffectiveAt: not null } => "A transaction with an effective date",
            _ => null,
        };
        return kind is null ? null : $"{kind} cannot be reserved. Save it with SubmitAfterCommit instead of Pay.";
    }

    /// <summary>The reservation of a payment. It has no metadata, which an erasure of the payment would miss.</summary>
    public static SubmitTransaction ReservationOf(SubmitTransaction payment, TransactionId attempt) => payment with
    {
        Id = attempt,
        Pending = new PendingTerms(Timing.ReservationTimeout),
        Metadata = Metadata.None,
    };

    /// <summary>Dates the rows of a save after the due rows that they depend on, whose times may be from another clock.</summary>
    /// <param name="rows">The rows of the save, oldest first. They keep that order.</param>
    public static void OrderAfter(List<PaymentRow> predecessors, List<PaymentRow> rows)
    {
        var latest = predecessors.Max(row => (long?)row.CreatedAt) ?? 0;
        foreach (var row in rows)
        {
            latest = Math.Max(row.CreatedAt, latest + 1);
            row.CreatedAt = latest;
        }
    }

    /// <summary>True if a reservation is not needed, given the state of the committed row that has its attempt.</summary>
    /// <remarks>A row that is done keeps a reservation which a restore of the ledger has brought back, until it is repeated.</remarks>
    public static bool MayVoid(PaymentState state) => state is PaymentState.Abandoned or PaymentState.Dismissed;

    /// <summary>True if the ledger has decided against a command. A wrong key, an overload or a proxy's error is no decision.</summary>
    public static bool IsFinal(SynodProblemException refusal) => refusal
        is { Status: 400 or 404 or 409 or 410 or 413 or 422, Problem.Code: not ("" or ProblemCodes.UpgradeIncomplete) }
        or { Problem.Code: ProblemCodes.NotYours };

    /// <summary>True if the refusal says that a pending transaction has ended without being posted.</summary>
    public static bool IsReleased(Problem refusal) =>
        refusal.Code is ProblemCodes.AlreadyVoided or ProblemCodes.AlreadyExpired or ProblemCodes.AlreadyReplaced;

    /// <summary>True if the refusal of a replacement says that staff or the timeout have changed the reservation.</summary>
    public static bool WasEndedByOthers(Problem refusal) => IsReleased(refusal) || refusal.Code == ProblemCodes.RemainingChanged;

    /// <summary>True if the refusal says that the ledger is purged, or does not exist.</summary>
    public static bool IsLedgerGone(Problem refusal) => refusal.Code is ProblemCodes.LedgerNotFound or ProblemCodes.LedgerDeleted;

    /// <summary>Returns an exception that says better why a save has failed; null if the failure says it best.</summary>
    /// <param name="unsaved">The rows of the save.</param>
    /// <param name="stored">The rows that the table now has under their ids and attempts.</param>
    /// <param name="isInTransaction">True if the table may show inserts of the failed save itself, which are not committed.</param>
    public static Exception? Explain(Exception failure, List<PaymentRow> unsaved, List<PaymentRow> stored, bool isInTransaction)
    {
        foreach (var row in unsaved)
        {
            if (stored.Find(one => one.Id == row.Id) is not { } earlier || (isInTransaction && earlier.CreatedAt == row.CreatedAt))
            {
                continue;
            }

            return earlier.Command == row.Command
                ? new PaymentAlreadySavedException(row.LedgerName, row.Effect.Id, failure)
                : ConflictOf(row.Effect.Id);
        }

        return failure is DbUpdateException && stored.Exists(row => row.State == PaymentState.Abandoned)
            ? new DbUpdateException("A payment's reservation was released before the save could commit it. Save again.", failure)
            : null;
    }

    // As the ledger would refuse it.
    private static SynodProblemException ConflictOf(TransactionId id) => new(
        409,
        new Problem(
            "urn:synod:problem:" + ProblemCodes.TransactionConflict,
            "The transaction exists with other content.",
            409,
            $"The transaction '{id}' was saved before, with other content. Use another id."));
}
