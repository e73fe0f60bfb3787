using Synod.Consensus;

namespace Synod.Engine.Ports;

/// <summary>
/// A Paxos acceptor: one of the 2f+1 voters on the slots of one shard. It may run in this process on top of a store, or in a grain.
/// </summary>
/// <remarks>
/// An acceptor responds only after the state that it reports is durable. After an exception, the request may or may not have taken effect.
/// Calls may overlap and may be repeated.
/// </remarks>
public interface IAcceptor
{
    /// <inheritdoc cref="ISlotStore.HasBoundedRanges"/>
    bool HasBoundedRanges => false;

    /// <summary>Sends a request and returns the acceptor's answer.</summary>
    /// <exception cref="StoreException">The outcome is unknown.</exception>
    ValueTask<SlotAnswer> HandleAsync(SlotRequest request, CancellationToken cancellationToken);

    /// <summary>
    /// Sends the accept requests for consecutive slots in one call. The acceptor accepts them in order, and stops at the first slot that
    /// already has a record. It may also stop earlier, or accept none.
    /// </summary>
    /// <param name="votes">The ballot and value of each request.</param>
    /// <returns>The number of requests that were accepted, counted from the first.</returns>
    /// <exception cref="StoreException">The outcome is unknown.</exception>
    ValueTask<int> AcceptRangeAsync(Slot first, IReadOnlyList<Vote> votes, CancellationToken cancellationToken) => new(0);

    /// <summary>
    /// Reads the acceptor's durable state of up to <paramref name="limit"/> consecutive slots, starting at <paramref name="first"/>. The
    /// result is empty if the acceptor has no record of that slot.
    /// </summary>
    /// <exception cref="StoreException">The store cannot be read now.</exception>
    ValueTask<IReadOnlyList<SlotState>> ReadAsync(Slot first, int limit, CancellationToken cancellationToken);

    /// <summary>
    /// Reads byte ranges of the values that the acceptor has voted for, without verifying them. The result is empty if a range is missing,
    /// or if this store cannot read ranges more cheaply than whole values.
    /// </summary>
    /// <exception cref="StoreException">The store cannot be read now.</exception>
    ValueTask<IReadOnlyList<byte[]>> ReadPartsAsync(IReadOnlyList<ValueParts> parts, CancellationToken cancellationToken) =>
        new(Array.Empty<byte[]>());

    /// <inheritdoc cref="ISlotStore.DestroyReplacedAsync"/>
    ValueTask DestroyReplacedAsync(CancellationToken cancellationToken) => default;
}

/// <summary>Names two byte ranges of the value that an acceptor has voted for in a slot. They are read one after the other.</summary>
/// <param name="First">The first part.</param>
/// <param name="Second">The second part.</param>
public readonly record struct ValueParts(Slot Slot, Range First, Range Second);

/// <summary>
/// Thrown when a leader learns that it was deposed: an acceptor reported another proposer's ballot in the slot that the leader was about to
/// fill.
/// </summary>
/// <param name="blockCannotBeChosen">True if the block that was proposed is certain never to be chosen.</param>
internal sealed class DeposedException(bool blockCannotBeChosen) : Exception("Another process leads this shard now.")
{
    public bool BlockCannotBeChosen { get; } = blockCannotBeChosen;
}

/// <summary>Another process has finished a change of the acceptors, and this one was still working with the old set.</summary>
internal sealed class RetiredSetException() : StoreException("Another process has finished the change of the acceptors.");

/// <summary>Too few acceptors answered. The request may still have taken effect.</summary>
/// <param name="failures">The errors of the acceptors that failed.</param>
public sealed class NoQuorumException(IReadOnlyList<Exception> failures)
    : Exception(Describe(failures), failures.Count > 0 ? failures[0] : null)
{
    /// <summary>True if a damaged record is among the causes, so that waiting may not help.</summary>
    public bool HasDamage { get; } = failures.Any(failure => failure is CorruptRecordException);

    /// <summary>True if the failed request only tried to read votes from a majority of the acceptors.</summary>
    internal bool IsOfRead { get; init; }

    /// <summary>
    /// The error of a damaged record, if a majority of the acceptors would have answered but for damaged records; otherwise null.
    /// </summary>
    internal CorruptRecordException? Damage { get; init; }

    private static string Describe(IReadOnlyList<Exception> failures) =>
        "No majority of acceptors answers: " + string.Join(" ", failures.Select(f => f.Message).Distinct());
}
