namespace Synod.Benchmarks.Features;

/// <summary>The ways to call a service.</summary>
internal enum Way
{
    Http,

    /// <summary><c>ISynodClient</c> in an Orleans client app.</summary>
    Client,

    /// <summary><c>ILedgerGrain</c> in the same app.</summary>
    Grain,

    Cli,
}

/// <summary>A row of the table: one use of an operation, and its call in each way that has it.</summary>
/// <param name="Name">The subject, a colon, and the use.</param>
/// <param name="Operation">The id in the OpenAPI document of the operation that <see cref="Http"/> calls.</param>
internal sealed record Feature(string Name, string? Operation = null)
{
    /// <summary>All rows in the order in which they run. Reads come first, so that they see only the data of the seed.</summary>
    public static IReadOnlyList<Feature> All { get; } =
    [
        .. AccountFeatures.Reads, .. TransactionFeatures.Reads, .. ReportFeatures.All, .. EventFeatures.Reads, .. ProofFeatures.All,
        .. ServiceFeatures.Reads, .. LedgerFeatures.Reads, .. AccountFeatures.Writes, .. TransactionFeatures.Writes,
        .. EventFeatures.Webhooks, .. BatchFeatures.All, .. ServiceFeatures.Writes, .. ImportFeatures.All, .. LedgerFeatures.Writes,
    ];

    public Func<Turn, ApiCall>? Http { get; init; }

    public Func<Turn, Task>? Client { get; init; }

    public Func<Turn, Task>? Grain { get; init; }

    /// <summary>The arguments of <c>synod</c>, separated by spaces.</summary>
    public Func<Turn, string>? Cli { get; init; }

    /// <summary>For a command that never ends: the number of lines after which it is stopped.</summary>
    public int? CliLines { get; init; }

    /// <summary>Prepares one call. It is not measured.</summary>
    public Func<Turn, Task>? Before { get; init; }

    /// <summary>Waits for an effect that comes after the response. It is measured.</summary>
    public Func<Turn, Task>? Until { get; init; }

    /// <summary>Removes what a call left, if that would add to the cost of later rows. It is not measured.</summary>
    public Func<Turn, Task>? After { get; init; }

    /// <summary>True if the request or its result is ten times as large at ten times the size.</summary>
    public bool Grows { get; init; }

    /// <summary>True if the service must refuse the call.</summary>
    public bool IsRefused { get; init; }

    /// <summary>False if the call concerns no ledger, so that the number of shards makes no difference.</summary>
    public bool HasLedger { get; init; } = true;

    /// <summary>
    /// Starting a command takes most of a run's time. So one that sends a single small request runs only on several shards. The cost
    /// of that request on one shard is in the line for HTTP.
    /// </summary>
    public bool RunsOn(int shards, Way way)
    {
        if (!HasLedger)
        {
            return shards == 1;
        }

        return shards > 1 || way != Way.Cli || Grows;
    }

    public bool Has(Way way) => way switch
    {
        Way.Http => Http is not null,
        Way.Client => Client is not null,
        Way.Grain => Grain is not null,
        _ => Cli is not null,
    };
}
