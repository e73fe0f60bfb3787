using Synod.OverloadApp;

namespace Synod.Benchmarks;

/// <summary>Processes of the benchmarks' application, <c>Synod.OverloadApp</c>.</summary>
/// <param name="program">The path of its assembly.</param>
/// <param name="launcher">The words before <c>dotnet</c>.</param>
internal sealed class AppProcesses(string program, string[] launcher) : IAsyncDisposable
{
    private readonly List<ServerProcess> _all = [];

    public IReadOnlyList<ServerProcess> All => _all;

    /// <summary>Starts it outside the cluster.</summary>
    /// <param name="silos">The cluster.</param>
    public Task StartCallerAsync(CallWay way, IReadOnlyList<ClusterMachine> silos, CancellationToken stop)
    {
        var servers = string.Join(',', silos.Select(silo => silo.Url));
        var gateways = string.Join(',', silos.Select(silo => $"{silo.Address}:{silo.GatewayPort}"));
        return StartAsync(["--Way", $"{way}", "--Servers", servers, "--Gateways", gateways], stop);
    }

    /// <summary>Starts its own silos, which host the ledger.</summary>
    /// <param name="database">The connection to PostgreSQL.</param>
    /// <param name="directory">The place for the signing key and the silos' directories.</param>
    public async Task StartSilosAsync(int silos, string database, string directory, CancellationToken stop)
    {
        string[] ports = [.. Enumerable.Range(0, silos).Select(_ => Ports.Free())];
        foreach (var port in ports)
        {
            string[] arguments =
            [
                "--Way", $"{CallWay.Grains}", "--Database", database, "--Key", Path.Combine(directory, "signing.key"),
                "--Data", Path.Combine(directory, port), "--SiloPort", port, "--GatewayPort", Ports.Free(), "--PrimaryPort", ports[0],
            ];
            await StartAsync(arguments, stop);
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var app in _all)
        {
            await app.DisposeAsync();
        }
    }

    private async Task StartAsync(string[] arguments, CancellationToken stop) =>
        _all.Add(await ChildProgram.StartServerAsync(program, [.. arguments, "--urls", "http://127.0.0.1:0"], launcher, stop));
}
