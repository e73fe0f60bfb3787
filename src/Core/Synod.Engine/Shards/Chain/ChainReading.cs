using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Engine.Votes;

namespace Synod.Engine.Shards;

/// <summary>Reads the acceptors' votes on a chain's slots in order, and reads ahead while the caller executes the blocks.</summary>
/// <param name="first">The first slot.</param>
/// <param name="options">How much is read at once.</param>
/// <param name="cancellationToken">Ends the reading.</param>
internal sealed class ChainReading(AcceptorSet acceptors, Slot first, ShardOptions options, CancellationToken cancellationToken)
{
    // The most slots in one request. It is low because blocks of the maximum size may follow many small ones. Even at this limit, such
    // blocks take a quarter of a gigabyte, including the read-ahead.
    private const int MaxSlotsAtOnce = 128;

    // The most slots in one request to a store that cuts a response short once it has too many bytes. That makes a higher limit safe.
    private const int MaxSlotsOfBoundedRange = 1_000;

    // The number of requests that are sent ahead: typically one has been answered, and the next is in flight.
    private const int MaxAhead = 2;

    private readonly Queue<(int Limit, Task<IReadOnlyList<IReadOnlyList<SlotState>?>> Answers)> _asked = [];
    private ulong _next = first.Number;
    private int _limit = options.CatchUpSlots;

    // Set when a request returns fewer slots than it asked for: the first slot after the range that it asked for.
    private ulong _afterShortRange;

    /// <summary>
    /// Returns the next range of slots, with each acceptor's state of each slot. <c>AreFull</c> is false if fewer slots came back than were
    /// requested, which may mean that the chain ends there.
    /// </summary>
    /// <exception cref="NoQuorumException">No majority answered.</exception>
    public async ValueTask<(SlotState?[][] Slots, bool AreFull)> NextAsync()
    {
        if (_asked.Count == 0)
        {
            Ask();
        }

        var (limit, asked) = _asked.Dequeue();
        var answers = await asked;
        var slots = new SlotState?[answers.Max(answer => answer?.Count ?? 0)][];
        var bytes = 0L;
        for (var i = 0; i < slots.Length; i++)
        {
            var largest = 0;
            slots[i] = new SlotState?[answers.Count];
            for (var acceptor = 0; acceptor < answers.Count; acceptor++)
            {
                slots[i][acceptor] = i < answers[acceptor]?.Count ? answers[acceptor]![i] : null;
                largest = Math.Max(largest, slots[i][acceptor]?.Vote?.Value.Length ?? 0);
            }

            bytes += largest;
        }

        // Adapts the request size. Small blocks are read many at a time, since a request costs more than its blocks. The size at most
        // doubles each time, since large blocks may follow.
        if (slots.Length == limit || bytes >= options.CatchUpBytes)
        {
            var maxSlots = Math.Min(acceptors.HasBoundedRanges ? MaxSlotsOfBoundedRange : MaxSlotsAtOnce, 2 * limit);
            var fitting = options.CatchUpBytes * slots.Length / (bytes + 1);
            _limit = Math.Max(options.CatchUpSlots, (int)Math.Min(fitting, maxSlots));
        }

        if (slots.Length < limit)
        {
            _afterShortRange = _next - (ulong)_asked.Sum(later => later.Limit);
            _next = _afterShortRange - (ulong)(limit - slots.Length);
            _asked.Clear();
            return (slots, false);
        }

        while (_asked.Count < MaxAhead)
        {
            Ask();
        }

        return (slots, true);
    }

    /// <summary>
    /// Returns the acceptors' states of the first slot that <see cref="NextAsync"/> will return; null if that slot has not been requested
    /// yet.
    /// </summary>
    /// <exception cref="NoQuorumException">No majority answered.</exception>
    public async ValueTask<SlotState?[]?> PeekAsync()
    {
        if (!_asked.TryPeek(out var next))
        {
            return null;
        }

        var answers = await next.Answers;
        return [.. answers.Select(answer => answer is { Count: > 0 } ? answer[0] : null)];
    }

    /// <summary>
    /// Call this after <see cref="NextAsync"/> has returned fewer slots than it requested. Returns true if the chain ends within the
    /// requested range. A store may cut any response short, so this reads the first slot after that range to find out.
    /// </summary>
    /// <exception cref="NoQuorumException">No majority answered.</exception>
    public async ValueTask<bool> EndsInRangeAsync()
    {
        var answers = await acceptors.ReadAsync(new Slot(_afterShortRange), 1, cancellationToken);
        return !answers.Any(states => states?.Count > 0);
    }

    private void Ask()
    {
        var answers = acceptors.ReadAsync(new Slot(_next), _limit, cancellationToken).AsTask();
        _asked.Enqueue((_limit, answers));
        _next += (ulong)_limit;
    }
}
