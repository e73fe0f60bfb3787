using Orleans.Storage;
using Synod.Consensus;

namespace Synod.Grains;

/// <summary>
/// Adapts an acceptor's <see cref="ISlotStore"/> to Orleans' grain storage interface, for its slot grains. A record's version serves as the
/// ETag.
/// </summary>
/// <param name="number">The acceptor's number, from 1.</param>
internal sealed class VotesAsGrainStorage(StoreAcceptors acceptors, int number) : IGrainStorage
{
    // A shard may have this many writes under way outside the quota. So a stalled acceptor that has used up the quota cannot make a healthy
    // one refuse votes.
    private const int ExemptWrites = 2;

    private readonly Lock _lock = new();

    // The number of writes under way, for each shard that has one. Guarded by _lock.
    private readonly Dictionary<ShardKey, int> _writing = [];

    private ISlotStore Votes => acceptors.VotesOf(number) ?? throw new StoreException($"Acceptor {number} is lost or retired.");

    public async Task ReadStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState)
    {
        var key = SlotGrainKey.Parse(grainId.Key.ToString());
        var stored = await Votes.ReadAsync(key.Shard, key.Slot, CancellationToken.None);
        grainState.State = (T)(object)new SlotVotes { Record = stored is null ? null : SlotRecord.Encode(stored.State) };
        grainState.RecordExists = stored is not null;
        grainState.ETag = stored?.Version.Value;
    }

    public async Task WriteStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState)
    {
        var key = SlotGrainKey.Parse(grainId.Key.ToString());
        var given = (SlotVotes)(object)grainState.State!;
        var state = given.Decoded ?? SlotRecord.Decode(given.Record!);
        var write = await WriteWithinQuotaAsync(key, state, new SlotVersion(grainState.ETag)).ConfigureAwait(false);
        grainState.ETag = write.Written ? write.Version.Value : throw new InconsistentStateException($"{key} has another version.");
        grainState.RecordExists = true;
    }

    public Task ClearStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        throw new NotSupportedException("Votes are never cleared.");

    // The leader continues with a majority while this store is stalled, and each of its blocks has another slot grain. Without the quota
    // those blocks would pile up in memory.
    private async ValueTask<SlotWrite> WriteWithinQuotaAsync(SlotGrainKey key, SlotState state, SlotVersion expected)
    {
        var counted = CountWrites(key.Shard, +1) > ExemptWrites ? state.Vote?.Value.Length ?? 0 : 0;
        if (counted > 0 && !acceptors.QueuedVotes.TryTake(counted))
        {
            CountWrites(key.Shard, -1);
            throw new StoreException($"Too many blocks wait for a slow acceptor, so this one of {key.Shard} was not sent to it.");
        }

        try
        {
            return await Votes.WriteAsync(key.Shard, key.Slot, state, expected, CancellationToken.None).ConfigureAwait(false);
        }
        finally
        {
            CountWrites(key.Shard, -1);
            acceptors.QueuedVotes.Release(counted);
        }
    }

    private int CountWrites(ShardKey shard, int change)
    {
        lock (_lock)
        {
            _writing.Remove(shard, out var count);
            count += change;
            if (count > 0)
            {
                _writing[shard] = count;
            }

            return count;
        }
    }
}
