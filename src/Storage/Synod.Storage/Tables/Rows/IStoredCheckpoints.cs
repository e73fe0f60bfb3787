using Synod.Ledger;

namespace Synod.Storage.Tables;

/// <summary>The checkpoints of a store on tables, as audits and commands use them.</summary>
public interface IStoredCheckpoints : ICheckpointLog
{
    /// <summary>Returns the height of the shard's newest block that has a stored checkpoint, or 0 if there is no checkpoint.</summary>
    ValueTask<ulong> HeightAsync(ShardKey shard, CancellationToken cancellationToken);

    /// <summary>Reads the text of each signed checkpoint that is stored for a shard, in the order of their blocks.</summary>
    /// <exception cref="StoreException">The service does not answer.</exception>
    IAsyncEnumerable<string> ReadAsync(ShardKey shard, CancellationToken cancellationToken);

    /// <summary>Deletes the index that older versions kept in tables.</summary>
    /// <returns>False if the store has no such index.</returns>
    /// <exception cref="TableStoreException">
    /// The newest checkpoint of a shard exists only in that index; nothing was deleted.
    /// </exception>
    ValueTask<bool> DeleteOlderAsync(CancellationToken cancellationToken);
}
