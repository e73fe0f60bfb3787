using Synod.Consensus;

namespace Synod.Runtime;

/// <summary>Reads the acceptors' votes on a chain's slots in order, and reads ahead while the caller executes the blocks.</summary>
/// <param name="first">The first slot.</param>
/// <param name="options">How much is read at once.</param>
/// <param name="cancellationToken">Ends the reading.</param>
internal sealed class ChainReading(AcceptorSet acceptors, Slot first, ShardOptions options, CancellationToken cancellationToken)
{
    // Full blocks may follow many small ones. Including the read-ahead, this many full blocks take a quarter of a gigabyte.
    private const int MaxSlotsAtOnce = 128;

    // For stores that end a range by its bytes.
    private const int MaxSlotsOfBoundedRange = 1_000;

    // One answered request, and the next one in flight.
    private const int MaxAhead = 2;

    private readonly Queue<(int Limit, Task<IReadOnlyList<IReadOnlyList<SlotState>?>> Answers)> _asked = [];
    private ulong _next = first.Number;
    private int _limit = options.CatchUpSlots;

    // The slot after the last range that came back short.
    private ulong _beyond;

    /// <summary>The states of the next slots, as each acceptor has them, and whether more slots may follow them.</summary>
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

        // Small blocks are read many at a time, since a request costs more than they do. The number grows slowly, since large ones may
        // follow.
        if (slots.Length == limit || bytes >= options.CatchUpBytes)
        {
            var maxSlots = Math.Min(acceptors.HasBoundedRanges ? MaxSlotsOfBoundedRange : MaxSlotsAtOnce, 2 * limit);
            var fitting = options.CatchUpBytes * slots.Length / (bytes + 1);
            _limit = Math.Max(options.CatchUpSlots, (int)Math.Min(fitting, maxSlots));
        }

        if (slots.Length < limit)
        {
            _beyond = _next - (ulong)_asked.Sum(later => later.Limit);
            _next = _beyond - (ulong)(limit - slots.Length);
            _asked.Clear();
            return (slots, false);
        }

        while (_asked.Count < MaxAhead)
        {
            Ask();
        }

        return (slots, true);
    }

    /// <summary>The states of the first slot that <see cref="NextAsync"/> will return; null if it was not asked for yet.</summary>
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
    /// True if the chain ends within the range that has just come back short. A store may end a range early at any slot, so only the slot
    /// after the range tells.
    /// </summary>
    /// <exception cref="NoQuorumException">No majority answered.</exception>
    public async ValueTask<bool> EndsInRangeAsync()
    {
        var answers = await acceptors.ReadAsync(new Slot(_beyond), 1, cancellationToken);
        return !answers.Any(states => states?.Count > 0);
    }

    private void Ask()
    {
        var answers = acceptors.ReadAsync(new Slot(_next), _limit, cancellationToken).AsTask();
        _asked.Enqueue((_limit, answers));
        _next += (ulong)_limit;
    }
}
