using System.Globalization;
using System.Net.Http.Headers;
using System.Security.Cryptography;
using Synod.Engine.Access;
using Synod.Hosting;
using Synod.OverloadApp;

namespace Synod.Benchmarks;

/// <summary>The deployments that are measured side by side.</summary>
internal enum DeploymentKind
{
    /// <summary>One server.</summary>
    Server,

    /// <summary>Three nodes with local disks.</summary>
    Nodes,

    /// <summary>Silos with slot grains, and one acceptor on Azurite.</summary>
    Silos,

    /// <summary>The same on the stand-in for Azure's tables, with Azure's latency.</summary>
    LateSilos,

    /// <summary>Silos with one acceptor and the index on PostgreSQL.</summary>
    Postgres,

    /// <summary>The same with API keys, and with tracing that samples no request.</summary>
    GuardedPostgres,

    /// <summary>An application's own silos on PostgreSQL.</summary>
    OwnSilos,
}

/// <summary>The settings of a deployment, other than its kind and its build.</summary>
/// <param name="Directory">The parent of its stores; null for the system's temporary directory.</param>
internal sealed record DeploymentOptions(string? Directory)
{
    /// <summary>The number of silos, if it has any.</summary>
    public int Silos { get; init; } = 3;

    /// <inheritdoc cref="ClusterPlan.SleepAfter"/>
    public string? SleepAfter { get; init; }

    /// <summary>True to start a client app beside Synod's own silos.</summary>
    public bool HasClientApp { get; init; }
}

/// <summary>The CPU time of a deployment. That of an emulator of Azure, or of a client app, is in neither part.</summary>
/// <param name="Synod">That of the server, the nodes or the silos.</param>
/// <param name="Database">That of PostgreSQL; null if there is none.</param>
internal readonly record struct CpuTimes(TimeSpan Synod, TimeSpan? Database)
{
    public static CpuTimes operator -(CpuTimes left, CpuTimes right) => new(left.Synod - right.Synod, left.Database - right.Database);

    public static CpuTimes operator *(CpuTimes times, double factor) => new(times.Synod * factor, times.Database * factor);
}

/// <summary>The processes of one build in one deployment.</summary>
internal sealed class BenchDeployment : IAsyncDisposable
{
    private const string CompilerMetric = "dotnet_jit_compilation_time_seconds_total";

    // Synod's own silo has this setting built in. An application would need many times as long to warm up without it.
    private static readonly string[] AppLauncher = ["env", "DOTNET_TC_CallCountingDelayMs=0"];

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly Stack<Func<ValueTask>> _cleanUp = new();
    private PostgresServer? _postgres;

    private BenchDeployment()
    {
    }

    /// <summary>The server, the nodes or the silos.</summary>
    public IReadOnlyList<ServerProcess> Programs { get; private set; } = [];

    /// <summary>The processes that can make an <see cref="ApplicationLoad"/>: a client app, an application's silos, or none.</summary>
    public IReadOnlyList<ServerProcess> Apps { get; private set; } = [];

    /// <summary>The addresses of the <see cref="Programs"/>, with the key that they ask for.</summary>
    public IReadOnlyList<ServerAddress> Addresses => [.. Programs.Select(AddressOf)];

    /// <summary>How many requests of loads it has got.</summary>
    public long Requests { get; set; }

    private string? ApiKey { get; set; }

    /// <summary>Starts a deployment with fresh stores.</summary>
    public static async Task<BenchDeployment> StartAsync(
        DeploymentKind kind, BenchBuild build, DeploymentOptions options, CancellationToken stop)
    {
        var deployment = new BenchDeployment();
        try
        {
            await (kind switch
            {
                DeploymentKind.Server => deployment.StartServerAsync(build, options, stop),
                DeploymentKind.Nodes => deployment.StartNodesAsync(build, options, stop),
                DeploymentKind.OwnSilos => deployment.StartOwnSilosAsync(build, options, stop),
                _ => deployment.StartSilosAsync(kind, build, options, stop),
            });
            return deployment;
        }
        catch
        {
            await deployment.DisposeAsync();
            throw;
        }
    }

    /// <summary>Reads the time that a process has spent in the JIT compiler from its metrics.</summary>
    /// <exception cref="BenchmarkException">The metric is missing.</exception>
    public static TimeSpan CompilerTimeIn(string metrics) => TimeSpan.FromSeconds(MetricIn(metrics, CompilerMetric));

    /// <summary>Reads the first sample whose name begins like this from a process's metrics.</summary>
    /// <exception cref="BenchmarkException">The metric is missing.</exception>
    public static double MetricIn(string metrics, string name) =>
        metrics.Split('\n').FirstOrDefault(line => line.StartsWith(name, StringComparison.Ordinal)) is { } sample
            ? double.Parse(sample[Math.Max(sample.LastIndexOf('}'), 0)..].Split(' ')[1], CultureInfo.InvariantCulture)
            : throw new BenchmarkException($"A process does not report the metric {name}.");

    /// <summary>The resources that its <see cref="Programs"/> have used.</summary>
    public ResourceUsage Usage() => Benchmarks.Usage.Of(Programs);

    public CpuTimes ReadCpuTimes() => new(Usage().Cpu, _postgres is null ? null : Benchmarks.Usage.WithChildren(_postgres.ProcessId));

    /// <summary>The time that each of its programs and applications has spent in the JIT compiler.</summary>
    public Task<TimeSpan[]> ReadCompilerTimesAsync(CancellationToken stop) => Task.WhenAll(Programs.Union(Apps).Select(
        async program => CompilerTimeIn(await _http.GetStringAsync(new Uri(program.Address.Url, "metrics"), stop))));

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        while (_cleanUp.TryPop(out var cleanUp))
        {
            await cleanUp();
        }
    }

    private ServerAddress AddressOf(ServerProcess program) => ApiKey is null ? program.Address : program.Address with { ApiKey = ApiKey };

    private async Task StartServerAsync(BenchBuild build, DeploymentOptions options, CancellationToken stop)
    {
        string[] arguments = ["serve", "--data", Path.Combine(CreateDirectory(options), "data"), "--urls", "http://127.0.0.1:0"];
        Programs = [Keep(await ChildProgram.StartServerAsync(build.Cli, arguments, build.Launcher, stop))];
    }

    private async Task StartNodesAsync(BenchBuild build, DeploymentOptions options, CancellationToken stop)
    {
        var nodes = Keep(ProcessCluster.OfNodes(CreateDirectory(options)));
        nodes.Program = Path.GetFullPath(build.Cli);
        nodes.Launcher = _ => build.Launcher;
        PemCheckpointSigner.Create(nodes.Key).Dispose();
        await nodes.RecoverAsync("whole", stop);
        Programs = [.. nodes.Members.Select(node => node.Process)];
    }

    private async Task StartSilosAsync(DeploymentKind kind, BenchBuild build, DeploymentOptions options, CancellationToken stop)
    {
        var app = options.HasClientApp ? build.FindApp() : null;
        var plan = new ClusterPlan(options.Directory, Acceptors: 1, build.Silo)
        {
            IsOnStandIn = kind == DeploymentKind.LateSilos,
            IsOnPostgres = kind is DeploymentKind.Postgres or DeploymentKind.GuardedPostgres,
            SleepAfter = options.SleepAfter,
            Launcher = build.Launcher,
        };
        if (kind == DeploymentKind.GuardedPostgres)
        {
            plan = await GuardAsync(plan, stop);
        }

        var cluster = Keep(await BenchCluster.StartAsync(plan, options.Silos, stop));
        _postgres = cluster.Postgres;
        Programs = [.. cluster.Silos.Select(silo => silo.Process)];
        if (app is not null)
        {
            var client = Keep(new AppProcesses(app, [.. AppLauncher, .. build.Launcher]));
            await client.StartCallerAsync(CallWay.ClientApp, cluster.Silos, stop);
            Apps = client.All;
        }
    }

    private async Task<ClusterPlan> GuardAsync(ClusterPlan plan, CancellationToken stop)
    {
        ApiKey = AccessKey.Prefix + RandomNumberGenerator.GetHexString(64, lowercase: true);
        _http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", ApiKey);
        var collector = Keep(await TraceSink.StartAsync(stop));
        var variables = collector.Variables.Select(variable => $"{variable.Name}={variable.Value}");
        return plan with
        {
            FirstKey = $"{AccessKey.HashOf(ApiKey)}",
            Launcher = ["env", .. variables, "OTEL_TRACES_SAMPLER=parentbased_always_off", .. plan.Launcher],
        };
    }

    private async Task StartOwnSilosAsync(BenchBuild build, DeploymentOptions options, CancellationToken stop)
    {
        var app = build.FindApp();
        var directory = CreateDirectory(options);
        _postgres = Keep(await BenchPostgres.StartAsync(options.Directory));
        var silos = Keep(new AppProcesses(app, [.. AppLauncher, .. build.Launcher]));
        await silos.StartSilosAsync(options.Silos, _postgres.ConnectionTo("postgres"), directory, stop);
        Programs = silos.All;
        Apps = silos.All;
    }

    private string CreateDirectory(DeploymentOptions options)
    {
        var directory = BenchDirectory.Create(options.Directory);
        _cleanUp.Push(() =>
        {
            directory.Dispose();
            return default;
        });
        return directory.Root;
    }

    private T Keep<T>(T part)
        where T : IAsyncDisposable
    {
        _cleanUp.Push(part.DisposeAsync);
        return part;
    }
}
