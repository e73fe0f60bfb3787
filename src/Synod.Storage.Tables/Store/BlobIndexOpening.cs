using System.Security.Cryptography;
using System.Text;
using Synod.Index;
using Synod.Ledger;
using Synod.Storage.Sqlite;

namespace Synod.Storage.Tables;

/// <summary>Opens the index in blobs of a store on tables. Its keys derive from a secret in the store's tables.</summary>
public sealed class BlobIndexOpening
{
    private readonly IIndexBlobs _blobs;
    private readonly int _cacheMib;

    /// <summary>Checks the settings; nothing is sent yet.</summary>
    /// <param name="connection">See <see cref="IndexSettings.Blobs"/>.</param>
    /// <param name="cacheMib">See <see cref="IndexSettings.CacheMib"/>.</param>
    /// <exception cref="TableStoreException">The connection or the size of the cache is invalid.</exception>
    public BlobIndexOpening(ITableBackend backend, string connection, int? cacheMib = null)
    {
        TableStoreException.ThrowIf(cacheMib is null or >= BlobIndexOptions.MinCacheMib ? null
            : $"--index-cache-mib must be at least {BlobIndexOptions.MinCacheMib}, not {cacheMib}.");
        (_blobs, _cacheMib) = (backend.ConnectIndex(connection), cacheMib ?? BlobIndexOptions.DefaultCacheMib);
    }

    /// <summary>Opens the index. It opens while the blobs are away too, and then warns.</summary>
    /// <param name="directory">The directory of the cache.</param>
    /// <param name="cancellationToken">Cancels the opening.</param>
    /// <exception cref="StoreException">The secret cannot be read or written.</exception>
    /// <exception cref="StoreDirectoryException">The directory cannot be used.</exception>
    public async Task<BlobShardIndex> OpenAsync(SharedTables store, string directory, CancellationToken cancellationToken)
    {
        var index = IndexDirectory.OpenCache(directory, _blobs, await OptionsOfAsync(store, cancellationToken));

        // The status shows a failure, and the index keeps trying.
        await index.ProbeAsync().WaitAsync(Timeouts.Acceptor, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return index;
    }

    /// <inheritdoc cref="IndexDirectory.RebuildAsync"/>
    public async Task<ulong> RebuildAsync(
        SharedTables store, string directory, ShardKey shard, Func<IShardIndex, BlockRow?, Task> replay, bool force) =>
        await IndexDirectory.RebuildAsync(directory, _blobs, await OptionsOfAsync(store, CancellationToken.None), shard, replay, force);

    private async Task<BlobIndexOptions> OptionsOfAsync(SharedTables store, CancellationToken cancellationToken)
    {
        var (secret, account) = await ((TableAcceptors)store.Sets).ReadIndexSecretAsync(cancellationToken);

        // Copied tables keep the store's id and its secret. Their account, or their timeline, gives their chains blobs of their own.
        var history = Encoding.UTF8.GetBytes($"{account}\n{store.Origin}");
        return new BlobIndexOptions(store.StoreId, HMACSHA256.HashData(secret, history))
        {
            CacheBytes = (long)_cacheMib << 20,
        };
    }
}
