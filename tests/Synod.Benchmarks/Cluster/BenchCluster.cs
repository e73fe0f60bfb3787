using Synod.Azurite;
using Synod.Benchmarks.StandIn;

namespace Synod.Benchmarks;

/// <summary>
/// Silos in child processes, with an emulator of Azure tables that keeps all data in memory. An emulator that writes to a disk reaches a
/// quarter of the insert rate, and would limit the measurement.
/// </summary>
internal sealed class BenchCluster : IAsyncDisposable
{
    private readonly BenchDirectory _directory;
    private readonly ClusterPlan _plan;
    private readonly ProcessCluster _processes;
    private readonly List<ClusterMachine> _silos = [];
    private BenchStorage? _tables;
    private PostgresServer? _postgres;
    private StorageStandIn? _standIn;

    private BenchCluster(BenchDirectory directory, ClusterPlan plan) =>
        (_directory, _plan, _processes) = (directory, plan, ProcessCluster.OfSilos(directory.Root, size: 0));

    /// <summary>The silos.</summary>
    public IReadOnlyList<ClusterMachine> Silos => _silos;

    /// <summary>The tables of the votes.</summary>
    public BenchStorage Tables => _tables ?? throw new InvalidOperationException("This cluster has no emulator.");

    /// <summary>The blobs of the index; null for a local index.</summary>
    public BenchStorage? Blobs { get; private set; }

    /// <summary>The connection to the tables.</summary>
    public string Store => _postgres?.ConnectionTo("postgres") ?? _standIn?.Tables(account: 1) ?? Tables.Connection;

    /// <summary>The database of the votes; null on an emulator.</summary>
    public PostgresServer? Postgres => _postgres;

    private string Certificate => Path.Combine(_directory.Root, "stand-in.pem");

    public static async Task<BenchCluster> StartAsync(ClusterPlan plan, int silos, CancellationToken cancellationToken)
    {
        var cluster = new BenchCluster(BenchDirectory.Create(plan.Directory), plan);
        try
        {
            if (plan.IsOnPostgres)
            {
                cluster._postgres = await BenchPostgres.StartAsync(plan.Directory);
            }
            else if (plan.IsOnStandIn)
            {
                cluster._standIn = await StorageStandIn.StartLikeAzureAsync(cluster.Certificate);
                cluster._standIn.IsLate = true;
            }
            else
            {
                cluster._tables = await BenchStorage.StartAsync(await AzuriteServer.StartAsync(), plan.IsLate);
            }

            if (plan.IndexCacheMib is not null)
            {
                cluster.Blobs = await BenchStorage.StartAsync(await AzuriteServer.StartBlobsAsync(), plan.IsLate);
            }

            for (var i = 0; i < silos; i++)
            {
                await cluster.AddAsync(cancellationToken);
            }

            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    /// <summary>Starts another silo, with an empty disk.</summary>
    public Task AddAsync(CancellationToken cancellationToken) => AddAsync(_plan, cancellationToken);

    /// <summary>Starts a silo with other options than the first.</summary>
    public async Task AddAsync(ClusterPlan plan, CancellationToken cancellationToken)
    {
        var launcher = LauncherOf(plan);
        (_processes.Program, _processes.Stores, _processes.Launcher) = (Path.GetFullPath(plan.Silo), [Store], _ => launcher);
        _processes.Options =
        [
            "--acceptors", $"{plan.Acceptors}",
            .. Blobs is null ? Array.Empty<string>() : ["--index-blobs", Blobs.Connection, "--index-cache-mib", $"{plan.IndexCacheMib}"],
            .. plan.SleepAfter is null ? Array.Empty<string>() : ["--sleep-after", plan.SleepAfter],
            .. plan.FirstKey is null ? Array.Empty<string>() : ["--first-key", plan.FirstKey],
        ];
        _silos.Add(_processes.Add());
        await _silos[^1].StartAsync().WaitAsync(cancellationToken);
    }

    /// <summary>The silo that was the last to log that it leads a shard. Each line begins with its time.</summary>
    public ClusterMachine LeaderOf(string shard) =>
        _silos.SelectMany(silo => silo.Process.Lines, (silo, line) => (Silo: silo, Line: line))
            .Where(logged => logged.Line.Contains($"Leads {shard} ", StringComparison.Ordinal))
            .OrderBy(logged => logged.Line, StringComparer.Ordinal).LastOrDefault().Silo
        ?? throw new BenchmarkException($"No silo says that it leads {shard}.");

    /// <exception cref="BenchmarkException"><c>synod audit</c> has found a fault.</exception>
    public async Task AuditAsync(CancellationToken cancellationToken)
    {
        await using var audit = ChildProgram.Start(ChildProgram.Cli, ["audit", "--store", Store]);
        if (await audit.EndAsync().WaitAsync(cancellationToken) != 0)
        {
            throw new BenchmarkException("The audit found a fault:\n" + audit.LastLines);
        }
    }

    /// <summary>The resources that all silos and the emulator of tables have used.</summary>
    public ResourceUsage Usage()
    {
        var silos = _silos.Select(silo => silo.Process.Usage()).ToArray();
        return new ResourceUsage(
            silos.Aggregate(Tables.ProcessorTime, (sum, silo) => sum + silo.Cpu),
            silos.Sum(silo => silo.Memory),
            silos.Sum(silo => silo.PeakMemory));
    }

    /// <summary>Waits for a load; if it fails, the error includes what the silos printed.</summary>
    public async Task<T> WatchAsync<T>(Task<T> load)
    {
        try
        {
            return await load;
        }
        catch (BenchmarkException e)
        {
            throw new BenchmarkException(string.Join("\n\n", _silos.Select(silo => silo.Process.LastLines).Prepend(e.Message)));
        }
    }

    /// <summary>Stops all silos in an orderly way, and removes them.</summary>
    public async Task StopAsync()
    {
        foreach (var silo in _silos.ToArray())
        {
            await silo.Process.StopAsync();
            await GiveUpAsync(silo);
        }
    }

    /// <summary>Removes a silo, whatever its state.</summary>
    public async Task GiveUpAsync(ClusterMachine silo)
    {
        _silos.Remove(silo);
        await silo.KillAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _processes.DisposeAsync();
        await (Blobs?.DisposeAsync() ?? default);
        await (_tables?.DisposeAsync() ?? default);
        await (_postgres?.DisposeAsync() ?? default);
        await (_standIn?.DisposeAsync() ?? default);
        _directory.Dispose();
    }

    private string[] LauncherOf(ClusterPlan plan)
    {
        if (plan.IsOnStandIn)
        {
            return [.. plan.Launcher, "env", $"SSL_CERT_FILE={Certificate}"];
        }

        // A silo limits its connections to a loopback address, and not those to Azure.
        return plan.IsLate ? [.. plan.Launcher, "env", $"SYNOD_EMULATOR_CONNECTIONS={int.MaxValue}"] : plan.Launcher;
    }
}

/// <summary>What the clusters of a benchmark consist of.</summary>
/// <param name="Directory">The parent of their directories; null for the system's place.</param>
/// <param name="Acceptors">How many acceptors the store has.</param>
/// <param name="Silo">The silos' program.</param>
internal sealed record ClusterPlan(string? Directory, int Acceptors, string Silo)
{
    /// <summary>The cache of an index in blobs; null for a local index.</summary>
    public int? IndexCacheMib { get; init; }

    /// <summary>True if PostgreSQL takes the place of the emulator.</summary>
    public bool IsOnPostgres { get; init; }

    /// <summary>True if the stand-in for Azure's tables takes the place of the emulator.</summary>
    public bool IsOnStandIn { get; init; }

    /// <summary>True if the emulator answers as late as Azure.</summary>
    public bool IsLate { get; init; }

    /// <summary>The value of <c>--sleep-after</c>; null if no ledger sleeps.</summary>
    public string? SleepAfter { get; init; }

    /// <summary>The value of <c>--first-key</c>; null for a store without API keys.</summary>
    public string? FirstKey { get; init; }

    /// <summary>The words before <c>dotnet</c> in a silo's command line.</summary>
    public string[] Launcher { get; init; } = [];
}
