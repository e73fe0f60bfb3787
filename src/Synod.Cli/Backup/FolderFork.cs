using Synod.Runtime;

namespace Synod.Cli;

/// <summary>
/// Keeps a second history out of a folder without segments. A store that was set back still continues the shards that lost nothing. Their
/// new blocks would name other entries than the folder's remaining shards have, and the backup could no longer be restored.
/// </summary>
internal static class FolderFork
{
    /// <summary>If the store's origin has changed since the last run, requires that it has the last block of every shard.</summary>
    /// <exception cref="CliException">It lacks one.</exception>
    public static async Task RefuseAsync(BackupFolder folder, AuditedStore store, CancellationToken cancel)
    {
        var list = StoredState.Read(folder.StateOf(ShardKey.Directory))?.State;
        var added = ChainOf(ShardKey.Directory).ReadAsync((list?.Height ?? 0) + 1);
        if (!await added.AnyAsync(block => ChangesOrigin(block, list?.Origin), cancel))
        {
            return;
        }

        foreach (var shard in folder.Shards)
        {
            var chain = ChainOf(shard);
            if (BlockCodec.FindHeader(folder.Read(shard).LastOrDefault(block => !block.IsInDoubt).Bytes.Span) is { } last
                && !await chain.ReadAsync(last.Height, last.Hash()).Take(1)
                    .AnyAsync(block => BlockCodec.FindHeader(block.Bytes.Span)?.Hash() == last.Hash(), cancel)
                && !chain.IsPurged)
            {
                throw new CliException(
                    ExitCode.VerificationFailed,
                    $"{shard}, block {last.Height}: The store does not have this block, "
                    + $"so '{folder.Root}' is the backup of another store or timeline. Use a new folder.");
            }
        }

        ChosenChain ChainOf(ShardKey shard) => new(store, shard, _ => { }, _ => { }, cancel);
    }

    private static bool ChangesOrigin(FoundBlock block, string? origin)
    {
        try
        {
            return BlockCodec.Decode(block.Bytes).Entries.OfType<SignerChanged>().Any(change => change.Origin != origin);
        }
        catch (FormatException)
        {
            // The run reports this block, and copies no ledger.
            return false;
        }
    }
}
