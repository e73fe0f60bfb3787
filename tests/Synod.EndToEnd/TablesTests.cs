using System.Net;
using Synod.Ledger;

namespace Synod.EndToEnd;

/// <summary>A real server on tables: what goes in is there after a kill, and adds up.</summary>
[Trait("Tier", "Thorough")]
public class TablesTests
{
    [FactIf(Has.Azurite)]
    [Trait("Tier", "Long")]
    [Trait("Store", "Any")]
    public async Task A_server_on_tables_keeps_what_it_acknowledged_and_passes_an_audit()
    {
        using var scratch = new Scratch();
        await using var tables = await TableServer.StartAsync();
        string[] options = ["--store", tables.ConnectionString, "--key", scratch["signing.key"]];
        var file = BankFile.Excerpt();
        string before;
        await using (var server = await ServerProcess.StartAsync(scratch.Data, [.. options, "--acceptors", "3"]))
        {
            await BankImport.CreateLedgerAsync(server.Url);
            await BankImport.RunAsync(server.Url, file);
            before = await LedgerAsync(server);
            await server.KillAsync();
        }

        await using var again = await ServerProcess.StartAsync(scratch.Data, options);
        Assert.Equal(before, await LedgerAsync(again));
        await CliRun.AssertAuditAsync(again.Url);
        Assert.Equal(0, await again.StopAsync());

        // The data directory has only the index, which is derived from the votes. On PostgreSQL it has only a cache.
        Assert.Equal(!TableServer.IsPostgres, File.Exists(Path.Combine(scratch.Data, "index.db")));
        Assert.False(File.Exists(Path.Combine(scratch.Data, "acceptor-1.db")));
    }

    [FactIf(Has.Azurite)]
    [Trait("Tier", "Long")]
    [Trait("Store", "Any")]
    public async Task A_second_server_on_the_same_tables_leads_until_it_ends_and_the_first_stands_by()
    {
        using var scratch = new Scratch();
        await using var tables = await TableServer.StartAsync();
        string[] options = ["--store", tables.ConnectionString, "--key", scratch["signing.key"]];
        await using var first = await ServerProcess.StartAsync(scratch.Data, options);
        await using var second = await ServerProcess.StartAsync(scratch.Data, options);

        using var http = new HttpClient { BaseAddress = new Uri(first.Url) };
        Assert.Equal(HttpStatusCode.ServiceUnavailable, (await http.PutAsync("/v1/ledgers/bank", null)).StatusCode);
        await BankImport.CreateLedgerAsync(second.Url);
        var ready = await http.GetAsync("/health/ready");
        Assert.Contains("urn:synod:problem:standby", await ready.Content.ReadAsStringAsync(), StringComparison.Ordinal);

        Assert.Equal(0, await second.StopAsync());
        await first.UntilReadyAsync();
        Assert.True((await Patient.Client(http).CreateLedgerAsync(LedgerName.Parse("shop"))).IsNew);
    }

    [Theory]
    [Trait("Tier", "Long")]
    [InlineData("--key FILE", "--store", "TABLES")]
    [InlineData("--service-id needs --store", "--service-id", "books")]
    [InlineData("cannot be a service id", "--store", "TABLES", "--key", "signing.key", "--service-id", "my_books")]
    [InlineData("name=value", "--store", "nonsense", "--key", "signing.key")]
    [InlineData("not encrypted", "--store", "ADDRESS", "--key", "signing.key")]
    public async Task A_server_that_cannot_use_its_tables_says_so_and_does_not_start(string words, params string[] options)
    {
        using var scratch = new Scratch();
        using var closed = new ClosedPort();
        var (exitCode, output) = await ServerProcess.RunToEndAsync(
            scratch.Data, [.. options.Select(option => option switch { "TABLES" => closed.Tables, "ADDRESS" => closed.Url, _ => option })]);
        Assert.Equal(1, exitCode);
        Assert.Contains(words, output, StringComparison.Ordinal);
        Assert.False(Directory.Exists(scratch.Data));
    }

    private static async Task<string> LedgerAsync(ServerProcess server)
    {
        using var http = new HttpClient { BaseAddress = new Uri(server.Url) };
        return await http.GetStringAsync("/v1/ledgers/bank");
    }
}
