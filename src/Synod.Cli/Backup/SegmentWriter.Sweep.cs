using Synod.Hosting;

namespace Synod.Cli;

/// <content>Checks the place, to find the objects that are lost or damaged, and those that are no longer needed.</content>
internal sealed partial class SegmentWriter
{
    private const int DeletionsInSeries = 64;

    private static readonly TimeSpan ListingPeriod = TimeSpan.FromDays(7);

    // The ledgers that may have unlisted objects from this run. Guarded by _lock.
    private readonly HashSet<LedgerName> _toSweep = [];

    // The objects that the first manifest names and the place's listing lacks.
    private HashSet<string> _absent = [];

    // The place's objects before this run's uploads; null after the first sweep, and in a run that does not list all.
    private IReadOnlyList<ObjectVersion>? _listing;

    // When this run or an earlier one listed all objects. The manifest loses that time in an intermediate commit.
    private DateTimeOffset? _listedAt;
    private bool _sweepsAll;

    /// <summary>With more chains, beside that of the list of ledgers, only one run a week lists all objects.</summary>
    public int MaxChainsListed { get; init; } = 5_000;

    private bool IsSmall => _chains.Count - 1 <= MaxChainsListed;

    /// <summary>True if the place's listing lacked the object. Only a download shows that it is lost: a listing may lag.</summary>
    public bool IsAbsent(ListedObject listed) => _absent.Contains(listed.Name);

    /// <summary>Makes the next sweep look at a ledger's objects, among which an interrupted run may have left some.</summary>
    public void SweepLater(LedgerName ledger)
    {
        lock (_lock)
        {
            _toSweep.Add(ledger);
        }
    }

    // An unfinished erasure does not name its ledgers, so it needs all objects too.
    private void ListAllIfDue()
    {
        var now = _clock.GetUtcNow();
        if (!IsSmall && _manifest is { Erasing: 0, Listed: { } last } && (now - last).Duration() < ListingPeriod)
        {
            _listedAt = last;
            return;
        }

        _sweepsAll = true;
        _listedAt = now;
        _listing = Place.List(ObjectName.Prefix);
        _absent = _manifest.ObjectNames();
        _absent.ExceptWith(_listing.Where(one => one.IsCurrent).Select(one => one.Name));
    }

    // A bucket verifies and repairs its objects by itself, and charges for downloads.
    private ListedObject? FindDecayed(Timestamp began, CancellationToken cancel)
    {
        if (Place is not FolderObjectStore || _manifest.Completed is not { } completed)
        {
            return null;
        }

        var segments = _chains.Values.SelectMany(chain => chain.Segments);
        foreach (var segment in SegmentScrub.DueBetween(completed, began.ToDateTimeOffset(), segments))
        {
            cancel.ThrowIfCancellationRequested();
            if (Download(segment) is null)
            {
                return segment;
            }
        }

        return null;
    }

    private SweepResult Sweep()
    {
        var failure = Delete(Unlisted(ListForSweep(), _manifest.Generation));
        string[] notErased = _manifest.Erasing == 0 ? [] : [.. Unlisted(List(), _manifest.Erasing).Select(one => one.Name).Distinct()];
        if (notErased.Length == 0)
        {
            _toSweep.Clear();
            _sweepsAll = IsSmall;
            if (_manifest.Erasing > 0)
            {
                Replace(_manifest with { Erasing = 0 });
            }
        }

        // Former signing keys may be under a passphrase that was given up. The id "null" of an S3 version can pass to a later one.
        string[] replaced = SigningKey is { IsSaved: true } ? [Manifest.Name, SigningKeyFile.Name] : [Manifest.Name];
        var superseded = replaced.Concat(MemberKeys?.Saved ?? []).SelectMany(name => Place.List(name).Where(one => one.Name == name))
            .Where(one => one is { IsCurrent: false, Id: not "null" });
        return new SweepResult(Delete(superseded) ?? failure, notErased);
    }

    // Returns the last failure. A locked version does not keep the others from being deleted.
    private string? Delete(IEnumerable<ObjectVersion> versions) =>
        AtOnce.Run(versions.Where(one => !one.IsRetained).Chunk(DeletionsInSeries).ToArray(), DeleteInSeries)
            .LastOrDefault(failure => failure is not null);

    private string? DeleteInSeries(ObjectVersion[] versions)
    {
        var failure = default(string);
        foreach (var version in versions)
        {
            try
            {
                Place.Delete(version);
            }
            catch (CliException e)
            {
                failure = e.Message;
            }
        }

        return failure;
    }

    // Most runs list the place only once: the first listing has all their garbage. A later run deletes a rival's later uploads.
    private IReadOnlyList<ObjectVersion> ListForSweep()
    {
        var first = _listing;
        _listing = null;
        return first is not null && _manifest.Erasing == 0 && _manifest.ObjectNames().IsSupersetOf(_uploads) ? first : List();
    }

    // Even a replaced object is listed, since its deletion needs the ids of its versions. Pages and API keys are the directory's.
    private IReadOnlyList<ObjectVersion> List() => _sweepsAll
        ? Place.List(ObjectName.Prefix)
        : [.. AtOnce.Run(_toSweep.Union([LedgerName.Directory]).Select(ObjectName.PrefixOf).ToArray(), Place.List).SelectMany(all => all)];

    private IEnumerable<ObjectVersion> Unlisted(IReadOnlyList<ObjectVersion> stored, long generation)
    {
        var listed = _manifest.ObjectNames();
        return stored.Where(one => !listed.Contains(one.Name) && ObjectName.Parse(one.Name)?.Generation <= generation);
    }
}

/// <summary>Why a deletion failed, if one did, and the retained objects that may hold erased metadata.</summary>
internal sealed record SweepResult(string? Failure, IReadOnlyList<string> NotErased);
