using System.Runtime.CompilerServices;
using Synod.Ledger;

namespace Synod.Storage.Tables;

/// <summary>
/// The signed checkpoints of a store without a primary account. A write goes to every table service. A read asks a majority of them and
/// takes the checkpoint with the greatest height.
/// </summary>
/// <remarks>
/// Reads ignore the checkpoints in the index that older versions kept in tables, since only one storage account has that index.
/// </remarks>
internal sealed class MajorityCheckpoints(StoreAccounts accounts) : IStoredCheckpoints
{
    public ValueTask KeepAsync(ShardKey shard, ulong height, string note, CancellationToken cancellationToken) =>
        accounts.WriteAsync((tables, token) => tables.Checkpoints.KeepAsync(shard, height, note, token), cancellationToken);

    public async ValueTask<StoredCheckpoint?> FindAsync(ShardKey shard, CancellationToken cancellationToken) =>
        (await accounts.AskAsync((tables, token) => tables.Checkpoints.FindAsync(shard, token).AsTask(), cancellationToken))
        .MaxBy(checkpoint => checkpoint?.Height);

    public ValueTask DeleteAsync(ShardKey shard, StoredCheckpoint read, CancellationToken cancellationToken) =>
        accounts.WriteAsync((tables, token) => tables.Checkpoints.DeleteAsync(shard, read, token), cancellationToken);

    // This needs every acceptor's table service, and fails while one is unreachable. The deletion of the ledger then retries it.
    public async ValueTask DropAsync(ShardKey shard, CancellationToken cancellationToken)
    {
        await accounts.WriteEachAsync((tables, _) => tables.Checkpoints.DropAsync(shard, cancellationToken).AsTask(), cancellationToken);
        await accounts.TryWriteRetiredAsync((tables, token) => tables.Checkpoints.DropAsync(shard, token), cancellationToken);
    }

    public async ValueTask<ulong> HeightAsync(ShardKey shard, CancellationToken cancellationToken) =>
        (await FindAsync(shard, cancellationToken))?.Height ?? 0;

    public async IAsyncEnumerable<string> ReadAsync(ShardKey shard, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        if (await FindAsync(shard, cancellationToken) is { } newest)
        {
            yield return newest.Note;
        }
    }

    public async ValueTask<bool> DeleteOlderAsync(CancellationToken cancellationToken)
    {
        var wasThere = false;
        foreach (var tables in accounts.Reachable)
        {
            wasThere |= await tables.Checkpoints.DeleteOlderAsync(cancellationToken);
        }

        return wasThere;
    }
}
