using Synod.Consensus;

namespace Synod.Engine.Shards;

/// <summary>Hashes the chosen blocks of a range of slots in the background, one batch ahead of their execution.</summary>
/// <param name="state">The state before the range.</param>
/// <param name="slots">For each slot, each acceptor's state of that slot.</param>
internal sealed class HashedRange(ShardState state, SlotState?[][] slots)
{
    // Blocks are hashed in batches up to these limits, because handing work to another thread costs as much as hashing several small
    // blocks.
    private const int MaxBlocks = 128;
    private const int EnoughBytes = 128 << 10;

    private readonly IEnumerator<List<HashedBlock>> _batches = Batches.Of(
        new BlockHasher(state).Hash(slots.Select(Quorum.FindChosen).TakeWhile(vote => vote is not null), vote => vote!.Value)
            .Select(one => one.Block),
        block => block.Bytes.Length, MaxBlocks, EnoughBytes).GetEnumerator();

    private Queue<HashedBlock> _ready = [];
    private Task<List<HashedBlock>>? _ahead;
    private int _hashed;

    /// <summary>
    /// Returns the hashed block of the next slot. Returns null at the first slot whose votes show no majority, and for all later slots.
    /// </summary>
    public async ValueTask<HashedBlock?> NextAsync()
    {
        if (_ready.Count == 0)
        {
            _ready = new(_ahead is null ? Hash() : await _ahead);
            _hashed += _ready.Count;
            _ahead = _ready.Count > 0 && _hashed < slots.Length ? HashAheadAsync() : null;
        }

        return _ready.TryDequeue(out var block) ? block : null;
    }

    private List<HashedBlock> Hash() => _batches.MoveNext() ? _batches.Current : [];

    private async Task<List<HashedBlock>> HashAheadAsync()
    {
        await Task.Yield();
        return Hash();
    }
}
