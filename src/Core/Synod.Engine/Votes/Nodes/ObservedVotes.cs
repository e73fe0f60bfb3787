using Synod.Consensus;
using Synod.Engine.Ports;

namespace Synod.Engine.Votes;

/// <summary>
/// One acceptor's progress as far as this node knows it: for each shard, a <see cref="VoteMark"/> for the newest record that the acceptor
/// has written. It is thread-safe.
/// </summary>
internal sealed class ObservedVotes
{
    private readonly Lock _lock = new();

    // Guarded by _lock. _changes counts the updates, and each entry carries the number of its last update. _byChange has one entry per
    // shard, ordered by that number, so recent changes are found without a full scan.
    private readonly Dictionary<ShardKey, LinkedListNode<(ShardKey Shard, VoteMark Mark, long Change)>> _marks = [];
    private readonly LinkedList<(ShardKey Shard, VoteMark Mark, long Change)> _byChange = [];
    private long _changes;

    /// <summary>A snapshot of the acceptor's progress in all shards.</summary>
    public IReadOnlyDictionary<ShardKey, VoteMark> Marks => ChangedAfter(0).Marks;

    /// <summary>
    /// Returns the acceptor's progress in the shards that were updated after the update numbered <paramref name="change"/>, and the number
    /// of the latest update.
    /// </summary>
    public (IReadOnlyDictionary<ShardKey, VoteMark> Marks, long Last) ChangedAfter(long change)
    {
        lock (_lock)
        {
            var marks = new Dictionary<ShardKey, VoteMark>();
            for (var node = _byChange.Last; node?.Value.Change > change; node = node.Previous)
            {
                marks.Add(node.Value.Shard, node.Value.Mark);
            }

            return (marks, _changes);
        }
    }

    public void Add(ShardKey shard, VoteMark mark)
    {
        lock (_lock)
        {
            var node = _marks.GetValueOrDefault(shard);
            if (!(node?.Value.Mark ?? default).IsBefore(mark))
            {
                return;
            }

            if (node is null)
            {
                _marks[shard] = node = new(default);
            }
            else
            {
                _byChange.Remove(node);
            }

            node.Value = (shard, mark, ++_changes);
            _byChange.AddLast(node);
        }
    }

    public void Add(IReadOnlyDictionary<ShardKey, VoteMark> marks)
    {
        foreach (var (shard, mark) in marks)
        {
            Add(shard, mark);
        }
    }

    /// <summary>Checks that an acceptor's file has every record that the acceptor is known to have written.</summary>
    /// <returns>A message that names a record which the file lacks; null if it has them all.</returns>
    public async Task<string?> FindForgottenAsync(ISlotStore votes, CancellationToken cancellationToken)
    {
        foreach (var (shard, mark) in Marks)
        {
            var slot = new Slot(mark.Slot);
            if (await votes.ReadAsync(shard, slot, cancellationToken) is not { } stored || VoteMark.Of(slot, stored.State).IsBefore(mark))
            {
                return $"Its file is an older copy: it lacks the record that it wrote in slot {slot} of {shard}.";
            }
        }

        return null;
    }
}

/// <summary>Wraps an acceptor's vote store, and invokes a callback for each record that is written through it.</summary>
/// <param name="votes">
/// Returns the wrapped store. It is called for each request, since the node that has the store may get a new address.
/// </param>
/// <param name="written">Called when a record is durable.</param>
internal sealed class WatchedVotes(Func<ISlotStore> votes, Action<ShardKey, Slot, SlotState> written) : ISlotStore
{
    // Always true, because every node keeps its votes in SQLite, whose range reads are bounded in size.
    public bool HasBoundedRanges => true;

    public INoteStore? Notes => votes().Notes;

    public ValueTask<StoredSlot?> ReadAsync(ShardKey shard, Slot slot, CancellationToken cancellationToken) =>
        votes().ReadAsync(shard, slot, cancellationToken);

    public ValueTask<IReadOnlyList<StoredSlot>> ReadRangeAsync(
        ShardKey shard, Slot first, int limit, CancellationToken cancellationToken) =>
        votes().ReadRangeAsync(shard, first, limit, cancellationToken);

    public ValueTask<IReadOnlyList<byte[]>> ReadPartsAsync(
        ShardKey shard, IReadOnlyList<ValueParts> parts, CancellationToken cancellationToken) =>
        votes().ReadPartsAsync(shard, parts, cancellationToken);

    public async ValueTask<SlotWrite> WriteAsync(
        ShardKey shard, Slot slot, SlotState state, SlotVersion expected, CancellationToken cancellationToken)
    {
        var write = await votes().WriteAsync(shard, slot, state, expected, cancellationToken);
        if (write.Written)
        {
            written(shard, slot, state);
        }

        return write;
    }

    public async ValueTask<int> InsertRangeAsync(
        ShardKey shard, Slot first, IReadOnlyList<SlotState> states, CancellationToken cancellationToken)
    {
        var count = await votes().InsertRangeAsync(shard, first, states, cancellationToken);
        for (var i = 0; i < count; i++)
        {
            written(shard, new Slot(first.Number + (ulong)i), states[i]);
        }

        return count;
    }

    public ValueTask DestroyReplacedAsync(CancellationToken cancellationToken) => votes().DestroyReplacedAsync(cancellationToken);

    public ValueTask<byte[]> DigestsAsync(ShardKey shard, Slot first, int span, CancellationToken cancellationToken) =>
        votes().DigestsAsync(shard, first, span, cancellationToken);

    public IReadOnlyList<DamagedRecord> TakeDamaged() => votes().TakeDamaged();
}
