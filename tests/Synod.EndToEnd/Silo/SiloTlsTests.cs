using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using System.Net.Http.Json;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using Synod.Cli;

namespace Synod.Silo.Tests;

/// <summary>TLS between silos, which needs no option.</summary>
[Trait("Tier", "Long")]
public sealed class SiloTlsTests : IAsyncLifetime, IDisposable
{
    private const string ApiKey = "synod_first";

    private readonly Scratch _scratch = new();
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private PostgresDatabase _postgres = null!;

    public async Task InitializeAsync()
    {
        _postgres = await SharedPostgresServer.NewDatabaseAsync();
        _http.DefaultRequestHeaders.Authorization = new("Bearer", ApiKey);
    }

    public Task DisposeAsync() => Task.CompletedTask;

    public void Dispose()
    {
        _http.Dispose();
        _scratch.Dispose();
    }

    [FactIf(Has.Postgres)]
    public async Task The_network_sees_neither_metadata_nor_the_silos_secret()
    {
        var seen = new ConcurrentQueue<string>();
        string[] ports = [Ports.Free(), Ports.Free()];
        using var toFirst = Watch(ports[0]);
        using var toSecond = Watch(ports[1]);
        await using var first = await StartAsync("signing.key", ports[0], toFirst.Port);
        await using var second = await StartAsync("signing.key", ports[1], toSecond.Port);

        await CreateLedgerAsync(first);
        await OpenAccountThroughEachAsync(first, second);

        var traffic = string.Concat(seen);
        Assert.NotEmpty(traffic);
        Assert.DoesNotContain("Ada-Secret", traffic, StringComparison.Ordinal);
        Assert.DoesNotContain(Grains.SynodKey.ContextName, traffic, StringComparison.Ordinal);

        FaultyLink Watch(string port) => new(Number(port)) { OnBytes = bytes => seen.Enqueue(Encoding.Latin1.GetString(bytes)) };
    }

    [FactIf(Has.Postgres)]
    public async Task Silos_connect_anew_at_each_step_of_a_key_rotation()
    {
        await EditAsync("create", _scratch["one.key"]);
        CopyKey();
        await using var first = await StartAsync("one.key");
        await using var second = await StartAsync("two.key");
        await CreateLedgerAsync(first);

        var keys = await EditAsync("add", "--key", _scratch["one.key"]);
        var added = keys.Json.EnumerateArray().Single(key => !key.GetProperty("signs").GetBoolean()).GetProperty("id").ToString();
        CopyKey();

        // The second silo still uses the old key, and has read the new one without a restart.
        await EditAsync("use", added, "--key", _scratch["one.key"]);
        Assert.Equal(0, await first.StopAsync());
        await using var firstAgain = await StartAsync("one.key");
        await OpenAccountThroughEachAsync(firstAgain, second);

        CopyKey();
        Assert.Equal(0, await second.StopAsync());
        await using var secondAgain = await StartAsync("two.key");
        await OpenAccountThroughEachAsync(firstAgain, secondAgain);

        void CopyKey()
        {
            File.Copy(_scratch["one.key"], _scratch["new.key"]);
            File.Move(_scratch["new.key"], _scratch["two.key"], overwrite: true);
        }
    }

    [FactIf(Has.Postgres)]
    public async Task A_failed_handshake_is_logged_and_a_probe_of_the_port_is_not()
    {
        const string Failure = "Authentication failed";
        var port = Ports.Free();
        await using var silo = await StartAsync("signing.key", port, Number(port));

        using (var probe = await ConnectAsync())
        {
            probe.Shutdown(SocketShutdown.Send);
            Assert.Equal(0, await probe.ReceiveAsync(new byte[1]));
        }

        using (var resetting = await ConnectAsync())
        {
            resetting.Close(timeout: 0);
        }

        using var plain = await ConnectAsync();
        await plain.SendAsync(new byte[64]);
        await Eventually.TrueAsync(() => silo.Output.Contains(Failure, StringComparison.Ordinal));
        Assert.Equal(0, await silo.StopAsync());

        Assert.Equal(1, Regex.Count(silo.Output, Failure));
        Assert.DoesNotContain("Orleans.Networking", silo.Output, StringComparison.Ordinal);

        async Task<Socket> ConnectAsync()
        {
            var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
            await socket.ConnectAsync(IPAddress.Loopback, Number(port));
            return socket;
        }
    }

    private static int Number(string port) => int.Parse(port, CultureInfo.InvariantCulture);

    private static async Task<CliRun> EditAsync(params string[] words)
    {
        var run = await CliRun.Of(["signing-key", .. words, "--json"]);
        Assert.True(run.Code == ExitCode.Ok, $"{run}");
        return run;
    }

    private Task<ServerProcess> StartAsync(string key)
    {
        var port = Ports.Free();
        return StartAsync(key, port, Number(port));
    }

    private async Task<ServerProcess> StartAsync(string key, string port, int advertisedPort)
    {
        var firstKey = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(ApiKey)));
        var silo = await ServerProcess.StartProgramAsync("Synod.Silo.dll", ServerProcess.Listening,
        [
            "--store", _postgres.Url, "--key", _scratch[key], "--data", _scratch[port], "--first-key", firstKey, "--failover-after", "5",
            "--urls", "http://127.0.0.1:0", "--advertise", $"127.0.0.1:{advertisedPort}", "--silo-port", port,
            "--gateway-port", Ports.Free(),
        ]);
        await silo.UntilReadyAsync();
        return silo;
    }

    private async Task CreateLedgerAsync(ServerProcess silo)
    {
        using var response = await _http.PutAsJsonAsync(silo.Url + "/v1/ledgers/bank", new { });
        Assert.Equal(HttpStatusCode.Created, response.StatusCode);
    }

    // One silo leads the ledger, so the other one must call it.
    private async Task OpenAccountThroughEachAsync(params ServerProcess[] silos)
    {
        foreach (var silo in silos)
        {
            var account = new { id = $"customers:{Guid.NewGuid():N}", asset = "EUR/2", metadata = new { name = "Ada-Secret" } };
            using var response = await _http.PostAsJsonAsync(silo.Url + "/v1/ledgers/bank/accounts", account);
            Assert.True(response.IsSuccessStatusCode, await response.Content.ReadAsStringAsync());
        }
    }
}
