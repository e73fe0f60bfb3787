using System.Globalization;
using Synod.OverloadApp;

namespace Synod.Benchmarks;

/// <summary>Three silos on PostgreSQL, and the applications that call them in one way.</summary>
internal sealed class OverloadCluster : IAsyncDisposable
{
    private const int SiloCount = 3;

    private readonly BenchDirectory _directory;
    private readonly string[] _launcher;
    private readonly AppProcesses _apps;
    private PostgresServer? _postgres;
    private ProcessCluster? _dedicated;

    private OverloadCluster(OverloadPlan plan)
    {
        _directory = BenchDirectory.Create(plan.Directory);
        _launcher = ["env", $"DOTNET_GCHeapHardLimit={(long)plan.HeapMib << 20:x}"];
        _apps = new AppProcesses(ChildProgram.OverloadApp, _launcher);
    }

    public PostgresServer Postgres => _postgres!;

    /// <summary>The processes that take offers: one, or each of the application's own silos.</summary>
    public IReadOnlyList<ServerProcess> Apps => _apps.All;

    public IReadOnlyList<ServerProcess> Silos => _dedicated is null ? Apps : [.. _dedicated.Members.Select(silo => silo.Process)];

    public static async Task<OverloadCluster> StartAsync(CallWay way, OverloadPlan plan, CancellationToken stop)
    {
        if (ThisMachine.Lacks(Has.Postgres) is { } lack)
        {
            throw new BenchmarkException(lack, ExitCode.Missing);
        }

        var cluster = new OverloadCluster(plan);
        try
        {
            cluster._postgres = await PostgresServer.CreateAsync();
            await (way == CallWay.Grains ? cluster.StartOwnSilosAsync(stop) : cluster.StartSilosAndAppAsync(way, stop));
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    /// <summary>Makes each later vote take so much longer. The silos then wait for the database, and leave the processors free.</summary>
    public Task SlowVotesAsync(TimeSpan delay) => Postgres.SqlAsync(string.Create(
        CultureInfo.InvariantCulture,
        $"""
        create function synod.slow() returns trigger language plpgsql as
            $$ begin perform pg_sleep({delay.TotalSeconds}); return new; end $$;
        create trigger slow before insert on synod.vote for each row execute function synod.slow()
        """));

    public async ValueTask DisposeAsync()
    {
        await _apps.DisposeAsync();
        await (_dedicated?.DisposeAsync() ?? default);
        await (_postgres?.DisposeAsync() ?? default);
        _directory.Dispose();
    }

    private async Task StartSilosAndAppAsync(CallWay way, CancellationToken stop)
    {
        _dedicated = ProcessCluster.OfSilos(_directory.Root, SiloCount, Postgres.Url);
        _dedicated.Program = ChildProgram.Silo;
        _dedicated.Launcher = _ => _launcher;
        foreach (var silo in _dedicated.Members)
        {
            await silo.StartAsync().WaitAsync(stop);
        }

        await _dedicated.RecoverAsync("whole", stop);
        await _apps.StartCallerAsync(way, _dedicated.Members, stop);
    }

    private Task StartOwnSilosAsync(CancellationToken stop) => _apps.StartSilosAsync(SiloCount, Postgres.Url, _directory.Root, stop);
}
