using System.Globalization;
using Synod.Hosting;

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
}

/// <summary>The processes of one build in one deployment.</summary>
internal sealed class BenchDeployment : IAsyncDisposable
{
    private const string CompilerMetric = "dotnet_jit_compilation_time_seconds_total";

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly Func<ValueTask> _end;

    private BenchDeployment(IReadOnlyList<ServerProcess> programs, Func<ValueTask> end) => (Programs, _end) = (programs, end);

    public IReadOnlyList<ServerProcess> Programs { get; }

    /// <summary>How many requests of loads it has got.</summary>
    public long Requests { get; set; }

    private Func<TimeSpan> DatabaseTime { get; init; } = () => TimeSpan.Zero;

    /// <summary>Starts a deployment with fresh stores.</summary>
    /// <param name="kind">The deployment.</param>
    /// <param name="build">Its programs.</param>
    /// <param name="parent">The directory for its stores; null for the system's temporary directory.</param>
    /// <param name="stop">Stops the waiting.</param>
    /// <param name="launcher">The words before <c>dotnet</c> in the command line of a server or a silo.</param>
    public static async Task<BenchDeployment> StartAsync(
        DeploymentKind kind, BenchBuild build, string? parent, CancellationToken stop, params string[] launcher)
    {
        if (kind == DeploymentKind.Nodes)
        {
            return await StartNodesAsync(build.Cli, parent, stop);
        }

        if (kind != DeploymentKind.Server)
        {
            var plan = new ClusterPlan(parent, Acceptors: 1, build.Silo)
            {
                IsOnStandIn = kind == DeploymentKind.LateSilos,
                Launcher = launcher,
            };
            return await StartSilosAsync(plan, silos: 3, stop);
        }

        var data = BenchDirectory.Create(parent);
        try
        {
            var server = await ChildProgram.StartServerAsync(
                build.Cli, ["serve", "--data", Path.Combine(data.Root, "data"), "--urls", "http://127.0.0.1:0"], launcher, stop);
            return new([server], async () =>
            {
                await server.DisposeAsync();
                data.Dispose();
            });
        }
        catch
        {
            data.Dispose();
            throw;
        }
    }

    /// <summary>Starts three nodes of a <c>synod.dll</c>, and waits until they are whole.</summary>
    public static async Task<BenchDeployment> StartNodesAsync(string program, string? parent, CancellationToken stop)
    {
        var directory = BenchDirectory.Create(parent);
        var nodes = ProcessCluster.OfNodes(directory.Root);
        nodes.Program = Path.GetFullPath(program);
        try
        {
            PemCheckpointSigner.Create(nodes.Key).Dispose();
            await nodes.RecoverAsync("whole", stop);
            return new([.. nodes.Members.Select(node => node.Process)], EndAsync);
        }
        catch
        {
            await EndAsync();
            throw;
        }

        async ValueTask EndAsync()
        {
            await nodes.DisposeAsync();
            directory.Dispose();
        }
    }

    /// <summary>Starts any number of silos.</summary>
    public static async Task<BenchDeployment> StartSilosAsync(ClusterPlan plan, int silos, CancellationToken stop)
    {
        var cluster = await BenchCluster.StartAsync(plan, silos, stop);
        return new([.. cluster.Silos.Select(silo => silo.Process)], cluster.DisposeAsync) { DatabaseTime = () => cluster.DatabaseTime };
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

    /// <summary>The resources that its processes have used, with the CPU time of PostgreSQL, but not that of an emulator.</summary>
    public ResourceUsage Usage()
    {
        var own = Benchmarks.Usage.Of(Programs);
        return own with { Cpu = own.Cpu + DatabaseTime() };
    }

    /// <summary>The time that each process has spent in the JIT compiler.</summary>
    public Task<TimeSpan[]> ReadCompilerTimesAsync(CancellationToken stop) => Task.WhenAll(Programs.Select(
        async program => CompilerTimeIn(await _http.GetStringAsync(new Uri(program.Address.Url, "metrics"), stop))));

    public ValueTask DisposeAsync()
    {
        _http.Dispose();
        return _end();
    }
}

/// <summary>The programs of a build.</summary>
/// <param name="Cli">The path of <c>synod.dll</c>.</param>
/// <param name="Silo">The path of <c>Synod.Silo.dll</c>.</param>
internal sealed record BenchBuild(string Cli, string Silo)
{
    /// <summary>The build that this program belongs to.</summary>
    public static BenchBuild Own => new(ChildProgram.Cli, ChildProgram.Silo);

    /// <summary>The Release build in another clone.</summary>
    /// <exception cref="BenchmarkException">It is not built.</exception>
    public static BenchBuild In(string clone)
    {
        return new(PathOf("Synod.Cli", "synod.dll"), PathOf("Synod.Silo", "Synod.Silo.dll"));

        string PathOf(string project, string file) =>
            Path.GetFullPath(Path.Combine(clone, "src", project, "bin/Release/net10.0", file)) is var path && File.Exists(path)
                ? path
                : throw new BenchmarkException($"{path} is missing. Run 'dotnet build -c Release' in {clone}.", ExitCode.Usage);
    }
}
