using System.Collections.Immutable;
using System.Globalization;
using Orleans.Metadata;

namespace Synod.Grains;

/// <summary>
/// What a silo advertises about its Synod installation: its version, store and store formats. The values are properties of the shard
/// grain in the silo's grain manifest, which Orleans distributes to all silos of a cluster.
/// </summary>
/// <param name="Version">The silo's version of Synod.</param>
/// <param name="Store">The silo's <see cref="ClusterPorts.Store"/>.</param>
/// <param name="Format">The newest store format that the silo can read.</param>
internal sealed record LedgerMark(SiloVersion Version, string Store, int Format)
{
    private const string ProtocolName = "synod.protocol";
    private const string ProgramName = "synod.version";
    private const string StoreName = "synod.store";
    private const string FormatName = "synod.format";
    private const string MaxFormatName = "synod.max-format";

    private static readonly GrainType Shards = GrainType.Create(GrainTypes.Shard);

    /// <inheritdoc cref="EngineOptions.MaxFormat"/>
    public int? MaxFormat { get; init; }

    /// <summary>Reads the advertised values from a silo's manifest; null for a silo that does not host Synod.</summary>
    public static LedgerMark? Of(GrainManifest manifest)
    {
        if (manifest.Grains.GetValueOrDefault(Shards)?.Properties is not { } told || NumberOf(told, ProtocolName) is not { } protocol)
        {
            return null;
        }

        // A silo of another protocol may lack any other property. It is refused for its protocol alone.
        var version = new SiloVersion(protocol, told.GetValueOrDefault(ProgramName));
        return new LedgerMark(version, told.GetValueOrDefault(StoreName, ""), NumberOf(told, FormatName) ?? StoreFormats.First)
        {
            MaxFormat = NumberOf(told, MaxFormatName),
        };
    }

    /// <summary>Returns why this silo cannot share a cluster with another silo, as a message for an operator; null if it can.</summary>
    public string? ProblemBeside(LedgerMark other, SiloAddress silo) =>
        Version.ProblemBeside(other.Version, $"{silo.Endpoint}") ?? (other.Store == Store ? null
            : $"This silo has the store {Store}, and the one at {silo.Endpoint} has the store {other.Store}: the silos of a cluster share "
                + "one store. Give all of them the same directory on one machine (not a copy of it), or the same tables.");

    private static int? NumberOf(ImmutableDictionary<string, string> properties, string name) =>
        properties.TryGetValue(name, out var text) ? int.Parse(text, CultureInfo.InvariantCulture) : null;

    /// <summary>Writes this silo's version, store and store formats (<see cref="LedgerMark"/>) into its grain manifest.</summary>
    internal sealed class Publisher(ClusterPorts ports, ShardOptions options) : IGrainPropertiesProvider
    {
        public void Populate(Type grainClass, GrainType grainType, Dictionary<string, string> properties)
        {
            if (grainType == Shards)
            {
                properties[ProtocolName] = SiloProtocol.Version.ToString(CultureInfo.InvariantCulture);
                properties[ProgramName] = ProcessStatus.OwnVersion ?? "unknown";
                properties[StoreName] = ports.Store;
                properties[FormatName] = StoreFormats.Newest.ToString(CultureInfo.InvariantCulture);
                if (options.MaxFormat is { } limit)
                {
                    properties[MaxFormatName] = limit.ToString(CultureInfo.InvariantCulture);
                }
            }
        }
    }
}
