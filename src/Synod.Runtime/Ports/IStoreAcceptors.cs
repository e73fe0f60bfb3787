using Synod.Consensus;
using Synod.Proofs;

namespace Synod.Runtime;

/// <summary>The acceptors of a store, as a shard uses them. They may change while it runs.</summary>
public interface IStoreAcceptors
{
    /// <summary>The store's id.</summary>
    UInt128 Store { get; }

    /// <summary>The newest plan that this process has read. Its revision never goes back.</summary>
    AcceptorPlan Plan { get; }

    /// <summary>True if the acceptors keep alarms. Leaders then write them, whether or not their own ledgers sleep.</summary>
    bool KeepsAlarms => false;

    /// <summary>True if one account has the plan and the keys' text, and acceptors may answer while it does not.</summary>
    bool OutlivesHome => false;

    /// <summary>Knows the acceptors that keep failing in this process; null if every request goes to all.</summary>
    internal AcceptorPresence? Presence => null;

    /// <summary>The alarms of an acceptor of the plan; null if it is lost.</summary>
    IAlarmStore? AlarmsOf(int number) => null;

    /// <summary>Opens an acceptor of the plan for a shard; null if it is lost.</summary>
    IAcceptor? Open(int number, ShardKey shard);

    /// <summary>Reads the plan. Afterwards <see cref="Plan"/> is no older than this call.</summary>
    /// <exception cref="StoreException">It cannot be read now.</exception>
    /// <exception cref="NoQuorumException">It is kept by acceptors, and too few of them answer.</exception>
    ValueTask RefreshAsync(CancellationToken cancellationToken);

    /// <summary>True if this set, as the base, has decided or settled every slot that was decided before the call.</summary>
    /// <inheritdoc cref="RefreshAsync" path="/exception"/>
    async ValueTask<bool> HasDecidedAllAsync(int set, CancellationToken cancellationToken)
    {
        await RefreshAsync(cancellationToken);
        return Plan is { Stage: not ChangeStage.Binding } plan && plan.Set == set;
    }

    /// <summary>Erases bytes from a chain's votes in the retired acceptors that can be reached.</summary>
    /// <returns>A sentence about each one that may still have them.</returns>
    ValueTask<IReadOnlyList<string>> EraseRetiredAsync(ShardKey chain, IReadOnlyList<SlotErasure> slots) => new(Array.Empty<string>());
}

/// <summary>An erasure in one slot.</summary>
/// <param name="Erase">Returns a vote's value without the erased bytes.</param>
public sealed record SlotErasure(Slot Slot, Func<ReadOnlyMemory<byte>, ReadOnlyMemory<byte>> Erase)
{
    /// <summary>The ballot of the erasure in the acceptors that are in use; none if it has made no round in the slot.</summary>
    internal Ballot Ballot { get; init; }
}

/// <summary>Acceptors that never change, numbered from 1.</summary>
/// <param name="count">How many there are.</param>
/// <param name="open">Opens one by its number; returns null for one that is lost.</param>
public sealed class FixedAcceptors(int count, Func<int, ShardKey, IAcceptor?> open) : IStoreAcceptors
{
    /// <inheritdoc/>
    public UInt128 Store => UInt128.Zero;

    /// <inheritdoc/>
    public AcceptorPlan Plan { get; } = AcceptorPlan.First(count);

    AcceptorPresence IStoreAcceptors.Presence { get; } = new();

    /// <inheritdoc/>
    public IAcceptor? Open(int number, ShardKey shard) => open(number, shard);

    /// <inheritdoc/>
    public ValueTask RefreshAsync(CancellationToken cancellationToken) => default;
}

/// <summary>The acceptors of a store, reached in another way: through grains, or only to read them.</summary>
/// <param name="store">The acceptors.</param>
/// <param name="open">Opens one by its number; returns null for one that is lost.</param>
public sealed class AcceptorView(IStoreAcceptors store, Func<int, ShardKey, IAcceptor?> open) : IStoreAcceptors
{
    /// <inheritdoc/>
    public UInt128 Store => store.Store;

    /// <inheritdoc/>
    public AcceptorPlan Plan => store.Plan;

    /// <inheritdoc/>
    public bool KeepsAlarms => store.KeepsAlarms;

    /// <inheritdoc/>
    public bool OutlivesHome => store.OutlivesHome;

    AcceptorPresence? IStoreAcceptors.Presence => store.Presence;

    /// <inheritdoc/>
    public IAlarmStore? AlarmsOf(int number) => store.AlarmsOf(number);

    /// <inheritdoc/>
    public IAcceptor? Open(int number, ShardKey shard) => open(number, shard);

    /// <inheritdoc/>
    public ValueTask RefreshAsync(CancellationToken cancellationToken) => store.RefreshAsync(cancellationToken);

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<string>> EraseRetiredAsync(ShardKey chain, IReadOnlyList<SlotErasure> slots) =>
        store.EraseRetiredAsync(chain, slots);
}

/// <summary>A chain whose slots a change of the acceptors has to settle: a shard's, or that of a replicated value.</summary>
public interface IMovingChain
{
    /// <summary>The key of its votes.</summary>
    ShardKey Key { get; }

    /// <summary>Finds the slots that a plan's base set has decided. If the plan is binding, the chain first names the next set.</summary>
    /// <returns>The last of these slots, or 0; and the hash of its block, or null if the values are not blocks.</returns>
    ValueTask<(ulong Slot, Hash256? Hash)> MoveAsync(AcceptorPlan plan, CancellationToken cancellationToken);
}
