using System.CommandLine;
using System.Globalization;
using System.Net;
using Synod.Storage.Machines;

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
        "--store", "Azure tables: a connection string, UseDevelopmentStorage=true, or an https address. Once for all acceptors, or once "
            + "for each. In the environment: separated by blanks.");

    private static readonly Option<string?> Machines = Make.Text(
        "--machines", "Keep the votes on the disks of 3, 5 or 7 machines: HOST or HOST:PORT of each, separated by commas, the same on "
            + "all. Each has its own data directory, and a copy of one signing key.");

    private static readonly Option<int?> MachinePort = Make.Number(
        "--machine-port", "The port on which this machine listens for votes. By default that of the list, which is 5081 by default.");

    private static readonly Option<string?> Key = Make.Path("--key", "The signing key, a PEM file; made for a new store.");

    private static readonly Option<string?> Data = Make.Path(
        "--data", "The directory of this silo's index, which it shares with no other; made if it is missing. A scratch place by "
            + "default: a lost index is rebuilt from the votes. With machines it has votes too, and is ./data by default.");

    private static readonly Option<bool> ExclusiveIndex = Make.Flag(
        "--exclusive-index", "Lock the directory of the index, so that it may be on an NFS 4 share. A second silo waits for the lock.");

    private static readonly Option<string?> Urls = Make.Text("--urls", "Where the HTTP API listens.", "http://127.0.0.1:5080");

    private static readonly Option<int?> Acceptors = Make.Number(
        "--acceptors", "1, 3, 5 or 7 tables of votes, of which a majority must survive. Fixed when the store is made; 1 by default.");

    private static readonly Option<string?> Origin = Make.Text(
        "--origin", "The prefix of the names of all checkpoints, for example example.com/ledgers. Fixed when the store is made.");

    private static readonly Option<string?> ServiceId = Make.Text(
        "--service-id", "The service id of Orleans, a part of every vote's key. Fixed when the store is made; synod by default.");

    private static readonly Option<string?> Cluster = Make.Text(
        "--cluster", "Azure tables for the list of silos; those of the first acceptor by default.");

    private static readonly Option<string?> ClusterId = Make.Text("--cluster-id", "Silos with the same id find each other.", "synod");

    private static readonly Option<int?> SiloPort = Make.Number("--silo-port", "The port for other silos.", 11111);

    private static readonly Option<int?> GatewayPort = Make.Number("--gateway-port", "The port for client apps of Orleans.", 30000);

    private static readonly Option<string?> Advertise = Make.Text(
        "--advertise", "The IP address at which others reach this silo, with a port if that is forwarded to the port for silos. By "
            + "default that of the first network interface, or the one from which it reaches the other machines.");

    private static readonly Option<bool> IsAlone = Make.Flag(
        "--alone", "One silo without a list of silos, which no other can join: for a first run.");

    private static readonly Option<bool> SiloTls = Make.Flag(
        "--silo-tls", "Encrypt the traffic between silos, and admit only silos with the signing key. All silos have it, or none.");

    private static readonly Option<bool> GatewayTls = Make.Flag(
        "--gateway-tls", "Encrypt the traffic of Orleans' client apps; they see the certificate of --certificate.");

    private static readonly Option<string?> FailoverAfter = Make.Text(
        "--failover-after", "The seconds of silence after which other silos lead this one's shards, from 0.1 to 5; 0.5 by default. The "
            + "same on all silos.");

    /// <summary>All options.</summary>
    public static IReadOnlyList<Option> All { get; } =
    [
        Stores, Machines, MachinePort, Key, Data, Urls, Acceptors, Origin, ServiceId, Cluster, ClusterId, SiloPort, GatewayPort, Advertise,
        SiloTls, GatewayTls, IsAlone, FailoverAfter, ExclusiveIndex, .. Service.All,
    ];

    /// <summary>The options that say which machine of a store this is.</summary>
    public static IReadOnlyList<Option> OfMachine { get; } = [Machines, MachinePort, Advertise];

    /// <summary>The options that a silo on machines has beyond those of a single server.</summary>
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

    /// <summary>True if the command line or the environment names machines.</summary>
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
            MachinePort = parsed.GetValue(MachinePort) is null ? null : PortOf(parsed, MachinePort),
            Advertise = advertised?.Address,
            AdvertisedPort = advertised is { Port: > 0 } ? advertised.Port : null,
        };
    }

    private static MachineList MachinesOf(string text)
    {
        try
        {
            return MachineList.Parse(text);
        }
        catch (FormatException e)
        {
            throw new SiloStartException($"{Machines.Name}: {e.Message}", e);
        }
    }

    private static int PortOf(ParseResult parsed, Option<int?> option) => parsed.GetValue(option) is { } port and >= 1 and <= 65_535
        ? port
        : throw new SiloStartException($"{option.Name} is a port, 1 to 65535.");

    private static IPEndPoint AddressOf(string text) => IPEndPoint.TryParse(text, out var address)
        ? address
        : throw new SiloStartException($"{Advertise.Name} is an IP address, which '{text}' is not.");

    private static TimeSpan LimitOf(string text) =>
        double.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var seconds)
        && FailoverLimit.IsValid(seconds)
            ? TimeSpan.FromSeconds(seconds)
            : throw new SiloStartException($"{FailoverAfter.Name} is {FailoverLimit.Range}, written like 1.5, which '{text}' is not.");

    private static SiloStartException Missing(Option option) => new($"{option.Name} or {VariableOf(option)} is missing.");
}
