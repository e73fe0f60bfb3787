using System.Net;
using Synod.Ledger;

namespace Synod.Cli.Tests;

/// <summary>A sealed ledger still has its books, and they can still change.</summary>
[Trait("Tier", "Thorough")]
public sealed class SealedLedgerTests : BackedUpBank
{
    private string Export => $"export --force -o {Files["export"]}";

    private string Purge => $"ledger purge bank --yes --export {Files["export"]}";

    [Fact]
    public async Task Creating_it_again_is_refused()
    {
        Assert.Empty((await DoAsync("ledger create bank --shards 4")).Error);
        await DoAsync("ledger delete bank");

        await DoAsync("ledger create bank --shards 4", ExitCode.Refused, "is sealed for deletion");
    }

    [Fact]
    public async Task A_purge_takes_only_a_whole_and_current_export_of_its_ledger()
    {
        await DoAsync(Purge, ExitCode.Usage, "There is no file");
        await DoAsync(Export);
        await PayAsync(1);
        await DoAsync("ledger delete bank");
        await DoAsync(Purge, ExitCode.Refused, "have changed since the export");

        await DoAsync(Export + " --ledger synod");
        await DoAsync(Purge, ExitCode.Refused, "is not an export of");
        await using (var other = await RunningServer.StartAsync(Files["other"]))
        {
            Expect(await other.RunAsync("ledger create bank --shards 4"));
            Expect(await other.RunAsync(Export));
        }

        await DoAsync(Purge, ExitCode.Refused, "is not an export of");
        await DoAsync(Export);
        File.WriteAllBytes(Files["export"], File.ReadAllBytes(Files["export"])[..^10]);
        await DoAsync(Purge, ExitCode.VerificationFailed, "Nothing was purged");

        await DoAsync(Export);
        await DoAsync("erase account a0");
        await DoAsync(Purge);
        await DoAsync(Purge, words: "has begun already");
    }

    [Fact]
    public async Task Scheduled_transactions_are_named_and_one_that_is_due_stops_a_purge_with_an_export()
    {
        await ScheduleAsync("soon", TimeSpan.FromMinutes(9));
        var last = await ScheduleAsync("late", TimeSpan.FromDays(1));
        var warning = $"Open: 2, the last due at {last}";

        await DoAsync("ledger delete bank", words: warning);
        await DoAsync("ledger show", words: warning);
        await DoAsync(Export);
        await DoAsync(Purge, ExitCode.Refused, "would lack it");
        await DoAsync("ledger purge bank --yes", ExitCode.Refused, warning);
        Assert.DoesNotContain(
            "was sealed", (await DoAsync("ledger purge bank --yes --force", words: warning)).Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_export_lets_a_script_purge_a_ledger_with_a_later_scheduled_transaction()
    {
        await ScheduleAsync("late", TimeSpan.FromDays(1));
        await DoAsync("ledger delete bank");
        await DoAsync("ledger purge bank --yes", ExitCode.Refused, "pass the file with --export");

        await DoAsync(Export);
        await DoAsync(Purge);
    }

    [Theory]
    [InlineData("", HttpStatusCode.Conflict)]
    [InlineData("?force=yes", HttpStatusCode.BadRequest)]
    [InlineData("?force=true", HttpStatusCode.Accepted)]
    public async Task The_service_itself_drops_a_scheduled_transaction_only_by_force(string query, HttpStatusCode status)
    {
        await ScheduleAsync("late", TimeSpan.FromDays(1));
        await DoAsync("ledger delete bank");
        using var http = new HttpClient();

        using var response = await http.PostAsync($"{Server.Url}/v1/ledgers/bank/purge{query}", content: null);

        Assert.Equal(status, response.StatusCode);
    }

    [Fact]
    public async Task An_expiry_after_the_seal_does_not_stop_a_script()
    {
        await DoAsync("transfer --debit a0 --credit a1 --amount 900 --minor-units --id hold --pending 1s");
        await DoAsync("ledger delete bank");
        await Eventually.TrueAsync(async () => !await IsPendingAsync());

        await DoAsync("ledger purge bank --yes");
    }

    [Fact]
    public async Task A_posting_after_the_seal_stops_a_script()
    {
        // A transaction that posts before the export shows nothing, so a slow machine gets a later one.
        var seconds = 1;
        for (; !await ExportsAsPendingAsync(); seconds *= 2)
        {
            await DoAsync("ledger undelete bank");
        }

        await Eventually.TrueAsync(async () => !await IsPendingAsync());

        await DoAsync(Purge, ExitCode.Refused, "have changed since the export");
        await DoAsync("ledger purge bank --yes", ExitCode.Refused, "have posted since 'bank' was sealed");
        await DoAsync("ledger purge bank --yes --force", words: "have posted since 'bank' was sealed");

        async Task<bool> ExportsAsPendingAsync()
        {
            await ScheduleAsync($"rent-{seconds}", TimeSpan.FromSeconds(seconds), mayBeLate: true);
            await DoAsync("ledger delete bank");
            await DoAsync(Export);
            return await IsPendingAsync();
        }
    }

    private async Task<bool> IsPendingAsync() => (await DoAsync("transaction list --status pending --json")).Json.GetArrayLength() > 0;

    private async Task<Timestamp> ScheduleAsync(string id, TimeSpan wait, bool mayBeLate = false)
    {
        var due = Timestamp.From(TimeProvider.System.GetUtcNow() + wait);
        var run = await Server.RunAsync($"transfer --debit a0 --credit a1 --amount 900 --minor-units --id {id} --post-at {due}");
        Expect(run, mayBeLate && Now >= due ? run.Code : ExitCode.Ok);
        return due;
    }
}
