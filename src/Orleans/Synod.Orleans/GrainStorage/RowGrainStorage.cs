using Orleans.Serialization.Serializers;
using Orleans.Storage;

namespace Synod.Orleans;

/// <summary>A grain storage with one row for each state. Every write is conditional on the ETag that was read.</summary>
internal sealed class RowGrainStorage(IStateRows rows, IGrainStorageSerializer serializer, IActivatorProvider activators) : IGrainStorage
{
    public async Task ReadStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState)
    {
        var row = await rows.ReadAsync(new StateKey(grainId, stateName));

        // Orleans' provider for tables clears a state by leaving a row without data. The next write needs that row's ETag.
        object? stored = row is { Data.Length: > 0 } ? serializer.Deserialize<T>(new BinaryData(row.Data)) : null;
        grainState.State = stored is T state ? state : Create<T>();
        grainState.ETag = row?.ETag;
        grainState.RecordExists = stored is not null;
    }

    public async Task WriteStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState)
    {
        var key = new StateKey(grainId, stateName);
        var data = serializer.Serialize(grainState.State).ToArray();
        var etag = grainState.ETag is { } read ? await rows.UpdateAsync(key, read, data) : await rows.InsertAsync(key, data);
        grainState.ETag = etag ?? throw Conflict(key);
        grainState.RecordExists = true;
    }

    public async Task ClearStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState)
    {
        var key = new StateKey(grainId, stateName);
        if (grainState.ETag is { } read && !await rows.DeleteAsync(key, read))
        {
            throw Conflict(key);
        }

        grainState.State = Create<T>();
        grainState.ETag = null;
        grainState.RecordExists = false;
    }

    private static InconsistentStateException Conflict(StateKey key) => new($"The state {key} has changed since this activation read it.");

    private T Create<T>() => activators.GetActivator<T>().Create();
}
