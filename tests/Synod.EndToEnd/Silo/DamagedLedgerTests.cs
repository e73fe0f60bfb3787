using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using Synod.Cli;

namespace Synod.Silo.Tests;

/// <summary>The runbook for one tenant's damaged vote, on a silo with its only acceptor in tables.</summary>
[Collection(nameof(ProcessCluster))]
[Trait("Tier", "Long")]
public sealed class DamagedLedgerTests : IDisposable
{
    internal const string Heading = "One ledger is damaged";

    private static readonly string[] Accounts = ["a", "b"];

    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [FactIf(Has.Azurite)]
    [Trait("Store", "Any")]
    public async Task A_newest_vote_is_found_mended_and_audited_while_another_tenant_pays_without_a_failure()
    {
        await using var tables = await TableServer.StartAsync();
        await using var silo = await SiloProcess.StartAsync(tables.ConnectionString, _scratch["signing.key"], "--sleep-after", "1s");
        using var http = new HttpClient { BaseAddress = new Uri(silo.Url), Timeout = Timeout.InfiniteTimeSpan };
        await FillAsync(http);
        string[] backUp = ["backup", "--store", tables.ConnectionString, "-o", _scratch["backup"], "--key-kept-elsewhere"];
        Assert.Equal(ExitCode.Ok, (await CliRun.Of(backUp)).Code);
        await GarbleAsync(tables, slot: 3);

        var repair = RepairAsync(http, silo.Url, tables);
        var paid = 0;
        while (!repair.IsCompleted)
        {
            // Without retries, so that a single failure shows.
            Assert.Equal(HttpStatusCode.Created, (await PayAsync(http, "bank", $"p-{paid++}")).Status);
        }

        await repair;
        Assert.NotEqual(0, paid);
        Assert.Equal(HttpStatusCode.OK, (await PayAsync(http, "acme", "first")).Status);
        Assert.Equal(HttpStatusCode.Created, (await PayAsync(http, "acme", "second")).Status);
    }

    private static async Task FillAsync(HttpClient http)
    {
        foreach (var ledger in (string[])["bank", "acme"])
        {
            var accounts = Accounts.Select(id => new { id, asset = "EUR/2", overdraft = "unlimited" });
            (await http.PutAsync($"/v1/ledgers/{ledger}", null)).EnsureSuccessStatusCode();
            (await http.PostAsJsonAsync($"/v1/ledgers/{ledger}/accounts", accounts)).EnsureSuccessStatusCode();
            Assert.Equal(HttpStatusCode.Created, (await PayAsync(http, ledger, "first")).Status);
        }

        // The store's first sweep would wake the ledger again, while its vote is still whole.
        await UntilAsync(sleep => sleep.GetProperty("sweptKey").GetString() is not null);
        await UntilAsync(sleep => sleep.GetProperty("asleep").GetInt32() == 1);

        Task UntilAsync(Func<JsonElement, bool> holds) => Eventually.ReadAsync(
            () => http.GetFromJsonAsync<JsonElement>("/v1/status"),
            status => status.TryGetProperty("sleep", out var sleep) && holds(sleep));
    }

    private static async Task GarbleAsync(TableServer tables, int slot)
    {
        var record = (await tables.ReadVoteAsync(new("acme/0", slot)))!;
        record[record.Length / 2] ^= 1;
        await tables.WriteVoteAsync(new("acme/0", slot), record);
    }

    private static async Task<(HttpStatusCode Status, string Body)> PayAsync(HttpClient http, string ledger, string id)
    {
        var transfers = new[] { new { debit = "a", credit = "b", amount = "1" } };
        using var response = await http.PostAsJsonAsync($"/v1/ledgers/{ledger}/transactions", new { id, transfers });
        return (response.StatusCode, await response.Content.ReadAsStringAsync());
    }

    private async Task RepairAsync(HttpClient http, string url, TableServer tables)
    {
        var (status, cause) = await PayAsync(http, "acme", "second");
        Assert.Equal(HttpStatusCode.ServiceUnavailable, status);
        Assert.Contains("slot 3 of shard acme/0", cause, StringComparison.Ordinal);
        Assert.Matches("""synod_shard_damage\{(?=.*shard="acme/0")(?=.*block="3").*\} 1""", await http.GetStringAsync("/metrics"));
        Assert.Contains("acme/0 is damaged", await http.GetStringAsync("/health/whole"), StringComparison.Ordinal);

        await using var runbook = new Runbook(Heading)
        {
            Places = { ["./backup"] = _scratch["backup"], ["\"$A\""] = tables.ConnectionString },
            Environment = { ["SYNOD_SERVER"] = url },
        };
        Assert.Contains("Block 3 of acme/0 is damaged", await runbook.TypeAsync(ExitCode.Unavailable), StringComparison.Ordinal);
        Assert.Matches("votes mended +1\n", await runbook.TypeAsync());
        await runbook.TypeAsync();
        await runbook.EndAsync("1 vote damaged, mended");
    }
}
