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
    RandomOne,
    RandomMany,
    RandomShards,
    ClientOne,
    ClientMany,
    ClientShards,
    ClientLedgers,
    GrainTenants,
    AppTenants,

    /// <summary>See <see cref="QuietTenants"/>. Only on silos.</summary>
    Quiet,

    /// <summary>No requests, after all other loads.</summary>
    Idle,
}

/// <summary>Where the requests of a load go.</summary>
internal enum LoadRoute
{
    /// <summary>To the process that leads the first shard of its first ledger.</summary>
    Leader,

    /// <summary>To another process.</summary>
    Other,

    /// <summary>Each to a random process, as behind a load balancer.</summary>
    Random,

    /// <summary>Through the .NET client with all addresses, of which the leader's is not the first.</summary>
    Client,

    /// <summary>Through <c>ISynodClient</c> in grains, on each of an application's own silos.</summary>
    Grains,

    /// <summary>Through <c>ISynodClient</c> in one Orleans client app.</summary>
    ClientApp,
}

/// <summary>A load on ledgers of its own.</summary>
/// <param name="Name">Its name in reports.</param>
/// <param name="Plan">Its requests.</param>
/// <param name="Body">Their format.</param>
internal sealed record PaymentLoad(string Name, LoadPlan Plan, BodyKind Body = BodyKind.Json)
{
    private static readonly LoadPlan One = new() { IsReal = true, Accounts = 1_000 };
    private static readonly LoadPlan Many = One with { Connections = 64 };
    private static readonly LoadPlan Batches = One with { Connections = 4, Batch = 4_000 };

    public LoadRoute Route { get; init; }

    public bool IsMadeByApplication => Route is LoadRoute.Grains or LoadRoute.ClientApp;

    /// <summary>True if a deployment can take a load.</summary>
    public static bool RunsOn(LoadKind load, DeploymentKind deployment) => (load, deployment) switch
    {
        (LoadKind.GrainTenants, _) => deployment == DeploymentKind.OwnSilos,
        (LoadKind.AppTenants, _) => deployment is DeploymentKind.Silos or DeploymentKind.LateSilos or DeploymentKind.Postgres,

        // They do not log which of them is the leader.
        (_, DeploymentKind.OwnSilos) => load == LoadKind.Idle || Of(load).Route == LoadRoute.Random,
        (LoadKind.Quiet, _) => deployment is not (DeploymentKind.Server or DeploymentKind.Nodes),
        (LoadKind.Forwarded, _) => deployment != DeploymentKind.Server,
        _ => true,
    };

    // With accounts that are drawn at random, three of four transfers on four shards are between two.
    public static PaymentLoad Of(LoadKind kind) => kind switch
    {
        LoadKind.One => new("1 connection", One),
        LoadKind.Many => new("64 connections", Many),
        LoadKind.Forwarded => new("64 connections, through another process", Many) { Route = LoadRoute.Other },
        LoadKind.Shards => new("64 connections, four shards", Many with { Shards = 4, CrossShardPercent = 75 }),
        LoadKind.Ledgers => new("64 connections, 64 ledgers", Many with { Ledgers = 64, Accounts = 30 }),
        LoadKind.Tenants => Of(LoadKind.Ledgers) with { Name = "64 ledgers, random gateways", Route = LoadRoute.Random },
        LoadKind.GrainTenants => Of(LoadKind.Ledgers) with { Name = "64 ledgers, from grains", Route = LoadRoute.Grains },
        LoadKind.AppTenants => Of(LoadKind.Ledgers) with { Name = "64 ledgers, from a client app", Route = LoadRoute.ClientApp },
        LoadKind.RandomOne => Of(LoadKind.One).AtRandom(),
        LoadKind.RandomMany => Of(LoadKind.Many).AtRandom(),
        LoadKind.RandomShards => Of(LoadKind.Shards).AtRandom(),
        LoadKind.ClientOne => Of(LoadKind.One).ByClient(),
        LoadKind.ClientMany => Of(LoadKind.Many).ByClient(),
        LoadKind.ClientShards => Of(LoadKind.Shards).ByClient(),
        LoadKind.ClientLedgers => Of(LoadKind.Ledgers).ByClient(),
        LoadKind.Quiet => new("Quiet tenants", One with { Connections = 240, Ledgers = 240, Accounts = 2, Rate = 20 }),
        LoadKind.Batches => new("Batches of 4,000", Batches),
        LoadKind.BinaryBatches => new("Batches of 4,000, binary", Batches, BodyKind.Binary),
        LoadKind.ShardBatches => new("Batches of 4,000, four shards", Batches with { Shards = 4, CrossShardPercent = 75 }),
        LoadKind.Transfers => new("Batches of 4,000 plain transfers, binary", Batches with { IsReal = false }, BodyKind.Binary),
        _ => throw new ArgumentOutOfRangeException(nameof(kind), kind, "This load has no payments."),
    };

    private PaymentLoad AtRandom() => this with { Name = $"{Name}, random gateways", Route = LoadRoute.Random };

    private PaymentLoad ByClient() => this with { Name = $"{Name}, .NET client", Route = LoadRoute.Client };
}
