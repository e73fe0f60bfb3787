using Orleans.Storage;
using Synod.Consensus;

namespace Synod.Grains;

/// <summary>
/// Adapts an acceptor's <see cref="ISlotStore"/> to Orleans' grain storage interface, for its slot grains. A record's version serves as the
/// ETag.
/// </summary>
internal sealed class VotesAsGrainStorage(ISlotStore votes) : IGrainStorage
{
    public async Task ReadStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState)
    {
        var key = SlotGrainKey.Parse(grainId.Key.ToString());
        var stored = await votes.ReadAsync(key.Shard, key.Slot, CancellationToken.None);
        grainState.State = (T)(object)new SlotVotes { Record = stored is null ? null : SlotRecord.Encode(stored.State) };
        grainState.RecordExists = stored is not null;
        grainState.ETag = stored?.Version.Value;
    }

    public async Task WriteStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState)
    {
        var key = SlotGrainKey.Parse(grainId.Key.ToString());
        var given = (SlotVotes)(object)grainState.State!;
        var state = given.Decoded ?? SlotRecord.Decode(given.Record!);
        var write = await votes.WriteAsync(key.Shard, key.Slot, state, new SlotVersion(grainState.ETag), CancellationToken.None);
        grainState.ETag = write.Written ? write.Version.Value : throw new InconsistentStateException($"{key} has another version.");
        grainState.RecordExists = true;
    }

    public Task ClearStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        throw new NotSupportedException("Votes are never cleared.");
}
