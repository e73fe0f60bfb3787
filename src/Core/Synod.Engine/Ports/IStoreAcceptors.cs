using System.Collections.Immutable;
using Synod.Consensus;
using Synod.Proofs;

namespace Synod.Engine.Ports;

/// <summary>The acceptors of a store, as a shard uses them. They may change while it runs.</summary>
public interface IStoreAcceptors
{
    /// <summary>The store's id.</summary>
    UInt128 Store { get; }

    /// <summary>The newest plan (the store's record of its acceptors) that this process has read. Its revision never goes back.</summary>
    AcceptorPlan Plan { get; }

    /// <summary>
    /// True if the acceptors can store alarms, the rows that get a ledger reopened after its leader has crashed. Leaders then write alarms
    /// even if their own process never closes idle ledgers.
    /// </summary>
    bool KeepsAlarms => false;

    /// <summary>
    /// True if the acceptors in other storage accounts can keep working while the store's primary account is down. In such a store, only
    /// the primary account holds the record of the acceptors and the list of API keys.
    /// </summary>
    bool OutlivesHome => false;

    /// <summary>
    /// The circuit breakers that track which acceptors keep failing in this process; null if every request is sent to all acceptors.
    /// </summary>
    internal AcceptorPresence? Presence => null;

    /// <summary>
    /// Returns the store in which the given acceptor keeps the rows that say when to reopen idle ledgers; null if the acceptor is lost.
    /// </summary>
    IAlarmStore? AlarmsOf(int number) => null;

    /// <summary>True if the acceptors can store notes.</summary>
    internal bool KeepsNotes => KeepsAlarms;

    /// <summary>Returns the notes of the given acceptor; null if the acceptor is lost.</summary>
    internal INoteStore? NotesOf(int number) => AlarmsOf(number);

    /// <summary>Opens the acceptor with this number for a shard; null if the acceptor is lost.</summary>
    IAcceptor? Open(int number, ShardKey shard);

    /// <summary>
    /// Reloads the plan, which is the store's record of its acceptors. Afterwards <see cref="Plan"/> has every change that was made before
    /// this call began.
    /// </summary>
    /// <exception cref="StoreException">It cannot be read now.</exception>
    /// <exception cref="NoQuorumException">The record is stored on the acceptors themselves, and too few of them answer.</exception>
    ValueTask RefreshAsync(CancellationToken cancellationToken);

    /// <summary>
    /// True if the given set of acceptors is certain to have every slot that was decided before this call. That is so if it is still the
    /// store's current set, and no chain can have switched to a newer set. Each slot was then either decided by this set, or copied to it
    /// when it replaced an earlier set.
    /// </summary>
    /// <inheritdoc cref="RefreshAsync" path="/exception"/>
    async ValueTask<bool> HasDecidedAllAsync(int set, CancellationToken cancellationToken)
    {
        await RefreshAsync(cancellationToken);
        return Plan is { Stage: not ChangeStage.Binding } plan && plan.Set == set;
    }

    /// <summary>Erases bytes from a chain's votes on the store's former (retired) acceptors, as far as those can be reached.</summary>
    /// <returns>A warning for each retired acceptor that may still hold the bytes, by its number.</returns>
    ValueTask<IReadOnlyDictionary<int, string>> EraseRetiredAsync(ShardKey chain, IReadOnlyList<SlotErasure> slots) =>
        new(ImmutableDictionary<int, string>.Empty);
}

/// <summary>Describes how to erase data from the votes in one slot.</summary>
/// <param name="Erase">Returns a vote's value without the erased bytes.</param>
public sealed record SlotErasure(Slot Slot, Func<ReadOnlyMemory<byte>, ReadOnlyMemory<byte>> Erase)
{
    /// <summary>
    /// The ballot of the Paxos round with which the erasure rewrote this slot on the current acceptors; the default value if there was no
    /// such round.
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
internal sealed class DecoratedAcceptors(IStoreAcceptors store, Func<int, ShardKey, IAcceptor?> open) : IStoreAcceptors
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

    bool IStoreAcceptors.KeepsNotes => store.KeepsNotes;

    /// <inheritdoc/>
    public IAlarmStore? AlarmsOf(int number) => store.AlarmsOf(number);

    INoteStore? IStoreAcceptors.NotesOf(int number) => store.NotesOf(number);

    /// <inheritdoc/>
    public IAcceptor? Open(int number, ShardKey shard) => open(number, shard);

    /// <inheritdoc/>
    public ValueTask RefreshAsync(CancellationToken cancellationToken) => store.RefreshAsync(cancellationToken);

    /// <inheritdoc/>
    public ValueTask<IReadOnlyDictionary<int, string>> EraseRetiredAsync(ShardKey chain, IReadOnlyList<SlotErasure> slots) =>
        store.EraseRetiredAsync(chain, slots);
}

/// <summary>
/// A chain whose slots must be copied to the new acceptors when the set of acceptors changes. It is a shard's chain, or that of a
/// <see cref="Votes.ReplicatedValue"/>.
/// </summary>
public interface IMovingChain
{
    /// <summary>The key under which the acceptors store the chain's votes.</summary>
    ShardKey Key { get; }

    /// <summary>
    /// Finds the last slot that the current set of acceptors has decided. The chain must be copied to the new acceptors up to that slot. If
    /// the change of the acceptors can no longer be cancelled, the chain first switches to the next set.
    /// </summary>
    /// <returns>
    /// The last slot that the current set of acceptors has decided, or 0; and the hash of that slot's block, or null if the chain's values
    /// are not blocks.
    /// </returns>
    ValueTask<(ulong Slot, Hash256? Hash)> MoveAsync(AcceptorPlan plan, CancellationToken cancellationToken);
}
