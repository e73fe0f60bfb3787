using System.Net;
using System.Net.Http.Json;
using Azure.Storage.Blobs;
using Synod.Azurite;
using Synod.Cli;
using Synod.Scenarios;
using Synod.Server;

namespace Synod.Storage.AzureTables.Tests;

/// <summary>An index in Azurite's blob service, behind the proxy that delays, throttles and counts.</summary>
public sealed class IndexBlobsTests : IDisposable
{
    private const string Bank = "/v1/ledgers/bank";

    private static readonly string[] Accounts = ["a", "b"];

    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [FactIf(Has.Azurite)]
    [Trait("Tier", "Long")]
    public async Task A_server_with_an_empty_disk_opens_the_index_and_erases_rebuilds_and_purges_it()
    {
        var tables = await SharedAzurite.NewTablesAsync();
        var blobs = await SharedAzurite.NewBlobsAsync();
        await using var proxy = new TablesProxy(blobs.Endpoint);
        var container = new BlobContainerClient(blobs.ConnectionString, "synod-index");
        var options = OptionsOf(tables.ConnectionString, await proxy.StartAsync(blobs.ConnectionString));
        await ServeAsync(options, PayAsync);
        var published = await ListAsync();
        proxy.Reads.Clear();

        await ServeAsync(options with { Data = _scratch["empty"] }, async http =>
        {
            await RequireKnownAsync(http);

            // A manifest, a filter, a pack in two reads, and the pages of the run and of the tree. Throttled requests are not counted.
            Assert.InRange(proxy.Reads.Count(read => Uri.UnescapeDataString(read).Contains("/bank/", StringComparison.Ordinal)), 4, 12);

            Assert.Equal(HttpStatusCode.OK, (await http.DeleteAsync($"{Bank}/transactions/t-7/metadata")).StatusCode);

            // The run's only piece was replaced. The pack stays for its snapshot.
            Assert.Single(published.Except(await ListAsync()));

            var rebuild = await CliRun.Of(
                ["index", "rebuild", "bank", "--store", options.Stores[0], "--key", options.Key!, "--index-blobs", options.IndexBlobs!]);
            Assert.True(rebuild.Code == ExitCode.Ok, rebuild.ToString());
            Assert.DoesNotContain(await ListAsync(), name => name.Contains("/bank/0/1/", StringComparison.Ordinal));
            await RequireKnownAsync(http);

            foreach (var step in (string[])["delete bank", "purge bank --yes"])
            {
                var deletion = await CliRun.Of($"ledger {step} --server {http.BaseAddress}");
                Assert.True(deletion.Code == ExitCode.Ok, deletion.ToString());
            }

            await Eventually.TrueAsync(async () => (await ListAsync()).Count == 0);
        });

        async Task<List<string>> ListAsync() => await container.GetBlobsAsync().Select(blob => blob.Name).ToListAsync();
    }

    [FactIf(Has.Azurite)]
    [Trait("Tier", "Long")]
    public async Task A_server_whose_blobs_are_away_takes_payments_and_warns()
    {
        using var closed = new ClosedPort();
        var tables = await SharedAzurite.NewTablesAsync();

        await ServeAsync(OptionsOf(tables.ConnectionString, $"AccountName=dev;AccountKey=ZGV2;BlobEndpoint={closed.Url}/dev"), async http =>
        {
            await PayAsync(http);
            await RequireKnownAsync(http);
            await Eventually.TrueAsync(async () =>
                (await http.GetStringAsync("/v1/status")).Contains("cannot be read", StringComparison.Ordinal));
            Assert.Matches("synod_index_failing{[^}]*} 1", await http.GetStringAsync("/metrics"));
        });
    }

    [Theory]
    [InlineData("AccountKey=secret", null, "The connection of --index-blobs (IndexBlobs in .NET) cannot be used")]
    [InlineData("http://127.0.0.1:1/dev", null, "is not encrypted")]
    [InlineData(
        "AccountName=dev;AccountKey=ZGV2;BlobEndpoint=http://127.0.0.1:1/dev", 15, "--index-cache-mib must be at least 16, not 15.")]
    public async Task Wrong_options_are_refused_before_a_store_is_asked(string blobs, int? cacheMib, string message)
    {
        using var closed = new ClosedPort();

        var refusal = await RefusalOfAsync(OptionsOf(closed.Tables, blobs) with { IndexCacheMib = cacheMib });

        Assert.Contains(message, refusal, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", refusal, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("http://localhost:5123/dev", "http://127.0.0.1:5123/dev/synod-index")]
    [InlineData("http://LocalHost:5123/dev/", "http://127.0.0.1:5123/dev/synod-index")]
    [InlineData("http://localhost:10000/dev", "http://localhost:10000/dev/synod-index")]
    [InlineData("http://localhost:5123", "http://localhost:5123/synod-index")]
    public void Localhost_is_replaced_where_the_SDK_would_take_the_account_for_the_container(string endpoint, string container) =>
        Assert.Equal(container, new AzureIndexBlobs($"AccountName=dev;AccountKey=ZGV2;BlobEndpoint={endpoint}").Location);

    [Fact]
    public async Task Blobs_need_tables_and_a_server_that_can_sign_again()
    {
        using var closed = new ClosedPort();
        var options = OptionsOf(closed.Tables, $"AccountName=dev;AccountKey=ZGV2;BlobEndpoint={closed.Url}/dev");
        ServerOptions[] others =
            [options with { Stores = [] }, options with { MemberPort = "0" }, options with { Follows = [new(new Uri(closed.Url))] }];

        foreach (var other in others)
        {
            Assert.StartsWith("--index-blobs needs --store", await RefusalOfAsync(other), StringComparison.Ordinal);
        }
    }

    private static async Task<string> RefusalOfAsync(ServerOptions options) =>
        (await Assert.ThrowsAsync<ServerStartException>(() => SynodServer.StartAsync(options, TextWriter.Null, default))).Message;

    private static async Task ServeAsync(ServerOptions options, Func<HttpClient, Task> use)
    {
        await using var server = await SynodServer.StartAsync(options, TextWriter.Null, default);
        using var http = new HttpClient { BaseAddress = new Uri(server.Addresses.First()), Timeout = Timeout.InfiniteTimeSpan };
        await use(http);
        await server.StopAsync();
    }

    private static object PaymentOf(int number) => new
    {
        id = $"t-{number}",
        metadata = new { name = $"n{number}" },
        transfers = new[] { new { debit = "a", credit = "b", amount = "1" } },
    };

    // Enough entries for a stop to publish them.
    private static async Task PayAsync(HttpClient http)
    {
        (await http.PutAsync(Bank, null)).EnsureSuccessStatusCode();
        (await http.PostAsJsonAsync($"{Bank}/accounts", Accounts.Select(id => new { id, asset = "EUR/2", overdraft = "unlimited" })))
            .EnsureSuccessStatusCode();
        foreach (var batch in Enumerable.Range(0, 4_200).Select(PaymentOf).Chunk(700))
        {
            (await http.PostAsJsonAsync($"{Bank}/transactions", batch)).EnsureSuccessStatusCode();
        }
    }

    private static async Task RequireKnownAsync(HttpClient http)
    {
        Assert.Equal(HttpStatusCode.OK, (await http.PostAsJsonAsync($"{Bank}/transactions", PaymentOf(1))).StatusCode);
        Assert.Equal(HttpStatusCode.OK, (await http.GetAsync($"{Bank}/transactions/t-2/receipt")).StatusCode);
    }

    private ServerOptions OptionsOf(string tables, string blobs) => new(_scratch.Data, "http://127.0.0.1:0")
    {
        Stores = [tables],
        Key = _scratch["signing.key"],
        IndexBlobs = blobs,
        DeletionGrace = TimeSpan.Zero,
    };
}
