namespace Synod.Silo.Tests;

/// <summary>A silo in a process of its own, on tables.</summary>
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
        var gateway = Ports.Free();
        return await StartAsync(
            gateway,
            [
                "--store", store, "--key", key, "--urls", "http://127.0.0.1:0", "--advertise", "127.0.0.1",
                "--silo-port", Ports.Free(), "--gateway-port", gateway, .. options,
            ]);
    }

    /// <summary>Types the same command once more.</summary>
    public Task<SiloProcess> StartAgainAsync() => StartAsync(Gateway, _command);

    public Task KillAsync() => _process.KillAsync();

    public void Suspend() => _process.Suspend();

    public Task<int> EndAsync() => _process.EndAsync();

    public Task<int> StopAsync() => _process.StopAsync();

    public ValueTask DisposeAsync() => _process.DisposeAsync();

    private static async Task<SiloProcess> StartAsync(string gateway, string[] command) => new(
        await ServerProcess.StartProgramAsync("Synod.Silo.dll", "Listening on ", command), "127.0.0.1:" + gateway.Split(':')[^1], command);
}
