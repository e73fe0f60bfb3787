namespace Synod.Engine.Shards;

/// <summary>Recognizes the retry of a pending transaction whose money was released since.</summary>
internal static class ReleasedPending
{
    /// <summary>The pending transaction that a command creates; null for none.</summary>
    public static TransactionId? CreatedBy(Command command) => command switch
    {
        SubmitTransaction { Pending: not null } submit => submit.Id,
        ReverseTransaction { Pending: not null } refund => refund.Id,
        _ => null,
    };

    /// <summary>The refusal of a pending transaction's retry; null if it is still open, or was posted.</summary>
    public static Refusal? RefusalOf(TransactionId id, ResolutionEntry? end) => end switch
    {
        PendingVoided { ReplacedBy: { } successor } =>
            new(RefusalCode.AlreadyReplaced, $"The pending transaction '{id}' was replaced by '{successor}'.") { ReplacedBy = successor },
        PendingVoided => new(RefusalCode.AlreadyVoided, $"The pending transaction '{id}' was voided."),
        PendingExpired => new(RefusalCode.AlreadyExpired, $"The pending transaction '{id}' has expired."),
        _ => null,
    };
}
