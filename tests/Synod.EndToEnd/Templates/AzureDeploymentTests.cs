using System.Net;
using System.Text.RegularExpressions;
using Synod.Azurite;
using Synod.Cli;
using Synod.EndToEnd.Kubernetes;
using Synod.Silo.Tests;
using Xunit.Abstractions;

namespace Synod.EndToEnd;

/// <summary>The template's way to Azure, as far as it can go without Azure: from an empty folder to a rolling deployment.</summary>
[Collection(nameof(PackageFeed))]
[Trait("Tier", "Long")]
public sealed class AzureDeploymentTests(PackageFeed feed, ITestOutputHelper log) : IDisposable
{
    private readonly GeneratedApp _app = new(feed);

    public void Dispose() => _app.Dispose();

    [FactIf(Has.Azurite | Has.Bicep)]
    public async Task The_application_is_deployed_traced_and_replaced_while_a_client_app_pays()
    {
        await using var collector = await SpanCollector.StartAsync();
        await _app.CreateShopAsync("azure");
        _app.Edit("infra/application.yaml", "settings:\n", "settings:\n  OTEL_EXPORTER_OTLP_PROTOCOL: http/protobuf\n");
        _app.Edit("infra/application.yaml", "secrets: {}", "secrets: {OTEL_EXPORTER_OTLP_ENDPOINT: collector}");
        var owner = await EvaluateEnvironmentAsync();
        var first = await _app.BuildImageAsync("1");
        _app.ChangeGrain();
        var second = await _app.BuildImageAsync("2");

        await using var one = await AzuriteServer.StartAsync();
        await using var two = await AzuriteServer.StartAsync();
        await using var three = await AzuriteServer.StartAsync();
        await using var grains = await AzuriteServer.StartAsync();
        await using var index = await AzuriteServer.StartBlobsAsync();
        await using var azure = new ShopOnContainerApps(_app);
        azure.Settings["SYNOD_STORE"] = $"{one.ConnectionString} {two.ConnectionString} {three.ConnectionString}";
        azure.Settings["SYNOD_GRAIN_STORAGE"] = grains.ConnectionString;
        azure.Settings["SYNOD_INDEX_BLOBS"] = index.ConnectionString;
        azure.Settings["SYNOD_ROLL_WAIT"] = "240";
        azure.Vault["collector"] = collector.Url;
        azure.SecretVersions["collector"] = azure.SecretVersions["gateway-certificate"] = "1";
        try
        {
            await RunHooksAsync(azure, first, owner);
            await AssertOnlyKeysOpenTheConsoleAsync(azure);
            var key = await CreateClientKeyAsync(azure);
            await AssertPaymentIsOneTraceAsync(azure, key, collector);
            await AssertOrderRunsAgainAfterItsReleaseAsync(azure, key, collector);
            await ReplaceWhilePayingAsync(azure, key, second);
        }
        finally
        {
            log.WriteLine(azure.Logs);
        }
    }

    private static async Task AssertOnlyKeysOpenTheConsoleAsync(ShopOnContainerApps azure)
    {
        using var http = new HttpClient(new HttpClientHandler { AllowAutoRedirect = false }) { BaseAddress = new Uri(azure.Urls[0]) };
        Assert.Equal(HttpStatusCode.OK, (await http.GetAsync("/synod/")).StatusCode);
        Assert.Equal(HttpStatusCode.NotFound, (await http.GetAsync("/login")).StatusCode);
        Assert.Equal(HttpStatusCode.Unauthorized, (await http.GetAsync("/synod/v1/caller")).StatusCode);

        http.DefaultRequestHeaders.Authorization = new("Bearer", azure.Vault["first-key"]);
        Assert.Equal(HttpStatusCode.OK, (await http.GetAsync("/synod/v1/keys")).StatusCode);

        http.DefaultRequestHeaders.Add("X-Forwarded-Prefix", "/shop");
        Assert.Equal("/shop/synod/", (await http.GetAsync("/")).Headers.Location?.OriginalString);
    }

    private static async Task<string> CreateClientKeyAsync(ShopOnContainerApps azure)
    {
        var created = await CliRun.Of(
            $"key create client --may call books/read books/debit:bank --server {azure.Urls[0]} --api-key {azure.Vault["first-key"]}");
        var key = Regex.Match(created.Out, @"synod_\S+").Value;
        foreach (var url in azure.Urls)
        {
            await Eventually.ReadAsync(() => CliRun.Of($"whoami --server {url} --api-key {key}"), run => run.Code == ExitCode.Ok);
        }

        return key;
    }

    // Returns the application in the tags of the resource group.
    private async Task<string> EvaluateEnvironmentAsync()
    {
        var (exitCode, _, warnings) = await Tool.TryAsync(_app.Shell($"bicep build --pattern 'infra/*.bicep' --outdir '{_app.Temp}'"));
        Assert.True(exitCode == 0 && warnings.Length == 0, warnings);

        var resources = await BicepSnapshot.OfEnvironmentAsync(
            _app["infra"], new() { ["environmentName"] = "bank", ["location"] = "westeurope", ["principalId"] = "me" });
        Assert.Equal(
            [
                "Microsoft.Authorization/locks", "Microsoft.Authorization/roleAssignments", "Microsoft.Authorization/roleAssignments",
                "Microsoft.Storage/storageAccounts",
            ],
            resources.Where(one => one.Text("id")!.Contains("/stgrains")).Select(one => one.Text("type")).Order());
        return resources.Single(one => one.Text("name") == "rg-bank").Text("tags.synodApplication")!;
    }

    // Those of "azd up", in its order. The provisioning follows the first.
    private async Task RunHooksAsync(ShopOnContainerApps azure, AppImage image, string owner)
    {
        var hooks = Regex.Matches(await File.ReadAllTextAsync(_app["azure.yaml"]), @"run: sh infra/(?!predown)(\S+)");
        Assert.Equal(4, hooks.Count);
        azure.Settings["SERVICE_JOBS_IMAGE_NAME"] = image.Folder;
        foreach (Match hook in hooks)
        {
            var (exitCode, output, error) = await azure.TryRunAsync(hook.Groups[1].Value);
            Assert.True(exitCode == 0, output + error);
            azure.Owner = owner;
        }
    }

    private async Task RunSampleOrderAsync(ShopOnContainerApps azure, string key, SpanCollector collector)
    {
        var client = _app.Shell("dotnet run --project Shop.ClientApp");
        client.Environment["Synod__Gateways__0"] = azure.Gateways[0];
        client.Environment["Synod__ClusterId"] = azure.Settings["AZURE_ENV_NAME"];
        client.Environment["Synod__Key"] = key;
        client.Environment["OTEL_EXPORTER_OTLP_ENDPOINT"] = collector.Url;
        client.Environment["OTEL_EXPORTER_OTLP_PROTOCOL"] = "http/protobuf";
        Assert.Contains("The receipt of ada:refund:1 is valid.", await Tool.RunAsync(client), StringComparison.Ordinal);
    }

    private async Task AssertOrderRunsAgainAfterItsReleaseAsync(ShopOnContainerApps azure, string key, SpanCollector collector)
    {
        var release = await CliRun.Of(
            $"transaction void ada:reservation:order-1 --ledger books --server {azure.Urls[0]} --api-key {azure.Vault["first-key"]}");
        Assert.True(release.Code == ExitCode.Ok, release.Error);

        await RunSampleOrderAsync(azure, key, collector);
    }

    private async Task AssertPaymentIsOneTraceAsync(ShopOnContainerApps azure, string key, SpanCollector collector)
    {
        await RunSampleOrderAsync(azure, key, collector);

        // The call of a grain has a span on each side. A block needs the votes of two acceptors.
        var path = new Regex(@"^top up > (IWallet/TopUpAsync > ){2}.*submit-transactions > .*block > vote$");
        var votes = await Eventually.ReadAsync(
            () => Task.FromResult(string.Join('\n', collector.PathsTo("vote"))), all => all.Split('\n').Count(path.IsMatch) >= 2);
        log.WriteLine(votes.Split('\n').First(path.IsMatch));
    }

    private async Task ReplaceWhilePayingAsync(ShopOnContainerApps azure, string key, AppImage next)
    {
        await using var payers = await WalletPayers.StartAsync(cluster =>
        {
            cluster.Gateways = azure.Gateways;
            cluster.ClusterId = azure.Settings["AZURE_ENV_NAME"];
            cluster.Key = key;
        });
        await payers.GoOnAsync();

        await azure.RollAsync(next.Folder);

        Assert.Equal(["stop 0", "start 0", "stop 1", "start 1", "stop 2", "start 2"], azure.Events);
        await payers.GoOnAsync();
        await payers.AssertAllPaidOnceAsync();
        log.WriteLine($"{payers}");
        var auditor = new Dictionary<string, string> { ["SYNOD_API_KEY"] = azure.Vault["first-key"] };
        var audit = await CliRun.Of(["audit", azure.Urls[2]], environment: auditor);
        Assert.True(audit.Code == ExitCode.Ok, $"{audit}");
    }
}
