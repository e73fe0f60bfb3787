using System.Security.Cryptography;
using System.Text;
using Synod.Ledger;
using Synod.Storage.Sqlite;

namespace Synod.Storage.Tables;

/// <summary>
/// Opens the index of a store on tables when that index is kept in blob storage. The index's cryptographic keys are derived from a secret
/// in the store's tables.
/// </summary>
public sealed class BlobIndexOpening
{
    private readonly IIndexBlobs _blobs;
    private readonly int _cacheMib;

    /// <summary>Validates the settings. It sends no request.</summary>
    /// <param name="connection">See <see cref="IndexSettings.Blobs"/>.</param>
    /// <param name="cacheMib">See <see cref="IndexSettings.CacheMib"/>.</param>
    /// <exception cref="TableStoreException">The connection or the size of the cache is invalid.</exception>
    public BlobIndexOpening(ITableBackend backend, string connection, int? cacheMib = null)
    {
        TableStoreException.ThrowIf(cacheMib is null or >= BlobIndexOptions.MinCacheMib ? null
            : $"--index-cache-mib must be at least {BlobIndexOptions.MinCacheMib}, not {cacheMib}.");
        _blobs = backend.ConnectIndex(connection);
        _cacheMib = cacheMib ?? BlobIndexOptions.DefaultCacheMib;
    }

    /// <summary>Opens the index. This succeeds even if blob storage is unreachable, in which case the index reports a warning.</summary>
    /// <param name="directory">The directory of the cache.</param>
    /// <param name="cancellationToken">Cancels the opening.</param>
    /// <exception cref="StoreException">The secret cannot be read or written.</exception>
    /// <exception cref="StoreDirectoryException">The directory cannot be used.</exception>
    public async Task<BlobShardIndex> OpenAsync(SharedTables store, string directory, CancellationToken cancellationToken)
    {
        var index = IndexDirectory.OpenCache(directory, _blobs, await OptionsOfAsync(store, cancellationToken));

        // A failed probe does not fail the opening: the service's status reports it, and the index keeps retrying.
        await index.ProbeAsync().WaitAsync(Timeouts.Acceptor, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return index;
    }

    /// <inheritdoc cref="IndexDirectory.RebuildAsync"/>
    public async Task<ulong> RebuildAsync(
        SharedTables store, string directory, ShardKey shard, Func<IShardIndex, BlockRow?, Task> replay, bool force) =>
        await IndexDirectory.RebuildAsync(directory, _blobs, await OptionsOfAsync(store, CancellationToken.None), shard, replay, force);

    /// <summary>Begins to delete the index of the store that this one has replaced.</summary>
    internal FormerIndex DeleteFormerIndex(SharedTables store) => new(_blobs, store);

    private async Task<BlobIndexOptions> OptionsOfAsync(SharedTables store, CancellationToken cancellationToken)
    {
        var (secret, account) = await ((TableAcceptors)store.Sets).ReadIndexSecretAsync(cancellationToken);

        // A copy of the tables has the same store id and secret as the original, but its chains may diverge. So the key also depends on the
        // account's name, and on the origin, the log's name that changes after a recovery with data loss. A copy then gets its own blobs.
        var history = Encoding.UTF8.GetBytes($"{account}\n{store.Origin}");
        return new BlobIndexOptions(store.StoreId, HMACSHA256.HashData(secret, history))
        {
            CacheBytes = (long)_cacheMib << 20,
        };
    }
}
