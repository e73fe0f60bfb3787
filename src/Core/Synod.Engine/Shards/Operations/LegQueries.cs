namespace Synod.Engine.Shards;

/// <summary>Lists a participant's unmarked legs. See <see cref="PreparedLegs.List"/>.</summary>
/// <param name="Accounts">Only the legs of these accounts; null for all.</param>
/// <param name="Before">Only the legs that were prepared before this position.</param>
/// <param name="Limit">At most this many.</param>
/// <param name="Consistency">How current the answer must be.</param>
[WireName("list-legs")]
internal sealed record ListLegs(
    [Field(1)] IReadOnlyList<AccountId>? Accounts, [Field(2)] ulong Before, [Field(3)] int Limit,
    [Field(4)] ReadConsistency Consistency = ReadConsistency.Local)
    : ShardOperation<OpenLegs>
{
    internal override async ValueTask<OpenLegs> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(Consistency, cancellationToken);
        return shard.Read(state => state.Legs.List(Accounts, Before, Limit));
    }
}

/// <summary>Reads accounts with all of their unmarked legs, from a participant's local state.</summary>
/// <param name="Ids">The accounts. Unknown ones are left out.</param>
[WireName("list-account-legs")]
internal sealed record ListAccountLegs([Field(1)] IReadOnlyList<AccountId> Ids) : ShardOperation<AccountList>
{
    internal override async ValueTask<AccountList> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken)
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
[WireName("find-legs")]
internal sealed record FindLegs([Field(1)] int Home, [Field(2)] IReadOnlyList<TransactionId> Ids) : ShardOperation<OpenLegs>
{
    public override bool IsSmall => Ids.Count <= LinkLimits.MaxItems;

    internal override async ValueTask<OpenLegs> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(ReadConsistency.Local, cancellationToken);
        return shard.Read(state => state.Legs.Find(Home, Ids));
    }
}

/// <summary>Tells a participant to mark legs whose transactions are pending. It writes no entry, and always returns true.</summary>
/// <param name="Holds">The legs, all of one coordinator shard.</param>
/// <param name="AsOf">The size of that shard's tree at which the transactions were pending.</param>
[WireName("mark-legs")]
internal sealed record MarkLegs([Field(1)] IReadOnlyList<Hold> Holds, [Field(2)] ulong AsOf) : ShardOperation<bool>
{
    internal override async ValueTask<bool> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(ReadConsistency.Local, cancellationToken);
        shard.Reads.ChangeMarks(legs =>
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
[WireName("unmark-legs")]
internal sealed record UnmarkLegs([Field(1)] HomeCursor From, [Field(2)] ReservationChanges? Changes) : ShardOperation<bool>
{
    internal override async ValueTask<bool> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(ReadConsistency.Local, cancellationToken);
        shard.Reads.ChangeMarks(legs =>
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
