using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Synod.Cli.Tests;

/// <summary>docs/guides/month-end.md.</summary>
public sealed partial class PeriodCommandTests : IAsyncLifetime, IDisposable
{
    private readonly Scratch _directory = new();
    private RunningServer _server = null!;

    public async Task InitializeAsync()
    {
        _server = await RunningServer.StartAsync(_directory.Data);
        await RunAsync("ledger create bank --shards 2 --time-zone Europe/Prague");
    }

    public async Task DisposeAsync() => await _server.DisposeAsync();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task A_quiet_month_has_a_statement_in_every_format()
    {
        await OpenShopAsync();
        const string Show = "statement show sales:a --month 2025-10";

        Assert.Equal(
            ["opening balance|10.00 EUR", "debits|0.00 EUR", "credits|0.00 EUR", "closing balance|10.00 EUR"],
            Rows(await RunAsync(Show))[1..]);
        Assert.EndsWith(",10.00,0.00,0.00,10.00\r\n", (await RunAsync(Show + " --csv")).Out, StringComparison.Ordinal);
        var json = (await RunAsync(Show + " --json")).Json;
        Assert.Equal("1000 0 1000", $"{json.GetProperty("opening")} {json.GetProperty("debits")} {json.GetProperty("closing")}");
        Assert.Equal("closing balance|17.00 EUR", Rows(await RunAsync("statement show bank --period 2025-Q4 --limit 1"))[^1]);
    }

    [Fact]
    public async Task A_trial_balance_has_equal_totals_on_both_sides()
    {
        await OpenShopAsync();

        Assert.Equal(
            [
                "account|asset|opening debit|opening credit|debits|credits|closing debit|closing credit",
                "bank|EUR/2|10.00|0.00|10.00|3.00|17.00|0.00",
                "costs:rent|EUR/2|0.00|0.00|3.00|0.00|3.00|0.00",
                "customers:Ada|EUR/2|0.00|0.00|0.00|5.00|0.00|5.00",
                "sales:a|EUR/2|0.00|10.00|0.00|0.00|0.00|10.00",
                "sales:b|EUR/2|0.00|0.00|0.00|10.00|0.00|10.00",
                "till:1|EUR/2|0.00|0.00|5.00|0.00|5.00|0.00",
                "(total)|EUR/2|10.00|10.00|18.00|18.00|25.00|25.00",
            ],
            Rows(await RunAsync("balances --group account --period 2025-11")));
        Assert.Equal("(total)|EUR/2|0.00|0.00|28.00|28.00|25.00|25.00", Rows(await RunAsync("balances --group account"))[^1]);
        Assert.Equal("sales|EUR/2|2|10.00|0.00|10.00|10.00|20.00", Rows(await RunAsync("balances sales: --group 1 --period 2025-11"))[1]);
        Assert.Equal("customers:Ada|EUR/2|5.00", Assert.Single(Rows(await RunAsync("account list --search ADA"))[1..]));
        Assert.Equal(3, (await RunAsync("transaction list --period 2025-Q4 --json")).Json.GetArrayLength());
        Assert.Equal(0, (await RunAsync("transaction list --author nobody --json")).Json.GetArrayLength());
    }

    [Fact]
    public async Task Accounts_that_no_prefix_names_stand_apart_so_that_the_sides_of_a_report_agree()
    {
        await OpenShopAsync();

        var report = await RunAsync(
            "report --period 2025-11 --income sales: --expenses costs: --assets bank --liabilities customers: loans:");

        Assert.Equal(
            [
                "ledger|bank", "from|2025-11-01T00:00:00.000000+01:00", "before|2025-12-01T00:00:00.000000+01:00",
                "profit and loss|accounts|EUR",
                "income|sales:|10.00", "total income|10.00", "expenses|costs:|3.00", "total expenses|3.00", "result|7.00",
                "balance sheet|accounts|EUR",
                "assets|bank|17.00", "not named|till|5.00", "total assets|22.00",
                "liabilities|customers:|5.00", "earlier results|10.00", "result|7.00", "total liabilities and equity|22.00",
            ],
            Rows(report));
        Assert.Equal("No account matches the prefix 'loans:'.\n", report.Error);
    }

    [Fact]
    public async Task The_months_of_a_bank_follow_each_other_and_their_journals_have_their_totals()
    {
        var file = BankFile.Excerpt();
        await BankImport.RunAsync(_server.Url, file);
        var (closing, results) = (new Dictionary<string, long>(), 0L);
        for (var month = new DateOnly(1993, 1, 1); month.Month <= 6; month = month.AddMonths(1))
        {
            var period = "--period " + month.ToString("yyyy-MM", CultureInfo.InvariantCulture);
            var sums = (await RunAsync($"balances --group account {period} --json")).Json.EnumerateArray()
                .ToDictionary(sum => Text(sum, "group"));
            var journal = (await RunAsync($"journal {period} --json")).Json.EnumerateArray().ToLookup(line => Text(line, "account"));
            Assert.All(sums, sum => Assert.Equal(
                (closing.GetValueOrDefault(sum.Key), Total(journal[sum.Key], "debit"), Total(journal[sum.Key], "credit")),
                (Number(sum.Value, "opening"), Number(sum.Value, "debits"), Number(sum.Value, "credits"))));
            closing = sums.ToDictionary(sum => sum.Key, sum => Number(sum.Value, "closing"));
            Assert.All(file.BalancesBefore(month.AddMonths(1)), customer => Assert.Equal(customer.Value, closing[customer.Key]));
            results += await ResultAsync(period);
        }

        Assert.NotEqual(0, results);
        Assert.Equal(results, await ResultAsync("--period 1993"));
        Assert.Equal(1 + (2 * file.Transactions), (await RunAsync("journal --period 1993")).Out.Split("\r\n")[..^1].Length);

        async Task<long> ResultAsync(string period)
        {
            var report = (await RunAsync($"report {period} --income income: --expenses expense: --assets cash --json")).Json[0];
            Assert.Equal(Number(report, "debitSide"), Number(report, "creditSide"));
            return Number(report, "result");
        }

        static string Text(JsonElement json, string name) => json.GetProperty(name).GetString()!;

        static long Number(JsonElement json, string name) => long.Parse(Text(json, name), CultureInfo.InvariantCulture);

        static long Total(IEnumerable<JsonElement> lines, string name) => lines.Sum(line => Number(line, name));
    }

    [Fact]
    public async Task Command_lines_that_cannot_be_meant_are_refused_with_the_reason()
    {
        (string Line, string Reason)[] wrong =
        [
            ("journal --period 2025-Q5", "Use a period such as"),
            ("journal --period 1970", "begin in 1970 or later"),
            ("journal --period 2025 --effective-from 2025-02", "--period cannot be combined"),
            ("journal --csv --json", "either --csv or --json"),
            ("statement show bank", "needs a period"),
            ("balances --period 2025 --at 2025-02", "--at cannot be combined"),
            ("report --income sales: --assets sales:", "given twice"),
            ("report --income sales:*", "not the beginning of an account id"),
        ];
        foreach (var (line, reason) in wrong)
        {
            var run = await _server.RunAsync(line);
            Assert.Equal((line, ExitCode.Usage), (line, run.Code));
            Assert.Contains(reason, run.Error, StringComparison.Ordinal);
        }
    }

    private async Task OpenShopAsync()
    {
        await RunAsync("account open bank --asset EUR/2 --normal-side debit");
        foreach (var account in new[] { "sales:a", "sales:b", "costs:rent", "customers:Ada", "till:1" })
        {
            await RunAsync($"account open {account} --asset EUR/2 --overdraft unlimited");
        }

        await RunAsync("transfer --id t1 --debit bank --credit sales:a --amount 10.00 --effective 2025-09-05");
        await RunAsync("transfer --id t2 --debit bank --credit sales:b --amount 10.00 --effective 2025-11-05");
        await RunAsync("transfer --id t3 --debit costs:rent --credit bank --amount 3.00 --effective 2025-11-30");
        await RunAsync("transfer --id t4 --debit till:1 --credit customers:Ada --amount 5.00 --effective 2025-11");
    }

    private async Task<CliRun> RunAsync(string line)
    {
        var run = await _server.RunAsync(line);
        Assert.True(run.Code == ExitCode.Ok, line + "\n" + run.Error);
        return run;
    }

    /// <summary>The lines that have words, with a bar between their cells.</summary>
    private static string[] Rows(CliRun run) =>
        [.. run.Out.Split('\n').Where(line => line.Any(char.IsLetter)).Select(line => Gap().Replace(line.Trim(), "|"))];

    [GeneratedRegex(" {2,}")]
    private static partial Regex Gap();
}
