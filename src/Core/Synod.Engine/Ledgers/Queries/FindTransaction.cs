using Synod.Engine.Shards;

namespace Synod.Engine.Ledgers;

/// <summary>A transaction; null if it does not exist.</summary>
/// <param name="Id">The transaction.</param>
/// <param name="Consistency">How current the answer must be.</param>
public sealed record FindTransaction(TransactionId Id, ReadConsistency Consistency = ReadConsistency.Strong)
    : ILedgerQuery<TransactionView?>
{
    /// <inheritdoc/>
    public string Kind => "find-transaction";

    async ValueTask<TransactionView?> ILedgerQuery<TransactionView?>.ExecuteAsync(
        LedgerShards ledger, CancellationToken cancellationToken)
    {
        if (Consistency == ReadConsistency.Strong)
        {
            // Confirm leadership before looking for the transaction's shard, since the transaction may be in a block that this process has
            // not seen.
            await ledger.ConfirmAsync(cancellationToken);
        }

        return await ledger.FindShardAsync(Id, cancellationToken) is { } shard
            ? await shard.RunAsync(new FindShardTransaction(Id, ReadConsistency.Local), cancellationToken)
            : null;
    }
}
