using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using Synod.Azurite;
using Synod.Hosting;
using Synod.Server.Previews;
using Synod.Silo;

namespace Synod.Scenarios;

/// <summary>A cluster with keys. The requests for a ledger go to a silo that does not lead its first shard.</summary>
public abstract class Silos : Setting
{
    private readonly ConcurrentDictionary<string, string> _urlOfLedger = new();

    private protected (SynodSilo Silo, SiloOptions Options)[] Cluster { get; private set; } = [];

    internal override async Task<Answer> CreateAsync(string ledger, string terms)
    {
        var created = await base.CreateAsync(ledger, terms);
        if (created.Status == 201 && !LedgersSleep)
        {
            // A shard has a leader from its first use on.
            await SendAsync(new Request("GET", "/v1/ledgers/" + ledger)).Is(200);
            var status = await SendAsync(new Request("GET", "/v1/status")).Is(200);
            var leader = status.At("shards.*.ledger").Zip(status.At("shards.*.leader")).First(shard => shard.First == ledger).Second;
            var others = Cluster.Where(silo => leader != $"127.0.0.1:{silo.Options.SiloPort}").ToArray();
            Assert.Equal(Cluster.Length - 1, others.Length);
            _urlOfLedger[ledger] = others[0].Silo.Addresses.Single();
        }

        return created;
    }

    // A machine is voting, and whole, only after it has compared its votes.
    internal override Task<Answer> SendAsync(Request request) => request.Path.Split('/') switch
    {
        [_, "v1", "ledgers", var ledger, ..] => SendAsync(_urlOfLedger.GetValueOrDefault(ledger, Url), request, Key),
        [_, "health", "voting"] => Eventually.ReadAsync(() => SendAsync(Url, request, Key), answer => answer.Problem != "503 starting"),
        [_, "health", "whole"] => Eventually.ReadAsync(() => SendAsync(Url, request, Key), whole => whole.Status != 503),
        _ => SendAsync(Url, request, Key),
    };

    /// <summary>The aliases that the silos give for themselves, by their addresses in the status.</summary>
    internal async Task<Dictionary<string, string>> ReadAliasesAsync() => (await Task.WhenAll(Cluster.Select(async one =>
    {
        var answer = await SendAsync(one.Silo.Addresses.Single(), new Request("GET", "/v1/caller"), Key).Is(200);
        return ($"127.0.0.1:{one.Options.SiloPort}", answer.Headers["Synod-Silo"]);
    }))).ToDictionary();

    /// <summary>Starts the silos, and waits until each of them has seen that all are ready.</summary>
    private protected async Task StartAsync(int count, IReadOnlyList<string> stores, Func<int, SiloOptions, SiloOptions> complete)
    {
        Key = "synod_" + RandomNumberGenerator.GetHexString(64);
        SigningKeyFile.Open(Scratch["signing.key"], storeIsNew: true).Dispose();
        var shared = new SiloOptions(stores, Scratch["signing.key"], AnyPort)
        {
            Program = new SiloProgram.Stock(PreviewEndpoint.MapImportPreview),
            Advertise = IPAddress.Loopback,
            AllowsPrivateWebhooks = true,
            DeletionGrace = TimeSpan.Zero,
            FailoverAfter = Engine.Shards.FailoverLimit.Max,
            FirstKey = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(Key))),
            Witnesses = Policy,
        };
        Cluster = await Task.WhenAll(Enumerable.Range(0, count).Select(async number =>
        {
            var options = complete(number, shared with { Data = Scratch[$"{number}"], SiloPort = FreePort(), GatewayPort = FreePort() });
            return (await Task.Run(() => SynodSilo.StartAsync(options, TextWriter.Null, default)), options);
        }));
        AtTheEnd(() => new ValueTask(Task.WhenAll(Cluster.Select(async one =>
        {
            await one.Silo.RunUntilStoppedAsync(new CancellationToken(canceled: true));
            await one.Silo.DisposeAsync();
        }))));
        Url = Cluster[0].Silo.Addresses.Single();

        foreach (var url in Cluster.Select(one => one.Silo.Addresses.Single()))
        {
            await Eventually.ReadAsync(
                () => SendAsync(url, new Request("GET", "/v1/status"), Key), status => status.Status == 200 && AreReady(status));
        }
    }

    private bool AreReady(Answer status) => status.At("processes.*.status").Count(one => one == "ready") >= Cluster.Length;
}

/// <summary>Three machines.</summary>
public class Machines : Silos
{
    public override Task InitializeAsync()
    {
        int[] ports = [FreePort(), FreePort(), FreePort()];
        var machines = NodeList.Parse(string.Join(',', ports.Select(port => $"127.0.0.1:{port}")));
        return StartAsync(ports.Length, [], (number, silo) => silo with { Machines = machines, NodePort = ports[number] });
    }
}

/// <summary>Two silos on tables.</summary>
public sealed class Tables : Silos
{
    public override async Task InitializeAsync()
    {
        var tables = await TableServer.StartAsync();
        AtTheEnd(tables.DisposeAsync);
        await StartAsync(2, [tables.ConnectionString], (_, silo) => silo);
    }
}

/// <summary>Two silos on Azurite, behind a proxy with Azure's latency and throttling.</summary>
public sealed class DistantTables : Silos
{
    internal TablesProxy Proxy { get; private set; } = null!;

    public override async Task InitializeAsync()
    {
        var azurite = await SharedAzurite.NewTablesAsync();
        Proxy = new TablesProxy(azurite.Endpoint);
        AtTheEnd(Proxy.DisposeAsync);
        await StartAsync(2, [await Proxy.StartAsync(azurite.ConnectionString)], (_, silo) => silo);
    }
}
