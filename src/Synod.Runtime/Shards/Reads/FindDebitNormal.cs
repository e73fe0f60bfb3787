namespace Synod.Runtime;

/// <summary>Those of some accounts whose normal side is debit, or would be if the chart opened them. It reads only memory.</summary>
/// <param name="Ids">Accounts of the shard.</param>
/// <param name="IfMissing">The consistency of the read if one does not exist. An existing account's side never changes.</param>
internal sealed record FindDebitNormal(IReadOnlyList<AccountId> Ids, ReadConsistency IfMissing) : ShardQuestion<IReadOnlyList<AccountId>>
{
    internal override async ValueTask<IReadOnlyList<AccountId>> AnswerAsync(ShardReads shard, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(ReadConsistency.Local, cancellationToken);
        if (!shard.Read(state => Ids.All(id => state.TryGetAccount(id, out _))))
        {
            await shard.ReadyAsync(IfMissing, cancellationToken);
        }

        return shard.Read(state => Ids.Where(id => SideOf(id, state) == NormalSide.Debit).ToArray());
    }

    private static NormalSide? SideOf(AccountId id, ShardState state) =>
        state.TryGetAccount(id, out var account) ? account.NormalSide : state.Chart.NewAccount(id)?.NormalSide;
}
