using Synod.Engine.Shards;

namespace Synod.Engine.Ledgers;

/// <summary>
/// An account, now or at a past point; null if it does not (or did not yet) exist. A strong read includes every transaction decided before
/// it began, on any shard (docs/internals/cross-shard.md).
/// </summary>
/// <param name="Id">The account.</param>
/// <param name="AsOf">The past time or block to read at; null for now. A future one is refused.</param>
/// <param name="Consistency">How current the answer must be.</param>
[WireName("find-account")]
public sealed record FindAccount(
    [Field(1)] AccountId Id, [Field(2)] AsOf? AsOf = null, [Field(3)] ReadConsistency Consistency = ReadConsistency.Strong)
    : ShardOperation<AccountView?>, ILedgerQuery<AccountView?>
{
    /// <inheritdoc/>
    public string Kind => "find-account";

    /// <inheritdoc/>
    public override bool IsSmall => AsOf is null;

    async ValueTask<AccountView?> ILedgerQuery<AccountView?>.ExecuteAsync(LedgerShards ledger, CancellationToken cancellationToken)
    {
        var shard = ledger.ShardOf(Id);
        if (Consistency == ReadConsistency.Local)
        {
            return await shard.RunAsync(this, cancellationToken);
        }

        var unrecorded = new UnrecordedLegs(ledger.Across);
        var view = await ledger.Across.ReadAsync(
            () => shard.RunAsync(this, cancellationToken), view => [SeenLegs.Of(view)], cancellationToken, unrecorded);
        return unrecorded.AddTo(view)?.WithMarkedAsPending();
    }

    internal override async ValueTask<AccountView?> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken)
    {
        if (AsOf is { } then)
        {
            return await shard.Reads.FindAccountAsync(Id, then, cancellationToken);
        }

        await shard.ReadyAsync(Consistency, cancellationToken);
        var (account, seen) = shard.Read(state => (PresentAccount.FindIn(state, Id), shard.Reads.SeenIn(state)));
        return account is null ? null : await shard.Reads.ViewAsync(account, seen, cancellationToken);
    }
}
