using Synod.Ledger;

namespace Synod.Storage.Tables;

/// <summary>The checkpoints of a store on tables, as audits and commands use them.</summary>
public interface IStoredCheckpoints : ICheckpointLog
{
    /// <summary>The height of the newest block that is signed here; 0 for none.</summary>
    ValueTask<ulong> HeightAsync(ShardKey shard, CancellationToken cancellationToken);

    /// <summary>All signed notes of a shard, in the order of their blocks.</summary>
    /// <exception cref="StoreException">The service does not answer.</exception>
    IAsyncEnumerable<string> ReadAsync(ShardKey shard, CancellationToken cancellationToken);

    /// <summary>Deletes the index that older versions kept in tables.</summary>
    /// <returns>False if there is none.</returns>
    /// <exception cref="TableStoreException">
    /// The newest checkpoint of a shard exists only in that index; nothing was deleted.
    /// </exception>
    ValueTask<bool> DeleteOlderAsync(CancellationToken cancellationToken);
}
