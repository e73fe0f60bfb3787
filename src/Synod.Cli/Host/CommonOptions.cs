using System.CommandLine;
using System.Globalization;
using Synod.Client;

namespace Synod.Cli;

/// <summary>The options that several commands share, always by the same name and with the same default.</summary>
internal sealed class CommonOptions
{
    public const string ServerVariable = "SYNOD_SERVER";
    public const string LedgerVariable = "SYNOD_LEDGER";
    public const string ApiKeyVariable = "SYNOD_API_KEY";
    private const string DefaultServer = "http://127.0.0.1:5080";

    public CommonOptions(CliHost host)
    {
        Host = host;
        Server = Parsed.Option(
            "--server", "URL", $"One or more service URLs, separated by commas. Default: ${ServerVariable}, or {DefaultServer}.",
            ParseServers, () => host.Environment(ServerVariable) ?? DefaultServer);
        Ledger = LedgerOption();
        OptionalLedger = LedgerOption();
        Ledger.Required = host.Environment(LedgerVariable) is null;
        NamedLedger = Parsed.Option("--ledger", "NAME", "The ledger name.", LedgerName.Parse);
        ApiKey = Parsed.Option(
            "--api-key", "KEY", $"The API key. Default: ${ApiKeyVariable}, which keeps the key out of the process list.",
            text => text.Trim(), () => host.Environment(ApiKeyVariable));
        Timeout = Parsed.Option(
            "--timeout", "SECONDS", "How long to retry a request that gets no response. Default: 60.", ParseTimeout,
            () => "60");

        Option<LedgerName> LedgerOption() => Parsed.Option(
            "--ledger", "NAME", $"The ledger name. Default: ${LedgerVariable}.", LedgerName.Parse, () => host.Environment(LedgerVariable));
    }

    public CliHost Host { get; }

    public Option<bool> Json { get; } = new("--json")
    {
        Description = "Print only JSON on standard output.",
        Recursive = true,
    };

    public Option<bool> MinorUnits { get; } = new("--minor-units")
    {
        Description = "All amounts are whole numbers of minor units, as in the API: 2500 for 25.00 of USD/2.",
    };

    public Option<Uri[]> Server { get; }

    public Option<LedgerName> Ledger { get; }

    /// <summary>For commands in which the ledger is optional, such as a dry run.</summary>
    public Option<LedgerName> OptionalLedger { get; }

    /// <summary>
    /// Ignores the environment's default. Without a ledger, an audit covers everything and a benchmark creates its own. The environment
    /// must not narrow an audit, or send a benchmark into real books.
    /// </summary>
    public Option<LedgerName> NamedLedger { get; }

    public Option<string> ApiKey { get; }

    public Option<TimeSpan> Timeout { get; }

    /// <summary>Adds the options for connecting to a service.</summary>
    public T Online<T>(T command)
        where T : Command
    {
        command.Add(Server);
        command.Add(ApiKey);
        command.Add(Timeout);
        return command;
    }

    private static Uri[] ParseServers(string text) => Array.ConvertAll(text.Split(',', StringSplitOptions.TrimEntries), ParseServer);

    private static Uri ParseServer(string text) =>
        Uri.TryCreate(text, UriKind.Absolute, out var uri) && uri.Scheme is "http" or "https"
            ? uri
            : throw new FormatException("Use a URL such as " + DefaultServer + ".");

    private static TimeSpan ParseTimeout(string text) =>
        Parsed.Seconds(text) is > 0 and <= 86_400 and var seconds
            ? TimeSpan.FromSeconds(seconds)
            : throw new FormatException("Use 1 to 86400 seconds, or a duration such as 5m.");
}

/// <summary><c>[PREFIX]</c>: the beginning of account ids.</summary>
internal static class PrefixArgument
{
    public static Argument<string> Create() => new("PREFIX")
    {
        Description = "Only accounts whose ids begin with this prefix. Default: all.",
        DefaultValueFactory = _ => "",
    };
}

/// <summary><c>--metadata key=value …</c></summary>
internal static class MetadataOption
{
    /// <summary>The given metadata; empty if the option is absent.</summary>
    public static Metadata MetadataOf(this CommandSession session, Option<Metadata?> option) => session.Get(option) ?? Metadata.None;

    /// <summary>An option that takes keys of metadata.</summary>
    public static Option<string[]> CreateKeys(string name, string description) => new(name)
    {
        Description = description,
        HelpName = "KEY",
        Arity = ArgumentArity.OneOrMore,
        AllowMultipleArgumentsPerToken = true,
    };

    /// <summary><c>--revision N</c></summary>
    public static Option<int?> CreateRevision() => Parsed.Option<int?>(
        "--revision", "N", "Apply the change only if this is still the current revision, as printed by 'show'.",
        text => int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : throw new FormatException("Use a whole number, 0 or greater."));

    public static Option<Metadata?> Create(string description = "Your own metadata, as KEY=VALUE pairs.") => new("--metadata")
    {
        Description = description,
        HelpName = "KEY=VALUE",
        Arity = ArgumentArity.OneOrMore,
        AllowMultipleArgumentsPerToken = true,
        CustomParser = result =>
        {
            var pairs = new List<KeyValuePair<string, string>>();
            foreach (var token in result.Tokens)
            {
                var split = token.Value.IndexOf('=', StringComparison.Ordinal);
                if (split <= 0)
                {
                    result.AddError($"'{token.Value}': Write metadata as KEY=VALUE.");
                    return null;
                }

                pairs.Add(new(token.Value[..split], token.Value[(split + 1)..]));
            }

            if (Metadata.TryCreate(pairs, out var metadata, out var problem))
            {
                return metadata;
            }

            result.AddError(problem);
            return null;
        },
    };
}

/// <summary><c>--kind</c>: kinds of events.</summary>
internal static class EventKindOption
{
    private static readonly (string Word, EventType Type)[] Kinds =
    [
        ("account-opened", EventType.AccountOpened),
        ("posted", EventType.Posted),
        ("reserved", EventType.Reserved),
        ("pending-posted", EventType.PendingPosted),
        ("pending-voided", EventType.PendingVoided),
        ("pending-expired", EventType.PendingExpired),
        ("metadata-changed", EventType.MetadataChanged),
        ("limit-warning", EventType.LimitWarning),
    ];

    public static Option<string[]> Create()
    {
        var kinds = new Option<string[]>("--kind")
        {
            Description = "Only events of these kinds. Default: all but metadata-changed and limit-warning.",
            HelpName = "KIND",
            Arity = ArgumentArity.OneOrMore,
            AllowMultipleArgumentsPerToken = true,
        };
        kinds.AcceptOnlyFromAmong([.. Kinds.Select(kind => kind.Word)]);
        return kinds;
    }

    /// <summary>The event types of the given words; null if none were given.</summary>
    public static EventType[]? TypesOf(string[]? words) => words?.Select(word => Kinds.Single(kind => kind.Word == word).Type).ToArray();

    /// <summary>The word for a type of event.</summary>
    public static string WordOf(EventType type) =>
        type == EventType.Committed ? "committed" : Kinds.Single(kind => kind.Type == type).Word;
}
