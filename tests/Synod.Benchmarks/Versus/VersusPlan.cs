namespace Synod.Benchmarks;

/// <summary>A comparison of builds.</summary>
/// <param name="Programs">The program of each build, a server or a silo.</param>
/// <param name="Loads">The loads.</param>
/// <param name="Rounds">How often each build is measured with each load.</param>
/// <param name="WarmUp">How many rounds come before these.</param>
/// <param name="Duration">The time of one measurement.</param>
/// <param name="HasKeys">True if the servers ask for an access key.</param>
/// <param name="Directory">The parent of the stores' directories; null for the system's place.</param>
internal sealed record VersusPlan(
    IReadOnlyList<string> Programs, IReadOnlyList<VersusLoad> Loads, int Rounds, int WarmUp, TimeSpan Duration, bool HasKeys,
    string? Directory)
{
    /// <summary>The most grants that an account can get.</summary>
    public const int ManyGrants = 1_000;

    /// <summary>The accounts of all loads with <see cref="HasManyGrants"/>, so that the grants are given within seconds.</summary>
    public const int AccountsWithManyGrants = 100;

    /// <summary>True if each server is measured twice: alone, and with a follower.</summary>
    public bool HasFollowers { get; init; }

    /// <summary>The parent of the followers' directories; null for that of the servers'.</summary>
    public string? ReplicaDirectory { get; init; }

    /// <summary>True if each silo is measured twice: with a local index, and with one in blobs.</summary>
    public bool HasIndexBlobs { get; init; }

    /// <summary>True if each server is measured twice: without grants, and with one on every account.</summary>
    public bool HasGrants { get; init; }

    /// <summary>True if each server is also measured with <see cref="ManyGrants"/> on every account.</summary>
    public bool HasManyGrants { get; init; }

    /// <summary>True if each build runs as three machines.</summary>
    public bool IsOnMachines { get; init; }

    /// <summary>True if a program is the CLI, which serves with <c>serve</c>.</summary>
    public static bool IsCli(string program) => Path.GetFileName(program) == "synod.dll";

    /// <summary>True if a program is a silo.</summary>
    public static bool IsSilo(string program) => Path.GetFileName(program) == "Synod.Silo.dll";

    /// <summary>Checks the plan. Returns what is wrong with it, or null.</summary>
    public string? Problem() =>
        Programs.FirstOrDefault(program => !File.Exists(program)) is { } missing ? $"There is no program {missing}."
        : Loads.Count == 0 ? $"--loads matches none of: {string.Join("; ", VersusLoad.All.Select(load => load.Name))}."
        : WarmUp < 0 ? "--warm-up is at least 0."
        : Duration <= TimeSpan.Zero ? "--duration is over 0 seconds."
        : HasKeys && Programs.Any(IsSilo) ? "--keys is for servers."
        : HasFollowers && (HasKeys || Programs.Any(IsSilo)) ? "--follower is for servers without --keys."
        : HasFollowers && Programs.Any(IsCli) ? "--follower is for Synod.Server.dll."
        : HasIndexBlobs && !Programs.All(IsSilo) ? "--index-blobs is for Synod.Silo.dll."
        : HasGrants && (IsOnMachines || Programs.Any(IsSilo)) ? "--grants is for single servers."
        : HasGrants && Loads.Any(load => load.Plan.Shards > 1) ? "--grants is for loads on one shard. Choose them with --loads."
        : IsOnMachines && (HasKeys || !Programs.All(IsCli)) ? "--machines is for synod.dll without --keys."
        : null;
}

/// <summary>A load with a name.</summary>
internal sealed record VersusLoad(string Name, BodyKind Body, LoadPlan Plan)
{
    /// <summary>Small requests, the largest batches, and transfers between shards.</summary>
    public static IReadOnlyList<VersusLoad> All { get; } =
    [
        new("one by one, 64 connections", BodyKind.Json, new LoadPlan { Connections = 64 }),
        new("one client, single payments", BodyKind.Json, new LoadPlan()),
        new("one client, 10 at once", BodyKind.Json, new LoadPlan { Batch = 10 }),
        new("one client, 100 at once", BodyKind.Json, new LoadPlan { Batch = 100 }),
        new("one client, 1,000 in bytes", BodyKind.Binary, new LoadPlan { Batch = 1_000 }),
        new("one client, 4,000 in bytes", BodyKind.Binary, new LoadPlan { Batch = 4_000 }),
        new("four clients, 8,000 in bytes", BodyKind.Binary, new LoadPlan { Connections = 4, Batch = LoadPlan.MaxBatch }),
        .. OnFourShards(LoadPlan.MaxBatch, 0, 10, 100),
        .. OnFourShards(1_000, 0, 10, 100),
        .. OnFourShards(100, 0, 10, 100),
        new("four shards, one by one, 100 % between", BodyKind.Json, new() { Connections = 64, Shards = 4, CrossShardPercent = 100 }),
    ];

    private static IEnumerable<VersusLoad> OnFourShards(int batch, params int[] percents) => percents.Select(percent => new VersusLoad(
        $"four shards, {batch} at once, {percent} % between", BodyKind.Binary,
        new LoadPlan { Connections = 4, Batch = batch, Shards = 4, CrossShardPercent = percent }));
}
