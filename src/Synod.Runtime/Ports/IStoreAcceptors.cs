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

    /// <summary>
    /// True if the acceptors can store the <see cref="Alarm"/> rows that wake sleeping ledgers. Leaders then write alarms even if their own
    /// process does not let ledgers sleep.
    /// </summary>
    bool KeepsAlarms => false;

    /// <summary>
    /// True if the plan and the API key document are stored only in the primary storage account, and the acceptors in other accounts can
    /// keep working while that account is down.
    /// </summary>
    bool OutlivesHome => false;

    /// <summary>
    /// The circuit breakers that track which acceptors keep failing in this process; null if every request is sent to all acceptors.
    /// </summary>
    internal AcceptorPresence? Presence => null;

    /// <summary>Returns the alarm store of the acceptor with this number; null if the acceptor is lost.</summary>
    IAlarmStore? AlarmsOf(int number) => null;

    /// <summary>Opens an acceptor of the plan for a shard; null if it is lost.</summary>
    IAcceptor? Open(int number, ShardKey shard);

    /// <summary>
    /// Reloads the plan from the store. Afterwards <see cref="Plan"/> has every change that was made before this call began.
    /// </summary>
    /// <exception cref="StoreException">It cannot be read now.</exception>
    /// <exception cref="NoQuorumException">The plan is stored on the acceptors, and too few of them answer.</exception>
    ValueTask RefreshAsync(CancellationToken cancellationToken);

    /// <summary>
    /// True if the given set of acceptors is still the store's base set, and no chain can have switched to a newer one. The set then has
    /// every slot that was decided before this call, because it either decided the slot or received it in a change.
    /// </summary>
    /// <inheritdoc cref="RefreshAsync" path="/exception"/>
    async ValueTask<bool> HasDecidedAllAsync(int set, CancellationToken cancellationToken)
    {
        await RefreshAsync(cancellationToken);
        return Plan is { Stage: not ChangeStage.Binding } plan && plan.Set == set;
    }

    /// <summary>Erases bytes from a chain's votes in the retired acceptors that can be reached.</summary>
    /// <returns>A warning for each retired acceptor that may still hold the bytes.</returns>
    ValueTask<IReadOnlyList<string>> EraseRetiredAsync(ShardKey chain, IReadOnlyList<SlotErasure> slots) => new(Array.Empty<string>());
}

/// <summary>An erasure in one slot.</summary>
/// <param name="Erase">Returns a vote's value without the erased bytes.</param>
public sealed record SlotErasure(Slot Slot, Func<ReadOnlyMemory<byte>, ReadOnlyMemory<byte>> Erase)
{
    /// <summary>
    /// The ballot with which the erasure rewrote this slot in the current acceptors; the default if it ran no Paxos round in the slot.
    /// </summary>
    internal Ballot Ballot { get; init; }
}

/// <summary>Acceptors that never change, numbered from 1.</summary>
/// <param name="count">How many there are.</param>
/// <param name="open">Opens one by its number; returns null for one that is lost.</param>
internal sealed class FixedAcceptors(int count, Func<int, ShardKey, IAcceptor?> open) : IStoreAcceptors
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

/// <summary>
/// Wraps a store's acceptors and replaces only the way in which one is opened: for example through a grain, or read-only.
/// </summary>
/// <param name="store">The acceptors.</param>
/// <param name="open">Opens one by its number; returns null for one that is lost.</param>
internal sealed class AcceptorView(IStoreAcceptors store, Func<int, ShardKey, IAcceptor?> open) : IStoreAcceptors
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

/// <summary>
/// A chain whose slots must be copied to the new acceptors when the set of acceptors changes. It is a shard's chain, or that of a
/// <see cref="ReplicatedValue"/>.
/// </summary>
public interface IMovingChain
{
    /// <summary>The key under which the acceptors store the chain's votes.</summary>
    ShardKey Key { get; }

    /// <summary>
    /// Finds the last slot that the plan's base set has decided, which is how far the chain must be copied. If the change is binding, the
    /// chain first switches to the next set of acceptors.
    /// </summary>
    /// <returns>
    /// The last slot that the base set has decided, or 0; and the hash of that slot's block, or null if the chain's values are not blocks.
    /// </returns>
    ValueTask<(ulong Slot, Hash256? Hash)> MoveAsync(AcceptorPlan plan, CancellationToken cancellationToken);
}
