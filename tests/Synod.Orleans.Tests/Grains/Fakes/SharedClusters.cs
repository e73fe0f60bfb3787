using System.Collections.Concurrent;
using Synod.Ledger;

namespace Synod.Grains.Tests;

/// <summary>One cluster of three silos on each kind of store, for tests that stop no silo. Each test gets a ledger of its own.</summary>
public sealed class SharedClusters : IAsyncLifetime
{
    private readonly ConcurrentDictionary<StoreKind, Lazy<Task<LedgerCluster>>> _clusters = new();
    private int _ledgers;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (var started in _clusters.Values)
        {
            var cluster = await started.Value;
            await cluster.DisposeAsync();
            await cluster.Disks.DisposeAsync();
        }
    }

    /// <summary>Opens a new bank. The first call for a kind of store starts its cluster, which the caller must not dispose of.</summary>
    internal async Task<LedgerCluster> OpenBankAsync(StoreKind store, int shards = 1)
    {
        var shared = await _clusters.GetOrAdd(store, kind => new(() => StartAsync(kind))).Value;
        var cluster = shared.WithBank(LedgerName.Parse($"bank-{Interlocked.Increment(ref _ledgers)}"));
        await cluster.OpenBankAsync(shards);
        return cluster;
    }

    private static async Task<LedgerCluster> StartAsync(StoreKind store) =>
        await LedgerCluster.StartAsync(await ClusterStore.OpenAsync(store), losesNoSilo: true);
}

/// <summary>The classes that use <see cref="SharedClusters"/>.</summary>
[CollectionDefinition(nameof(SharedClusters))]
public sealed class OnSharedClusters : ICollectionFixture<SharedClusters>;
