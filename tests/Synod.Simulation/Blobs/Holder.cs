using Synod.Engine.Ports;
using Synod.Index;
using Synod.Ledger;

namespace Synod.Simulation;

/// <summary>A process that uses an index in blobs as a shard's chain does.</summary>
/// <param name="process">The process.</param>
/// <param name="index">Its index.</param>
/// <param name="chain">The chosen blocks.</param>
internal sealed class Holder(SimProcess process, BlobShardIndex index, MadeChain chain)
{
    private static readonly ShardKey Shard = MadeChain.Shard;

    public SimProcess Process => process;

    public BlobShardIndex Index => index;

    public required MemoryPages Disk { get; init; }

    /// <summary>The newest block of its state; null until it has loaded one.</summary>
    public ulong? Height { get; private set; }

    /// <summary>Starts from the snapshot, if one can be read.</summary>
    public async Task LoadAsync() => Height = await ReadSnapshotAsync();

    /// <summary>Appends the next block, and before it those that the index has lost.</summary>
    /// <param name="block">The block, which may have been read from the votes a while ago.</param>
    public async Task AppendAsync(IndexedBlock block)
    {
        await RefillAsync();
        await index.AppendAsync(Shard, block, default);
        Height = block.Row.Height;
    }

    /// <summary>Appends the blocks that the index has lost.</summary>
    public async Task RefillAsync()
    {
        for (var next = index.StateOf(Shard).LacksBlocks ? await index.HeightAsync(Shard, default) : 0;
            index.StateOf(Shard).LacksBlocks && next <= chain.Height; next++)
        {
            await (next == 0 ? default : index.AppendAsync(Shard, chain[next], default));
        }
    }

    public Task SaveAsync(int length = 300)
    {
        var (height, bytes) = (Height!.Value, chain.SnapshotAt(Height.Value, length));
        return index.SaveSnapshotAsync(Shard, height, stream => stream.Write(bytes), default).AsTask();
    }

    private async Task<ulong> ReadSnapshotAsync()
    {
        await using var snapshot = await index.SnapshotAsync(Shard, default);
        if (snapshot is null)
        {
            return 0;
        }

        var bytes = new byte[snapshot.Length];
        snapshot.ReadExactly(bytes);
        var height = BitConverter.ToUInt64(bytes);
        IndexChecker.Require(
            height >= 1 && height <= chain.Height && bytes.SequenceEqual(chain.SnapshotAt(height, bytes.Length)),
            Checkers.SealsHold, $"{process} has loaded a snapshot that no holder has saved.");
        return height;
    }
}
