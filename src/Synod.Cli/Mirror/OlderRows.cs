using Synod.Client;

namespace Synod.Cli;

/// <summary>Upgrades the mirror of a named ledger that an older version wrote. No older version mirrored a pattern.</summary>
internal static class OlderRows
{
    // This many blocks, or rows, are written at a time. An interruption loses no more.
    private const int AtOnce = 4_096;

    /// <summary>Checks that the tables are of this ledger, and adds all that they lack.</summary>
    /// <exception cref="CliException">They are of another ledger, and stay as they were.</exception>
    public static async Task UpgradeAsync(CommandSession session, MirrorDatabase database, LedgerDetails details)
    {
        var ledger = MirroredLedger.Of(details);
        var progress = await database.ReadProgressAsync(session.Cancel);
        if (progress.Any(rows => rows.Key != ledger.Name))
        {
            throw MirroredShard.OtherChain();
        }

        MirroredShard[] shards = [.. progress[ledger.Name]];
        if (shards.Length > 0)
        {
            MirroredShard.CheckAreOf(shards, details);
        }

        if (!await database.NamesLedgersAsync(session.Cancel))
        {
            await CheckOwnerAsync(session, ledger.Name, shards);
        }

        await database.UpgradeAsync(session.Cancel);
        await database.FillDaysAsync(ledger.Calendar, session.Cancel);
        var blocks = shards.Sum(shard => (double)(shard.Height - shard.CompleteHeight));
        if (blocks > 0)
        {
            await session.Output.WithProgressAsync("older rows", blocks, bar => CompleteAsync(session, database, ledger, shards, bar));
        }
    }

    // The upgrade writes the ledger's name into all rows, so the name must be right. A block's hash covers it.
    private static async Task CheckOwnerAsync(CommandSession session, LedgerName ledger, MirroredShard[] shards)
    {
        if (Array.Find(shards, one => one.Height > 0) is not { } shard)
        {
            return;
        }

        var block = await session.Client.ReadBlockAsync(ledger, shard.Number, shard.Height, session.Cancel);
        if (ShardFeed.Decode(block, new ShardKey(ledger, shard.Number), shard.Height).Header.Hash() != shard.Block)
        {
            throw MirroredShard.OtherChain();
        }
    }

    /// <summary>Reads the blocks again that were written without their authors or grants, and writes those.</summary>
    /// <returns>How many blocks there were.</returns>
    private static async Task<long> CompleteAsync(
        CommandSession session, MirrorDatabase database, MirroredLedger ledger, MirroredShard[] shards, ProgressBar progress)
    {
        var reader = new ChainReader(session.Client, session.Cancel);
        var read = 0L;
        foreach (var shard in shards)
        {
            var key = new ShardKey(ledger.Name, shard.Number);
            var height = shard.CompleteHeight;
            var rows = new MissingRows(shard);
            await foreach (var block in reader.BlocksAsync(key, height + 1, shard.Height))
            {
                height++;
                rows.Add(ShardFeed.Decode(block, key, height));
                progress.Report(++read);
                if (height == shard.Height || height % AtOnce == 0 || rows.Authors.Count + rows.Grants.Count >= AtOnce)
                {
                    await database.WriteAsync(ledger, rows, session.Cancel);
                    rows = new MissingRows(rows.After);
                }
            }
        }

        return read;
    }
}

/// <summary>The authors and grants that a mirror lacks for consecutive blocks of one shard.</summary>
internal sealed class MissingRows(MirroredShard before)
{
    /// <summary>The shard's progress without them.</summary>
    public MirroredShard Before { get; } = before;

    /// <summary>The shard's progress with them.</summary>
    public MirroredShard After { get; private set; } = before;

    public List<MirroredAuthor> Authors { get; } = [];

    public MirroredGrants Grants { get; } = new();

    public void Add(Block block)
    {
        var height = block.Header.Height;
        if (height > After.AuthorsHeight)
        {
            Authors.AddRange(MirroredAuthor.In(block));
            After = After with { AuthorsHeight = height };
        }

        if (height > After.GrantsHeight)
        {
            Grants.Add(block);
            After = After with { GrantsHeight = height };
        }
    }
}
