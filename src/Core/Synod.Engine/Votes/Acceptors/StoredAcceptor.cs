using System.Diagnostics.CodeAnalysis;
using Synod.Consensus;
using Synod.Engine.Ports;

namespace Synod.Engine.Votes;

/// <summary>
/// A Paxos acceptor for one shard that keeps its state in an <see cref="ISlotStore"/>. It applies the rules of <see cref="SlotAcceptor"/>,
/// and persists each change with a conditional write before it answers, so several processes can share the store. It caches the last slot
/// that it wrote, and drops that cache when a write fails.
/// </summary>
/// <remarks>
/// In the steady state a block costs one insert and no read. A leader uses round 0 only in a slot that it believes untouched, so for such a
/// request the acceptor assumes that the slot is empty. The conditional write fails if it is not.
/// </remarks>
[SuppressMessage(
    "Reliability", "CA1001", Justification = "A SemaphoreSlim holds nothing to dispose of unless its wait handle is used.")]
public sealed class StoredAcceptor(ShardKey shard, ISlotStore store) : IAcceptor
{
    // Larger votes are not cached. An idle shard would keep them in memory, and a slot seldom gets another request after its vote.
    private const int MaxCachedBytes = 4 << 10;

    // Serializes the requests, so that no request runs while another has computed its answer but not yet written it. The store's
    // conditional write would also catch such an overlap, but at the cost of reading the slot again.
    private readonly SemaphoreSlim _gate = new(1);

    // The cached state of the last slot written. Guarded by _gate, and null whenever it might differ from the store.
    private Remembered? _memory;

    // The number of requests that are waiting for _gate.
    private int _waiting;

    /// <summary>The memory quota for the blocks of waiting requests. All acceptors of a store share one quota.</summary>
    internal ByteQuota Queue { get; init; } = new(HeapPlan.OfProcess.QueuedVotes);

    /// <summary>
    /// Returns a function that creates a shard's acceptor on the given store; null if the store is null because it is lost.
    /// </summary>
    public static Func<ShardKey, IAcceptor>? Over(ISlotStore? store) =>
        store is null ? null : shard => new StoredAcceptor(shard, store);

    /// <inheritdoc/>
    public async ValueTask<SlotAnswer> HandleAsync(SlotRequest request, CancellationToken cancellationToken)
    {
        await EnterAsync(request is AcceptRequest accept ? accept.Value.Length : 0);
        try
        {
            cancellationToken.ThrowIfCancellationRequested();
            var known = await RecallOrReadAsync(request, cancellationToken);

            // A repeat of this loop means that another process has written the slot, so the system as a whole makes progress.
            while (true)
            {
                var step = Decide(known.State, request);
                if (!step.MustPersist)
                {
                    return step.Answer;
                }

                // The cache is dropped first: it must not be used after a write that fails or has an unknown outcome.
                _memory = null;
                var write = await store.WriteAsync(shard, request.Slot, step.State, known.Version, cancellationToken);
                if (write.Written)
                {
                    Remember(request.Slot, new StoredSlot(step.State, write.Version));
                    return step.Answer;
                }

                known = await ReadOneAsync(request.Slot, cancellationToken);
            }
        }
        finally
        {
            _gate.Release();
        }
    }

    /// <inheritdoc/>
    public bool HasBoundedRanges => store.HasBoundedRanges;

    /// <inheritdoc/>
    /// <remarks>
    /// This does not wait for other requests or update the cached slot. That is safe: an insert succeeds only in a slot that has no record,
    /// whereas the cached slot always has one.
    /// </remarks>
    public ValueTask<int> AcceptRangeAsync(Slot first, IReadOnlyList<Vote> votes, CancellationToken cancellationToken) =>
        store.InsertRangeAsync(
            shard, first, [.. votes.Select(vote => SlotAcceptor.Accept(SlotState.Empty, vote.Ballot, vote.Value).State)],
            cancellationToken);

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<SlotState>> ReadAsync(Slot first, int limit, CancellationToken cancellationToken)
    {
        var stored = await store.ReadRangeAsync(shard, first, limit, cancellationToken);
        return stored.Select(s => s.State).ToArray();
    }

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<byte[]>> ReadPartsAsync(IReadOnlyList<ValueParts> parts, CancellationToken cancellationToken) =>
        store.ReadPartsAsync(shard, parts, cancellationToken);

    /// <inheritdoc/>
    public ValueTask DestroyReplacedAsync(CancellationToken cancellationToken) => store.DestroyReplacedAsync(cancellationToken);

    private static StoredSlot Untouched { get; } = new(SlotState.Empty, SlotVersion.None);

    private static AcceptorStep Decide(SlotState state, SlotRequest request) => request switch
    {
        PrepareRequest => SlotAcceptor.Prepare(state, request.Ballot),
        AcceptRequest accept => SlotAcceptor.Accept(state, request.Ballot, accept.Value),
        _ => throw new ArgumentException("An acceptor is asked to promise or to vote.", nameof(request)),
    };

    // Waits for _gate, or throws if too many bytes are queued. The leader continues with a majority while this store is stalled, so the
    // blocks for it would otherwise pile up in memory. The first waiting request is exempt from the shared quota, so that a stalled
    // acceptor that has used up the quota cannot make a healthy one refuse requests.
    private async ValueTask EnterAsync(int blockBytes)
    {
        var counted = Interlocked.Increment(ref _waiting) > 1 ? blockBytes : 0;
        if (counted > 0 && !Queue.TryTake(counted))
        {
            Interlocked.Decrement(ref _waiting);
            throw new StoreException($"Too many blocks wait for a slow acceptor, so this one of {shard} was not sent to it.");
        }

        // No cancellation token, because a cancellable wait would resume outside the caller's task scheduler. A request that was cancelled
        // while waiting still gets the gate later, and then does nothing.
        await _gate.WaitAsync(CancellationToken.None);
        Interlocked.Decrement(ref _waiting);
        Queue.Release(counted);
    }

    private void Remember(Slot slot, StoredSlot stored)
    {
        if (stored.State.Vote is not { Value.Length: > MaxCachedBytes })
        {
            _memory = new Remembered(slot, stored);
        }
    }

    // Returns the slot's state: the cached one, an empty one if the slot is presumably untouched, or else the stored one. A wrong guess is
    // safe, because the conditional write then fails.
    private ValueTask<StoredSlot> RecallOrReadAsync(SlotRequest request, CancellationToken cancellationToken)
    {
        if (_memory is { } memory && memory.Slot == request.Slot)
        {
            return ValueTask.FromResult(memory.Stored);
        }

        if (request.Ballot.Round == 0)
        {
            return ValueTask.FromResult(Untouched);
        }

        if (request.Ballot == SlotStub.Ballot)
        {
            return ReadForStubAsync(request.Slot, cancellationToken);
        }

        return ReadOneAsync(request.Slot, cancellationToken);
    }

    private async ValueTask<StoredSlot> ReadOneAsync(Slot slot, CancellationToken cancellationToken) =>
        await store.ReadAsync(shard, slot, cancellationToken) ?? Untouched;

    // Reads a deleted ledger's slot, and treats a damaged record as empty so that the purge can overwrite it. This is safe because the stub
    // that the purge writes has the highest ballot, above any promise that the record may have held.
    private async ValueTask<StoredSlot> ReadForStubAsync(Slot slot, CancellationToken cancellationToken)
    {
        try
        {
            return await ReadOneAsync(slot, cancellationToken);
        }
        catch (CorruptRecordException e) when (e.Record is { } damaged)
        {
            return Untouched with { Version = damaged.Version };
        }
    }

    private sealed record Remembered(Slot Slot, StoredSlot Stored);
}

/// <summary>A read-only acceptor, which reads the votes from their store. Read replicas use only these.</summary>
/// <param name="votes">The acceptor's votes.</param>
internal sealed class VoteReader(ShardKey shard, ISlotStore votes) : IAcceptor
{
    /// <inheritdoc/>
    public bool HasBoundedRanges => votes.HasBoundedRanges;

    /// <inheritdoc/>
    public ValueTask<SlotAnswer> HandleAsync(SlotRequest request, CancellationToken cancellationToken) =>
        throw new InvalidOperationException($"The votes of {shard} are open for reading only.");

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<SlotState>> ReadAsync(Slot first, int limit, CancellationToken cancellationToken) =>
        [.. (await votes.ReadRangeAsync(shard, first, limit, cancellationToken)).Select(stored => stored.State)];
}
