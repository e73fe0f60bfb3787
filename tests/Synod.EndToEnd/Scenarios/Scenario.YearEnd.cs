using System.Net;
using Synod.Client;
using Synod.Ledger;
using Synod.Storage.Contract;

namespace Synod.Scenarios;

// docs/guides/month-end.md, "Year-end entries". Ada's account is the income, and Bob's the retained earnings.
public partial class Scenario
{
    private const string YearEnd = """ "effectiveAt": "2024-12-31", "metadata": {"year-end": "true"} """;

    [ContractFact]
    public Task A_report_shows_its_year_before_the_year_end_entries() => RunAsync(async bank =>
    {
        await bank.PayAsync("my:sale", 1000, Bank.Dated("2024-06-01")).Is(201);
        await bank.PayAsync("my:end", 700, YearEnd, "my:ada", "my:bob").Is(201);
        await bank.PayAsync("my:order", 300, Pending, "my:ada", "my:bob").Is(201);
        await bank.PostAsync(Order + "/post", """{"amounts": ["200"], "effectiveAt": "2024-12-30"}""").Is(201);
        await bank.UntilAsync("accounts/my:bob", account => account["balance"] == "900");
        Assert.Equal("result 800, earlier 0, unnamed 200 without my:end", await ReportAsync(bank, "2024"));

        await MarkAsync(bank, "my:order", """{"year-end": "true"}""").Is(200);

        Assert.Equal("result 1000, earlier 0, unnamed 0 without my:order my:end", await ReportAsync(bank, "2024"));
        Assert.Equal("result 0, earlier 100, unnamed 900 without ", await ReportAsync(bank, "2025"));
    });

    [ContractFact]
    public Task The_reversals_of_a_year_end_entry_change_no_year_s_result() => RunAsync(async bank =>
    {
        await bank.PayAsync("my:sale", 900, Bank.Dated("2024-06-01")).Is(201);
        await bank.PayAsync("my:end", 900, YearEnd, "my:ada", "my:bob").Is(201);
        await bank.PostAsync("transactions/my:end/reverse", """{"id": "my:undo", "effectiveAt": "2024-12-31T12:00:00Z"}""").Is(201);
        await bank.PostAsync("transactions/my:undo/reverse", """{"id": "my:redo", "effectiveAt": "2025-01-02"}""").Is(201);

        Assert.Equal("result 900, earlier 0, unnamed 0 without my:end my:undo", await ReportAsync(bank, "2024"));
        Assert.Equal("result 0, earlier 900, unnamed 0 without my:redo", await ReportAsync(bank, "2025"));
    });

    [ContractFact]
    public Task A_year_end_entry_during_a_report_does_not_change_its_result() => RunAsync(async bank =>
    {
        await bank.PayAsync("my:sale", 1000, Bank.Dated("2024-06-01")).Is(201);
        await bank.UntilAsync(Ada, account => account["balance"] == "1000");

        var report = await ReportAsync(bank, "2024", afterSums: async () =>
        {
            await bank.PayAsync("my:end", 1000, YearEnd, "my:ada", "my:bob");
            await bank.UntilAsync("accounts/my:bob", account => account["balance"] == "1000");
        });

        Assert.Equal("result 1000, earlier 0, unnamed 0 without my:end", report);
    });

    [ContractFact]
    public Task An_erasure_keeps_the_mark_of_a_year_end_entry_and_no_other_pair() => RunAsync(async bank =>
    {
        await bank.PayAsync("my:sale", 1000, Bank.Dated("2024-06-01")).Is(201);
        await bank.PayAsync("my:end", 1000, YearEnd, "my:ada", "my:bob").Is(201);
        await MarkAsync(bank, "my:end", """{"by": "Lovelace"}""").Is(200);
        await bank.UntilAsync("transactions/my:end", end => end["revision"] == "1");

        await bank.DeleteAsync("transactions/my:end/metadata").Is(200);

        await bank.UntilAsync("transactions/my:end/metadata", all => !all.Text.Contains("Lovelace", StringComparison.Ordinal));
        await bank.UntilAsync("accounts/my:bob", account => account["balance"] == "1000");
        Assert.Equal("result 1000, earlier 0, unnamed 0 without my:end", await ReportAsync(bank, "2024"));
        await MarkAsync(bank, "my:end", """{"by": "Lovelace"}""").Refuses("409 metadata-changed");
    });

    [ContractFact]
    public Task Closed_books_refuse_to_add_or_remove_the_mark_of_a_year_end_entry() => RunAsync(Feature.Closing, async bank =>
    {
        await bank.PayAsync("my:sale", 1000, Bank.Dated("2024-06-01")).Is(201);
        await bank.PayAsync("my:end", 1000, YearEnd, "my:ada", "my:bob").Is(201);
        await bank.PutAsync("closed", """{"before": "2025"}""").Is(200);

        await MarkAsync(bank, "my:sale", """{"year-end": "true"}""").Refuses("422 period-closed");
        await MarkAsync(bank, "my:end", """{"year-end": null}""").Refuses("422 period-closed");
        await MarkAsync(bank, "my:end", """{"year-end": "true", "checked": "yes"}""").Is(200);

        await bank.UntilAsync("accounts/my:bob", account => account["balance"] == "1000");
        Assert.Equal("result 1000, earlier 0, unnamed 0 without my:end", await ReportAsync(bank, "2024"));
    });

    private static async Task<string> ReportAsync(Bank bank, string year, Func<Task>? afterSums = null)
    {
        using var http = new HttpClient(new BankReads(bank, afterSums)) { BaseAddress = new Uri("http://localhost") };
        var (client, ledger) = (Patient.Client(http), LedgerName.Parse(bank.Name));
        var report = Assert.Single(await client.ReadReportAsync(
            ledger, await client.ReadPeriodAsync(ledger, year), new ChartOfAccounts { Income = ["my:ada"], Assets = ["my:cash"] }));
        Assert.Equal(report.DebitSide, report.CreditSide);
        return $"result {report.Result}, earlier {report.EarlierResults}, unnamed {report.UnnamedCredits.Total} "
            + $"without {string.Join(' ', report.YearEnd)}";
    }

    /// <summary>Sends a client's reads to the scenario's setting.</summary>
    private sealed class BankReads(Bank bank, Func<Task>? afterSums) : HttpMessageHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var answer = await bank.GetAsync(request.RequestUri!.PathAndQuery).Is(200);
            if (afterSums is not null && request.RequestUri.Segments[^1] == "balances")
            {
                await afterSums();
            }

            return new HttpResponseMessage(HttpStatusCode.OK) { Content = new StringContent(answer.Text, null, "application/json") };
        }
    }
}
