namespace Synod.Engine.Shards;

/// <summary>
/// Returns those of the given accounts whose normal side is debit. An account that does not exist yet counts if the chart of accounts would
/// open it with that side. The query reads only memory.
/// </summary>
/// <param name="Ids">Accounts of the shard.</param>
[WireName("find-debit-normal")]
internal sealed record FindDebitNormal([Field(1)] IReadOnlyList<AccountId> Ids) : ShardOperation<IReadOnlyList<AccountId>>
{
    public override bool IsSmall => Ids.Count <= LinkLimits.MaxItems;

    internal override async ValueTask<IReadOnlyList<AccountId>> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken)
    {
        // An account's normal side never changes, so only an account that is not found locally needs a strong read.
        await shard.ReadyAsync(ReadConsistency.Local, cancellationToken);
        if (!shard.Read(state => Ids.All(id => state.TryGetAccount(id, out _))))
        {
            await shard.ReadyAsync(ReadConsistency.Strong, cancellationToken);
        }

        return shard.Read(state => Ids.Where(id => SideOf(id, state) == NormalSide.Debit).ToArray());
    }

    private static NormalSide? SideOf(AccountId id, ShardState state) =>
        state.TryGetAccount(id, out var account) ? account.NormalSide : state.Chart.NewAccount(id)?.NormalSide;
}
