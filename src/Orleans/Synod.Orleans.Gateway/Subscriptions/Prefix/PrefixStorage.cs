using Microsoft.Extensions.DependencyInjection;
using Orleans.Storage;
using Synod.Grains;
using Synod.Ledger;

namespace Synod.Orleans;

/// <summary>
/// The records of a subscription with a prefix in the application's grain storage: one for its watch, and one for each ledger. The latter
/// have the ids of grains that are never activated.
/// </summary>
internal sealed class PrefixStorage(PrefixSubscription subscription, IServiceProvider services)
{
    private readonly IGrainStorage _storage = subscription.Options.StorageName is { } name
        ? services.GetRequiredKeyedService<IGrainStorage>(name)
        : services.GetRequiredService<IGrainStorage>();

    public Task<StoredRecord<PrefixWatchState>> ReadWatchAsync(CancellationToken stop) =>
        ReadAsync<PrefixWatchState>("synodwatch", subscription.Key, stop);

    public Task<StoredRecord<LedgerPosition>> ReadPositionAsync(LedgerName ledger, CancellationToken stop) =>
        ReadAsync<LedgerPosition>("synodposition", $"{subscription.Key}:{ledger}", stop);

    private async Task<StoredRecord<T>> ReadAsync<T>(string stateName, string key, CancellationToken stop)
        where T : class, new()
    {
        var record = new StoredRecord<T>(_storage, stateName, GrainId.Create(PrefixSubscriptionGrain.TypeName, key));
        await record.ReadAsync(stop);
        return record;
    }
}

/// <summary>A record in a grain storage. A write fails if the record has changed since this object last read or wrote it.</summary>
/// <remarks>A conflict is an <see cref="InconsistentStateException"/>, and any other failure a <see cref="PositionException"/>.</remarks>
internal sealed class StoredRecord<T>(IGrainStorage storage, string stateName, GrainId id)
    where T : class, new()
{
    private GrainState<T> _stored = new(new T());

    /// <summary>The state that was last read or saved; a new one if there is no record.</summary>
    public T State => _stored.State ?? new T();

    public Task ReadAsync(CancellationToken stop) => CallAsync("read", () => storage.ReadStateAsync(stateName, id, _stored), stop);

    public async Task SaveAsync(T state, CancellationToken stop)
    {
        var written = new GrainState<T>(state) { ETag = _stored.ETag, RecordExists = _stored.RecordExists };
        await CallAsync("saved", () => storage.WriteStateAsync(stateName, id, written), stop);
        _stored = written;
    }

    public Task ClearAsync(CancellationToken stop) => CallAsync("cleared", () => storage.ClearStateAsync(stateName, id, _stored), stop);

    private static async Task CallAsync(string verb, Func<Task> call, CancellationToken stop)
    {
        try
        {
            await call().WaitAsync(stop);
        }
        catch (Exception e) when (e is not InconsistentStateException && !stop.IsCancellationRequested)
        {
            throw new PositionException(verb, e);
        }
    }
}
