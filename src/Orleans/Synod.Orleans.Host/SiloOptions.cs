using System.Net;
using Synod.Storage.Postgres;

namespace Synod.Silo;

/// <summary>The options of the command line, or of the environment.</summary>
/// <param name="Stores">Connections to table services, one for all acceptors or one for each; none with nodes.</param>
/// <param name="Key">The file of the signing key.</param>
/// <param name="Urls">Where the gateway listens.</param>
internal sealed record SiloOptions(IReadOnlyList<string> Stores, string Key, string Urls) : ServiceOptions
{
    /// <summary>The nodes whose disks have the votes, instead of <see cref="Stores"/>; null for none.</summary>
    public NodeList? Machines { get; init; }

    /// <summary>The port on which this node listens for votes; null for the one that all of <see cref="Machines"/> have.</summary>
    public int? NodePort { get; init; }

    /// <summary>The service id of a new store, which client apps name too; null for <c>synod</c>. An existing store keeps its id.</summary>
    public string? ServiceId { get; init; }

    /// <summary>The directory of the index; null for a scratch place. With nodes it has votes too, and null is <c>./data</c>.</summary>
    public string? Data { get; init; }

    /// <summary>True to keep other processes out of <see cref="Data"/>, which may then be on an NFS share.</summary>
    public bool HasExclusiveIndex { get; init; }

    /// <summary>The table service of the list of silos; null for that of the first acceptor.</summary>
    public string? Cluster { get; init; }

    /// <summary>The id of this silo's cluster. Silos with another id are ignored.</summary>
    public string ClusterId { get; init; } = "synod";

    /// <summary>The port for other silos.</summary>
    public int SiloPort { get; init; } = 11111;

    /// <summary>The port for client apps of Orleans.</summary>
    public int GatewayPort { get; init; } = 30000;

    /// <summary>True if neither the command line nor the environment names the <see cref="GatewayPort"/>.</summary>
    public bool HasDefaultGatewayPort { get; init; }

    /// <summary>The address at which other silos and client apps reach this one; null for that of the first network interface.</summary>
    public IPAddress? Advertise { get; init; }

    /// <summary>The port at which other silos reach this one, if it is forwarded to <see cref="SiloPort"/>; otherwise null.</summary>
    public int? AdvertisedPort { get; init; }

    /// <summary>True for a cluster of one silo that no other silo can join, for a first run.</summary>
    public bool IsAlone { get; init; }

    /// <summary>The silo's name for people; null for the name of its host.</summary>
    public string? Name { get; init; }

    /// <summary>A silo that answers no heartbeat for so long is demoted.</summary>
    public TimeSpan FailoverAfter { get; init; } = FailoverLimit.Default;

    /// <summary>The connection to the place for the state of an application's grains; null for none.</summary>
    public string? GrainStorage { get; init; }

    /// <summary>The program that runs the silo.</summary>
    public SiloProgram Program { get; init; } = new SiloProgram.Stock();

    /// <summary>Why the options do not fit together; null if they do.</summary>
    internal string? FindConflict() => this switch
    {
        { Machines: null, NodePort: not null } => "--machine-port needs --machines.",
        { Machines: not null, SleepAfter: not null } => "--sleep-after cannot be combined with --machines: ledgers on nodes stay awake.",
        { Machines: not null, Program: SiloProgram.Application { Grains: [var grain, ..] } } =>
            $"--machines cannot run an application's grains, such as {grain.FullName}: nodes have no place for their state. Use --store.",
        { Machines: not null, Stores: not [] } => NotWithMachines("--store"),
        { Machines: not null, ServiceId: not null } => NotWithMachines("--service-id"),
        { Machines: not null, IndexBlobs: not null } => NotWithMachines("--index-blobs"),
        { Machines: not null, Cluster: not null } => NotWithMachines("--cluster"),
        { Machines: not null, IsAlone: true } => NotWithMachines("--alone"),
        { Machines: not null, Acceptors: not null } => NotWithMachines("--acceptors"),
        { LosslessFailover: not null } when !Stores.Any(PostgresUrl.IsOne) => "--store-failover needs a --store on PostgreSQL.",
        { HasExclusiveIndex: true, Machines: not null } => "--exclusive-index cannot be combined with --machines: votes need a local disk.",
        { HasExclusiveIndex: true, IndexBlobs: not null } => "--exclusive-index cannot be combined with --index-blobs.",
        { HasExclusiveIndex: true, Data: null } => "--exclusive-index needs --data, the directory to lock.",
        { HasExclusiveIndex: true } when OperatingSystem.IsWindows() => "--exclusive-index does not work on Windows.",
        _ => null,
    };

    private static string NotWithMachines(string option) =>
        $"{option} cannot be combined with --machines: each node has one acceptor, and the nodes keep the cluster's membership.";
}
