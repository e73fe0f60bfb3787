using System.CommandLine;
using System.Globalization;
using System.Net;

namespace Synod.Silo;

/// <summary>
/// The options of the command line. Each can be given by an environment variable instead, as a container is configured; the
/// command line wins.
/// </summary>
/// <remarks>Make one for each command: an option keeps alive every command that it was added to.</remarks>
/// <param name="make">Makes each option, and decides whether it has a variable.</param>
internal sealed class SiloSettings(OptionMaker make)
{
    private readonly ServiceArguments _service = new(make, always: make);

    private readonly Option<string[]> _stores = make.Texts(
        "--store", "CONNECTION",
        "Store the ledgers in Azure tables (a connection string, UseDevelopmentStorage=true, or an HTTPS URL) or at a postgres:// URL. "
        + "Pass it once for all acceptors, or once for each. In an environment variable, separate values by spaces.");

    private readonly Option<string?> _machines = make.Text(
        "--machines", "HOSTS",
        "Store votes on the disks of 3, 5 or 7 nodes: a comma-separated list of HOST or HOST:PORT, the same on all nodes. "
        + "Each node has its own data directory and a copy of the same signing key.");

    private readonly Option<int?> _nodePort = make.Number(
        "--machine-port", "The port on which this node's acceptor listens. Default: its port in --machines, or 5081.");

    private readonly Option<string?> _key = make.Path("--key", "FILE", "The signing key, a PEM file. It is created for a new store.");

    private readonly Option<string?> _data = make.Path(
        "--data", "DIR",
        "This process's own directory, created if it is missing. It holds the index, and the files by which the process notices an "
        + "emptied or restored store. Keep it across restarts. "
        + "Without it, the index is temporary, and only the folder beside the key remembers. "
        + "With --machines it also holds votes, and defaults to ./data.");

    private readonly Option<bool> _exclusiveIndex = make.Flag(
        "--exclusive-index", "Lock the index directory, so that it can be on an NFS 4 share. A second silo waits for the lock.");

    private readonly Option<string?> _urls = make.Text(
        "--urls", "URLS", "The URLs to listen on, separated by semicolons.", "http://127.0.0.1:5080");

    private readonly Option<int?> _acceptors = make.Number(
        "--acceptors", "The number of acceptors of a new store: 1, 3, 5 or 7. 'synod acceptors' changes it later. Default: 1.");

    private readonly Option<string?> _origin = make.Text(
        "--origin", "PREFIX", "The prefix of all checkpoint names, such as example.com/ledgers. Fixed when the store is created.");

    private readonly Option<string?> _serviceId = make.Text(
        "--service-id", "ID",
        "The Orleans service id, which is part of every vote's key. Fixed when the store is created. Default: synod.");

    private readonly Option<string?> _cluster = make.Text(
        "--cluster", "CONNECTION", "The tables that list the silos. Default: the store's home. Without a home, they get a copy.");

    private readonly Option<string?> _clusterId = make.Text(
        "--cluster-id", "ID", "The Orleans cluster id. Silos with the same id form a cluster.", "synod");

    private readonly Option<string?> _name = make.Text(
        "--silo-name", "NAME", "The name under which the console shows this silo. Default: the name of its host.");

    private readonly Option<int?> _siloPort = make.Number("--silo-port", "The port for traffic between silos.", 11111);

    private readonly Option<int?> _gatewayPort = make.Number(
        "--gateway-port",
        "The port for Orleans clients. "
        + "Default: 30000, which serves other machines only with --certificate, --open or --urls beyond loopback.");

    private readonly Option<string?> _advertise = make.Text(
        "--advertise", "ADDRESS",
        "The IP address at which others reach this silo. Add a port if one is forwarded to --silo-port. "
        + "Default: the address of the first network interface, or the one that reaches the other nodes.");

    private readonly Option<bool> _isAlone = make.Flag(
        "--alone", "Run a single silo without a membership table, for a first try. No other silo can join.");

    private readonly Option<string?> _failoverAfter = make.Text(
        "--failover-after", "SECONDS",
        "The seconds without a response after which other silos take over this silo's shards: 0.1 to 5. Must be the same on all silos. "
        + "Default: 0.5.");

    private readonly Option<string?> _grainStorage = make.Text(
        "--grain-storage", "CONNECTION",
        "Store the state and the reminders of the application's grains in Azure tables or at a postgres:// URL, in the forms of --store.");

    /// <summary>Makes options that read the process's variables.</summary>
    public SiloSettings()
        : this(new OptionMaker(Environment.GetEnvironmentVariable))
    {
    }

    /// <summary>All options of <c>synod silo</c>.</summary>
    public IReadOnlyList<Option> All =>
    [
        _stores, _machines, _nodePort, _key, _data, _urls, _acceptors, _origin, _serviceId, _cluster, _clusterId, _siloPort, _gatewayPort,
        _advertise, _isAlone, _failoverAfter, _exclusiveIndex, _name, .. _service.All,
    ];

    /// <summary>The options of a silo with an application.</summary>
    public IReadOnlyList<Option> OfApplication => [.. All, _grainStorage];

    /// <summary>The options that say which node of a store this is.</summary>
    public IReadOnlyList<Option> OfNode => [_machines, _nodePort, _advertise];

    /// <summary>The options that a silo on nodes has beyond those of a single server.</summary>
    public IReadOnlyList<Option> BeyondServer => [.. OfNode, _siloPort, _gatewayPort, _failoverAfter];

    /// <summary>The environment variable of an option.</summary>
    public static string VariableOf(Option option)
    {
        return OptionMaker.VariableOf(option.Name);
    }

    /// <summary>Reads the options from the command line and the environment.</summary>
    /// <exception cref="SiloStartException">An option is missing or invalid.</exception>
    public SiloOptions Read(ParseResult parsed)
    {
        var stores = parsed.GetValue(_stores)!;
        var options = new SiloOptions(
            stores.Length > 0 || HasMachines(parsed) ? stores : throw Missing(_stores), parsed.GetValue(_key) ?? throw Missing(_key),
            parsed.GetValue(_urls)!)
        {
            Data = parsed.GetValue(_data),
            HasExclusiveIndex = parsed.GetValue(_exclusiveIndex),
            Acceptors = parsed.GetValue(_acceptors),
            Origin = parsed.GetValue(_origin),
            ServiceId = parsed.GetValue(_serviceId),
            Cluster = parsed.GetValue(_cluster),
            ClusterId = parsed.GetValue(_clusterId)!,
            Name = parsed.GetValue(_name),
            IsAlone = parsed.GetValue(_isAlone),
            GrainStorage = parsed.GetResult(_grainStorage)?.GetValueOrDefault<string?>(),
        };
        return ReadBeyondServer(parsed, _service.Read(parsed, options));
    }

    /// <summary>Reads the options of a <see cref="MemoryCluster"/>. It leaves out those that name a store, a file or a port.</summary>
    public SiloOptions ReadForMemory(ParseResult parsed) => _service.Read(parsed, new SiloOptions([], "", "http://127.0.0.1:0")) with
    {
        Origin = parsed.GetValue(_origin),
        Advertise = IPAddress.Loopback,
        Certificate = null,
        CertificateKey = null,
        Witnesses = null,

        // A machine that runs tests is often starved.
        FailoverAfter = FailoverLimit.Max,
    };

    /// <summary>True if the command line or the environment names nodes.</summary>
    public bool HasMachines(ParseResult parsed)
    {
        return parsed.GetValue(_machines) is not null;
    }

    /// <summary>Adds the values of <see cref="BeyondServer"/> to other options.</summary>
    /// <exception cref="SiloStartException">An option is invalid.</exception>
    public SiloOptions ReadBeyondServer(ParseResult parsed, SiloOptions others) => ReadNode(parsed, others) with
    {
        SiloPort = PortOf(parsed, _siloPort),
        GatewayPort = parsed.GetValue(_gatewayPort) is null ? others.GatewayPort : PortOf(parsed, _gatewayPort),
        HasDefaultGatewayPort = parsed.GetValue(_gatewayPort) is null,
        FailoverAfter = parsed.GetValue(_failoverAfter) is { } seconds ? LimitOf(seconds) : FailoverLimit.Default,
    };

    /// <summary>Adds the values of <see cref="OfNode"/> to other options.</summary>
    /// <exception cref="SiloStartException">An option is invalid.</exception>
    public SiloOptions ReadNode(ParseResult parsed, SiloOptions others)
    {
        var advertised = parsed.GetValue(_advertise) is { } text ? AddressOf(text) : null;
        return others with
        {
            Machines = parsed.GetValue(_machines) is { } list ? NodesOf(list) : null,
            NodePort = parsed.GetValue(_nodePort) is null ? null : PortOf(parsed, _nodePort),
            Advertise = advertised?.Address,
            AdvertisedPort = advertised is { Port: > 0 } ? advertised.Port : null,
        };
    }

    private NodeList NodesOf(string text)
    {
        try
        {
            return NodeList.Parse(text);
        }
        catch (FormatException e)
        {
            throw new SiloStartException($"{_machines.Name}: {e.Message}", e);
        }
    }

    private static int PortOf(ParseResult parsed, Option<int?> option) => parsed.GetValue(option) is { } port and >= 1 and <= 65_535
        ? port
        : throw new SiloStartException($"{option.Name} must be a port from 1 to 65535.");

    private IPEndPoint AddressOf(string text) => IPEndPoint.TryParse(text, out var address)
        ? address
        : throw new SiloStartException($"{_advertise.Name} must be an IP address, not '{text}'.");

    private TimeSpan LimitOf(string text) =>
        double.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var seconds)
        && FailoverLimit.IsValid(seconds)
            ? TimeSpan.FromSeconds(seconds)
            : throw new SiloStartException($"{_failoverAfter.Name} must be {FailoverLimit.Range}, such as 1.5, not '{text}'.");

    private static SiloStartException Missing(Option option) => new($"{option.Name} or {VariableOf(option)} is missing.");
}
