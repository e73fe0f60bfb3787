using Microsoft.AspNetCore.Http;
using Synod.Server;

namespace Synod.Cli.Tests;

/// <summary>A server on a port of its own, over a data directory that may be looked at, and damaged, after it stopped.</summary>
internal sealed class RunningServer : IAsyncDisposable
{
    private readonly SynodServer _server;

    private RunningServer(SynodServer server, string data) => (_server, Data) = (server, data);

    public string Data { get; }

    public string Url => _server.Addresses.Single();

    public IEnumerable<Endpoint> Endpoints => _server.ListEndpoints();

    public static Task<RunningServer> StartAsync(string data, int acceptors = 1) =>
        StartAsync(new ServerOptions(data, "http://127.0.0.1:0") { Acceptors = acceptors, Origin = "synod/test" });

    /// <summary>Creates a store, unless there is one. Commands need it before they can give a directory its first key.</summary>
    public static async Task CreateStoreAsync(string data)
    {
        if (Storage.Sqlite.DirectoryStore.CheckIsNew(data, mustExist: false))
        {
            await Storage.Sqlite.DirectoryStore.Open(data, acceptors: 1, "synod/test").DisposeAsync();
        }
    }

    /// <summary>A server on a directory that is there, whatever its origin is.</summary>
    public static Task<RunningServer> StartCopyAsync(string data) => StartAsync(new ServerOptions(data, "http://127.0.0.1:0"));

    /// <summary>A server on tables, whose key is in a directory.</summary>
    public static Task<RunningServer> StartOnTablesAsync(
        string connection, string key, int acceptors, string? serviceId = null, string? data = null) =>
        StartAsync(new ServerOptions(data, "http://127.0.0.1:0")
        {
            Acceptors = acceptors,
            Origin = "synod/test",
            Stores = [connection],
            Key = key,
            ServiceId = serviceId,
        });

    /// <summary>A follower of other services.</summary>
    public static Task<RunningServer> StartFollowerAsync(string data, string trust, params FollowedService[] sources) =>
        StartAsync(new ServerOptions(data, "http://127.0.0.1:0") { Follows = sources, Trust = trust });

    /// <summary>The key that commands send; empty for none.</summary>
    public string Key { get; set; } = "";

    private Dictionary<string, string> Environment => new() { ["SYNOD_SERVER"] = Url, ["SYNOD_LEDGER"] = "bank", ["SYNOD_API_KEY"] = Key };

    /// <summary>Runs a command line of words without spaces against this server.</summary>
    public Task<CliRun> RunAsync(string line) => RunAsync(CliRun.Split(line));

    public Task<CliRun> RunAsync(params string[] args) => CliRun.Of(args, environment: Environment);

    /// <summary>Runs a command line of words without spaces, and interrupts it when it has printed a word.</summary>
    public Task<CliRun> RunUntilAsync(string word, string line) =>
        CliRun.Of(CliRun.Split(line), environment: Environment, until: word);

    /// <summary>A ledger "bank" with cash, customer 42 and one payment, t-1.</summary>
    public async Task OpenBankAsync()
    {
        foreach (var line in new[]
        {
            "ledger create bank",
            "account open cash --asset USD/2 --normal-side debit --overdraft unlimited",
            "account open customers:42 --asset USD/2 --metadata name=Ada",
            "transfer --debit cash --credit customers:42 --amount 2500 --minor-units --id t-1 --reference 2026/0001",
        })
        {
            var run = await RunAsync(line);
            Assert.True(run.Code == ExitCode.Ok, line + "\n" + run.Error);
        }
    }

    public Task RunUntilStoppedAsync() => _server.RunUntilStoppedAsync(CancellationToken.None);

    public Task WhenIdleAsync() => _server.WhenIdleAsync();

    /// <summary>Stops once it is idle. A server that stops sooner drops late votes and legs, so its files would differ by chance.</summary>
    public async Task StopAsync()
    {
        await WhenIdleAsync();
        await _server.StopAsync();
    }

    public static async Task<RunningServer> StartAsync(ServerOptions options)
    {
        using var time = new FixtureTime("A server in the test's process");
        return new(await SynodServer.StartAsync(options, TextWriter.Null, CancellationToken.None), options.Data ?? "");
    }

    public ValueTask DisposeAsync() => _server.DisposeAsync();
}
