using Synod.Consensus;
using Synod.Ledger;

namespace Synod.Storage.Tables;

/// <summary>
/// The votes of an acceptor whose account may not have answered yet. Every request fails until its row and table are verified, since an
/// account that returns without them has forgotten its promises.
/// </summary>
internal sealed class LateVotes : ISlotStore
{
    private readonly Lazy<ISlotStore> _votes;
    private readonly CachedCall<AcceptorLoss?> _check;
    private readonly Func<LateVotes?>? _current;
    private volatile AcceptorLoss? _loss;

    public LateVotes(
        Func<ISlotStore> open, AcceptorLoss? silence, Func<Task<AcceptorLoss?>> findLoss, TimeProvider clock,
        Func<LateVotes?>? current = null)
    {
        _current = current;
        _votes = new Lazy<ISlotStore>(open);
        _loss = silence;
        _check = new CachedCall<AcceptorLoss?>(async () => _loss = await findLoss(), clock);
    }

    /// <summary>Why the acceptor does not vote; null once it does.</summary>
    public AcceptorLoss? Loss => _loss;

    /// <inheritdoc cref="ITableBackend.IsGuarded"/>
    public bool IsGuarded { get; init; }

    /// <summary>True if the acceptor does not vote, and a later answer of its account may change that.</summary>
    public bool MayReturn => _loss is { } loss && (loss.IsSilent || (IsGuarded && !loss.IsMisplaced));

    public bool HasBoundedRanges => Current.Verified?.HasBoundedRanges ?? false;

    // Shards and grains keep this object when its acceptor is renamed, and must not vote at the old address then.
    private LateVotes Current => _current?.Invoke() ?? this;

    private ISlotStore? Verified => _loss is null ? _votes.Value : null;

    /// <summary>Asks the account again, at most once a second. Without a guard, its first answer is final.</summary>
    public Task CheckAsync() => MayReturn ? _check.Ask().Answer : Task.CompletedTask;

    public async ValueTask<StoredSlot?> ReadAsync(ShardKey shard, Slot slot, CancellationToken cancellationToken)
    {
        var current = Current;
        await current.RequireVerifiedAsync(cancellationToken);
        return await current._votes.Value.ReadAsync(shard, slot, cancellationToken);
    }

    public async ValueTask<IReadOnlyList<StoredSlot>> ReadRangeAsync(
        ShardKey shard, Slot first, int limit, CancellationToken cancellationToken)
    {
        var current = Current;
        await current.RequireVerifiedAsync(cancellationToken);
        try
        {
            return await current._votes.Value.ReadRangeAsync(shard, first, limit, cancellationToken);
        }
        catch (MissingTableException error)
        {
            // Each poll of a decided plan comes here. An emptied account's alarms and checkpoints would otherwise read as none.
            current._loss = new AcceptorLoss(error.Message);
            throw;
        }
    }

    public async ValueTask<int> CountAsync(ShardKey shard, Slot first, int limit, CancellationToken cancellationToken)
    {
        var current = Current;
        await current.RequireVerifiedAsync(cancellationToken);
        return await current._votes.Value.CountAsync(shard, first, limit, cancellationToken);
    }

    public async ValueTask<SlotWrite> WriteAsync(
        ShardKey shard, Slot slot, SlotState state, SlotVersion expected, CancellationToken cancellationToken)
    {
        var current = Current;
        await current.RequireVerifiedAsync(cancellationToken);
        return await current._votes.Value.WriteAsync(shard, slot, state, expected, cancellationToken);
    }

    public async ValueTask<int> InsertAsync(IReadOnlyList<NewSlot> slots, CancellationToken cancellationToken)
    {
        var current = Current;
        await current.RequireVerifiedAsync(cancellationToken);
        return await current._votes.Value.InsertAsync(slots, cancellationToken);
    }

    public ValueTask DestroyReplacedAsync(CancellationToken cancellationToken) =>
        Current.Verified?.DestroyReplacedAsync(cancellationToken) ?? default;

    public IReadOnlyList<DamagedRecord> TakeDamaged() => Current.Verified?.TakeDamaged() ?? [];

    /// <exception cref="StoreException">The acceptor does not vote.</exception>
    public async ValueTask RequireVerifiedAsync(CancellationToken cancellationToken)
    {
        await CheckAsync().WaitAsync(cancellationToken);
        if (_loss is { } loss)
        {
            throw new StoreException(loss.Why);
        }
    }
}
