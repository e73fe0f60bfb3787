namespace Synod.Gateway;

/// <summary>The gateway's limits. The defaults are those of docs/reference/api/README.md.</summary>
public sealed record GatewayOptions
{
    /// <summary>The most bytes that a request's body may have; over it the answer is 413 <c>too-large</c>.</summary>
    public int MaxBodyBytes { get; init; } = 16 * 1024 * 1024;

    /// <summary>
    /// The most memory that the large bodies of all requests and answers under way may take together; over it the answer is 429
    /// <c>overloaded</c>. Bodies of up to 16 KiB do not count. It is at least two megabytes, and at least <see cref="MaxBodyBytes"/>.
    /// The limit is capped at a quarter of the process's memory, but never below these minimums. One ledger gets at most half of it,
    /// and one body at a time may exceed it.
    /// </summary>
    public long MaxBodyBytesTogether { get; init; } = 256 * 1024 * 1024;

    /// <summary>How long a large body may take to arrive (then it is 408 <c>request-timeout</c>), and a large answer to be read.</summary>
    public TimeSpan BodyTimeout { get; init; } = TimeSpan.FromMinutes(2);

    /// <summary>The most items of an array or of NDJSON; over it the answer is 413 <c>too-large</c>.</summary>
    public int MaxItems { get; init; } = 8_192;

    /// <summary>How many requests are worked on at the same time, health not counted. Reads get three quarters.</summary>
    public int MaxConcurrentRequests { get; init; } = 1_024;

    /// <summary>How many more may wait for their turn, first come first served; further requests get 429 <c>overloaded</c>.</summary>
    public int MaxQueuedRequests { get; init; } = 1_024;

    /// <summary>
    /// True in an application that answers other requests too: then the gateway has no console and no OpenAPI document, and changes
    /// nothing outside <c>/v1/ledgers</c>, <c>/v1/clock</c> and <c>/health</c>.
    /// </summary>
    public bool IsGuest { get; init; }

    /// <summary>True to map the routes that delete ledgers in a guest too. The application must keep them from its tenants.</summary>
    public bool MapsDeletion { get; init; }

    /// <summary>True in a read replica: reads are local, and a read that asks for <c>strong</c> consistency is refused.</summary>
    public bool IsFollower { get; init; }

    /// <summary>False to serve no console: <c>/</c> then has a few links, for callers with a key.</summary>
    public bool HasConsole { get; init; } = true;

    /// <summary>
    /// How many requests may wait for events at the same time; over it the answer is 429 <c>overloaded</c>. As many more are admitted from
    /// callers who have only a few.
    /// </summary>
    public int MaxEventReaders { get; init; } = 1_024;

    /// <summary>
    /// True to let webhooks send to every address, and over http: to this machine, and to the networks that only it can reach. Callers who
    /// may create webhooks can then make the service post there.
    /// </summary>
    public bool AllowsPrivateWebhooks { get; init; }

    /// <summary>
    /// How many requests a caller may send in a second; further requests get 429 <c>overloaded</c>. Null for any number.
    /// </summary>
    public int? RequestsPerSecond { get; init; }

    /// <summary>Scheme, host and port at which callers reach the process; null to take them from each request.</summary>
    internal string? PublicUrl { get; init; }

    /// <summary>True in an application's own silo, which has no command-line options and no previews of bank files.</summary>
    internal bool IsInOwnSilo { get; init; }

    /// <summary>How long a signed-in user's stream of events stays open. It is longer than any other wait.</summary>
    internal TimeSpan UserStreamLife { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>The most memory of the process's heap: its own limit, or that of its container or machine.</summary>
    internal long Memory { get; init; } = MemoryBudget.Heap;

    /// <summary>How many searches and other scans of a ledger run at the same time. The other processors are left to payments.</summary>
    internal int MaxScans { get; init; } = Math.Max(1, Environment.ProcessorCount / 2);

    /// <summary>The least <see cref="MaxBodyBytesTogether"/> with which the largest request can be read.</summary>
    internal long MinBodyBytesTogether => Math.Max(MaxBodyBytes, BodyRegion.MinMemory);

    /// <summary>A sentence for each limit that is out of range, beginning with its name.</summary>
    internal IEnumerable<string> Faults()
    {
        (string Name, long Value, long Least)[] limits =
        [
            (nameof(RequestsPerSecond), RequestsPerSecond ?? 1, 1),
            (nameof(MaxBodyBytes), MaxBodyBytes, 1),
            (nameof(MaxBodyBytesTogether), MaxBodyBytesTogether, MinBodyBytesTogether),
            (nameof(MaxItems), MaxItems, 1),
            (nameof(MaxConcurrentRequests), MaxConcurrentRequests, 1),
            (nameof(MaxQueuedRequests), MaxQueuedRequests, 0),
            (nameof(MaxEventReaders), MaxEventReaders, 1),
        ];
        foreach (var (name, value, least) in limits.Where(limit => limit.Value < limit.Least))
        {
            yield return $"{name} must be at least {least}, not {value}.";
        }

        if (BodyTimeout <= TimeSpan.Zero)
        {
            yield return $"{nameof(BodyTimeout)} must be more than 0, not {BodyTimeout}.";
        }
    }

    internal void Check()
    {
        if (Faults().FirstOrDefault() is { } fault)
        {
            throw new ArgumentOutOfRangeException(null, fault);
        }
    }
}
