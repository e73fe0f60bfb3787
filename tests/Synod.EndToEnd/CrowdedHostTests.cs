using System.Diagnostics;
using System.Net;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Synod.Storage.Postgres;

namespace Synod.EndToEnd;

/// <summary>The applications in tests/Synod.CrowdedHosts, published from the packages in a folder outside the checkout.</summary>
[Collection(nameof(PackageFeed))]
[Trait("Tier", "Long")]
public sealed class CrowdedHostTests : IDisposable
{
    private const string Swagger = "/swagger/v1/swagger.json";

    private readonly Scratch _scratch = new();
    private readonly HttpClient _http = new(new HttpClientHandler { AllowAutoRedirect = false }) { Timeout = Timeout.InfiniteTimeSpan };

    public CrowdedHostTests(PackageFeed feed)
    {
        // The machine's package sources stay, for the applications' other libraries.
        _scratch.Write("nuget.config", $"""
            <configuration>
              <config><add key="globalPackagesFolder" value="restored" /></config>
              <fallbackPackageFolders><add key="machine" value="{Checkout.PackageFolder}" /></fallbackPackageFolders>
              <packageSources><add key="synod" value="{feed.Folder}" /></packageSources>
            </configuration>
            """);
        var version = typeof(PostgresUrl).Assembly.GetName().Version!.ToString(3);
        _scratch.Write("Directory.Build.props", $"<Project><PropertyGroup><Synod>[{version}]</Synod></PropertyGroup></Project>");
        var hosts = Checkout.PathOf("tests/Synod.CrowdedHosts");
        foreach (var file in Directory.EnumerateFiles(hosts, "*", SearchOption.AllDirectories))
        {
            var copy = _scratch[Path.GetRelativePath(hosts, file)];
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }
    }

    [Fact]
    public async Task An_embedded_ledger_pays_and_stays_out_of_the_next_release()
    {
        await using var host = await StartAsync("Embedded", "--Data", _scratch["Embedded/data"]);

        await AssertPaysAsync(host, balance: "1");
        await AssertGatewayPaysAsync(host);
        Assert.Equal(["/login", "/pay/{id}"], await PathsAsync(host, Swagger));
        Assert.Equal(["/login", "/pay/{id}"], await PathsAsync(host, "/nswag.json"));
        Assert.Equal(0, await host.StopAsync());

        Assert.True(File.Exists(_scratch["Embedded/data/synod.json"]));
        await PublishAsync("Embedded", "second", "--no-build");
        Assert.False(Directory.Exists(_scratch["second/data"]));
        Assert.True(File.Exists(_scratch["second/store.json"]));
    }

    [FactIf(Has.Postgres)]
    public async Task A_silo_on_a_shared_data_source_and_its_client_app_pay()
    {
        var postgres = await SharedPostgresServer.NewDatabaseAsync();
        var (database, gateway) = (PostgresUrl.Parse(postgres.Url).Settings.ConnectionString, Ports.Free());
        await using var silo = await StartAsync(
            "Silo", "--Database", database, "--SiloPort", Ports.Free(), "--GatewayPort", gateway, "--Data", _scratch["Silo/index"],
            "--Key", _scratch["Silo/signing.key"]);
        await AssertPaysAsync(silo, balance: "1");
        await AssertGatewayPaysAsync(silo);
        Assert.Equal(["/login", "/pay/{id}"], await PathsAsync(silo, Swagger));
        Assert.Contains("/v1/ledgers/{ledger}/transactions", await PathsAsync(silo, "/synod/openapi/v1.json"));

        await using var client = await StartAsync("Client", "--GatewayPort", gateway);
        await AssertPaysAsync(client, balance: "3");
        Assert.Equal(["/login", "/pay/{id}"], await PathsAsync(client, Swagger));
        Assert.Contains("swagger.json", await _http.GetStringAsync(await client.Heard + "/scalar/"), StringComparison.Ordinal);
        Assert.Equal(0, await client.StopAsync());
        Assert.Equal(0, await silo.StopAsync());

        // The host filters the category that the guide names.
        Assert.DoesNotContain("enable_seqscan", silo.Output, StringComparison.Ordinal);
        Assert.NotEmpty(Directory.GetFiles(_scratch["Silo/index"], "*.json"));
        Assert.Contains("SYNOD002", await PublishAsync("Silo", "second", "--no-build"), StringComparison.Ordinal);
        Assert.False(Directory.Exists(_scratch["second/index"]));
        Assert.False(File.Exists(_scratch["second/signing.key"]));
    }

    [FactIf(Has.Postgres)]
    public async Task An_application_in_Synods_host_pays_and_gets_neither_the_imports_libraries_nor_a_prerelease()
    {
        var postgres = await SharedPostgresServer.NewDatabaseAsync();
        var folder = _scratch["published-Host"];
        await PublishAsync("Host", folder);
        var start = ServerProcess.Program(Path.Combine(folder, "Host.dll"), [
            "--urls", "http://127.0.0.1:0", "--store", postgres.Url, "--grain-storage", postgres.Url, "--key", _scratch["signing.key"],
            "--advertise", "127.0.0.1", "--silo-port", Ports.Free(), "--gateway-port", Ports.Free()]);
        start.Environment["Orders"] = PostgresUrl.Parse(postgres.Url).Settings.ConnectionString;
        await using var host = ServerProcess.Start(start);

        await AssertPaysAsync(host, balance: "1");
        await AssertGatewayPaysAsync(host);
        Assert.Equal(["/login", "/pay/{id}"], await PathsAsync(host, Swagger));
        Assert.Contains("synod_block_commands", await _http.GetStringAsync(await host.Heard + "/metrics"), StringComparison.Ordinal);
        Assert.Equal(0, await host.StopAsync());

        // Each is NAME/VERSION.
        var libraries = JsonNode.Parse(await File.ReadAllTextAsync(Path.Combine(folder, "Host.deps.json")))!["libraries"]!.AsObject();
        Assert.DoesNotContain(libraries, library => Regex.IsMatch(library.Key, @"^(CsvHelper|ExcelDataReader|UTF\.Unknown)/|/.*-"));
        Assert.Contains("System.GC.LOHThreshold", await File.ReadAllTextAsync(Path.Combine(folder, "Host.runtimeconfig.json")));
    }

    public void Dispose()
    {
        _http.Dispose();
        _scratch.Dispose();
    }

    private Task<string> PublishAsync(string project, string folder, params string[] options) => Tool.RunAsync(
        new ProcessStartInfo("dotnet", ["publish", project, "-o", folder, .. options]) { WorkingDirectory = _scratch.Root });

    private async Task<ServerProcess> StartAsync(string project, params string[] options)
    {
        var folder = _scratch["published-" + project];
        await PublishAsync(project, folder);
        var start = ServerProcess.Program(Path.Combine(folder, project + ".dll"), ["--urls", "http://127.0.0.1:0", .. options]);
        start.WorkingDirectory = folder;
        return ServerProcess.Start(start);
    }

    // A login returns a token, or sets a cookie.
    private async Task AssertPaysAsync(ServerProcess host, string balance)
    {
        var pay = $"{await host.Heard}/pay/{Guid.NewGuid()}?api-version=1";
        using var anonymous = await _http.PostAsync(pay, null);
        Assert.Contains(anonymous.StatusCode, new[] { HttpStatusCode.Unauthorized, HttpStatusCode.Found });

        using var login = await _http.PostAsync(await host.Heard + "/login", null);
        var token = await login.Content.ReadAsStringAsync();
        _http.DefaultRequestHeaders.Authorization = token.Length > 0 ? new("Bearer", token) : null;
        using var paid = await _http.PostAsync(pay, null);
        Assert.True(paid.IsSuccessStatusCode, host.Output);
        Assert.Equal(balance, await paid.Content.ReadAsStringAsync());
    }

    private async Task AssertGatewayPaysAsync(ServerProcess host)
    {
        var payment = new { id = "by-http", transfers = new[] { new { debit = "bank", credit = "till", amount = "1" } } };
        using var paid = await _http.PostAsJsonAsync(await host.Heard + "/v1/ledgers/shop/transactions", payment);
        Assert.True(paid.StatusCode == HttpStatusCode.Created, await paid.Content.ReadAsStringAsync() + host.Output);
    }

    private async Task<string[]> PathsAsync(ServerProcess host, string document) =>
    [
        .. (await _http.GetFromJsonAsync<JsonNode>(await host.Heard + document))!["paths"]!.AsObject().Select(path => path.Key).Order(),
    ];
}
