using Orleans.Storage;
using Synod.Consensus;

namespace Synod.Grains;

/// <summary>
/// An <see cref="ISlotStore"/> for a single slot, which keeps the slot's promise and vote as grain state in an Orleans grain storage.
/// </summary>
internal sealed class GrainSlotStore(IGrainStorage storage, SlotGrainKey key) : ISlotStore
{
    private readonly GrainId _row = SlotStorage.RowOf(key);
    private bool _hasSeenConflict;

    public async ValueTask<StoredSlot?> ReadAsync(ShardKey shard, Slot slot, CancellationToken cancellationToken)
    {
        ThrowIfForeign(shard, slot);
        cancellationToken.ThrowIfCancellationRequested();
        var state = new GrainState<SlotVotes>(new SlotVotes());
        try
        {
            await storage.ReadStateAsync(SlotStorage.StateName, _row, state);
        }
        catch (Exception e) when (e is not CorruptRecordException)
        {
            throw new StoreException($"The votes of {key} cannot be read: {e.Message}", e);
        }

        if (state is { RecordExists: true, State.Record: { } record })
        {
            return new StoredSlot(Decode(record), new SlotVersion(state.ETag));
        }

        // An earlier write conflict implied that the row exists, so not finding it now is an error. This happens if the table is gone:
        // every write then conflicts, and every read finds nothing.
        if (_hasSeenConflict)
        {
            throw new StoreException($"The votes of {key} have disappeared. Check that their table still exists.");
        }

        return null;
    }

    public async ValueTask<IReadOnlyList<StoredSlot>> ReadRangeAsync(
        ShardKey shard, Slot first, int limit, CancellationToken cancellationToken) =>
        await ReadAsync(shard, first, cancellationToken) is { } stored ? [stored] : [];

    public async ValueTask<SlotWrite> WriteAsync(
        ShardKey shard, Slot slot, SlotState state, SlotVersion expected, CancellationToken cancellationToken)
    {
        ThrowIfForeign(shard, slot);
        cancellationToken.ThrowIfCancellationRequested();
        var written = new GrainState<SlotVotes>(SlotVotes.Of(state), expected.Value)
        {
            RecordExists = expected != SlotVersion.None,
        };
        try
        {
            await storage.WriteStateAsync(SlotStorage.StateName, _row, written).ConfigureAwait(false);
        }
        catch (InconsistentStateException)
        {
            _hasSeenConflict = true;
            return SlotWrite.Conflict;
        }
        catch (Exception e) when (e is not CorruptRecordException)
        {
            throw new StoreException($"The votes of {key} cannot be written: {e.Message}", e);
        }

        return new SlotWrite(Written: true, new SlotVersion(written.ETag));
    }

    private SlotState Decode(byte[] record)
    {
        try
        {
            return SlotRecord.Decode(record);
        }
        catch (FormatException e)
        {
            throw new CorruptRecordException($"The votes of {key}: {e.Message}", e);
        }
    }

    private void ThrowIfForeign(ShardKey shard, Slot slot)
    {
        if (shard != key.Shard || slot != key.Slot)
        {
            throw new ArgumentException($"This is the store of {key}, not of slot {slot} of {shard}.");
        }
    }
}
