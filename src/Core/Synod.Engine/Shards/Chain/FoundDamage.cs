using System.Collections.Concurrent;
using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <summary>Records the damaged blocks and the index damage that reads of a shard have found.</summary>
/// <param name="generation">
/// Returns the current generation of the shard's index; null if the index cannot be rebuilt while the shard runs. A rebuild changes the
/// generation, and damage of an older generation is no longer listed.
/// </param>
internal sealed class FoundDamage(ShardKey shard, Func<string?> generation)
{
    /// <summary>
    /// The most damaged blocks that are recorded. That many damaged blocks point to a common cause, such as a bad disk, and listing more
    /// would not help.
    /// </summary>
    private const int MaxBlocks = 100;

    private readonly ConcurrentDictionary<ulong, ShardDamage> _blocks = new();
    private volatile IndexDamage? _index;

    /// <summary>All known damage, that of the index first.</summary>
    public IReadOnlyList<ShardDamage> All
    {
        get
        {
            var all = new List<ShardDamage>();
            if (_index is { } index && index.Generation == generation())
            {
                all.Add(index.Damage);
            }

            all.AddRange(_blocks.Values.OrderBy(damage => damage.Block));
            return all;
        }
    }

    /// <summary>Records a block of which no acceptor has an intact copy.</summary>
    public void NoteBlock(ulong height, CorruptRecordException why)
    {
        if (_blocks.Count < MaxBlocks)
        {
            _blocks[height] = new ShardDamage(shard, height, why.Message);
        }
    }

    /// <summary>Forgets a block of which an acceptor has an intact copy again.</summary>
    public void ForgetBlock(ulong height) => _blocks.TryRemove(height, out _);

    /// <summary>Records damage of the index.</summary>
    public void NoteIndex(CorruptRecordException why) => _index = new(generation(), new ShardDamage(shard, null, why.Message));

    private sealed record IndexDamage(string? Generation, ShardDamage Damage);
}

/// <summary>Damage that a read has found.</summary>
/// <param name="Block">The block of which no acceptor has an intact copy; null for the index, which is derived from the blocks.</param>
/// <param name="Reason">A description of the damage, with advice.</param>
public sealed record ShardDamage(ShardKey Shard, ulong? Block, string Reason)
{
    /// <inheritdoc/>
    public override string ToString() => $"{(Block is { } block ? $"Block {block}" : "The index")} of {Shard} is damaged: {Reason}";
}
