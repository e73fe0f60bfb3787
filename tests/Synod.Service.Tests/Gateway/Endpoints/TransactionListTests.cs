using Synod.Engine.Ledgers;
using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Gateway.Tests;

/// <summary>docs/reference/api/transactions.md, lists.</summary>
public class TransactionListTests(QuietHost quiet) : IClassFixture<QuietHost>
{
    private const string Transactions = "/v1/ledgers/bank/transactions";

    [Fact]
    public async Task A_transaction_in_a_list_is_as_it_is_alone_but_for_the_balances()
    {
        await using var host = await StartAsync(payments: 1);
        var list = await (await host.Client.GetAsync(Transactions)).JsonAsync();
        var alone = await (await host.Client.GetAsync(Transactions + "/t-1")).TextAsync();
        Assert.Equal(
            alone[..alone.IndexOf(",\"balances\":", StringComparison.Ordinal)] + "}",
            Assert.Single(list.GetProperty("transactions").EnumerateArray()).GetRawText());
    }

    [Fact]
    public async Task All_that_is_asked_for_reaches_the_ledger()
    {
        await using var host = await StartAsync(payments: 0);
        const string query = "?reference=ORD-4711&metadata.order=%3D7&metadata.a.b=&account=cash&status=voided&asset=USD/2"
            + "&minAmount=1&maxAmount=1&effectiveFrom=2026-01&effectiveBefore=2026-01-31T12:00:00Z";
        (await host.Client.GetAsync(Transactions + query)).EnsureSuccessStatusCode();

        Assert.True(Metadata.TryCreate([new("order", "=7"), new("a.b", "")], out var metadata, out _));
        Assert.Equal(
            new TransactionFilter
            {
                Reference = Reference.Parse("ORD-4711"),
                Metadata = metadata,
                Account = AccountId.Parse("cash"),
                Status = TransactionStatus.Voided,
                Asset = Asset.Parse("USD/2"),
                MinAmount = new Amount(1),
                MaxAmount = new Amount(1),
                Dates = new DateRange(At(1, 0), At(31, 12)),
            },
            host.Ledgers.Last<ListTransactions>().Filter);
    }

    [Fact]
    public async Task The_order_of_dates_can_be_asked_for_without_any()
    {
        await using var host = await StartAsync(payments: 0);
        (await host.Client.GetAsync(Transactions + "?order=effective")).EnsureSuccessStatusCode();
        Assert.Equal(new TransactionFilter { Dates = default(DateRange) }, host.Ledgers.Last<ListTransactions>().Filter);
    }

    [Fact]
    public async Task A_cursor_is_good_for_its_filters()
    {
        await using var host = await StartAsync(payments: 2);
        var page = await (await host.Client.GetAsync(Transactions + "?limit=1&account=cash")).JsonAsync();
        var cursor = "cursor=" + page.GetProperty("next").GetString();

        (await host.Client.GetAsync($"{Transactions}?account=cash&{cursor}")).EnsureSuccessStatusCode();
        Assert.Equal(["query.cursor"], await (await host.Client.GetAsync($"{Transactions}?{cursor}")).MalformedAsync());
        Assert.Equal(["query.cursor"], await (await host.Client.GetAsync($"{Transactions}?account=b&{cursor}")).MalformedAsync());
        Assert.Equal(
            ["query.cursor"], await (await host.Client.GetAsync($"{Transactions}?account=cash&order=effective&{cursor}")).MalformedAsync());
        Assert.Equal(
            ["query.cursor"], await (await host.Client.GetAsync($"/v1/ledgers/bank/accounts?prefix=&{cursor}")).MalformedAsync());
    }

    [Theory]
    [InlineData("?reference=", "query.reference")]
    [InlineData("?reference=a%0Ab", "query.reference")]
    [InlineData("?metadata.=b", "query", "query.metadata")]
    [InlineData("?metadata=b", "query")]
    [InlineData("?account=a%20b", "query.account")]
    [InlineData("?status=open", "query.status")]
    [InlineData("?asset=USD", "query.asset")]
    [InlineData("?minAmount=1.5", "query.minAmount")]
    [InlineData("?minAmount=2&maxAmount=1", "query.minAmount")]
    [InlineData("?sum=2", "query.sum")]
    [InlineData("?effectiveFrom=2026-13", "query.effectiveFrom")]
    [InlineData("?effectiveFrom=2026-02&effectiveBefore=2026-01", "query.effectiveFrom")]
    [InlineData("?effectiveFrom=2026-01&order=desc", "query.order")]
    [InlineData("?order=asc", "query.order")]
    [InlineData("?limit=1000000", "query.limit")]
    [InlineData("?limit=0&colour=red", "query", "query.limit")]
    [InlineData("?cursor=AAAA", "query.cursor")]
    public async Task Bad_queries_are_refused(string query, params string[] paths)
    {
        var host = quiet.Host;
        Assert.Equal(paths, await (await host.Client.GetAsync(Transactions + query)).MalformedAsync());
        Assert.Equal(0, host.Ledgers.Calls);
    }

    private static Timestamp At(int day, int hour) => Timestamp.From(new DateTimeOffset(2026, 1, day, hour, 0, 0, TimeSpan.Zero));

    private static async Task<GatewayHost> StartAsync(int payments)
    {
        var host = await GatewayHost.StartAsync();
        await host.OpenBankAsync();
        for (var i = 1; i <= payments; i++)
        {
            var body = $$$"""{"id":"t-{{{i}}}","transfers":[{"debit":"cash","credit":"customers:42","amount":"7"}],"metadata":{"a":"b"}}""";
            (await host.PostAsync(Transactions, body)).EnsureSuccessStatusCode();
        }

        return host;
    }
}
