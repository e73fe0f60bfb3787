using Synod.Azurite;

namespace Synod.Benchmarks;

/// <summary>
/// Silos in child processes, with an emulator of Azure tables that keeps all data in memory. An emulator that writes to a disk reaches a
/// quarter of the insert rate, and would limit the measurement.
/// </summary>
internal sealed class BenchCluster : IAsyncDisposable
{
    private readonly BenchDirectory _directory;
    private readonly ClusterPlan _plan;
    private readonly List<BenchSilo> _silos = [];
    private BenchStorage? _tables;
    private PostgresCluster? _postgres;
    private int _started;

    private BenchCluster(BenchDirectory directory, ClusterPlan plan) => (_directory, _plan) = (directory, plan);

    /// <summary>The silos.</summary>
    public IReadOnlyList<BenchSilo> Silos => _silos;

    /// <summary>The tables of the votes.</summary>
    public BenchStorage Tables => _tables ?? throw new InvalidOperationException("A cluster on PostgreSQL has no emulator.");

    /// <summary>The blobs of the index; null for a local index.</summary>
    public BenchStorage? Blobs { get; private set; }

    /// <summary>The connection to the tables.</summary>
    public string Store => _postgres?.Store ?? Tables.Connection;

    public static async Task<BenchCluster> StartAsync(ClusterPlan plan, int silos, CancellationToken cancellationToken)
    {
        var cluster = new BenchCluster(BenchDirectory.Create(plan.Directory), plan);
        try
        {
            if (plan.IsOnPostgres)
            {
                cluster._postgres = await PostgresCluster.StartAsync(PostgresPrograms.Find(), plan.Directory);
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
    public async Task AddAsync(ClusterPlan plan, CancellationToken cancellationToken) => _silos.Add(
        await BenchSilo.StartAsync(plan, Store, Blobs?.Connection, _directory.Root, ++_started, cancellationToken));

    /// <summary>The silo that leads a shard.</summary>
    public BenchSilo LeaderOf(string shard) =>
        _silos.Where(silo => silo.LeadsSince(shard) is not null).MaxBy(silo => silo.LeadsSince(shard))
        ?? throw new BenchmarkException($"No silo says that it leads {shard}.");

    /// <summary>The resources that all silos and the emulator of tables have used.</summary>
    public ResourceUsage Usage()
    {
        var silos = _silos.Select(silo => silo.Program.Usage()).ToArray();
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
            throw new BenchmarkException(string.Join("\n\n", _silos.Select(silo => silo.Program.LastLines).Prepend(e.Message)));
        }
    }

    /// <summary>Stops all silos in an orderly way, and removes them.</summary>
    public async Task StopAsync()
    {
        foreach (var silo in _silos.ToArray())
        {
            await silo.Program.StopAsync();
            await GiveUpAsync(silo);
        }
    }

    /// <summary>Removes a silo, whatever its state.</summary>
    public async Task GiveUpAsync(BenchSilo silo)
    {
        _silos.Remove(silo);
        await silo.DisposeAsync();
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var silo in _silos)
        {
            await silo.DisposeAsync();
        }

        await (Blobs?.DisposeAsync() ?? default);
        await (_tables?.DisposeAsync() ?? default);
        await (_postgres?.DisposeAsync() ?? default);
        _directory.Dispose();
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

    /// <summary>True if the storage answers as late as Azure's.</summary>
    public bool IsLate { get; init; }

    /// <summary>The value of <c>--sleep-after</c>; null if no ledger sleeps.</summary>
    public string? SleepAfter { get; init; }

    /// <summary>The words before <c>dotnet</c> in a silo's command line.</summary>
    public string[] Launcher { get; init; } = [];
}
