using System.Net;

namespace Synod.TestKit;

/// <summary>The successive processes of one node or silo. They have the same addresses and the same directory.</summary>
internal sealed class ClusterMachine(ProcessCluster cluster, int number, IPAddress address)
{
    public const string VotesPort = "21281";

    private ServerProcess? _process;

    public int Number => number;

    public string Name => $"machine-{number}";

    public IPAddress Address { get; } = address;

    /// <summary>The address of its HTTP API.</summary>
    public string Url { get; set; } = $"http://{address}:{PortAt(address, "21280")}";

    public string SiloPort { get; set; } = PortAt(address, "21282");

    public string GatewayPort { get; } = PortAt(address, "21283");

    /// <summary>The file that it starts instead of the cluster's.</summary>
    public string? Program { get; set; }

    public string Data => Path.Combine(cluster.Root, Name);

    /// <summary>The options that <c>serve</c> and <c>restore</c> share.</summary>
    public string[] Options => [.. cluster.StoreOptions, "--advertise", $"{Address}", .. DataOption, "--key", cluster.Key];

    /// <summary>All options of its process.</summary>
    public string[] Arguments => [.. Options, "--urls", Url, "--silo-port", SiloPort, "--gateway-port", GatewayPort, .. cluster.Options];

    /// <summary>Its newest process.</summary>
    public ServerProcess Process => _process ?? throw new InvalidOperationException($"Member {number} was never started.");

    public bool IsRunning => _process is { HasEnded: false };

    /// <summary>True if the cluster's supervision neither starts it nor waits for it.</summary>
    public bool IsKeptDown { get; set; }

    /// <summary>The end of the output of its previous process.</summary>
    public string? LastWords { get; private set; }

    private string[] DataOption => cluster.HasDisks ? ["--data", Data] : [];

    /// <summary>Starts a process in the place of the previous one, and waits for a line that begins like this.</summary>
    public async Task StartAsync(string line = ServerProcess.Listening)
    {
        await LaunchAsync(line);
        await Process.Heard;
    }

    /// <summary>The same without the wait.</summary>
    public async Task LaunchAsync(string line = ServerProcess.Listening)
    {
        await KillAsync();
        LastWords = _process?.LastLines;
        var command = ServerProcess.Through(
            cluster.Launcher(this), Program ?? cluster.Program, cluster.Stores.Length > 0 ? Arguments : ["serve", .. Arguments]);
        _process = ServerProcess.Start(command, printed => cluster.Log?.Invoke(this, printed), line);
    }

    /// <summary>Kills its process, if one runs.</summary>
    public async Task KillAsync() => await (_process?.DisposeAsync() ?? default);

    /// <summary>Kills it, and deletes its disk.</summary>
    public async Task DestroyAsync()
    {
        await KillAsync();
        Directory.Delete(Data, recursive: true);
    }

    // An address of its own has all ports free.
    private static string PortAt(IPAddress address, string usual) => address.Equals(IPAddress.Loopback) ? Ports.Free() : usual;
}
