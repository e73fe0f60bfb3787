namespace Synod.Silo.Tests;

/// <summary>One process of a silo on tables. Unlike a <see cref="ClusterMachine"/>, it may be started twice at once.</summary>
internal sealed class SiloProcess : IAsyncDisposable
{
    private readonly ServerProcess _process;

    private readonly string[] _command;

    private SiloProcess(ServerProcess process, string gateway, string[] command)
    {
        _process = process;
        _command = command;
        Gateway = gateway;
    }

    /// <summary>The address of its HTTP API.</summary>
    public string Url => _process.Url;

    /// <summary>The address of its client gateway.</summary>
    public string Gateway { get; }

    public string Output => _process.Output;

    public static async Task<SiloProcess> StartAsync(string store, string key, params string[] options)
    {
        await using var cluster = ProcessCluster.OfSilos(Path.GetDirectoryName(key)!, 1, store);
        (cluster.Key, cluster.HasDisks, cluster.Options, cluster[1].Url) = (key, false, options, "http://127.0.0.1:0");
        return await StartAsync($"{cluster[1].Address}:{cluster[1].GatewayPort}", cluster[1].Arguments);
    }

    /// <summary>Types the same command once more.</summary>
    public Task<SiloProcess> StartAgainAsync() => StartAsync(Gateway, _command);

    public Task KillAsync() => _process.KillAsync();

    public void Suspend() => _process.Suspend();

    public Task<int> EndAsync() => _process.EndAsync();

    public Task<int> StopAsync() => _process.StopAsync();

    public ValueTask DisposeAsync() => _process.DisposeAsync();

    private static async Task<SiloProcess> StartAsync(string gateway, string[] command) =>
        new(await ServerProcess.StartProgramAsync("Synod.Silo.dll", ServerProcess.Listening, command), gateway, command);
}
