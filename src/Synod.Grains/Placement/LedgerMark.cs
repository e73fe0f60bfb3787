using System.Collections.Immutable;
using System.Globalization;
using Orleans.Metadata;

namespace Synod.Grains;

/// <summary>
/// What a silo advertises about its Synod installation: its version, store and capabilities. The values are properties of the shard grain
/// in the silo's grain manifest, which Orleans distributes to all silos of a cluster.
/// </summary>
/// <param name="Version">The silo's version of Synod.</param>
/// <param name="Store">The silo's <see cref="ClusterPorts.Store"/>; null for an old version that does not advertise it.</param>
/// <param name="Format">The newest store format that the silo can read.</param>
internal sealed record LedgerMark(SiloVersion Version, string? Store, int Format)
{
    private const string ProtocolName = "synod.protocol";
    private const string ProgramName = "synod.version";
    private const string StoreName = "synod.store";
    private const string NewestFormatName = "synod.newest-format";
    private const string MaxFormatName = "synod.max-format";
    private const string ScalesName = "synod.scales";
    private const string LeavesOutName = "synod.leaves-out";
    private const string TimeZonesName = "synod.time-zones";

    // The name of the only manifest property from which a silo of version 1.5 reads another silo's store format. Its value is the newest
    // format that this silo's --max-format allows, so that a silo of 1.5 respects that limit too.
    private const string FormatName = "synod.format";

    // The newest store format that a silo can read if it is too old to advertise one.
    private const int UnnamedFormat = 4;

    // The last protocol version whose silos advertised no version or store in their manifest. Such a silo is recognized by its shard grain,
    // which has the class UnmarkedClass and the grain type UnmarkedShards.
    private const int UnmarkedProtocol = 2;
    private const string UnmarkedClass = "Synod.Grains.ShardGrain";
    private static readonly GrainType UnmarkedShards = GrainType.Create("shard");
    private static readonly GrainType Shards = GrainType.Create(GrainTypes.Shard);

    /// <inheritdoc cref="ShardOptions.MaxFormat"/>
    public int? MaxFormat { get; init; }

    /// <summary>
    /// True if the silo is of version 1.7 or later. It then supports the calls for large clusters, which keep a silo's work independent of
    /// the number of silos.
    /// </summary>
    public bool Scales { get; init; }

    /// <summary>
    /// True if the silo is of version 1.9 or later. It then places no shard on a silo that is cut off from the acceptors.
    /// </summary>
    public bool LeavesOut { get; init; }

    /// <summary>The current names of the silo's time zones, sorted and joined by spaces; null for a silo before 1.10.</summary>
    public string? TimeZones { get; init; }

    /// <summary>Reads the advertised values from a silo's manifest; null for a silo that does not host Synod.</summary>
    public static LedgerMark? Of(GrainManifest manifest)
    {
        if (manifest.Grains.GetValueOrDefault(Shards)?.Properties is { } told && told.TryGetValue(ProtocolName, out var protocol))
        {
            return new LedgerMark(
                new SiloVersion(int.Parse(protocol, CultureInfo.InvariantCulture), told.GetValueOrDefault(ProgramName)),
                told.GetValueOrDefault(StoreName),
                NumberOf(told, NewestFormatName) ?? NumberOf(told, FormatName) ?? UnnamedFormat)
            {
                MaxFormat = NumberOf(told, MaxFormatName),
                Scales = told.ContainsKey(ScalesName),
                LeavesOut = told.ContainsKey(LeavesOutName),
                TimeZones = told.GetValueOrDefault(TimeZonesName),
            };
        }

        var unmarked = manifest.Grains.GetValueOrDefault(UnmarkedShards)?.Properties;
        return unmarked?.GetValueOrDefault(WellKnownGrainTypeProperties.FullTypeName) == UnmarkedClass
            ? new LedgerMark(new SiloVersion(UnmarkedProtocol, null), null, UnnamedFormat)
            : null;
    }

    /// <summary>Returns why this silo cannot share a cluster with another silo, as a message for an operator; null if it can.</summary>
    public string? ProblemBeside(LedgerMark other, SiloAddress silo) =>
        Version.ProblemBeside(other.Version, $"{silo.Endpoint}") ?? (other.Store == Store ? null
            : $"This silo has the store {Store}, and the one at {silo.Endpoint} has the store {other.Store}: the silos of a cluster share "
                + "one store. Give all of them the same directory on one machine (not a copy of it), or the same tables.");

    private static int? NumberOf(ImmutableDictionary<string, string> properties, string name) =>
        properties.TryGetValue(name, out var text) ? int.Parse(text, CultureInfo.InvariantCulture) : null;

    /// <summary>Writes this silo's version, store and capabilities (<see cref="LedgerMark"/>) into its grain manifest.</summary>
    internal sealed class Publisher(ClusterPorts ports, ShardOptions options) : IGrainPropertiesProvider
    {
        public void Populate(Type grainClass, GrainType grainType, Dictionary<string, string> properties)
        {
            if (grainType == Shards)
            {
                properties[ProtocolName] = SiloProtocol.Version.ToString(CultureInfo.InvariantCulture);
                properties[ProgramName] = ProcessStatus.OwnVersion ?? "unknown";
                properties[StoreName] = ports.Store;
                properties[ScalesName] = bool.TrueString;
                properties[LeavesOutName] = bool.TrueString;
                properties[TimeZonesName] = string.Join(' ', TimeZoneNames.Installed);
                properties[FormatName] = StoreFormats.Newest.ToString(CultureInfo.InvariantCulture);
                if (options.MaxFormat is { } limit)
                {
                    var allowed = Math.Clamp(limit, ports.Format?.FormatAtOpening ?? StoreFormats.First, StoreFormats.Newest);
                    properties[FormatName] = allowed.ToString(CultureInfo.InvariantCulture);
                    properties[NewestFormatName] = StoreFormats.Newest.ToString(CultureInfo.InvariantCulture);
                    properties[MaxFormatName] = limit.ToString(CultureInfo.InvariantCulture);
                }
            }
        }
    }
}
