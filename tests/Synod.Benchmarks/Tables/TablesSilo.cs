using System.Diagnostics;
using Synod.Benchmarks.StandIn;

namespace Synod.Benchmarks;

/// <summary>One silo as the Azure template sizes it, with its own stand-in for tables and blobs, and the callers of its tenants.</summary>
internal sealed class TablesSilo : IAsyncDisposable
{
    // Three quarters of the 2 GiB that a silo with one CPU has.
    private const string HeapLimit = "0x60000000";

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly BenchDirectory _directory;
    private ServerProcess? _process;
    private HttpTarget? _target;

    private TablesSilo(BenchDirectory directory, StorageStandIn storage)
    {
        _directory = directory;
        Storage = storage;
    }

    public StorageStandIn Storage { get; }

    public LoadSession Session { get; private set; } = null!;

    /// <summary>Starts a silo on a fresh store, and creates its ledgers.</summary>
    /// <param name="program">A <c>synod.dll</c>, or the executable <c>synod</c>.</param>
    public static async Task<TablesSilo> StartAsync(string program, TablesPlan plan, CancellationToken stop)
    {
        var directory = BenchDirectory.Create(plan.Directory);
        var certificate = Path.Combine(directory.Root, "stand-in.pem");
        var silo = new TablesSilo(directory, await StorageStandIn.StartLikeAzureAsync(certificate));
        try
        {
            silo._process = ServerProcess.Start(silo.CommandOf(program, plan.Acceptors, certificate));
            await silo._process.Heard.WaitAsync(stop);
            silo._target = HttpTarget.At(plan.Load.Mix(), BodyKind.Json, silo._process.Address, "tenant", silo._process.Usage);
            silo._target.RotatesLedgers = true;
            await silo._target.PrepareAsync(stop);
            silo.Session = new LoadSession(silo._target, plan.Load);
            silo.Storage.IsLate = plan.IsLate;
            return silo;
        }
        catch
        {
            await silo.DisposeAsync();
            throw;
        }
    }

    /// <summary>Sends payments, until either limit is reached.</summary>
    public async Task<TablesRound> PayAsync(long? payments, TimeSpan? duration, CancellationToken stop)
    {
        // The metrics of many ledgers allocate megabytes. One reading falls into the round, so the bytes of another are subtracted.
        var earlier = await ReadCountersAsync(stop);
        var before = await ReadCountersAsync(stop);
        var load = await Session.SendAsync(Session.Next + payments ?? long.MaxValue, duration, stop);
        var work = await ReadCountersAsync(stop) - before;
        return new TablesRound(load, work with { AllocatedBytes = work.AllocatedBytes - (before - earlier).AllocatedBytes });
    }

    /// <summary>Checks that the silo did the work that it acknowledged.</summary>
    public Task CheckAsync(CancellationToken stop)
    {
        Storage.IsLate = false;
        return Session.CheckAsync(stop);
    }

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        Session?.Dispose();
        await (_target?.DisposeAsync() ?? default);
        await (_process?.DisposeAsync() ?? default);
        await Storage.DisposeAsync();
        _directory.Dispose();
    }

    private ProcessStartInfo CommandOf(string program, int acceptors, string certificate)
    {
        string[] launcher = program.EndsWith(".dll", StringComparison.Ordinal) ? ["dotnet"] : [];
        string[] words =
        [
            "--cpu-list", "0", .. launcher, Path.GetFullPath(program), "silo",
            .. Enumerable.Range(1, acceptors).SelectMany(account => new[] { "--store", Storage.Tables(account) }),
            "--acceptors", $"{acceptors}", "--index-blobs", Storage.Blobs,
            "--key", Path.Combine(_directory.Root, "signing.key"), "--data", Path.Combine(_directory.Root, "data"),
            "--urls", $"http://127.0.0.1:{Ports.Free()}", "--advertise", "127.0.0.1",
            "--silo-port", Ports.Free(), "--gateway-port", Ports.Free(),
        ];
        return new ProcessStartInfo("taskset", words)
        {
            Environment = { ["SSL_CERT_FILE"] = certificate, ["DOTNET_GCHeapHardLimit"] = HeapLimit },
        };
    }

    private async Task<SiloCounters> ReadCountersAsync(CancellationToken stop)
    {
        var metrics = await _http.GetStringAsync(new Uri(_process!.Address.Url, "metrics"), stop);
        return new SiloCounters(
            BenchDeployment.MetricIn(metrics, "dotnet_gc_heap_total_allocated"), BenchDeployment.CompilerTimeIn(metrics), Storage.Requests,
            Storage.Connections);
    }
}

/// <summary>The work of a silo, besides its CPU time.</summary>
/// <param name="Requests">Its requests to tables and blobs.</param>
/// <param name="Connections">The connections that it has opened to them.</param>
internal readonly record struct SiloCounters(double AllocatedBytes, TimeSpan Compiler, long Requests, long Connections)
{
    public static SiloCounters operator -(SiloCounters after, SiloCounters before) => new(
        after.AllocatedBytes - before.AllocatedBytes, after.Compiler - before.Compiler, after.Requests - before.Requests,
        after.Connections - before.Connections);
}

/// <summary>A measured part of a load, and the silo's work for it.</summary>
internal sealed record TablesRound(LoadMeasurement Load, SiloCounters Work);
