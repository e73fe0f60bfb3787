using Synod.Runtime;

namespace Synod.Cli;

/// <summary>
/// Repeats in a backup the erasures that its chains record (docs/operate/erasure.md), since blocks copied earlier still have the metadata.
/// A shard's file is rewritten and replaces the old one.
/// </summary>
internal static class FolderErasure
{
    /// <summary>Erases the metadata of some entries of a shard.</summary>
    /// <param name="folder">The backup.</param>
    /// <param name="shard">The shard. Its file must not be open.</param>
    /// <param name="erased">The entries.</param>
    /// <returns>The new offset of the last block; null if there was nothing to erase.</returns>
    public static long? Run(BackupFolder folder, ShardKey shard, RecordedErasures erased)
    {
        var path = folder.BlocksOf(shard);
        if (!HasAny(path, erased))
        {
            return null;
        }

        var last = 0L;
        folder.Replace(path, unfinished =>
        {
            using var file = BlockFile.Open(path, FileAccess.Read);
            using var written = BlockFile.Open(unfinished, FileAccess.ReadWrite);
            foreach (var block in file.Read())
            {
                last = written.Offset;
                written.Append(erased.ApplyTo(block));
            }

            written.Flush();
        });
        return last;
    }

    private static bool HasAny(string path, RecordedErasures erased)
    {
        using var file = BlockFile.Open(path, FileAccess.Read);
        return file.Read().Any(block => erased.ApplyTo(block).Length < block.Length);
    }
}
