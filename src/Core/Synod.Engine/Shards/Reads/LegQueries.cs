namespace Synod.Engine.Shards;

/// <summary>Lists a participant's unmarked legs. See <see cref="PreparedLegs.List"/>.</summary>
/// <param name="Accounts">Only the legs of these accounts; null for all.</param>
/// <param name="Before">Only the legs that were prepared before this position.</param>
/// <param name="Limit">At most this many.</param>
/// <param name="Consistency">How current the answer must be.</param>
internal sealed record ListLegs(
    IReadOnlyList<AccountId>? Accounts, ulong Before, int Limit, ReadConsistency Consistency = ReadConsistency.Local)
    : ShardQuery<OpenLegs>
{
    internal override async ValueTask<OpenLegs> AnswerAsync(ShardReads shard, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(Consistency, cancellationToken);
        return shard.Read(state => state.Legs.List(Accounts, Before, Limit));
    }
}

/// <summary>Reads accounts with all of their unmarked legs, from a participant's local state.</summary>
/// <param name="Ids">The accounts. Unknown ones are left out.</param>
internal sealed record ListAccountLegs(IReadOnlyList<AccountId> Ids) : ShardQuery<AccountList>
{
    internal override async ValueTask<AccountList> AnswerAsync(ShardReads shard, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(ReadConsistency.Local, cancellationToken);
        return new AccountList(shard.Read(state => Ids.Select(id => Find(state, id)).OfType<ListedAccount>().ToArray()), Next: null);
    }

    private static ListedAccount? Find(ShardState state, AccountId id)
    {
        if (!state.TryGetAccount(id, out var account))
        {
            return null;
        }

        var (holds, summary) = state.Legs.Of(id, maxPending: int.MaxValue);
        return new ListedAccount(state.Key.Number, account, holds) { Legs = summary };
    }
}

/// <summary>Finds a participant's legs of some transactions, in its local state.</summary>
/// <param name="Home">The number of the shard that decides the transactions.</param>
/// <param name="Ids">The transactions.</param>
internal sealed record FindLegs(int Home, IReadOnlyList<TransactionId> Ids) : ShardQuery<OpenLegs>
{
    internal override async ValueTask<OpenLegs> AnswerAsync(ShardReads shard, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(ReadConsistency.Local, cancellationToken);
        return shard.Read(state => state.Legs.Find(Home, Ids));
    }
}

/// <summary>Tells a participant to mark legs whose transactions are pending. It writes no entry, and always returns true.</summary>
/// <param name="Holds">The legs, all of one coordinator shard.</param>
/// <param name="AsOf">The size of that shard's tree at which the transactions were pending.</param>
internal sealed record MarkLegs(IReadOnlyList<Hold> Holds, ulong AsOf) : ShardQuery<bool>
{
    internal override async ValueTask<bool> AnswerAsync(ShardReads shard, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(ReadConsistency.Local, cancellationToken);
        shard.ChangeMarks(legs =>
        {
            foreach (var hold in Holds)
            {
                legs.Mark(hold, AsOf);
            }
        });
        return true;
    }
}

/// <summary>Tells a participant to unmark the legs of changed transactions. It writes no entry, and always returns true.</summary>
/// <param name="From">The cursor from which the changes were read.</param>
/// <param name="Changes">The coordinator shard's answer; null if it does not know the changes.</param>
internal sealed record UnmarkLegs(HomeCursor From, ReservationChanges? Changes) : ShardQuery<bool>
{
    internal override async ValueTask<bool> AnswerAsync(ShardReads shard, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(ReadConsistency.Local, cancellationToken);
        shard.ChangeMarks(legs =>
        {
            if (Changes is null)
            {
                legs.UnmarkAll(From);
            }
            else
            {
                legs.Advance(From, Changes.Through, Changes.Ids);
            }
        });
        return true;
    }
}
