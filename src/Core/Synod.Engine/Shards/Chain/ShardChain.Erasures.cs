using Microsoft.Extensions.Logging;
using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <content>Repeats other leaders' erasures in a local index.</content>
internal sealed partial class ShardChain
{
    // Null for a shared index, which the erasing leader has changed for all processes. Also null for a read replica and a consortium
    // member, which erase before they apply the record.
    private readonly ReplayedErasures? _replayed = index is ISharedIndex || decisionOf is not null ? null : new();

    // True if a start would replay an erasure's record, and scan the index for it.
    private bool HasErasureAfterSnapshot =>
        _replayed is not null && _state.Settings.GetValueOrDefault(MetadataErased.SettingName)?.Position >= _snapshot.TreeSize;

    /// <summary>Erases the search terms of all erasures that were replayed since the last call. Only for the shard's loop.</summary>
    /// <exception cref="StoreException">The index cannot be written. The next call tries again.</exception>
    /// <exception cref="NoQuorumException">Too few acceptors answer. The next call tries again.</exception>
    public async ValueTask RepeatErasuresAsync(BlockCache cache, CancellationToken cancellationToken)
    {
        if (_replayed is { ArePending: true })
        {
            var blocks = new ChosenBlocks(shard, acceptors, Index, cache, clock);
            try
            {
                await _replayed.EraseAsync(shard, Index, blocks, LogDamage, cancellationToken);
            }
            catch (CorruptRecordException e)
            {
                LogDamage(e);
            }
            finally
            {
                blocks.Forget();
            }
        }

        _replayed?.Clear();

        // Damage in an old block or run must not stop the ledger's payments.
        void LogDamage(CorruptRecordException damage) => LogTermsNotErased(log, shard, damage.Message);
    }

    private ValueTask CommitReplayedAsync(BlockDraft draft, ReadOnlyMemory<byte>? next, CancellationToken cancellationToken)
    {
        _replayed?.Note(draft, isNewToIndex: draft.Height > _indexHeight);
        return CommitAsync(draft, null, next, cancellationToken);
    }

    /// <seealso href="docs/operate/repair.md#rebuild-the-index"/>
    [LoggerMessage(
        EventId = 2223, Level = LogLevel.Warning,
        Message = "The index of {Shard} may keep hashes of erased metadata until it is rebuilt: {Reason}")]
    private static partial void LogTermsNotErased(ILogger log, ShardKey shard, string reason);
}
