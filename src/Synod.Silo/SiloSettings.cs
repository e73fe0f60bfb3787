using System.CommandLine;
using System.CommandLine.Parsing;
using System.Net;
using Synod.Storage.Machines;

namespace Synod.Silo;

/// <summary>
/// The options of the command line. Each can be given by an environment variable instead, as a container is configured; the
/// command line wins.
/// </summary>
public static class SiloSettings
{
    private const string Prefix = "SYNOD_";

    private static readonly Option<string[]> Stores = Of(new Option<string[]>("--store")
    {
        Description = "Azure tables: a connection string, UseDevelopmentStorage=true, or an https address. Once for all acceptors, or "
            + "once for each. In the environment: separated by blanks.",
        DefaultValueFactory = _ => FromEnvironment("STORE")?.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries) ?? [],
    });

    private static readonly Option<string?> Machines = Text(
        "--machines", "Keep the votes on the disks of 3, 5 or 7 machines: HOST or HOST:PORT of each, separated by commas, the same on "
            + "all. Each has its own data directory, and a copy of one signing key.");

    private static readonly Option<int?> MachinePort = Number(
        "--machine-port", "The port on which this machine listens for votes. By default that of the list, which is 5081 by default.");

    private static readonly Option<string?> Key = Text("--key", "The signing key, a PEM file; made for a new store.");

    private static readonly Option<string?> Data = Text(
        "--data", "The directory of this silo's index, which it shares with no other; made if it is missing. A scratch place by "
            + "default: a lost index is rebuilt from the votes. With machines it has votes too, and is ./data by default.");

    private static readonly Option<string?> Urls = Text("--urls", "Where the HTTP API listens.", "http://127.0.0.1:5080");

    private static readonly Option<string?> Certificate = Text(
        "--certificate", "The certificate of https addresses in --urls, a PEM file. It is read again when it changes.");

    private static readonly Option<string?> CertificateKey = Text(
        "--certificate-key", "The certificate's private key, a PEM file; by default it is in the file of --certificate.");

    private static readonly Option<string?> FirstKey = Text(
        "--first-key", "The SHA-256 of an administrator's key, in hex: a service that has never had a key starts with this one.");

    private static readonly Option<string?> Issuer = Text(
        "--issuer", "The OpenID Connect provider whose tokens callers of the HTTP API may send beside keys, an https address. All silos "
            + "have the same.");

    private static readonly Option<string?> Audience = Text(
        "--audience", "The audience that the provider's tokens for this service name.");

    private static readonly Option<string?> PermissionsClaim = Text(
        "--permissions-claim", "The claim of a token that names permissions, such as bank/write; scope by default.");

    private static readonly Option<bool> NoConsole = Flag("--no-console", "Serve the API alone, without the web console.");

    private static readonly Option<string?> ConsoleClientId = Text(
        "--console-client-id", "The id of a public client at the --issuer, as which the console signs people in.");

    private static readonly Option<string?> ConsoleScope = Text(
        "--console-scope", "The scopes that the console asks for, with blanks between them; openid by default.");

    private static readonly Option<LogFormat> Log = Of(new Option<LogFormat>("--log")
    {
        Description = "How the log is written: as text, or in JSON.",
        DefaultValueFactory = FormatOf,
    });

    private static readonly Option<int?> Acceptors = Number(
        "--acceptors", "1, 3, 5 or 7 tables of votes, of which a majority must survive. Fixed when the store is made; 1 by default.");

    private static readonly Option<string?> Origin = Text(
        "--origin", "The prefix of the names of all checkpoints, for example example.com/ledgers. Fixed when the store is made.");

    private static readonly Option<string?> ServiceId = Text(
        "--service-id", "The service id of Orleans, a part of every vote's key. Fixed when the store is made; synod by default.");

    private static readonly Option<string?> Cluster = Text(
        "--cluster", "Azure tables for the list of silos; those of the first acceptor by default.");

    private static readonly Option<string?> ClusterId = Text("--cluster-id", "Silos with the same id find each other.", "synod");

    private static readonly Option<int?> RateLimit = Number(
        "--rate-limit", "How many requests a caller may send to this silo in a second; any number by default.");

    private static readonly Option<int?> SiloPort = Number("--silo-port", "The port for other silos.", 11111);

    private static readonly Option<int?> GatewayPort = Number("--gateway-port", "The port for client apps of Orleans.", 30000);

    private static readonly Option<string?> Advertise = Text(
        "--advertise", "The IP address at which others reach this silo, with a port if that is forwarded to the port for silos. By "
            + "default that of the first network interface, or the one from which it reaches the other machines.");

    private static readonly Option<bool> IsAlone = Flag(
        "--alone", "One silo without a list of silos, which no other can join: for a first run.");

    private static readonly Option<bool> SiloTls = Flag(
        "--silo-tls", "Encrypt the traffic between silos, and admit only silos with the signing key. All silos have it, or none.");

    private static readonly Option<bool> GatewayTls = Flag(
        "--gateway-tls", "Encrypt the traffic of Orleans' client apps; they see the certificate of --certificate.");

    private static readonly Option<bool> PrivateWebhooks = Flag(
        "--private-webhooks",
        "Let webhooks send to every address, and over http: to this machine, and to networks that only it can reach.");

    /// <summary>All options.</summary>
    public static IReadOnlyList<Option> All { get; } =
    [
        Stores, Machines, MachinePort, Key, Data, Urls, Certificate, CertificateKey, Acceptors, Origin, ServiceId, Cluster, ClusterId,
        SiloPort, GatewayPort, Advertise, SiloTls, GatewayTls, IsAlone, PrivateWebhooks, FirstKey, Issuer, Audience, PermissionsClaim,
        RateLimit, Log, NoConsole, ConsoleClientId, ConsoleScope,
    ];

    /// <summary>The options that say which machine of a store this is.</summary>
    public static IReadOnlyList<Option> OfMachine { get; } = [Machines, MachinePort, Advertise];

    /// <summary>The options that a silo on machines has beyond those of a single server.</summary>
    public static IReadOnlyList<Option> BeyondServer { get; } = [.. OfMachine, SiloPort, GatewayPort, FirstKey];

    /// <summary>The environment variable of an option.</summary>
    public static string VariableOf(Option option)
    {
        ArgumentNullException.ThrowIfNull(option);
        return Prefix + option.Name.TrimStart('-').Replace('-', '_').ToUpperInvariant();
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
            Acceptors = parsed.GetValue(Acceptors),
            Origin = parsed.GetValue(Origin),
            ServiceId = parsed.GetValue(ServiceId),
            Cluster = parsed.GetValue(Cluster),
            ClusterId = parsed.GetValue(ClusterId)!,
            IsAlone = parsed.GetValue(IsAlone),
            HasSiloTls = parsed.GetValue(SiloTls),
            HasGatewayTls = parsed.GetValue(GatewayTls),
            AllowsPrivateWebhooks = parsed.GetValue(PrivateWebhooks),
            RateLimit = parsed.GetValue(RateLimit),
            Certificate = parsed.GetValue(Certificate),
            CertificateKey = parsed.GetValue(CertificateKey),
            Issuer = parsed.GetValue(Issuer),
            Audience = parsed.GetValue(Audience),
            PermissionsClaim = parsed.GetValue(PermissionsClaim),
            HasConsole = !parsed.GetValue(NoConsole),
            ConsoleClientId = parsed.GetValue(ConsoleClientId),
            ConsoleScope = parsed.GetValue(ConsoleScope),
            Log = parsed.GetValue(Log),
        };
        return ReadBeyondServer(parsed, options);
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
        FirstKey = parsed.GetValue(FirstKey) is { } first ? HashOf(first) : null,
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

    private static string HashOf(string text) => AccessKey.IsHash(text)
        ? text
        : throw new SiloStartException($"{FirstKey.Name} is the SHA-256 of a key, in 64 hex digits of 0-9 a-f.");

    private static SiloStartException Missing(Option option) => new($"{option.Name} or {VariableOf(option)} is missing.");

    private static Option<string?> Text(string name, string description, string? otherwise = null) => Of(new Option<string?>(name)
    {
        Description = description,
        DefaultValueFactory = _ => FromEnvironment(name.TrimStart('-')) ?? otherwise,
    });

    private static Option<bool> Flag(string name, string description) => Of(new Option<bool>(name)
    {
        Description = description,
        DefaultValueFactory = _ => FromEnvironment(name.TrimStart('-')) == "true",
    });

    private static Option<int?> Number(string name, string description, int? otherwise = null) => Of(new Option<int?>(name)
    {
        Description = description,
        DefaultValueFactory = result => NumberOf(result, name) ?? otherwise,
    });

    private static int? NumberOf(ArgumentResult result, string name)
    {
        if (FromEnvironment(name.TrimStart('-')) is not { } text)
        {
            return null;
        }

        if (!int.TryParse(text, out var number))
        {
            result.AddError($"{Prefix}{name.TrimStart('-')} is a number, which '{text}' is not.");
        }

        return number;
    }

    private static LogFormat FormatOf(ArgumentResult result)
    {
        if (FromEnvironment("log") is not { } text)
        {
            return LogFormat.Text;
        }

        if (!Enum.TryParse<LogFormat>(text, ignoreCase: true, out var format))
        {
            result.AddError($"{Prefix}LOG is text or json, not '{text}'.");
        }

        return format;
    }

    // An empty variable counts as none: a template cannot leave one out.
    private static string? FromEnvironment(string name) =>
        Environment.GetEnvironmentVariable(Prefix + name.Replace('-', '_').ToUpperInvariant()) is { Length: > 0 } value ? value : null;

    private static T Of<T>(T option)
        where T : Option
    {
        option.Description += $" [{VariableOf(option)}]";
        return option;
    }
}
