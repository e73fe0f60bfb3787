using System.Globalization;

namespace Synod.Client;

/// <summary>The paths of docs/reference/api/README.md, relative to the server's address.</summary>
internal static class ApiPath
{
    public static string Ledgers => "v1/ledgers";

    public static string Ledger(LedgerName ledger) => ledger == default
        ? throw new ArgumentException("The ledger name is missing.", nameof(ledger))
        : $"v1/ledgers/{ledger}";

    /// <summary>The ledger that a path is about; null if there is none.</summary>
    public static string? LedgerIn(ReadOnlySpan<char> path)
    {
        const string Prefix = "v1/ledgers/";
        if (!path.StartsWith(Prefix))
        {
            return null;
        }

        var rest = path[Prefix.Length..];
        var end = rest.IndexOfAny('/', '?');
        return (end < 0 ? rest : rest[..end]).ToString();
    }

    /// <summary>How a limit of calls treats a request of this client.</summary>
    public static CallKind KindOf(string method, ReadOnlySpan<char> path)
    {
        var mark = path.IndexOf('?');
        var route = mark < 0 ? path : path[..mark];
        var query = path[route.Length..];
        var awaitsEvents = query.Contains("&wait=", StringComparison.Ordinal) && !query.Contains("&wait=0", StringComparison.Ordinal);
        if (awaitsEvents || query.Contains("witnessed=true", StringComparison.Ordinal) || route.StartsWith("health/"))
        {
            return CallKind.Unlimited;
        }

        return method == "POST" && (route.EndsWith("/post") || route.EndsWith("/void")) ? CallKind.Urgent : CallKind.Ordinary;
    }

    public const string Caller = "v1/caller";

    public const string Keys = "v1/keys";

    public const string KeyLog = "v1/key-log";

    public static string Key(string name) => $"{Keys}/{Segment(name)}";

    public static string Author(string name) => $"v1/authors/{Segment(name)}";

    public static string Webhooks(LedgerName ledger) => Ledger(ledger) + "/webhooks";

    public static string Webhook(LedgerName ledger, string id) => $"{Webhooks(ledger)}/{Segment(id)}";

    public static string FailedEvents(LedgerName ledger, string webhook) => Webhook(ledger, webhook) + "/failed";

    public static string FailedEvent(LedgerName ledger, string webhook, string id) => $"{FailedEvents(ledger, webhook)}/{Segment(id)}";

    public static string Accounts(LedgerName ledger) => Ledger(ledger) + "/accounts";

    public static string Account(LedgerName ledger, AccountId id) => $"{Accounts(ledger)}/{Segment(id.Value)}";

    // An empty list gives "id=", which is refused. Without the parameter, the route would list all accounts.
    public static string Accounts(LedgerName ledger, IReadOnlyList<AccountId> ids) =>
        Accounts(ledger) + "?id=" + string.Join("&id=", ids.Select(id => Uri.EscapeDataString(id.Value)));

    public static string Transactions(LedgerName ledger) => Ledger(ledger) + "/transactions";

    public static string Transaction(LedgerName ledger, TransactionId id) => $"{Transactions(ledger)}/{Segment(id.Value)}";

    public static string Grants(LedgerName ledger) => Ledger(ledger) + "/grants";

    public static string Grant(LedgerName ledger, TransactionId id) => $"{Grants(ledger)}/{Segment(id.Value)}";

    public static string Shard(LedgerName ledger, int shard) =>
        string.Create(CultureInfo.InvariantCulture, $"{Ledger(ledger)}/shards/{shard}");

    public static string Block(LedgerName ledger, int shard, ulong height) =>
        string.Create(CultureInfo.InvariantCulture, $"{Shard(ledger, shard)}/blocks/{height}");

    public static string BlockPage(LedgerName ledger, int shard, ulong from) =>
        string.Create(CultureInfo.InvariantCulture, $"{Shard(ledger, shard)}/blocks?from={from}&wait=0");

    /// <summary>
    /// Refuses a path with the id "." or "..". URL libraries and proxies resolve these as dot segments, escaped or not (RFC 3986 §5.2.4).
    /// </summary>
    /// <exception cref="ArgumentException">The path has such an id.</exception>
    public static void RefuseDotSegments(string path)
    {
        if (path.Contains("/.", StringComparison.Ordinal) && Array.Find(path.Split('/', '?'), part => part is "." or "..") is { } id)
        {
            throw NotInPath(id);
        }
    }

    // A slash becomes %2F.
    private static string Segment(string id) => id is "" ? throw NotInPath(id) : Uri.EscapeDataString(id);

    private static ArgumentException NotInPath(string id) => new($"The id '{id}' cannot be written in a URL's path.", nameof(id));
}
