using Synod.Consensus;

namespace Synod.Runtime;

/// <summary>
/// One of the 2f+1 voters on the slots of one shard, wherever it lives: in this process over a store, or a grain.
/// </summary>
/// <remarks>
/// An answer is sent only after the state that it reports is durable. An exception is an unknown outcome. Calls may overlap and may be
/// repeated.
/// </remarks>
public interface IAcceptor
{
    /// <inheritdoc cref="ISlotStore.HasBoundedRanges"/>
    bool HasBoundedRanges => false;

    /// <summary>Sends a request and returns the acceptor's answer.</summary>
    /// <exception cref="StoreException">The outcome is unknown.</exception>
    ValueTask<SlotAnswer> AskAsync(SlotRequest request, CancellationToken cancellationToken);

    /// <summary>
    /// Sends the accept requests of consecutive slots at once. The acceptor takes only leading ones in untouched slots, or none.
    /// </summary>
    /// <param name="votes">The ballot and value of each request.</param>
    /// <returns>How many it has accepted.</returns>
    /// <exception cref="StoreException">The outcome is unknown.</exception>
    ValueTask<int> AcceptRangeAsync(Slot first, IReadOnlyList<Vote> votes, CancellationToken cancellationToken) => new(0);

    /// <summary>
    /// The acceptor's durable votes from a slot on, in order and without gaps, at most <paramref name="limit"/> slots; empty if it has no
    /// record of the first.
    /// </summary>
    /// <exception cref="StoreException">The store cannot be read now.</exception>
    ValueTask<IReadOnlyList<SlotState>> ReadAsync(Slot first, int limit, CancellationToken cancellationToken);

    /// <summary>
    /// Reads parts of the values of the acceptor's votes, without verifying them. Empty if a part is missing, or if reading parts is no
    /// cheaper than reading whole values.
    /// </summary>
    /// <exception cref="StoreException">The store cannot be read now.</exception>
    ValueTask<IReadOnlyList<byte[]>> ReadPartsAsync(IReadOnlyList<ValueParts> parts, CancellationToken cancellationToken) =>
        new(Array.Empty<byte[]>());

    /// <inheritdoc cref="ISlotStore.DestroyReplacedAsync"/>
    ValueTask DestroyReplacedAsync(CancellationToken cancellationToken) => default;
}

/// <summary>Two parts of the value of a slot's vote, which are read one after the other.</summary>
/// <param name="First">The first part.</param>
/// <param name="Second">The second part.</param>
public readonly record struct ValueParts(Slot Slot, Range First, Range Second);

/// <summary>An acceptor showed another proposer's ballot on the slot that this leader was about to fill.</summary>
/// <param name="blockCannotBeChosen">True if the block that was proposed is certain never to be chosen.</param>
internal sealed class DeposedException(bool blockCannotBeChosen) : Exception("Another process leads this shard now.")
{
    public bool BlockCannotBeChosen { get; } = blockCannotBeChosen;
}

/// <summary>Another process has finished a change of the acceptors, and this one was still working with the old set.</summary>
internal sealed class RetiredSetException() : StoreException("Another process has finished the change of the acceptors.");

/// <summary>Too few acceptors answered. The request may still have taken effect.</summary>
/// <param name="failures">The errors of the others.</param>
public sealed class NoQuorumException(IReadOnlyList<Exception> failures)
    : Exception(Describe(failures), failures.Count > 0 ? failures[0] : null)
{
    /// <summary>True if a damaged record is among the causes, so that waiting may not help.</summary>
    public bool HasDamage { get; } = failures.Any(failure => failure is CorruptRecordException);

    /// <summary>True if the request that failed was a read of a majority's votes.</summary>
    internal bool IsOfRead { get; init; }

    /// <summary>A damaged record, if a majority would have answered without damage; otherwise null.</summary>
    internal CorruptRecordException? Damage { get; init; }

    private static string Describe(IReadOnlyList<Exception> failures) =>
        "No majority of acceptors answers: " + string.Join(" ", failures.Select(f => f.Message).Distinct());
}
