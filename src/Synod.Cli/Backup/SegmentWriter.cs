using System.Text;
using Synod.Engine.Hosts;
using Synod.Engine.Repair;
using Synod.Hosting;
using Synod.Proofs;

namespace Synod.Cli;

/// <summary>One run's writes to a segmented backup: it uploads immutable objects, commits a manifest, and sweeps the rest.</summary>
/// <remarks>
/// A manifest names only objects of its own generation or of the manifest before, and a sweep spares later generations. So no sweep deletes
/// an object that a run can still commit, and concurrent runs need no lease or clock. Nothing is deleted after a failed commit, since it
/// may have succeeded.
/// </remarks>
internal sealed partial class SegmentWriter : IBackupTarget
{
    // Versions without segments open this file first, and refuse its header.
    private const string MarkerName = "synod-0.blocks";

    private static readonly byte[] Marker = "synod blocks 2\n"u8.ToArray();
    private static readonly TimeSpan CommitInterval = TimeSpan.FromMinutes(5);

    private readonly TimeProvider _clock;
    private readonly Lock _lock = new();

    // While ledgers are copied together, _lock guards these and the manifest.
    private readonly Dictionary<ShardKey, ListedChain> _chains;
    private readonly HashSet<LedgerName> _changed = [];
    private readonly List<string> _uploads = [];
    private long _uncommittedBytes;
    private Manifest _manifest;
    private string _tag;
    private long _committedAt;
    private bool _isCopyingTogether;
    private BackupRun? _run;

    /// <summary>Checks a place, and reads or creates its manifest.</summary>
    public SegmentWriter(IObjectStore place, TimeProvider clock)
    {
        Place = place;
        _clock = clock;
        _committedAt = clock.GetTimestamp();
        RequireMarker();
        var found = Manifest.Read(place);
        PlaceProbe.Check(place, MarkerName, Marker, isNew: found?.Manifest.Generation is null or 0);
        (_manifest, _tag) = found ?? (Manifest.Empty, Write(Manifest.Name, Manifest.Empty.Encode(), null));
        _chains = _manifest.Chains.ToDictionary(chain => chain.Key);
    }

    public IObjectStore Place { get; }

    /// <summary>Limits a segment, and so the cost of an erasure.</summary>
    public int SegmentBytes { get; init; } = 8 << 20;

    /// <summary>A long run commits its progress after this many uploaded bytes.</summary>
    public long CommitBytes { get; init; } = 1 << 30;

    /// <summary>A manifest with more chains is split into pages.</summary>
    public int PageChains { get; init; } = 1_024;

    /// <summary>Saves the signing key; null to leave it and the members' keys as they are.</summary>
    public SavedSigningKey? SigningKey { get; init; }

    /// <summary>Saves the keys of consortium members; null to leave them as they are.</summary>
    public SavedMemberKeys? MemberKeys { get; init; }

    /// <summary>True if the operator declares that the signing key and the members' keys have copies in another place.</summary>
    public bool AreKeysKeptElsewhere { get; init; }

    /// <summary>The prefix of the origins under which the store signs; null to go by its chains alone.</summary>
    public string? StoreOrigin { get; init; }

    /// <summary>Saves the callers' keys; null to leave them as they are.</summary>
    public SavedKeys? Keys { get; init; }

    /// <summary>The grain storage as it was read before this run; null to leave its copies as they are.</summary>
    public SavedGrains? Grains { get; init; }

    /// <summary>The databases that may lack commits. With any, the next run reads the same change rows again.</summary>
    public IEnumerable<string> Losses { get; init; } = [];

    public ProgressBar Progress { get; init; } = new();

    private long NextGeneration => _manifest.Generation + 1;

    /// <summary>False for a folder that is new, or has one file for each shard.</summary>
    public static bool IsSegmented(IObjectStore place) => place is not FolderObjectStore
        || (File.Exists(Path.Combine(place.Location, Manifest.Name)) && Directory.Exists(Path.Combine(place.Location, ObjectName.Prefix)))
        || (new FileInfo(Path.Combine(place.Location, MarkerName)) is { Exists: true } file && file.Length == Marker.Length
            && SharedFile.ReadAllBytes(file.FullName).SequenceEqual(Marker));

    /// <summary>Copies a store, and commits what it could copy, unless the backup is another store's.</summary>
    public async Task<(BackupRun Run, SweepResult? Swept)> BackUpAsync(AuditedStore store, Timestamp began, CancellationToken cancel)
    {
        // An unreadable key would fail the commit, so it is tried before any upload.
        SigningKey?.RequireUsable();
        ListAllIfDue();
        var scope = store.Sets is { } sets ? await BackupScope.ReadAsync(sets, _manifest.Mark, _clock, cancel) : BackupScope.All;
        var run = new BackupRun(store, this, cancel) { Scope = scope, Progress = Progress };
        _run = run;

        // The store may get its first key during the run, so "never" holds only for the commit that follows the read below.
        _manifest = _manifest with { HadKeys = _manifest.HadKeys is true ? true : null };
        await run.RunAsync();
        if (run is { IsOfThisStore: true, Faults: [] } && FindDecayed(began, cancel) is { } decayed)
        {
            run.AddFault(decayed.DamageIn(Place).Message);
        }

        if (run.IsOfThisStore && Keys is not null)
        {
            var access = await Keys.RenewAsync(this, _manifest.Access, cancel);
            var renewed = Keys.Failure is null ? began.ToDateTimeOffset() : _manifest.AccessRenewed ?? _manifest.Completed;
            var hadKeys = _manifest.HadKeys ?? await Keys.ReadHadKeysAsync(cancel);
            _manifest = _manifest with { Access = access, AccessRenewed = access is null ? null : renewed, HadKeys = hadKeys };
            if (Keys.Failure is null)
            {
                _manifest = _manifest with { AccessIsOfReplica = Keys.AreOfReplica };
            }
        }

        _manifest = _manifest with { Rescued = _manifest.Rescued || run.LacksMajority };
        if (!run.IsOfThisStore)
        {
            return (run, null);
        }

        _manifest = _manifest with { StoreId = store.Sets is null ? null : $"{store.Sets.Store:x32}" };

        // After a fault, a ledger may be older than the state of its grains.
        if (run.Faults.Count == 0 && Grains is not null)
        {
            _manifest = Grains.AddTo(_manifest, this);
        }

        return (run, Commit(completed: run.Faults.Count == 0 ? began : null));
    }

    /// <summary>A shard as the next commit lists it.</summary>
    public ListedChain ChainOf(ShardKey shard)
    {
        lock (_lock)
        {
            return _chains.GetValueOrDefault(shard) ?? new(shard.Ledger.Value, shard.Number, []);
        }
    }

    public void Update(ListedChain chain)
    {
        var key = chain.Key;
        lock (_lock)
        {
            var before = _chains.GetValueOrDefault(key);
            if (before == chain)
            {
                return;
            }

            _chains[key] = chain;
            _changed.Add(key.Ledger);
            if (before is not null && before.Objects.Except(chain.Objects).Any())
            {
                _toSweep.Add(key.Ledger);
            }
        }
    }

    public (ulong Height, ulong TreeSize, Hash256 Hash)? FindEnd(ShardKey shard) =>
        ChainOf(shard) is { InDoubt: null, Segments: [.., var last] } chain && !chain.Objects.Any(IsAbsent)
        && Hash256.TryParse(chain.Head, out var hash)
            ? (last.Last, last.TreeSize, hash)
            : null;

    public ShardCopy Open(ShardKey shard, ProgressBar progress) => new SegmentedShard(this, shard, progress);

    public ulong FindTreeSize(ShardKey shard) => ChainOf(shard).TreeSize;

    // A commit would sweep an upload that another thread has yet to list.
    public async Task<T> CopyTogetherAsync<T>(Func<Task<T>> copy)
    {
        _isCopyingTogether = true;
        var result = await copy();
        _isCopyingTogether = false;
        CommitIfDue();
        return result;
    }

    public void Drop(ShardKey shard)
    {
        if (_chains.Remove(shard))
        {
            _changed.Add(shard.Ledger);
            NoteErasure(shard.Ledger);
        }
    }

    /// <summary>Binds the place to an origin. A restored copy has the same first blocks, and must not continue this backup.</summary>
    /// <param name="recorded">The origin that the list of ledgers names.</param>
    public void RequireOrigin(string recorded)
    {
        // Until its first start, a copy's chains still name the original's origin.
        var own = StoreOrigin is null ? recorded : $"{StoreOrigin}/{ShardKey.Directory}";
        var origin = Timeline.AreOfOneShard(own, recorded) ? recorded : own;
        if (_manifest.Origin is not null && _manifest.Origin != origin)
        {
            throw new CliException(
                ExitCode.Refused,
                $"'{Place.Location}' has the backup of another origin or timeline. "
                + "Back up to a new location. If this store has replaced that one, erasures no longer reach the old backup.");
        }

        _manifest = _manifest with { Origin = origin };
    }

    /// <summary>Notes that a ledger's objects that were uploaded so far may hold erased metadata.</summary>
    public void NoteErasure(LedgerName ledger)
    {
        lock (_lock)
        {
            _manifest = _manifest with { Erasing = NextGeneration };
            _toSweep.Add(ledger);
        }
    }

    public ListedObject Upload(string kind, ulong first, BlockHeader last, byte[] bytes)
    {
        var listed = Upload(new ObjectName(last.Shard, first, last.Height, NextGeneration, kind), bytes);
        lock (_lock)
        {
            _uncommittedBytes += bytes.Length;
        }

        return listed with { TreeSize = last.TreeSize };
    }

    /// <summary>Uploads an object that covers no blocks.</summary>
    public ListedObject Upload(string kind, ShardKey chain, byte[] bytes) =>
        Upload(new ObjectName(chain, 0, 0, NextGeneration, kind), bytes);

    /// <summary>Null if the object is missing or damaged, and no other run can have swept it.</summary>
    public byte[]? Download(ListedObject listed)
    {
        var bytes = listed.ReadFrom(Place);
        if (bytes is null && Place.Read(Manifest.Name)?.Tag != _tag)
        {
            throw Overtaken();
        }

        return bytes;
    }

    /// <summary>Commits a long run's progress. Every upload that is still needed must be listed.</summary>
    public void CommitIfDue()
    {
        if (!_isCopyingTogether && (_uncommittedBytes >= CommitBytes || _clock.GetElapsedTime(_committedAt) >= CommitInterval))
        {
            Commit(completed: null);
        }
    }

    private ListedObject Upload(ObjectName parts, byte[] bytes)
    {
        var name = parts.Draw();
        Write(name, bytes, null);
        lock (_lock)
        {
            _uploads.Add(name);
        }

        return new ListedObject(name, parts.First, parts.Last, 0, bytes.Length, ListedObject.HashOf(bytes));
    }

    /// <summary>Commits and sweeps.</summary>
    /// <param name="completed">When the run began; null if it is incomplete.</param>
    private SweepResult Commit(Timestamp? completed)
    {
        // Saved after the blocks, so that they have every key that the blocks name.
        if (SigningKey is not null)
        {
            SaveSigningKeys(SigningKey, _run!.SignerId);
        }

        ListedChain[] chains = [.. _chains.Values];
        var pages = ManifestPages.Renew(
            _manifest.Pages, chains, _changed, PageChains, page => Upload(ObjectName.Page, ShardKey.Directory, page));
        _changed.Clear();
        Replace(_manifest with
        {
            Chains = chains,
            Pages = pages,
            Mark = completed is null || Losses.Any() ? _manifest.Mark : _run!.Scope.Next,
            MayLackCommits = Losses.Any() || (completed is null && _manifest.MayLackCommits),
            Listed = completed is null ? null : _listedAt,
            Completed = completed?.ToDateTimeOffset() ?? _manifest.Completed,
            Partial = completed is null && (_manifest.Partial || _uncommittedBytes > 0),
        });
        var result = Sweep();
        _committedAt = _clock.GetTimestamp();
        _uncommittedBytes = 0;
        return result;
    }

    // The declaration holds for one signing key, since the operator's copy lacks the next one. It is not remembered for
    // members' keys, which come and change independently.
    private void SaveSigningKeys(SavedSigningKey signingKey, string? signer)
    {
        if (AreKeysKeptElsewhere)
        {
            _manifest = _manifest with { KeyKeptElsewhere = signer };
        }

        if (signingKey.Renew(signer, _manifest.KeyKeptElsewhere == signer) is var (key, tag))
        {
            Write(SigningKeyFile.Name, Encoding.UTF8.GetBytes(key), tag);
        }

        foreach (var member in MemberKeys?.Renew(AreKeysKeptElsewhere) ?? [])
        {
            Write(member.Name, Encoding.UTF8.GetBytes(member.Text), member.Tag);
        }
    }

    private void Replace(Manifest manifest)
    {
        manifest = manifest with { Generation = NextGeneration };
        _tag = Write(Manifest.Name, manifest.Encode(), _tag);
        _manifest = manifest;
    }

    private string Write(string name, byte[] bytes, string? expected)
    {
        if (Place.Write(name, bytes, expected) is { } written)
        {
            return written;
        }

        // An SDK repeats a write whose response was lost, and the repetition conflicts with the first attempt.
        return Place.Read(name) is var (stored, tag) && stored.SequenceEqual(bytes) ? tag : throw Overtaken();
    }

    private void RequireMarker()
    {
        if (Place.Read(MarkerName) is not var (found, _))
        {
            Write(MarkerName, Marker, null);
        }
        else if (!found.SequenceEqual(Marker))
        {
            throw CliException.Usage($"'{Place.Location}' has a backup in another layout. Back up to a new location.");
        }
    }

    private CliException Overtaken() => new(ExitCode.Unavailable,
        $"Another backup wrote to '{Place.Location}' during this run. Run only one backup for each location.");
}
