using Synod.Consensus;
using Synod.Ledger;

namespace Synod.Storage.Tables;

/// <summary>
/// The votes of an acceptor whose table service may not have answered yet when the store was opened. Every request fails until the
/// acceptor's row and the table of votes are verified to exist. A service that comes back without them has forgotten its Paxos promises,
/// and must not vote.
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

    /// <summary>The reason why the acceptor cannot vote, or null if it is verified and can vote.</summary>
    public AcceptorLoss? Loss => _loss;

    /// <inheritdoc cref="ITableBackend.IsGuarded"/>
    public bool IsGuarded { get; init; }

    /// <summary>True if the acceptor cannot vote now, but a later check of its table service may allow it to.</summary>
    public bool MayReturn => _loss is { } loss && (loss.IsSilent || (IsGuarded && !loss.IsMisplaced));

    public bool HasBoundedRanges => Current.Verified?.HasBoundedRanges ?? false;

    // Shards and grains keep a reference to this object even after the acceptor's address changes. So requests go to the object for the
    // newest address, and never vote at the old one.
    private LateVotes Current => _current?.Invoke() ?? this;

    private ISlotStore? Verified => _loss is null ? _votes.Value : null;

    /// <summary>
    /// Checks the table service of an acceptor that cannot vote now but may recover (<see cref="MayReturn"/>), at most once a second.
    /// Normally only a service that did not answer is checked again, and its first response is final. The exception is a backend that
    /// detects lost writes itself (<see cref="IsGuarded"/>).
    /// </summary>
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
            // The table of votes is gone, so mark the acceptor as lost. Otherwise the emptied service's checkpoints and alarms (rows that
            // wake ledgers) would be read as valid but empty. Each poll of the store's list of acceptors calls this method, so the loss is
            // noticed soon.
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

    public ValueTask<SlotWrite> WriteAsync(
        ShardKey shard, Slot slot, SlotState state, SlotVersion expected, CancellationToken cancellationToken)
    {
        var current = Current;
        return current.Verified?.WriteAsync(shard, slot, state, expected, cancellationToken)
            ?? current.VerifyAndWriteAsync(shard, slot, state, expected, cancellationToken);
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

    /// <summary>Checks the acceptor's table service if necessary, and throws unless the acceptor is verified.</summary>
    /// <exception cref="StoreException">The acceptor is lost, or its table service does not answer.</exception>
    public async ValueTask RequireVerifiedAsync(CancellationToken cancellationToken)
    {
        await CheckAsync().WaitAsync(cancellationToken);
        if (_loss is { } loss)
        {
            throw new StoreException(loss.Why);
        }
    }

    private async ValueTask<SlotWrite> VerifyAndWriteAsync(
        ShardKey shard, Slot slot, SlotState state, SlotVersion expected, CancellationToken cancellationToken)
    {
        await RequireVerifiedAsync(cancellationToken);
        return await _votes.Value.WriteAsync(shard, slot, state, expected, cancellationToken);
    }
}
