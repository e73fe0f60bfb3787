namespace Synod.EntityFrameworkCore;

internal enum EffectKind
{
    Created,
    Posted,
    Voided,
}

/// <summary>The change that a command leaves in the ledger. The two stores are compared by these.</summary>
internal readonly record struct Effect(EffectKind Kind, TransactionId Id)
{
    public static Effect Of(Command command) => command switch
    {
        SubmitTransaction submit => new(EffectKind.Created, submit.Id),
        ReverseTransaction reverse => new(EffectKind.Created, reverse.Id),
        CapturePending capture => new(EffectKind.Created, capture.Id),
        PostPending post => new(EffectKind.Posted, post.Id),
        VoidPending release => new(EffectKind.Voided, release.Id),
        _ => throw new ArgumentOutOfRangeException(nameof(command)),
    };

    /// <summary>True if the ledger has this effect. An expiry is as good as a void.</summary>
    /// <param name="transaction">The ledger's transaction with this id; null if it has none.</param>
    public bool IsIn(TransactionDetails? transaction) => Kind switch
    {
        EffectKind.Created => transaction is not null,
        EffectKind.Posted => transaction is { Resolution.Kind: TransactionStatus.Posted },
        _ => transaction is { Resolution: { Kind: TransactionStatus.Voided or TransactionStatus.Expired, ReplacedBy: null } },
    };
}

/// <summary>An effect that a request has had on a transaction, and its time.</summary>
internal sealed record LedgerChange(EffectKind Kind, TransactionDetails Transaction, Timestamp At)
{
    public Effect Effect => new(Kind, Transaction.Id);

    /// <summary>The changes of a transaction that need a row. The package's own reservations and their voids need none.</summary>
    /// <param name="isEndedByCapture">True if a capture has taken the rest of it, which is that capture's effect.</param>
    public static IEnumerable<LedgerChange> AllOf(TransactionDetails transaction, bool isEndedByCapture)
    {
        var isAttempt = PaymentIds.IsAttempt(transaction.Id.Value);
        if (!isAttempt)
        {
            yield return new(EffectKind.Created, transaction, transaction.Timestamp);
        }

        if (transaction.Resolution is not { } end)
        {
            yield break;
        }

        var isOnSchedule = transaction.PostAt is { } due && due <= end.Timestamp;
        if (end.Kind == TransactionStatus.Posted && !isEndedByCapture && !isOnSchedule)
        {
            yield return new(EffectKind.Posted, transaction, end.Timestamp);
        }

        if (end is { Kind: TransactionStatus.Voided, ReplacedBy: null } && !isAttempt)
        {
            yield return new(EffectKind.Voided, transaction, end.Timestamp);
        }
    }

    public PaymentDifference ToDifference(LedgerName ledger) =>
        new(PaymentDifferenceKind.MissingInDatabase, ledger, Transaction.Id, At.ToDateTimeOffset()) { Transaction = Transaction };
}
