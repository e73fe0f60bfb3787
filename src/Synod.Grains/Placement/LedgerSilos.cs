using Orleans.Metadata;

namespace Synod.Grains;

/// <summary>Which silos of the cluster have this ledger, by their marks (<see cref="LedgerMark"/>).</summary>
/// <remarks>Orleans fetches the manifest of a silo after that one has become active. Until then it is unknown, and gets no shard.</remarks>
internal sealed class LedgerSilos(IClusterMembershipService members, IClusterManifestProvider manifests, ILocalSiloDetails here)
    : IFormatPeers
{
    private readonly LedgerMark _own = LedgerMark.Of(manifests.LocalGrainManifest)!;
    private volatile View? _view;

    /// <summary>This silo.</summary>
    public SiloAddress Here => here.SiloAddress;

    /// <summary>True while this silo takes part in the cluster.</summary>
    public bool IsActive => members.CurrentSnapshot.GetSiloStatus(Here) == SiloStatus.Active;

    /// <summary>The active silos that have this ledger: the same instance until the cluster changes.</summary>
    public IReadOnlyList<SiloAddress> Active => Current.Alike;

    /// <summary>True if the manifests of all active silos are known.</summary>
    public bool KnowsAll => Current.KnowsAll;

    /// <summary>True if one of the <see cref="Active"/> silos is of a version before 1.5.</summary>
    public bool HasOlder => IsAnyKnownOlder(StoreFormats.WithSleeping);

    /// <summary>True if each of the <see cref="Active"/> silos <see cref="LedgerMark.Scales"/>. It may change either way.</summary>
    public bool AllScale => Current.AllScale;

    /// <summary>True if each of the <see cref="Active"/> silos <see cref="LedgerMark.LeavesOut"/>. It may change either way.</summary>
    public bool AllLeaveOut => Current.AllLeaveOut;

    /// <summary>The time zones of this silo and the <see cref="Active"/> ones; null if they do not matter for the placement.</summary>
    public SiloTimeZones? TimeZones => Current.TimeZones;

    /// <summary>Why this silo cannot work beside one of the active silos, in words for an operator; null if no reason is known.</summary>
    public string? Objection => Current.Objection;

    /// <summary>The silos that are not dead, without those that are known not to have this ledger.</summary>
    /// <remarks>
    /// A silo that is leaving has no manifest, and counts only if it was seen with the ledger. Any other lacks
    /// <see cref="ComputedDirectory"/>, and Orleans would crash its process over a call to one of our grains.
    /// </remarks>
    public IEnumerable<ClusterMember> Possible
    {
        get
        {
            var view = Current;
            return view.Members.Members.Values.Where(member => member.Status.IsTerminating()
                ? view.Seen.Contains(member.SiloAddress)
                : view.Alike.Contains(member.SiloAddress) || !view.Manifests.Silos.ContainsKey(member.SiloAddress));
        }
    }

    /// <summary>True if a silo may still answer: it is active or leaving, and no later one has its address.</summary>
    public bool IsListed(SiloAddress silo) =>
        Active.Contains(silo) || members.CurrentSnapshot.GetSiloStatus(silo) is SiloStatus.ShuttingDown or SiloStatus.Stopping;

    /// <summary>True if a silo is active, or is about to be.</summary>
    public bool IsJoiningOrActive(SiloAddress silo) =>
        members.CurrentSnapshot.GetSiloStatus(silo) is SiloStatus.Joining or SiloStatus.Active;

    /// <summary>Names a silo for an operator.</summary>
    public static string NameOf(SiloAddress silo) => $"silo {silo.Endpoint}";

    public bool IsAnyKnownOlder(int format) => Current.LowestFormat < format;

    /// <summary>The other silos that are not dead and may have a ledger, by the membership table itself.</summary>
    public async ValueTask<IReadOnlyList<FormatPeer>> ListAsync(CancellationToken cancellationToken)
    {
        try
        {
            await members.Refresh(cancellationToken: cancellationToken);
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            throw new StoreException($"The list of silos cannot be read: {e.Message}", e);
        }

        var known = manifests.Current.Silos;
        var peers = new List<FormatPeer>();
        foreach (var (silo, member) in members.CurrentSnapshot.Members)
        {
            if (member.Status == SiloStatus.Dead || silo.Equals(Here))
            {
                continue;
            }

            if (!known.TryGetValue(silo, out var manifest))
            {
                peers.Add(new FormatPeer(NameOf(silo), null, null));
            }
            else if (LedgerMark.Of(manifest) is { } mark)
            {
                peers.Add(new FormatPeer(NameOf(silo), mark.Format, mark.MaxFormat));
            }
        }

        return peers;
    }

    private View Current
    {
        get
        {
            var snapshot = members.CurrentSnapshot;
            var known = manifests.Current;
            var view = _view;
            return ReferenceEquals(view?.Members, snapshot) && ReferenceEquals(view.Manifests, known)
                ? view
                : _view = ViewOf(snapshot, known, view?.Seen ?? []);
        }
    }

    private View ViewOf(ClusterMembershipSnapshot snapshot, ClusterManifest known, SiloAddress[] seenBefore)
    {
        // A silo that was started again may be listed together with its predecessor until that one is found to be dead.
        var active = snapshot.Members.Values.Where(member => member.Status == SiloStatus.Active).Select(member => member.SiloAddress)
            .GroupBy(silo => silo.Endpoint, (_, generations) => generations.MaxBy(silo => silo.Generation)!);
        var alike = new List<SiloAddress>();
        var knowsAll = true;
        string? objection = null;
        var lowestFormat = StoreFormats.Newest;
        var allScale = true;
        var allLeaveOut = true;
        var timeZones = new Dictionary<SiloAddress, string?> { [Here] = _own.TimeZones };
        foreach (var silo in active)
        {
            if ((silo.Equals(Here) ? manifests.LocalGrainManifest : known.Silos.GetValueOrDefault(silo)) is not { } manifest)
            {
                knowsAll = false;
            }
            else if (LedgerMark.Of(manifest) is { } mark)
            {
                var why = _own.ProblemBeside(mark, silo);
                objection ??= why;
                if (why is null)
                {
                    alike.Add(silo);
                    lowestFormat = Math.Min(lowestFormat, mark.Format);
                    allScale &= mark.Scales;
                    allLeaveOut &= mark.LeavesOut;
                    timeZones[silo] = mark.TimeZones;
                }
            }
        }

        SiloAddress[] seen = [.. alike.Union(seenBefore.Where(silo => snapshot.GetSiloStatus(silo) != SiloStatus.Dead))];
        return new View(snapshot, known, alike, seen, knowsAll, lowestFormat, allScale, allLeaveOut, objection, SiloTimeZones.Of(timeZones));
    }

    // Seen has the silos that are not dead, and were ever among Alike.
    private sealed record View(
        ClusterMembershipSnapshot Members, ClusterManifest Manifests, IReadOnlyList<SiloAddress> Alike, SiloAddress[] Seen, bool KnowsAll,
        int LowestFormat, bool AllScale, bool AllLeaveOut, string? Objection, SiloTimeZones? TimeZones);
}
