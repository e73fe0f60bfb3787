using System.Net;
using Orleans.Metadata;

namespace Synod.Grains;

/// <summary>
/// Tracks which silos of the Orleans cluster host Synod on the same store, by the version and store that each advertises
/// (<see cref="LedgerMark"/>).
/// </summary>
/// <remarks>
/// Orleans fetches a silo's manifest only after that silo has become active. Until the manifest arrives, the silo gets no shard.
/// </remarks>
internal sealed class LedgerSilos(IClusterMembershipService members, IClusterManifestProvider manifests, ILocalSiloDetails here)
    : IFormatPeers
{
    private readonly LedgerMark _own = LedgerMark.Of(manifests.LocalGrainManifest)!;
    private volatile View? _view;

    /// <summary>This silo.</summary>
    public SiloAddress Here => here.SiloAddress;

    /// <summary>True while this silo takes part in the cluster.</summary>
    public bool IsActive => members.CurrentSnapshot.GetSiloStatus(Here) == SiloStatus.Active;

    /// <summary>
    /// The active silos that host Synod and are compatible with this silo. The same list instance is returned until the cluster changes.
    /// </summary>
    public IReadOnlyList<SiloAddress> Active => Current.Alike;

    /// <summary>True if the manifests of all active silos are known.</summary>
    public bool KnowsAll => Current.KnowsAll;

    /// <summary>
    /// Why this silo cannot share the cluster with one of the active silos, as a message for an operator; null if no conflict is known.
    /// </summary>
    public string? Objection => Current.Objection;

    /// <summary>True if an active silo does not host Synod, and has an address that other machines can reach.</summary>
    public bool HasReachableForeignSilo => Current.HasReachableForeignSilo;

    /// <summary>The silos that may host Synod: all that are not dead, except those whose manifest shows that they do not.</summary>
    /// <remarks>
    /// A leaving silo has no manifest any more, so it is included only if it was seen to host Synod. A silo without Synod lacks
    /// <see cref="ComputedDirectory"/>, and Orleans would crash its process if one of our grains were called there.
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

    /// <summary>Returns true if a silo may still respond: it is leaving, or it is active and no newer silo has taken its address.</summary>
    public bool IsListed(SiloAddress silo) =>
        Active.Contains(silo) || members.CurrentSnapshot.GetSiloStatus(silo) is SiloStatus.ShuttingDown or SiloStatus.Stopping;

    /// <summary>True if a silo is active, or is about to be.</summary>
    public bool IsJoiningOrActive(SiloAddress silo) =>
        members.CurrentSnapshot.GetSiloStatus(silo) is SiloStatus.Joining or SiloStatus.Active;

    /// <summary>Names a silo for an operator.</summary>
    public static string NameOf(SiloAddress silo) => $"silo {silo.Endpoint}";

    public bool IsAnyKnownOlder(int format) => Current.LowestFormat < format;

    /// <summary>
    /// Rereads the membership table, and returns the store formats of the other silos that are not dead and may host Synod.
    /// </summary>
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
        // After a restart, the membership table lists both the new silo and its predecessor until that is declared dead. Keep only the
        // newest silo at each address.
        var active = snapshot.Members.Values.Where(member => member.Status == SiloStatus.Active).Select(member => member.SiloAddress)
            .GroupBy(silo => silo.Endpoint, (_, generations) => generations.MaxBy(silo => silo.Generation)!);
        var alike = new List<SiloAddress>();
        var knowsAll = true;
        var hasReachableForeignSilo = false;
        string? objection = null;
        var lowestFormat = _own.Format;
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
                }
            }
            else
            {
                hasReachableForeignSilo |= !IPAddress.IsLoopback(silo.Endpoint.Address);
            }
        }

        SiloAddress[] seen = [.. alike.Union(seenBefore.Where(silo => snapshot.GetSiloStatus(silo) != SiloStatus.Dead))];
        return new View(snapshot, known, alike, seen, knowsAll, lowestFormat, objection, hasReachableForeignSilo);
    }

    // A snapshot of the cluster. Alike has the active silos that are compatible with this one. Seen has the silos that were ever in Alike
    // and are not dead yet.
    private sealed record View(
        ClusterMembershipSnapshot Members, ClusterManifest Manifests, IReadOnlyList<SiloAddress> Alike, SiloAddress[] Seen, bool KnowsAll,
        int LowestFormat, string? Objection, bool HasReachableForeignSilo);
}
