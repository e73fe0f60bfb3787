using System.Globalization;

namespace Synod.Gateway.Tests;

/// <summary>docs/api.md, "A balance over time".</summary>
public sealed class HistoryTests
{
    private const string Shop = "/v1/ledgers/shop";

    [Theory]
    [InlineData(1, "day", "Europe/Prague")]
    [InlineData(4, "day", "America/Sao_Paulo")]
    [InlineData(1, "month", "Pacific/Auckland")]
    public async Task The_pages_are_the_postings_added_up_in_the_days_of_the_ledger(int shards, string by, string zone)
    {
        var (ledgers, host) = await RealLedgers.StartWithBankAsync(1);
        await using var disposed = ledgers;
        await using var stopped = host;
        await OpenShopAsync(host, shards, zone);
        var random = new Random(shards);
        var postings = Enumerable.Range(0, 120).Select(i => (
            At: DateTimeOffset.UnixEpoch.AddYears(i % 3 * 24).AddDays(290).AddMinutes(30 * random.Next(48 * 60)),
            Amount: random.Next(1, 900), IsIn: random.Next(2) == 0)).ToArray();
        await PayAsync(host, postings.Select((posting, i) => Transfer($"t-{i}", posting.IsIn, posting.Amount, $"{posting.At:s}Z")));

        var balance = 0;
        var expected = postings
            .GroupBy(posting => TimeZoneInfo.ConvertTimeBySystemTimeZoneId(posting.At, zone)
                .ToString(by == "day" ? "yyyy-MM-dd" : "yyyy-MM", CultureInfo.InvariantCulture))
            .OrderBy(step => step.Key, StringComparer.Ordinal)
            .Select(step => (step.Key, In: step.Where(p => p.IsIn).Sum(p => p.Amount), Out: step.Where(p => !p.IsIn).Sum(p => p.Amount)))
            .Select(step => $"{step.Key} {step.In} {step.Out} {balance += step.In - step.Out}").Reverse().ToArray();

        var (found, cursor) = (new List<string>(), (string?)"");
        while (cursor is not null)
        {
            var page = await (await host.Client.GetAsync($"{Shop}/accounts/cash/history?by={by}&limit=7{cursor}")).JsonAsync();
            found.AddRange(page.GetProperty("balances").EnumerateArray()
                .Select(step => string.Join(' ', step.EnumerateObject().Select(field => field.Value))));
            cursor = page.GetProperty("next").GetString() is { } next ? "&cursor=" + next : null;

            // Later pages are of the moment of the first.
            await PayAsync(host, [Transfer($"late-{found.Count}", true, 1, "1970-02")]);
        }

        Assert.Equal(expected, found);
    }

    [Fact]
    public async Task Dates_cut_a_step_and_a_reservation_makes_none()
    {
        var (ledgers, host) = await RealLedgers.StartWithBankAsync(1);
        await using var disposed = ledgers;
        await using var stopped = host;
        await OpenShopAsync(host, 1, "UTC");
        await PayAsync(host, [
            Transfer("a", true, 100, "2025-10-01"), Transfer("b", true, 20, "2025-10-20"), Transfer("c", false, 3, "2025-11-02"),
            Transfer("d", true, 4000, "2025-11-30"),
            """{"id":"e","pending":{},"transfers":[{"debit":"cash","credit":"sales","amount":"5"}]}"""]);
        const string History = Shop + "/accounts/cash/history";

        Assert.Equal(4, (await (await host.Client.GetAsync(History)).JsonAsync()).GetProperty("balances").GetArrayLength());
        using var request = new HttpRequestMessage(
            HttpMethod.Get, History + "?by=month&effectiveFrom=2025-10-15&effectiveBefore=2025-11-15");
        request.Headers.Add("Accept", "text/csv");
        Assert.Equal(
            "period,asset,debits,credits,balance\n2025-11,EUR/2,0.00,0.03,1.17\n2025-10,EUR/2,0.20,0.00,1.20\n",
            (await (await host.Client.SendAsync(request)).TextAsync()).ReplaceLineEndings("\n"));
        Assert.Equal(["query.cursor", "query.by"], await (await host.Client.GetAsync(History + "?by=week&cursor=AAAA")).MalformedAsync());
        await (await host.Client.GetAsync(Shop + "/accounts/nobody/history")).ProblemAsync(404, "account-not-found");

        await PayAsync(host, ["""{"id":"now","transfers":[{"debit":"cash","credit":"sales","amount":"1"}]}"""]);
        var newest = (await (await host.Client.GetAsync(History)).JsonAsync()).GetProperty("balances")[0];
        Assert.Equal(("1", "4118"), (newest.GetProperty("debits").GetString(), newest.GetProperty("balance").GetString()));
    }

    private static async Task OpenShopAsync(GatewayHost host, int shards, string zone)
    {
        (await host.PutAsync(Shop, $$"""{"shards":{{shards}},"timeZone":"{{zone}}"}""")).EnsureSuccessStatusCode();
        (await host.PostAsync(Shop + "/accounts", """
            [{"id":"cash","asset":"EUR/2","normalSide":"debit","overdraft":"unlimited"},
             {"id":"sales","asset":"EUR/2","overdraft":"unlimited"}]
            """)).EnsureSuccessStatusCode();
    }

    private static async Task PayAsync(GatewayHost host, IEnumerable<string> transactions) =>
        Assert.Equal(201, (int)(await host.PostAsync(Shop + "/transactions", $"[{string.Join(',', transactions)}]")).StatusCode);

    private static string Transfer(string id, bool isIn, int amount, string date) => $$"""
        {"id":"{{id}}","effectiveAt":"{{date}}",
         "transfers":[{"debit":"{{(isIn ? "cash" : "sales")}}","credit":"{{(isIn ? "sales" : "cash")}}","amount":"{{amount}}"}]}
        """;
}
