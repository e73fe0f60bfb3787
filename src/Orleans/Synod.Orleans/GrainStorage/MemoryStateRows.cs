using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Providers;
using Orleans.Runtime.Hosting;
using Orleans.Serialization.Serializers;
using Orleans.Storage;

namespace Synod.Orleans;

/// <summary>The grain states of one test. Orleans' storage in memory is made of grains, and would lose them with a silo.</summary>
internal sealed class MemoryStateRows : IStateRows
{
    private const string Default = ProviderConstants.DEFAULT_STORAGE_PROVIDER_NAME;

    private readonly ConcurrentDictionary<StateKey, StoredBytes> _rows = new();

    public void AddTo(ISiloBuilder silo) => silo.Services.AddGrainStorage(Default, (services, _) => new RowGrainStorage(
        this,
        services.GetKeyedService<IGrainStorageSerializer>(Default) ?? StateSerializer.Choose(silo.Services, services),
        services.GetRequiredService<IActivatorProvider>()));

    public Task<StoredBytes?> ReadAsync(StateKey key) => Task.FromResult(_rows.GetValueOrDefault(key));

    public Task<string?> InsertAsync(StateKey key, byte[] data)
    {
        var row = NewRow(data);
        return Task.FromResult(_rows.TryAdd(key, row) ? row.ETag : null);
    }

    public Task<string?> UpdateAsync(StateKey key, string etag, byte[] data)
    {
        var row = NewRow(data);
        return Task.FromResult(Find(key, etag) is { } read && _rows.TryUpdate(key, row, read) ? row.ETag : null);
    }

    public Task<bool> DeleteAsync(StateKey key, string etag) =>
        Task.FromResult(Find(key, etag) is { } read && _rows.TryRemove(new(key, read)));

    private static StoredBytes NewRow(byte[] data) => new(data, Guid.NewGuid().ToString("N"));

    private StoredBytes? Find(StateKey key, string etag) => _rows.TryGetValue(key, out var row) && row.ETag == etag ? row : null;
}
