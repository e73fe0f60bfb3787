using System.Globalization;
using System.Runtime.CompilerServices;
using Synod.Storage.Contract;
using static Synod.Scenarios.Bank;

namespace Synod.Scenarios;

// docs/reference/api/README.md: dates, closing, the past, and "Periods".
public partial class Scenario
{
    private const string NewYearsEve = "2025-12-31T23:59:59.000000Z";
    private const string Prague = """ "timeZone": "Europe/Prague" """;

    [ContractFact]
    public Task A_posting_takes_effect_at_its_date_and_never_in_the_future() => RunAsync(async bank =>
    {
        var (date, future) = (Dated(NewYearsEve), Dated("2200-01-01T00:00:00Z"));
        await bank.PayAsync("my:1", 1, Dated("2025-12-31T23:59:59Z")).Is(201, "effectiveAt=" + NewYearsEve);
        await bank.PayAsync("my:1", 1, date).Is(200);
        await bank.PayAsync("my:1", 1).Refuses("409 transaction-conflict");
        await bank.PayAsync("my:2", 1, future).Refuses("422 effective-in-future");
        var plain = await bank.PayAsync("my:2", 1).Is(201);
        Assert.Equal(plain["timestamp"], plain["effectiveAt"]);
        await bank.GetAsync(Ada + "/entries?order=effective").Is(200, $"entries.*.effectiveAt={plain["timestamp"]} {NewYearsEve}");
        Assert.Contains(NewYearsEve, (await bank.GetAsync(Ada + "/entries").Is(200)).At("entries.*.effectiveAt"));

        await bank.PayAsync("my:order", 5, $"{Pending}, {date}").IsMalformed("$.effectiveAt");
        await bank.PayAsync("my:order", 5, Pending).Is(201, "effectiveAt=null");
        await bank.PostAsync(Order + "/post", $"{{{future}}}").Refuses("422 effective-in-future");
        await bank.PostAsync(Order + "/post", $$"""{"amounts": ["1"], {{date}}}""").Is(201, "effectiveAt=" + NewYearsEve);
        await bank.PostAsync(Reverse, $$"""{"id": "my:back", {{future}}}""").Refuses("422 effective-in-future");
        await bank.PostAsync(Reverse, $$"""{"id": "my:back", {{date}}}""").Is(201, "effectiveAt=" + NewYearsEve);
    });

    [ContractFact]
    public Task A_time_may_have_any_offset_and_nine_decimals() => RunAsync(async bank =>
    {
        var paid = await bank.PayAsync("my:1", 1, Dated("2025-01-31t13:00:00.123456789+01:00"))
            .Is(201, "effectiveAt=2025-01-31T12:00:00.123456Z");

        foreach (var plus in (string[])["+", "%2B"])
        {
            const string Before = "accounts?id=my:ada&effectiveBefore=2025-01-31T13:00:00";
            await bank.GetAsync($"{Before}.123456999{plus}01:00").Is(200, "accounts.0.balance=0");
            await bank.GetAsync($"{Before}.123457{plus}01:00").Is(200, "accounts.0.balance=1");
            await bank.GetAsync($"accounts/my:cash?at={paid["timestamp"][..^1]}{plus}00:00").Is(200, "balance=1");
        }
    });

    [ContractFact]
    public Task A_refund_is_not_dated_on_an_earlier_day_than_its_payment() => RunAsync(async bank =>
    {
        await OrderAsync(bank, Dated("2025-03-10T12:00:00Z"));
        await RefundOnlyFromAsync(bank, "2025-03-09T23:59:59.999999Z", "2025-03-10T00:00:00Z");
    });

    [ContractFact]
    public Task A_refund_goes_by_the_ledgers_day_of_the_posting() => RunAsync(Feature.TimeZones, Prague, async bank =>
    {
        await OrderAsync(bank, Pending);
        await bank.PostAsync(Order + "/post", $"{{{Dated("2025-03-10T12:00:00Z")}}}").Is(201);
        await RefundOnlyFromAsync(bank, "2025-03-09T22:59:59.999999Z", "2025-03-09T23:00:00Z");
    });

    [ContractFact]
    public Task A_time_zone_is_stored_by_its_exact_name() => RunAsync(Feature.TimeZones, """ "timeZone": "europe/prague" """, async bank =>
    {
        await bank.CreateAgainAsync(Prague).Is(200, "timeZone=Europe/Prague");
        await bank.PutAsync("/v1/ledgers/here", """{"timeZone": "localtime"}""").IsMalformed("$.timeZone");
        await bank.PutAsync("/v1/ledgers/mars", """{"timeZone": "Mars/Utopia"}""").IsMalformed("$.timeZone");
    });

    [ContractFact]
    public Task Closed_books_take_marks_and_no_postings() => RunAsync(Feature.Closing, async bank =>
    {
        const string February = "2026-02-01T00:00:00.000000Z";
        var january = Dated("2026-01-31T23:59:59Z");
        await bank.PayAsync("my:order", 1, january).Is(201);

        await bank.PutAsync("closed", """{"before": "2026-02"}""").Is(200, $"shards={bank.Shards}", "closedBefore=" + February);
        await bank.PutAsync("closed", $$"""{"before": "{{February}}"}""").Is(200, "closedBefore=" + February);

        await bank.GetAsync(bank.Path).Is(200, "closedBefore=" + February);
        await bank.PayAsync("my:2", 1, january).Refuses("422 period-closed");
        await bank.PayAsync("my:2", 1, Dated(February)).Is(201);
        await bank.PostAsync(Reverse, $$"""{"id": "my:back", {{january}}}""").Refuses("422 period-closed");
        await MarkAsync(bank, "my:order", """{"reconciled": "yes"}""").Is(200, "revision=1");
        await bank.PutAsync("closed", """{"before": "2026-01-01T00:00:00Z"}""").Is(200, "closedBefore=" + February);
        await bank.PutAsync("closed", """{"before": "2200-01-01T00:00:00Z"}""").Refuses("422 effective-in-future");
        await bank.PutAsync("/v1/ledgers/nobody/closed", """{"before": "2026-02"}""").Refuses("404 ledger-not-found");
    });

    [ContractFact]
    public Task Past_balances_have_later_corrections_unless_they_are_read_as_known() => RunAsync(async bank =>
    {
        const string Both = "accounts?id=my:cash&id=my:ada";
        const string Past = Both + "&effectiveBefore=2026-01-01T00:00:00Z";
        await bank.PayAsync("my:december", 100, Dated(NewYearsEve)).Is(201);
        await bank.PayAsync("my:january", 10, Dated("2026")).Is(201);
        await bank.PayAsync("my:today", 1).Is(201);
        var first = await bank.GetAsync(Past).Is(200, "accounts.*.balance=100 100", "effectiveBefore=2026-01-01T00:00:00.000000Z");

        await bank.PayAsync("my:late", 5, Dated("2025-06")).Is(201);

        await bank.GetAsync(Past).Is(200, "accounts.*.balance=105 105");
        await bank.GetAsync($"{Past}&known={first["known"]}").Is(200, "accounts.*.balance=100 100");
        await bank.GetAsync(Both).Is(200, "accounts.*.balance=116 116");
        await bank.GetAsync(Both + "&effectiveBefore=2200").Refuses("422 effective-in-future");
        await bank.GetAsync("accounts?id=my:nobody&effectiveBefore=2026").Refuses("404 account-not-found");
    });

    [ContractFact]
    public Task A_statement_is_read_by_date() => RunAsync(async bank =>
    {
        await bank.PayAsync("my:today", 1).Is(201);
        await bank.PayAsync("my:march", 3, Dated("2025-03")).Is(201);
        await bank.PayAsync("my:february", 2, Dated("2025-02")).Is(201);

        Assert.Equal("6 5 2", await bank.ListAsync(Ada + "/entries?order=effective", "entries.*.balance"));
        await ExpectAsync("effectiveBefore=2026-01", "my:march my:february");
        await ExpectAsync("effectiveFrom=2025-02&effectiveBefore=2025-03", "my:february");
        await ExpectAsync("order=effective&effectiveFrom=2025-03-01", "my:today my:march");
        await ExpectAsync("effectiveFrom=2025-03-02&effectiveBefore=2025-04", "");

        Task ExpectAsync(string dates, string ids) =>
            bank.GetAsync($"{Ada}/entries?{dates}").Is(200, "entries.*.transaction=" + ids, "next=null");
    });

    [ContractFact]
    public Task Days_and_months_are_those_of_the_ledger() => RunAsync(Feature.TimeZones, Prague, async bank =>
    {
        const string Midnight = "2026-01-30T23:00:00.000000Z";
        await bank.GetAsync(bank.Path).Is(200, "timeZone=Europe/Prague");
        await bank.CreateAgainAsync("").Refuses("409 ledger-conflict");

        await bank.PayAsync("my:1", 1, Dated("2026-01-31")).Is(201, "effectiveAt=" + Midnight);

        await bank.GetAsync("accounts?id=my:ada&effectiveBefore=2026-02")
            .Is(200, "effectiveBefore=2026-01-31T23:00:00.000000Z", "accounts.*.balance=1");
        await bank.GetAsync("journal?period=2026-01-31").Is(200, "lines.0.date=2026-01-31", "lines.0.effectiveAt=" + Midnight);
        await bank.GetAsync("balances?prefix=my:ada&period=2026-01-30").Is(200, "balances.*.closing=0");
        await bank.GetAsync("accounts/my:cash/entries?period=2026-01-31").Is(200, "opening=0", "debits=1");
        Assert.Equal("my:1", await bank.FindAsync("period=2026-01-31"));
        Assert.StartsWith("2026-01-31,my:1,", (await bank.CsvAsync("journal?period=2026-01"))[1], StringComparison.Ordinal);
        Assert.EndsWith($",{Midnight},2026-01-31,", (await bank.CsvAsync("transactions"))[^1], StringComparison.Ordinal);
        Assert.EndsWith($",{Midnight},2026-01-31", (await bank.CsvAsync("accounts/my:cash/entries"))[^1], StringComparison.Ordinal);
        await bank.PutAsync("closed", """{"before": "2026-02"}""").Is(200, "closedBefore=2026-01-31T23:00:00.000000Z");
    });

    [ContractFact]
    public Task Balances_of_a_period_have_opening_turnover_and_closing() => RunAsync(async bank =>
    {
        await SellAsync(bank);
        foreach (var dates in (string[])["period=2025-11", "effectiveFrom=2025-11&effectiveBefore=2025-12", "period=2025-Q4"])
        {
            await bank.GetAsync("balances?prefix=my:sales:&" + dates).Is(200, """
                balances=[{"group":"","asset":"USD/2","accounts":2,"debits":"300","credits":"2000","balance":"1700",
                "opening":"1000","closing":"2700"}]
                """.ReplaceLineEndings(""));
        }

        Assert.Equal(
            [
                "group,asset,accounts,debits,credits,balance,opening,closing", "my:sales:a,USD/2,1,0.00,0.00,0.00,10.00,10.00",
                "my:sales:b,USD/2,1,3.00,20.00,17.00,0.00,17.00",
            ],
            await bank.CsvAsync("balances?prefix=my:s&group=account&effectiveFrom=2025-Q4&effectiveBefore=2026"));
        Assert.Equal(
            ["my:cash,USD/2,1,20.00,3.00,-17.00,-10.00,-27.00"],
            (await bank.CsvAsync("balances?prefix=my:c&group=account&period=2025-Q4"))[1..]);

        // A period need not be over, nor have begun.
        Assert.Equal(
            ["my,USD/2,3,0.00,0.00,0.00,-27.00,-27.00", "my:sales:,USD/2,2,0.00,0.00,0.00,27.00,27.00"],
            (await bank.CsvAsync("balances?period=2200&under=my:sales:&group=1"))[1..]);
    });

    [ContractFact]
    public Task Every_page_of_a_statement_has_the_totals_of_its_period() => RunAsync(async bank =>
    {
        const string November = "accounts/my:cash/entries?period=2025-11";
        string[] totals = ["opening=1000", "debits=2000", "credits=300", "closing=2700"];
        await SellAsync(bank);
        var quiet = await bank.CsvAsync("accounts/my:sales:a/entries?period=2025-10");
        Assert.EndsWith(",balance,effectiveAt,effectiveDay,opening,debits,credits,closing", quiet[0], StringComparison.Ordinal);
        Assert.Equal([",no-postings,,,,USD/2,0.00,0.00,0.00,0.00,10.00,,,10.00,0.00,0.00,10.00"], quiet[1..]);

        var first = await bank.GetAsync(November + "&limit=1").Is(200, totals);
        await bank.PayAsync("my:late", 1, Dated("2025-01")).Is(201);
        await bank.GetAsync($"{November}&limit=1&cursor={first["next"]}").Is(200, totals);

        var table = await bank.CsvAsync(November);
        Assert.All(table[1..], line => Assert.EndsWith(",10.01,20.00,3.00,27.01", line, StringComparison.Ordinal));
        Assert.DoesNotContain("opening", (await bank.GetAsync("accounts/my:cash/entries?order=effective")).Text, StringComparison.Ordinal);
    });

    [ContractFact]
    public Task The_journal_has_two_lines_for_each_posted_transfer() => RunAsync(async bank =>
    {
        await SellAsync(bank);
        await OrderAsync(bank, Pending + """, "reference": "=1+1", "metadata": {"memo": "a, \"b\"", "n": "7"}""");
        await bank.PostAsync(Order + "/post", $$"""{"amounts": ["40", "0"], {{Dated("2025-11-02")}}}""").Is(201);

        Assert.Equal(
            """
            date,transaction,account,debit,credit,currency,reference,text
            2025-11-01,my:2,my:cash,20.00,0.00,USD,,
            2025-11-01,my:2,my:sales:b,0.00,20.00,USD,,
            2025-11-02,my:order,my:cash,0.40,0.00,USD,"'=1+1","memo=a, ""b"", n=7"
            2025-11-02,my:order,my:ada,0.00,0.40,USD,"'=1+1","memo=a, ""b"", n=7"
            2025-11-30,my:3,my:sales:b,3.00,0.00,USD,,
            2025-11-30,my:3,my:cash,0.00,3.00,USD,,
            """.ReplaceLineEndings("\n").Split('\n'),
            await bank.CsvAsync("journal?effectiveFrom=2025-11&effectiveBefore=2025-12"));
        var first = await bank.GetAsync("journal?period=2025-11&limit=1").Is(200, """
            lines.0={"date":"2025-11-01","effectiveAt":"2025-11-01T00:00:00.000000Z","transaction":"my:2","account":"my:cash",
            "debit":"2000","credit":"0","currency":"USD","asset":"USD/2","reference":"","text":""}
            """.ReplaceLineEndings(""));
        Assert.Equal(1 + 4, (await bank.CsvAsync("journal?period=2025-11&cursor=" + first["next"])).Length);
        await bank.GetAsync("journal?period=2025&cursor=" + first["next"]).IsMalformed("query.cursor");

        await MarkAsync(bank, "my:order", """{"memo": null, "n": "8"}""").Is(200);
        await bank.GetAsync("journal?period=2025-11-02").Is(200, "lines.0.text=n=8");
        await bank.DeleteAsync(Order + "/metadata").Is(200);
        await bank.GetAsync("journal?period=2025-11-02").Is(200, "lines.0.text=");
        await bank.GetAsync("/v1/ledgers/nobody/journal").Refuses("404 ledger-not-found");
    });

    [ContractFact]
    public Task A_history_adds_up_the_days_of_the_ledger() => AddUpAsync("day", "yyyy-MM-dd", "America/Sao_Paulo");

    [ContractFact]
    public Task A_history_adds_up_days_that_begin_before_those_of_UTC() => AddUpAsync("day", "yyyy-MM-dd", "Europe/Prague");

    [ContractFact]
    public Task A_history_adds_up_the_months_of_the_ledger() => AddUpAsync("month", "yyyy-MM", "Pacific/Auckland");

    [ContractFact]
    public Task Dates_cut_a_step_of_a_history_and_a_reservation_makes_none() => RunAsync(async bank =>
    {
        const string History = "accounts/my:cash/history";
        await bank.PayAsync("my:a", 100, Dated("2025-10-01")).Is(201);
        await bank.PayAsync("my:b", 20, Dated("2025-10-20")).Is(201);
        await bank.PayAsync("my:c", 3, Dated("2025-11-02"), "my:ada", "my:cash").Is(201);
        await bank.PayAsync("my:d", 4000, Dated("2025-11-30")).Is(201);
        await bank.PayAsync("my:e", 5, Pending).Is(201);

        await bank.GetAsync(History).Is(200, "balances.*.period=2025-11-30 2025-11-02 2025-10-20 2025-10-01");
        await bank.GetAsync(History + "?period=2025-10").Is(200, "balances.*.balance=120 100");
        Assert.Equal(
            ["period,asset,debits,credits,balance", "2025-11,USD/2,0.00,0.03,1.17", "2025-10,USD/2,0.20,0.00,1.20"],
            await bank.CsvAsync(History + "?by=month&effectiveFrom=2025-10-15&effectiveBefore=2025-11-15"));
        await bank.GetAsync("accounts/my:nobody/history").Refuses("404 account-not-found");

        await bank.PayAsync("my:now", 1).Is(201);
        await bank.GetAsync(History).Is(200, "balances.0.debits=1", "balances.0.balance=4118");
    });

    private static async Task RefundOnlyFromAsync(Bank bank, string dayBefore, string sameDay)
    {
        const string Early = "422 effective-before-original";
        await bank.PostAsync(Reverse, Part(dayBefore)).Refuses(Early);
        await bank.PostAsync(Reverse, Part(sameDay)).Is(201);
        await bank.PostAsync(Reverse, Part(sameDay)).Is(200);

        await bank.PostAsync(Reverse, """{"id": "my:rest", "pending": {}}""").Is(201);
        await bank.PostAsync("transactions/my:rest/post", $"{{{Dated(dayBefore)}}}").Refuses(Early);
        await bank.PostAsync("transactions/my:rest/post", $"{{{Dated(sameDay)}}}").Is(201);
        await bank.PostAsync("transactions/my:rest/post", $"{{{Dated(sameDay)}}}").Is(200);

        static string Part(string date) => $$"""{"id": "my:part", "amounts": ["1", "1"], {{Dated(date)}}}""";
    }

    /// <summary>A sale in the last second of September, and a sale and a refund at the two ends of November.</summary>
    private static async Task SellAsync(Bank bank)
    {
        await bank.PostAsync("accounts", """[{"id": "my:sales:a", "asset": "USD/2"}, {"id": "my:sales:b", "asset": "USD/2"}]""").Is(201);
        await bank.PayAsync("my:1", 1_000, Dated("2025-09-30T23:59:59Z"), credit: "my:sales:a").Is(201);
        await bank.PayAsync("my:2", 2_000, Dated("2025-11"), credit: "my:sales:b").Is(201);
        await bank.PayAsync("my:3", 300, Dated("2025-11-30T23:59:59Z"), "my:sales:b", "my:cash").Is(201);
    }

    private Task AddUpAsync(string by, string format, string zone, [CallerMemberName] string name = "") =>
        RunAsync(Feature.TimeZones, $"\"timeZone\": \"{zone}\"", bank => AddUpAsync(bank, by, format, zone), name);

    private static async Task AddUpAsync(Bank bank, string by, string format, string zone)
    {
        var random = new Random(by.Length);
        var postings = Enumerable.Range(0, 120).Select(i => (
            At: DateTimeOffset.UnixEpoch.AddYears(i % 3 * 24).AddDays(290).AddMinutes(30 * random.Next(48 * 60)),
            Amount: random.Next(1, 900), IsIn: random.Next(2) == 0)).ToArray();
        await bank.PatchAsync(Ada, """{"overdraft": "unlimited"}""").Is(200);
        var payments = postings.Select((posting, i) => posting.IsIn
            ? Payment($"my:{i}", posting.Amount, Dated($"{posting.At:s}Z"))
            : Payment($"my:{i}", posting.Amount, Dated($"{posting.At:s}Z"), "my:ada", "my:cash"));
        await bank.SubmitAsync($"[{string.Join(',', payments)}]").Is(201);

        var balance = 0;
        var expected = postings
            .GroupBy(posting => NodaTime.Instant.FromDateTimeOffset(posting.At).InZone(NodaTime.DateTimeZoneProviders.Tzdb[zone])
                .ToDateTimeOffset().ToString(format, CultureInfo.InvariantCulture))
            .OrderBy(step => step.Key, StringComparer.Ordinal)
            .Select(step => (step.Key, In: step.Where(p => p.IsIn).Sum(p => p.Amount), Out: step.Where(p => !p.IsIn).Sum(p => p.Amount)))
            .Select(step => (step.Key, step.In, step.Out, After: balance += step.In - step.Out))
            .Select(step => $$"""{"period":"{{step.Key}}","debits":"{{step.In}}","credits":"{{step.Out}}","balance":"{{step.After}}"}""")
            .Reverse();

        var (found, cursor) = (new List<string>(), "");
        while (cursor != "&cursor=null")
        {
            var page = await bank.GetAsync($"accounts/my:cash/history?by={by}&limit=7{cursor}").Is(200);
            found.AddRange(page.At("balances.*"));
            cursor = "&cursor=" + page["next"];

            // Later pages show the ledger as it was at the first page.
            await bank.PayAsync($"my:late-{found.Count}", 1, Dated("1970-02")).Is(201);
        }

        Assert.Equal(expected, found);
    }
}
