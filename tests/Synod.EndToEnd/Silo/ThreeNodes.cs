using System.Net;
using Synod.Cli;

namespace Synod.Silo.Tests;

/// <summary>Three processes of <c>synod serve --machines</c>, each with its own loopback address and directory.</summary>
internal sealed class ThreeNodes(Scratch scratch, string name = "machine") : IAsyncDisposable
{
    private readonly IPAddress[] _addresses = Loopback.Draw(3);
    private readonly ServerProcess?[] _processes = new ServerProcess?[3];

    public string Key => scratch["signing.key"];

    /// <summary>The addresses of all, as <c>--server</c> takes them.</summary>
    public string Server => string.Join(',', Enumerable.Range(1, 3).Select(UrlOf));

    /// <summary>All, as the client app takes them.</summary>
    public string Gateways => string.Join(',', Enumerable.Range(1, 3).Select(number => $"{UrlOf(number)}/21283"));

    public ServerProcess this[int number] => _processes[number - 1]!;

    public string UrlOf(int number) => $"http://{_addresses[number - 1]}:21280";

    public string DataOf(int number) => scratch[$"{name}-{number}"];

    /// <summary>The options that <c>serve</c> and <c>restore</c> share.</summary>
    public string[] OptionsOf(int number) =>
    [
        "--machines", string.Join(',', _addresses.Select(address => $"{address}:21281")), "--advertise", $"{_addresses[number - 1]}",
        "--data", DataOf(number), "--key", Key,
    ];

    /// <summary>Starts a machine, and waits for a line that begins like this.</summary>
    public async Task StartAsync(int number, string line)
    {
        await (_processes[number - 1]?.DisposeAsync() ?? default);
        _processes[number - 1] = null;
        string[] command = ["serve", .. OptionsOf(number), "--urls", UrlOf(number), "--silo-port", "21282", "--gateway-port", "21283"];
        _processes[number - 1] = await ServerProcess.StartProgramAsync("synod.dll", line, command);
    }

    /// <summary>Starts each machine that has ended, as systemd would, until all three are ready. A slow one may be given up.</summary>
    public Task RecoverAsync() => Eventually.ReadAsync(
        async () =>
        {
            var ended = Enumerable.Range(1, 3).Where(number => _processes[number - 1] is null or { HasEnded: true });
            await Task.WhenAll(ended.Select(number => StartAsync(number, line: "")));
            return await CliRun.Of(["status", "--json", "--server", Server]);
        },
        status => status.Code == ExitCode.Ok
            && status.Json.GetProperty("processes").EnumerateArray().Count(one => one.GetProperty("status").GetString() == "ready") >= 3,
        "three machines that are ready");

    public async ValueTask DisposeAsync()
    {
        foreach (var process in _processes.OfType<ServerProcess>())
        {
            await process.DisposeAsync();
        }
    }
}
