using Synod.Consensus;

namespace Synod.Runtime;

/// <content>Reads of a shard that is unavailable because it cannot write, such as on a full disk.</content>
public sealed partial class Shard
{
    // Written by the loop before _unavailable, and meaningful only while that is set. Null if reads are refused too.
    private volatile ReadOnlyHead? _readOnly;

    private void AllowReadsAfter(Exception failure)
    {
        // If the acceptors cannot be read either, a quick refusal sends callers to another process.
        if (!IsRecovered || IsOfConsortium || failure is DeposedException or NoQuorumException { IsOfRead: true })
        {
            _readOnly = null;
            return;
        }

        ForgetErasedMetadata();
        _readOnly = new ReadOnlyHead(_chain.State.Height, _chain.State.HeadTimestamp, _acceptors.NamedIn(_chain.State));
    }

    private void ThrowIfUnreadable()
    {
        if (_unavailable is not null && _readOnly is null)
        {
            ThrowIfUnavailable();
        }
    }

    /// <summary>True if the shard is read-only, has a block at or after this time, and lacks no chosen block.</summary>
    /// <remarks>Ballots prove nothing here: our prepare may have failed, and a write that was reported as failed may be a vote.</remarks>
    private async ValueTask<bool> ConfirmReadOnlyAsync(Timestamp time, CancellationToken cancellationToken) =>
        _unavailable is not null && _readOnly is { } head && time <= head.Time && _acceptors.Find(head.Set) is { } set
        && await set.IsUndecidedAsync(new Slot(head.Height + 1), cancellationToken);

    // A read that needs unwritten index rows fails for the shard's own reason, which tells callers to retry.
    private ValueTask<T> WithShardFailure<T>(ValueTask<T> read)
    {
        return _unavailable is null ? read : AwaitAsync(read);

        async ValueTask<T> AwaitAsync(ValueTask<T> pending)
        {
            try
            {
                return await pending;
            }
            catch (StoreException e) when (e is not CorruptRecordException)
            {
                ThrowIfUnavailable();
                throw;
            }
        }
    }

    /// <summary>The newest block when writing last failed, and the newest acceptor set that the chain names up to it.</summary>
    private sealed record ReadOnlyHead(ulong Height, Timestamp Time, int Set);
}
