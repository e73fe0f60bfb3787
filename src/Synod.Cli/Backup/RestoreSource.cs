using Synod.Hosting;

namespace Synod.Cli;

/// <summary>
/// A backup as local files. Segments are downloaded once into a temporary folder: a restore reads each chain several times, and must write
/// the bytes that it has audited.
/// </summary>
internal sealed class RestoreSource : IDisposable
{
    /// <param name="place">The backup.</param>
    /// <param name="ledgers">The ledgers to read; empty for all.</param>
    /// <param name="salvage">See <see cref="SegmentReader"/>.</param>
    public RestoreSource(IObjectStore place, IReadOnlyList<LedgerName> ledgers, Action<string>? salvage)
    {
        Segments = SegmentWriter.IsSegmented(place) ? new SegmentReader(place, salvage) : null;
        Lock = new RestoredLock(place, Segments?.Commit);
        Folder = new BackupFolder(Segments is null ? place.Location : Directory.CreateTempSubdirectory("synod-restore-").FullName);
        try
        {
            if (Segments is not null)
            {
                Download(place, ledgers, salvage);
            }

            if (ledgers.Count > 0 && Folder.Shards.Contains(ShardKey.Directory))
            {
                Folder.Select(ledgers, LedgerList.Of(ledgers, Folder));
            }
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    public BackupFolder Folder { get; }

    /// <summary>Null for a folder without segments.</summary>
    public SegmentReader? Segments { get; }

    public RestoredLock Lock { get; }

    /// <summary>The files with the encrypted keys of consortium members.</summary>
    public IReadOnlyList<string> MemberKeys { get; private set; } = [];

    /// <summary>True if the chains are not those of one complete run.</summary>
    public bool IsPartial => Segments is { Commit.Partial: true } or { Shortened.Count: > 0 };

    /// <summary>When the last complete run began, if that is known.</summary>
    public Timestamp? Completed => Segments?.Commit.Completed is { } time ? Timestamp.From(time) : null;

    /// <summary>The time up to which damage has left all shards whole; null without damage, or if it has left a shard no block.</summary>
    public Timestamp? FindDamageTime()
    {
        var ends = (Segments?.Shortened ?? []).Select(shard => Folder.Read(shard).TakeLast(1)
            .Select(last => BlockCodec.FindHeader(last.Bytes.Span)?.Timestamp).FirstOrDefault()).ToList();
        return ends.Contains(null) ? null : ends.Min();
    }

    public void Dispose()
    {
        if (Segments is not null)
        {
            Directory.Delete(Folder.Root, recursive: true);
        }
    }

    private void Download(IObjectStore place, IReadOnlyList<LedgerName> ledgers, Action<string>? salvage)
    {
        Download(ShardKey.Directory);
        var listed = Folder.Replay(ShardKey.Directory).Ledgers.Values;
        var saved = Segments!.Commit.Chains.Select(chain => chain.Key.Ledger);
        foreach (var lost in saved.Except(listed.Select(one => one.Name).Append(LedgerName.Directory)))
        {
            salvage?.Invoke($"The ledger '{lost}' is not restored: the list of ledgers ends before its creation.");
        }

        foreach (var ledger in listed.Where(one => ledgers.Count == 0 || ledgers.Contains(one.Name)))
        {
            for (var number = 0; number < ledger.Shards; number++)
            {
                Download(new ShardKey(ledger.Name, number));
            }
        }

        if (place.Read(SigningKeyFile.Name) is var (key, _))
        {
            File.WriteAllBytes(Path.Combine(Folder.Root, SigningKeyFile.Name), key);
        }

        if (listed.Any(ledger => ledger is { Additions.Members: not null }))
        {
            MemberKeys = SavedMemberKeys.Download(place, Folder.Root);
        }
    }

    private void Download(ShardKey shard)
    {
        using var file = BlockFile.Open(Folder.BlocksOf(shard), FileAccess.ReadWrite);
        foreach (var (block, isInDoubt) in Segments!.Read(shard))
        {
            if (isInDoubt)
            {
                File.WriteAllBytes(Folder.InDoubtOf(shard), BlockFile.Encode([block]));
            }
            else
            {
                file.Append(block);
            }
        }
    }
}
