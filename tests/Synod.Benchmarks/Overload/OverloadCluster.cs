using System.Globalization;
using Synod.OverloadApp;

namespace Synod.Benchmarks;

/// <summary>Three silos on PostgreSQL, and the applications that call them in one way.</summary>
internal sealed class OverloadCluster : IAsyncDisposable
{
    private const int SiloCount = 3;

    private readonly BenchDirectory _directory;
    private readonly string[] _launcher;
    private readonly List<ServerProcess> _apps = [];
    private PostgresServer? _postgres;
    private ProcessCluster? _dedicated;

    private OverloadCluster(OverloadPlan plan)
    {
        _directory = BenchDirectory.Create(plan.Directory);
        _launcher = ["env", $"DOTNET_GCHeapHardLimit={(long)plan.HeapMib << 20:x}"];
    }

    public PostgresServer Postgres => _postgres!;

    /// <summary>The processes that take offers: one, or each of the application's own silos.</summary>
    public IReadOnlyList<ServerProcess> Apps => _apps;

    public IReadOnlyList<ServerProcess> Silos => _dedicated is null ? _apps : [.. _dedicated.Members.Select(silo => silo.Process)];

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
        foreach (var app in _apps)
        {
            await app.DisposeAsync();
        }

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
        var gateways = string.Join(',', _dedicated.Members.Select(silo => $"{silo.Address}:{silo.GatewayPort}"));
        await StartAppAsync(["--Way", $"{way}", "--Servers", _dedicated.Server, "--Gateways", gateways], stop);
    }

    private async Task StartOwnSilosAsync(CancellationToken stop)
    {
        string[] ports = [.. Enumerable.Range(0, SiloCount).Select(_ => Ports.Free())];
        foreach (var port in ports)
        {
            string[] arguments =
            [
                "--Way", $"{CallWay.Grains}", "--Database", Postgres.Url, "--Key", Path.Combine(_directory.Root, "signing.key"),
                "--Data", Path.Combine(_directory.Root, port), "--SiloPort", port, "--GatewayPort", Ports.Free(), "--PrimaryPort", ports[0],
            ];
            await StartAppAsync(arguments, stop);
        }
    }

    private async Task StartAppAsync(string[] arguments, CancellationToken stop) => _apps.Add(
        await ChildProgram.StartServerAsync(ChildProgram.OverloadApp, [.. arguments, "--urls", "http://127.0.0.1:0"], _launcher, stop));
}
