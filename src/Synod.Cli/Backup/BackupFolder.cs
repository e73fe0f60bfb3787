using Synod.Engine.Repair;
using Synod.Hosting;

namespace Synod.Cli;

/// <summary>
/// A backup with one file for each shard (docs/reference/formats.md, "Backup"). Versions before 2.0 wrote this layout, and a restore
/// downloads segments into it.
/// </summary>
/// <param name="path">The folder.</param>
internal sealed class BackupFolder(string path)
{
    private const string Blocks = ".blocks";

    private readonly Dictionary<ShardKey, ulong> _ends = [];
    private readonly Dictionary<ShardKey, RecordedErasures> _erasures = [];
    private readonly HashSet<LedgerName> _omitted = [];
    private (IReadOnlyList<LedgerName> Ledgers, List<byte[]> List)? _selected;

    private string Unfinished => Path.Combine(path, "unfinished");

    /// <summary>The folder.</summary>
    public string Root => path;

    /// <summary>The shards that have a file, by name and number.</summary>
    public IReadOnlyList<ShardKey> Shards => !Directory.Exists(path)
        ? []
        : [.. Directory.EnumerateFiles(path, "*" + Blocks).Select(file => ShardOf(Path.GetFileNameWithoutExtension(file)))
            .OfType<ShardKey>()
            .Where(shard => shard == ShardKey.Directory || _selected is null || _selected.Value.Ledgers.Contains(shard.Ledger))
            .Where(shard => !_omitted.Contains(shard.Ledger))
            .OrderBy(shard => shard.Ledger.Value, StringComparer.Ordinal).ThenBy(shard => shard.Number)];

    /// <summary>The path of a shard's blocks.</summary>
    public string BlocksOf(ShardKey shard) => PathOf(shard, Blocks);

    /// <summary>The path of a shard's <see cref="StoredState"/>.</summary>
    public string StateOf(ShardKey shard) => PathOf(shard, ".state");

    /// <summary>The path of a shard's block in doubt.</summary>
    public string InDoubtOf(ShardKey shard) => PathOf(shard, ".in-doubt");

    /// <summary>Makes all later reads of a shard end at a height.</summary>
    public void End(ShardKey shard, ulong height) => _ends[shard] = height;

    /// <summary>True if <see cref="End"/> was called for a shard.</summary>
    public bool IsEnded(ShardKey shard) => _ends.ContainsKey(shard);

    /// <summary>Makes all later reads see only some ledgers, and another list of ledgers.</summary>
    public void Select(IReadOnlyList<LedgerName> ledgers, List<byte[]> list)
    {
        _selected = (ledgers, list);
        End(ShardKey.Directory, (ulong)list.Count);
    }

    /// <summary>Makes all later reads ignore a ledger's files.</summary>
    public void Omit(LedgerName ledger) => _omitted.Add(ledger);

    /// <summary>Makes all later reads apply the erasures in the audited chains, even if a cut then drops their records.</summary>
    public void ApplyErasures()
    {
        foreach (var shard in Shards.Where(shard => !_erasures.ContainsKey(shard)))
        {
            var erasures = new RecordedErasures();
            foreach (var (block, _) in Read(shard))
            {
                erasures.Add(BlockCodec.Decode(block));
            }

            _erasures.Add(shard, erasures);
        }
    }

    /// <summary>The state after a shard's last block.</summary>
    /// <exception cref="CliException">A block is faulty.</exception>
    public ShardState Replay(ShardKey shard)
    {
        var state = new ShardState(shard);
        try
        {
            foreach (var (block, _) in Read(shard))
            {
                state.Commit(state.Replay(BlockCodec.Decode(block)));
            }

            return state;
        }
        catch (Exception e) when (e is FormatException or BlockRefusedException)
        {
            throw new CliException(ExitCode.VerificationFailed, $"{shard}, block {state.Height + 1}: {e.Message}", e);
        }
    }

    /// <summary>The blocks of a shard, including a last one that is in doubt.</summary>
    public IEnumerable<FoundBlock> Read(ShardKey shard)
    {
        if (shard == ShardKey.Directory && _selected is var (_, list))
        {
            return list.Select(block => new FoundBlock(block, IsInDoubt: false));
        }

        return _erasures.GetValueOrDefault(shard) is { IsEmpty: false } erasures
            ? ReadFiles(shard).Select(found => found with { Bytes = erasures.ApplyTo(found.Bytes) })
            : ReadFiles(shard);
    }

    /// <summary>The entries of a shard.</summary>
    public IEnumerable<Entry> EntriesOf(ShardKey shard) => Read(shard).SelectMany(found => BlockCodec.Decode(found.Bytes).Entries);

    private IEnumerable<FoundBlock> ReadFiles(ShardKey shard)
    {
        var height = 0UL;
        var end = _ends.GetValueOrDefault(shard, ulong.MaxValue);
        using var file = BlockFile.Open(BlocksOf(shard), FileAccess.Read);
        foreach (var block in file.Read())
        {
            if (height == end)
            {
                yield break;
            }

            height++;
            yield return new FoundBlock(block, IsInDoubt: false);
        }

        if (height < end && FindInDoubt(shard, height) is { } last)
        {
            yield return new FoundBlock(last, IsInDoubt: true);
        }
    }

    /// <summary>The block in doubt that follows the last one; null if there is none, or if its slot was decided since.</summary>
    /// <param name="height">The height of the last block.</param>
    private ReadOnlyMemory<byte>? FindInDoubt(ShardKey shard, ulong height)
    {
        if (File.Exists(InDoubtOf(shard)))
        {
            using var file = BlockFile.Open(InDoubtOf(shard), FileAccess.Read);
            if (file.ReadNext() is { } block && BlockCodec.FindHeader(block.Span)?.Height == height + 1)
            {
                return block;
            }
        }

        return null;
    }

    /// <summary>Replaces a file atomically, even across a crash.</summary>
    /// <param name="file">The path of the file.</param>
    /// <param name="write">Writes the new file at the given temporary path, and closes it.</param>
    public void Replace(string file, Action<string> write)
    {
        DurableFile.CreateDirectory(Unfinished);
        var unfinished = Path.Combine(Unfinished, Path.GetFileName(file));
        write(unfinished);
        FileOwner.Inherit(unfinished);
        DurableFile.Publish(unfinished, file);
    }

    /// <summary>Deletes unfinished files.</summary>
    public void Clean()
    {
        if (Directory.Exists(Unfinished))
        {
            Directory.Delete(Unfinished, recursive: true);
        }
    }

    private static ShardKey? ShardOf(string name) =>
        name.LastIndexOf('-') is > 0 and var dash && LedgerName.TryParse(name[..dash], out var ledger)
        && int.TryParse(name[(dash + 1)..], System.Globalization.NumberStyles.None, null, out var number) && number < ShardKey.MaxShards
            ? new ShardKey(ledger, number)
            : null;

    private string PathOf(ShardKey shard, string extension) => Path.Combine(path, $"{shard.Ledger}-{shard.Number}{extension}");
}
