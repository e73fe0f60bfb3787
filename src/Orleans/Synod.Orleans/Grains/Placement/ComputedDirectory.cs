using System.Diagnostics.CodeAnalysis;
using Orleans.GrainDirectory;
using Orleans.Metadata;
using Orleans.Runtime.GrainDirectory;

namespace Synod.Grains;

/// <summary>
/// An Orleans grain directory that computes each grain's silo, and neither stores locations nor asks other silos. A slot grain runs on the
/// silo of the shard that calls it, and a <see cref="RouterGrain"/> on its caller's silo. A shard and its standby run where
/// <see cref="ShardLocations"/> puts them.
/// </summary>
/// <remarks>
/// <para>
/// A slot may therefore have an activation on every silo. That is harmless, because the ETag of its stored row rejects conflicting writes.
/// And since nothing is stored, no stale entry can point to a dead silo.
/// </para>
/// <para>
/// Orleans consults this directory twice. To route a call, it goes through <see cref="LocationCache"/>, which needs no thread switch. When
/// an activation registers, it calls the directory itself. An activation that turns out to be on the wrong silo then forwards its calls and
/// ends.
/// </para>
/// </remarks>
internal sealed class ComputedDirectory(ShardLocations places) : IGrainDirectory, IGrainDirectoryResolver
{
    /// <summary>The name by which grain classes select this directory in their attribute.</summary>
    public const string Name = "synod";

    private static readonly GrainType Slots = GrainType.Create(GrainTypes.Slot);
    private static readonly GrainType Shards = GrainType.Create(GrainTypes.Shard);
    private static readonly GrainType Standbys = GrainType.Create(GrainTypes.Standby);
    private static readonly GrainType Silos = GrainType.Create(GrainTypes.Silo);
    private static readonly GrainType Links = GrainType.Create(GrainTypes.Link);
    private static readonly GrainType Routers = GrainType.Create(GrainTypes.Ledger);
    private static readonly TimeSpan ListDelay = TimeSpan.FromMilliseconds(100);

    /// <summary>Returns true if this directory places the grain.</summary>
    public static bool Has(GrainId grain) =>
        grain.Type == Slots || grain.Type == Shards || grain.Type == Standbys || grain.Type == Silos || grain.Type == Links
        || grain.Type == Routers;

    /// <summary>Returns the address of a grain that this directory places; null while no active silo can host it.</summary>
    public GrainAddress? Find(GrainId grain)
    {
        var silo = grain.Type == Slots ? places.OfSlots
            : grain.Type == Standbys ? places.StandbyOf(grain.Key.ToString()!)
            : grain.Type == Silos ? SiloAddress.FromParsableString(grain.Key.ToString()!)
            : grain.Type == Links ? LinkKey.ReceiverIn(grain.Key.ToString()!)
            : grain.Type == Routers ? places.IsActive ? places.Here : null
            : places.LeaderOf(grain.Key.ToString()!);
        return silo is null ? null : new GrainAddress { GrainId = grain, SiloAddress = silo };
    }

    /// <summary>
    /// Makes this the directory of the <see cref="RouterGrain"/>s. Orleans would otherwise consult its distributed directory before the
    /// first call, and could wait there for a silo that does not respond.
    /// </summary>
    /// <remarks>
    /// Those grains cannot name this directory in an attribute, because silos without Synod call them too, and lack this directory.
    /// </remarks>
    public bool TryResolveGrainDirectory(
        GrainType grainType, GrainProperties? properties, [NotNullWhen(true)] out IGrainDirectory? grainDirectory) =>
        (grainDirectory = grainType == Routers ? this : null) is not null;

    public Task<GrainAddress?> Lookup(GrainId grainId) => Task.FromResult(Find(grainId));

    public async Task<GrainAddress?> Register(GrainAddress address)
    {
        var moved = places.Moved;
        if (address.GrainId.Type == Shards && Elsewhere() is not null)
        {
            // The shard seems to belong elsewhere, but the caller may have learned of a demotion just before this silo. Wait briefly for
            // that news, because a call that is forwarded to a failed silo would be lost.
            await Task.WhenAny(moved, Task.Delay(ListDelay, ClusterPorts.SiloTime));
        }

        return Elsewhere() ?? address;

        GrainAddress? Elsewhere() => Find(address.GrainId) is { SiloAddress: { } silo } place && !silo.Equals(address.SiloAddress)
            ? place
            : null;
    }

    public Task Unregister(GrainAddress address) => Task.CompletedTask;

    public Task UnregisterSilos(List<SiloAddress> siloAddresses) => Task.CompletedTask;
}
