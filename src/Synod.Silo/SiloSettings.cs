using System.CommandLine;
using System.Globalization;
using System.Net;

namespace Synod.Silo;

/// <summary>
/// The options of the command line. Each can be given by an environment variable instead, as a container is configured; the
/// command line wins.
/// </summary>
public static class SiloSettings
{
    private static readonly OptionMaker Make = new(Environment.GetEnvironmentVariable);
    private static readonly ServiceArguments Service = new(Make);

    private static readonly Option<string[]> Stores = Make.Texts(
        "--store",
        "Store the ledgers in Azure tables: a connection string, UseDevelopmentStorage=true, or an HTTPS URL. "
        + "Pass it once for all acceptors, or once for each. In an environment variable, separate values by spaces.");

    private static readonly Option<string?> Machines = Make.Text(
        "--machines",
        "Store votes on the disks of 3, 5 or 7 nodes: a comma-separated list of HOST or HOST:PORT, the same on all nodes. "
        + "Each node has its own data directory and a copy of the same signing key.");

    private static readonly Option<int?> NodePort = Make.Number(
        "--machine-port", "The port on which this node's acceptor listens. Default: its port in --machines, or 5081.");

    private static readonly Option<string?> Key = Make.Path("--key", "The signing key, a PEM file. It is created for a new store.");

    private static readonly Option<string?> Data = Make.Path(
        "--data",
        "This silo's own index directory, created if it is missing. Default: a temporary directory, since a lost index is rebuilt "
        + "from the votes. With --machines it also holds votes, and defaults to ./data.");

    private static readonly Option<bool> ExclusiveIndex = Make.Flag(
        "--exclusive-index", "Lock the index directory, so that it can be on an NFS 4 share. A second silo waits for the lock.");

    private static readonly Option<string?> Urls = Make.Text(
        "--urls", "The URLs to listen on, separated by semicolons.", "http://127.0.0.1:5080");

    private static readonly Option<int?> Acceptors = Make.Number(
        "--acceptors", "The number of acceptors of a new store: 1, 3, 5 or 7. 'synod acceptors' changes it later. Default: 1.");

    private static readonly Option<string?> Origin = Make.Text(
        "--origin", "The prefix of all checkpoint names, such as example.com/ledgers. Fixed when the store is created.");

    private static readonly Option<string?> ServiceId = Make.Text(
        "--service-id", "The Orleans service id, which is part of every vote's key. Fixed when the store is created. Default: synod.");

    private static readonly Option<string?> Cluster = Make.Text(
        "--cluster", "The Azure tables for Orleans cluster membership. Default: those of the first acceptor.");

    private static readonly Option<string?> ClusterId = Make.Text(
        "--cluster-id", "The Orleans cluster id. Silos with the same id form a cluster.", "synod");

    private static readonly Option<int?> SiloPort = Make.Number("--silo-port", "The port for traffic between silos.", 11111);

    private static readonly Option<int?> GatewayPort = Make.Number("--gateway-port", "The port for Orleans clients.", 30000);

    private static readonly Option<string?> Advertise = Make.Text(
        "--advertise",
        "The IP address at which others reach this silo. Add a port if one is forwarded to --silo-port. "
        + "Default: the address of the first network interface, or the one that reaches the other nodes.");

    private static readonly Option<bool> IsAlone = Make.Flag(
        "--alone", "Run a single silo without a membership table, for a first try. No other silo can join.");

    private static readonly Option<bool> SiloTls = Make.Flag(
        "--silo-tls", "Encrypt the traffic between silos, and admit only silos with the signing key. Set it on all silos or none.");

    private static readonly Option<bool> GatewayTls = Make.Flag(
        "--gateway-tls", "Encrypt the traffic of Orleans clients, using --certificate.");

    private static readonly Option<string?> FailoverAfter = Make.Text(
        "--failover-after",
        "The seconds without a response after which other silos take over this silo's shards: 0.1 to 5. Must be the same on all silos. "
        + "Default: 0.5.");

    /// <summary>All options.</summary>
    public static IReadOnlyList<Option> All { get; } =
    [
        Stores, Machines, NodePort, Key, Data, Urls, Acceptors, Origin, ServiceId, Cluster, ClusterId, SiloPort, GatewayPort, Advertise,
        SiloTls, GatewayTls, IsAlone, FailoverAfter, ExclusiveIndex, .. Service.All,
    ];

    /// <summary>The options that say which node of a store this is.</summary>
    public static IReadOnlyList<Option> OfMachine { get; } = [Machines, NodePort, Advertise];

    /// <summary>The options that a silo on nodes has beyond those of a single server.</summary>
    public static IReadOnlyList<Option> BeyondServer { get; } = [.. OfMachine, SiloPort, GatewayPort, FailoverAfter];

    /// <summary>The environment variable of an option.</summary>
    public static string VariableOf(Option option)
    {
        ArgumentNullException.ThrowIfNull(option);
        return OptionMaker.VariableOf(option.Name);
    }

    /// <summary>Reads the options from the command line and the environment.</summary>
    /// <exception cref="SiloStartException">An option is missing or invalid.</exception>
    public static SiloOptions Read(ParseResult parsed)
    {
        ArgumentNullException.ThrowIfNull(parsed);
        var stores = parsed.GetValue(Stores)!;
        var options = new SiloOptions(
            stores.Length > 0 || HasMachines(parsed) ? stores : throw Missing(Stores), parsed.GetValue(Key) ?? throw Missing(Key),
            parsed.GetValue(Urls)!)
        {
            Data = parsed.GetValue(Data),
            HasExclusiveIndex = parsed.GetValue(ExclusiveIndex),
            Acceptors = parsed.GetValue(Acceptors),
            Origin = parsed.GetValue(Origin),
            ServiceId = parsed.GetValue(ServiceId),
            Cluster = parsed.GetValue(Cluster),
            ClusterId = parsed.GetValue(ClusterId)!,
            IsAlone = parsed.GetValue(IsAlone),
            HasSiloTls = parsed.GetValue(SiloTls),
            HasGatewayTls = parsed.GetValue(GatewayTls),
        };
        return ReadBeyondServer(parsed, Service.Read(parsed, options));
    }

    /// <summary>True if the command line or the environment names nodes.</summary>
    public static bool HasMachines(ParseResult parsed)
    {
        ArgumentNullException.ThrowIfNull(parsed);
        return parsed.GetValue(Machines) is not null;
    }

    /// <summary>Adds the values of <see cref="BeyondServer"/> to other options.</summary>
    /// <exception cref="SiloStartException">An option is invalid.</exception>
    public static SiloOptions ReadBeyondServer(ParseResult parsed, SiloOptions others) => ReadMachine(parsed, others) with
    {
        SiloPort = PortOf(parsed, SiloPort),
        GatewayPort = PortOf(parsed, GatewayPort),
        FailoverAfter = parsed.GetValue(FailoverAfter) is { } seconds ? LimitOf(seconds) : FailoverLimit.Default,
    };

    /// <summary>Adds the values of <see cref="OfMachine"/> to other options.</summary>
    /// <exception cref="SiloStartException">An option is invalid.</exception>
    public static SiloOptions ReadMachine(ParseResult parsed, SiloOptions others)
    {
        ArgumentNullException.ThrowIfNull(parsed);
        ArgumentNullException.ThrowIfNull(others);
        var advertised = parsed.GetValue(Advertise) is { } text ? AddressOf(text) : null;
        return others with
        {
            Machines = parsed.GetValue(Machines) is { } list ? MachinesOf(list) : null,
            NodePort = parsed.GetValue(NodePort) is null ? null : PortOf(parsed, NodePort),
            Advertise = advertised?.Address,
            AdvertisedPort = advertised is { Port: > 0 } ? advertised.Port : null,
        };
    }

    private static NodeList MachinesOf(string text)
    {
        try
        {
            return NodeList.Parse(text);
        }
        catch (FormatException e)
        {
            throw new SiloStartException($"{Machines.Name}: {e.Message}", e);
        }
    }

    private static int PortOf(ParseResult parsed, Option<int?> option) => parsed.GetValue(option) is { } port and >= 1 and <= 65_535
        ? port
        : throw new SiloStartException($"{option.Name} must be a port from 1 to 65535.");

    private static IPEndPoint AddressOf(string text) => IPEndPoint.TryParse(text, out var address)
        ? address
        : throw new SiloStartException($"{Advertise.Name} must be an IP address, not '{text}'.");

    private static TimeSpan LimitOf(string text) =>
        double.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var seconds)
        && FailoverLimit.IsValid(seconds)
            ? TimeSpan.FromSeconds(seconds)
            : throw new SiloStartException($"{FailoverAfter.Name} must be {FailoverLimit.Range}, such as 1.5, not '{text}'.");

    private static SiloStartException Missing(Option option) => new($"{option.Name} or {VariableOf(option)} is missing.");
}
