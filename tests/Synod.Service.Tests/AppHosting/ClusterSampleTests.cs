using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Aspire.Hosting;
using Aspire.Hosting.Testing;
using Azure.Storage.Blobs;
using Synod.Azurite;
using Synod.Cli;

namespace Synod.AppHosting.Tests;

/// <summary>The README's <c>samples/cluster</c>, with the processes and addresses that Aspire gives it.</summary>
[Trait("Tier", "Long")]
public sealed class ClusterSampleTests
{
    [FactIf(Has.Azurite)]
    public async Task The_cluster_sample_erases_metadata_and_pays_with_any_majority()
    {
        // Downloads the emulator, under the lock that other tests take for it.
        _ = AzuritePackage.ProgramPath;
        await using var builder = await DistributedApplicationTestingBuilder.CreateAsync<Projects.cluster>();
        await using var app = await builder.BuildAsync();
        await app.StartAsync();
        await app.ResourceNotifications.WaitForResourceHealthyAsync("ledger");
        var server = (await app.GetConnectionStringAsync("ledger"))!.Split(',')[0];
        await RunAsync("ledger create sample");
        await RunAsync("account open a --asset EUR/2 --overdraft unlimited --ledger sample");
        await RunAsync("account open b --asset EUR/2 --ledger sample");
        await RunAsync("transfer --debit a --credit b --amount 1 --minor-units --id p --metadata name=Lovelace --ledger sample");

        // An erasure publishes the index first.
        await RunAsync("erase transaction p --ledger sample");

        Assert.DoesNotContain("Lovelace", await RunAsync("transaction show p --ledger sample"), StringComparison.Ordinal);
        Assert.DoesNotContain("blobs", await RunAsync("status"), StringComparison.Ordinal);
        var endpoint = $"http://127.0.0.1:{app.GetEndpoint("ledger-blobs", "http").Port}/{AzuriteServer.Account}";
        var container = new BlobContainerClient(
            $"AccountName={AzuriteServer.Account};AccountKey={AzuriteServer.Key};BlobEndpoint={endpoint}", "synod-index");
        var blobs = await container.GetBlobsAsync().ToListAsync();
        Assert.Contains(blobs, blob => blob.Name.EndsWith("/sample/0/manifest", StringComparison.Ordinal));
        await LoseAndRegainTheMajorityAsync(app);

        async Task<string> RunAsync(string line)
        {
            var run = await CliRun.Of($"{line} --server {server}");
            Assert.True(run.Code == ExitCode.Ok, run.ToString());
            return run.Out + run.Error;
        }
    }

    private static async Task LoseAndRegainTheMajorityAsync(DistributedApplication app)
    {
        var console = await app.ResourceNotifications.WaitForResourceAsync("ledger-console", one => one.Snapshot.Urls.Length > 0);
        using var http = new HttpClient { BaseAddress = new Uri(console.Snapshot.Urls[0].Url) };
        await UntilPaidAsync();
        var silos = (await GetAsync("status"))["processes"]!.AsArray();
        Assert.Equal(["ledger-silo-0", "ledger-silo-1", "ledger-silo-2"], silos.Select(silo => $"{silo!["label"]}").Order());

        await PressAsync(1, "disconnect");
        var missed = await UntilPaidAsync();
        await PressAsync(2, "disconnect");
        await Eventually.ReadAsync(() => GetAsync("status"), status => $"{status["status"]}" == "no-quorum");
        await Eventually.ReadAsync(() => VotesAsync(missed), votes => votes == "unreachable unreachable accepted");

        await PressAsync(1, "reconnect");
        await PressAsync(2, "reconnect");
        await UntilPaidAsync();
        await Eventually.ReadAsync(() => VotesAsync(missed), votes => votes == "accepted accepted accepted");

        async Task PressAsync(int acceptor, string command) =>
            Assert.True((await app.ResourceCommands.ExecuteCommandAsync($"ledger-acceptor-{acceptor}", command)).Success);

        async Task<JsonNode> GetAsync(string path) => (await http.GetFromJsonAsync<JsonNode>("/v1/" + path))!;

        async Task<string> VotesAsync(long height) => string.Join(
            ' ', (await GetAsync($"ledgers/cafe/shards/0/blocks/{height}/votes"))["votes"]!.AsArray().Select(vote => vote!["state"]));

        async Task<long> HeightAsync() => (await GetAsync("status"))["shards"]!.AsArray()
            .Where(shard => $"{shard!["ledger"]}" == "cafe").Sum(shard => (long)shard!["height"]!);

        // The ledger's first three blocks have no payments.
        async Task<long> UntilPaidAsync()
        {
            var before = await HeightAsync();
            return await Eventually.ReadAsync(HeightAsync, height => height > before + 3);
        }
    }
}
