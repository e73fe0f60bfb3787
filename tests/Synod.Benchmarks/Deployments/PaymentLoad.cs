namespace Synod.Benchmarks;

/// <summary>The loads of the deployments, in the order of their rows.</summary>
internal enum LoadKind
{
    One,
    Many,
    Forwarded,
    Shards,
    Ledgers,
    Tenants,
    Batches,
    BinaryBatches,
    ShardBatches,
    Transfers,

    /// <summary>See <see cref="QuietTenants"/>. Only on silos.</summary>
    Quiet,

    /// <summary>No requests, after all other loads.</summary>
    Idle,
}

/// <summary>A load on ledgers of its own. Most go to the process that leads their first shard.</summary>
/// <param name="Name">Its name in reports.</param>
/// <param name="Plan">Its requests.</param>
/// <param name="Body">Their format.</param>
internal sealed record PaymentLoad(string Name, LoadPlan Plan, BodyKind Body = BodyKind.Json)
{
    private static readonly LoadPlan One = new() { IsReal = true, Accounts = 1_000 };
    private static readonly LoadPlan Many = One with { Connections = 64 };
    private static readonly LoadPlan Batches = One with { Connections = 4, Batch = 4_000 };

    // With accounts that are drawn at random, three of four transfers on four shards are between two.
    public static PaymentLoad Of(LoadKind kind) => kind switch
    {
        LoadKind.One => new("1 connection", One),
        LoadKind.Many => new("64 connections", Many),
        LoadKind.Forwarded => new("64 connections, through another process", Many),
        LoadKind.Shards => new("64 connections, four shards", Many with { Shards = 4, CrossShardPercent = 75 }),
        LoadKind.Ledgers => new("64 connections, 64 ledgers", Many with { Ledgers = 64, Accounts = 30 }),
        LoadKind.Tenants => Of(LoadKind.Ledgers) with { Name = "64 ledgers, random gateways" },
        LoadKind.Quiet => new("Quiet tenants", One with { Connections = 240, Ledgers = 240, Accounts = 2, Rate = 20 }),
        LoadKind.Batches => new("Batches of 4,000", Batches),
        LoadKind.BinaryBatches => new("Batches of 4,000, binary", Batches, BodyKind.Binary),
        LoadKind.ShardBatches => new("Batches of 4,000, four shards", Batches with { Shards = 4, CrossShardPercent = 75 }),
        LoadKind.Transfers => new("Batches of 4,000 plain transfers, binary", Batches with { IsReal = false }, BodyKind.Binary),
        _ => throw new ArgumentOutOfRangeException(nameof(kind), kind, "This load has no payments."),
    };
}
