using Synod.Engine.Shards;

namespace Synod.Engine.Ledgers;

/// <summary>
/// Lists the entries that record an account's balance in the chain, newest first; null if there is no such account. Each of them can be the
/// start of a balance proof with history (<see cref="ProveBalance.From"/>).
/// </summary>
/// <param name="Id">The account.</param>
/// <param name="Before">The <see cref="StatementPage.Next"/> of the page before; null for the first page.</param>
/// <param name="Limit">At most this many, 1 to <see cref="ReadStatement.MaxLimit"/>.</param>
[WireName("list-stated-balances")]
public sealed record ListStatedBalances([Field(1)] AccountId Id, [Field(2)] ulong? Before, [Field(3)] int Limit)
    : ShardOperation<StatementPage?>, ILedgerQuery<StatementPage?>
{
    /// <inheritdoc/>
    public string Kind => "list-stated-balances";

    ValueTask<StatementPage?> ILedgerQuery<StatementPage?>.ExecuteAsync(LedgerShards ledger, CancellationToken cancellationToken) =>
        ledger.ShardOf(Id).RunAsync(this, cancellationToken);

    internal override async ValueTask<StatementPage?> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(ReadConsistency.Strong, cancellationToken);
        if (await shard.Reads.FindStatementAsync(Id, null, cancellationToken) is not { } head)
        {
            return null;
        }

        var balances = await shard.Reads.StatedBalancesAsync(Id, Math.Min(Before ?? head.Size, head.Size), Limit + 1, cancellationToken);
        return balances.Count > Limit ? head.Page(balances[..Limit], balances[Limit - 1].Place.Index) : head.Page(balances, null);
    }
}
