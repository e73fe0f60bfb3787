using Synod.Engine.Repair;
using Synod.Proofs;

namespace Synod.Cli;

/// <summary>
/// Repeats a store's erasures (docs/operate/erasure.md) in a backup without segments. Such a backup gets no new blocks, but its blocks
/// still have the metadata. A shard's file is rewritten and replaces the old one.
/// </summary>
internal static class FolderErasure
{
    /// <summary>Applies the erasures that the store has recorded after the backup's last blocks.</summary>
    /// <exception cref="CliException">Another backup is writing to the folder.</exception>
    public static async Task RunAsync(BackupFolder folder, AuditedStore store, CancellationToken cancel)
    {
        await using var held = FolderObjectStore.TryLock(folder.Root)
            ?? throw new CliException(ExitCode.Unavailable, $"Another backup is writing to '{folder.Root}'.");
        if (!await IsOriginalAsync(folder, store, cancel))
        {
            return;
        }

        foreach (var shard in folder.Shards)
        {
            var erased = new RecordedErasures();
            if (await ReadLaterBlocksAsync(folder, store, shard, erased.Add, cancel) && !erased.IsEmpty)
            {
                Erase(folder, folder.BlocksOf(shard), erased);
                Erase(folder, folder.InDoubtOf(shard), erased);
            }
        }

        folder.Clean();
    }

    // A test copy continues the same chains, but names its own origin at its first start.
    private static async Task<bool> IsOriginalAsync(BackupFolder folder, AuditedStore store, CancellationToken cancel)
    {
        var changes = new List<SignerChanged>();
        if (!await ReadLaterBlocksAsync(folder, store, ShardKey.Directory, AddChanges, cancel))
        {
            return false;
        }

        var origin = folder.Replay(ShardKey.Directory).Origin;
        return changes.TrueForAll(change => Timeline.AreOfOneShard(change.Origin, origin));

        void AddChanges(Block block) => changes.AddRange(block.Entries.OfType<SignerChanged>());
    }

    /// <returns>False if the store's chain does not continue the backup's.</returns>
    private static async Task<bool> ReadLaterBlocksAsync(
        BackupFolder folder, AuditedStore store, ShardKey shard, Action<Block> take, CancellationToken cancel)
    {
        if (BlockCodec.FindHeader(folder.Read(shard).LastOrDefault(block => !block.IsInDoubt).Bytes.Span) is not { } last)
        {
            return false;
        }

        var chain = new ChosenChain(store, shard, _ => { }, _ => { }, cancel);
        await using var blocks = chain.ReadAsync(last.Height, last.Hash()).GetAsyncEnumerator(cancel);
        if (!await blocks.MoveNextAsync() || BlockCodec.FindHeader(blocks.Current.Bytes.Span)?.Hash() != last.Hash())
        {
            return false;
        }

        while (await blocks.MoveNextAsync() && !blocks.Current.IsInDoubt)
        {
            take(BlockCodec.Decode(blocks.Current.Bytes));
        }

        return true;
    }

    private static void Erase(BackupFolder folder, string path, RecordedErasures erased)
    {
        if (!File.Exists(path) || !HasAny(path, erased))
        {
            return;
        }

        folder.Replace(path, unfinished =>
        {
            using var file = BlockFile.Open(path, FileAccess.Read);
            using var written = BlockFile.Open(unfinished, FileAccess.ReadWrite);
            foreach (var block in file.Read())
            {
                written.Append(erased.ApplyTo(block));
            }

            written.Flush();
        });
    }

    private static bool HasAny(string path, RecordedErasures erased)
    {
        using var file = BlockFile.Open(path, FileAccess.Read);
        return file.Read().Any(block => erased.ApplyTo(block).Length < block.Length);
    }
}
