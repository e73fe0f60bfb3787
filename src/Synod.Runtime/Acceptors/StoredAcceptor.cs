using System.Diagnostics.CodeAnalysis;
using Synod.Consensus;

namespace Synod.Runtime;

/// <summary>
/// An acceptor over a slot store: the pure rules of <see cref="SlotAcceptor"/>, a conditional write before every answer, and a cache of one
/// slot, which is dropped when a write fails.
/// </summary>
/// <remarks>
/// In the steady state a block costs one insert. Round 0 is proposed into an untouched slot, so the acceptor assumes that the slot is
/// empty. The conditional write fails if it is not.
/// </remarks>
[SuppressMessage(
    "Reliability", "CA1001", Justification = "A SemaphoreSlim holds nothing to dispose of unless its wait handle is used.")]
public sealed class StoredAcceptor(ShardKey shard, ISlotStore store) : IAcceptor
{
    // An idle shard keeps its cache, and a request seldom follows a vote in the same slot.
    private const int MaxCachedBytes = 4 << 10;

    // Requests of one shard's acceptor run one after another: a decision and its write belong together. The store's
    // condition would catch an overlap, but only by reading everything again.
    private readonly SemaphoreSlim _gate = new(1);

    // Guarded by _gate. Null whenever memory and store might differ.
    private Remembered? _memory;

    // The requests that wait for the gate.
    private int _waiting;

    /// <summary>The memory for queued blocks. A store gives all its acceptors the same one.</summary>
    internal ByteQuota Queue { get; init; } = new(HeapPlan.OfProcess.QueuedVotes);

    /// <summary>A factory for each shard's acceptor over a store; null if the store is lost.</summary>
    public static Func<ShardKey, IAcceptor>? Over(ISlotStore? store) =>
        store is null ? null : shard => new StoredAcceptor(shard, store);

    /// <inheritdoc/>
    public async ValueTask<SlotAnswer> AskAsync(SlotRequest request, CancellationToken cancellationToken)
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
    /// <remarks>It needs no gate: an insert fails unless its slot is untouched, and the cache never has such a slot.</remarks>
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

    // A majority goes on without a stalled store, and the blocks for that store would pile up in memory. The first request to wait needs no
    // quota, so that a stalled acceptor cannot make a healthy one refuse.
    private async ValueTask EnterAsync(int blockBytes)
    {
        var counted = Interlocked.Increment(ref _waiting) > 1 ? blockBytes : 0;
        if (counted > 0 && !Queue.TryTake(counted))
        {
            Interlocked.Decrement(ref _waiting);
            throw new StoreException($"Too many blocks wait for a slow acceptor, so this one of {shard} was not sent to it.");
        }

        // Without a token: a semaphore that can be cancelled leaves the caller's scheduler. A caller that gave up while it waited passes
        // the gate later, and does nothing.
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

    // The slot's presumed state. If it is wrong, the conditional write fails.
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

    // A stub is above every promise that a damaged record may have had.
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
public sealed class VoteReader(ShardKey shard, ISlotStore votes) : IAcceptor
{
    /// <inheritdoc/>
    public bool HasBoundedRanges => votes.HasBoundedRanges;

    /// <inheritdoc/>
    public ValueTask<SlotAnswer> AskAsync(SlotRequest request, CancellationToken cancellationToken) =>
        throw new InvalidOperationException($"The votes of {shard} are open for reading only.");

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<SlotState>> ReadAsync(Slot first, int limit, CancellationToken cancellationToken) =>
        [.. (await votes.ReadRangeAsync(shard, first, limit, cancellationToken)).Select(stored => stored.State)];
}
