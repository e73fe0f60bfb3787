namespace Synod.Engine.Shards;

/// <summary>
/// Refuses an atomic batch that makes a new transaction beside a void, post, capture or reversal that another request has done. Two workers
/// could otherwise both void one reservation, and each bill it under its own id. An exact retry makes nothing new, and passes. Nor may
/// a new transaction stand beside the retry of a pending one whose money was released.
/// </summary>
/// <param name="firstIndex">The position in the shard's tree of the batch's first entry.</param>
/// <param name="findEnd">Finds the entry that has ended a pending transaction of the batch.</param>
internal sealed class AtomicBatchRule(ulong firstIndex, Func<TransactionId, ResolutionEntry?> findEnd)
{
    private const string Advice = "An atomic batch cannot add a new transaction to that, because another worker may have made its own. "
        + "If you do want the new items, send only those.";

    private Refusal? _doneEarlier;
    private bool _hasNewTransaction;

    /// <summary>True for a command that has a transaction id of its own.</summary>
    public static bool MakesTransaction(Command command) => command is SubmitTransaction or CapturePending or ReverseTransaction;

    /// <summary>Notes the outcome of the next item. Returns the refusal of the batch, or null.</summary>
    /// <param name="item">The item's number in the batch.</param>
    /// <param name="command">The item.</param>
    /// <param name="outcome">Its outcome; null if it has a new entry.</param>
    public Refusal? After(int item, Command command, Outcome? outcome)
    {
        if (outcome is Outcome.Refused refused)
        {
            return refused.Why with { Item = item };
        }

        if (outcome is Outcome.Repeated repeated && repeated.Index < firstIndex && RefusalOfRepeat(command) is { } refusal)
        {
            _doneEarlier ??= refusal with { Item = item };
        }

        _hasNewTransaction |= outcome is null && MakesTransaction(command);
        return _hasNewTransaction ? _doneEarlier : null;
    }

    private Refusal? RefusalOfRepeat(Command command) => command switch
    {
        VoidPending @void => new(RefusalCode.AlreadyVoided, $"An earlier request has voided '{@void.Id}'. {Advice}"),
        PostPending post => new(RefusalCode.AlreadyPosted, $"The reservation '{post.Id}' was posted earlier. {Advice}"),
        CapturePending capture => new(RefusalCode.TransactionConflict, $"An earlier request has made the capture '{capture.Id}'. {Advice}"),
        ReverseTransaction reverse => new(RefusalCode.TransactionConflict, $"An earlier request has made '{reverse.Id}'. {Advice}"),
        SubmitTransaction { Pending: not null } submit => ReleasedPending.RefusalOf(submit.Id, findEnd(submit.Id)),
        _ => null,
    };
}
