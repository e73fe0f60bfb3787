using System.Net;
using Synod.Engine.Ledgers;
using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Gateway.Tests;

/// <summary>docs/reference/api/accounts.md, sums.</summary>
public class BalanceTests(QuietHost quiet) : IClassFixture<QuietHost>
{
    private const string Balances = "/v1/ledgers/bank/balances";

    [Fact]
    public async Task Accounts_are_added_up_by_the_beginnings_of_their_ids()
    {
        await using var host = await GatewayHost.StartAsync();
        await host.OpenBankAsync();
        await host.PostAsync(
            "/v1/ledgers/bank/transactions", """{"id":"t","transfers":[{"debit":"cash","credit":"customers:42","amount":"25"}]}""");

        var response = await host.Client.GetAsync(Balances + "?group=1");
        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        Assert.Equal(
            """
            {"balances":[{"group":"cash","asset":"USD/2","accounts":1,"debits":"25","credits":"0","balance":"-25"},
            {"group":"customers","asset":"USD/2","accounts":2,"debits":"0","credits":"25","balance":"25"}]}
            """.ReplaceLineEndings(""),
            await response.TextAsync());
        Assert.Contains(
            """{"group":"","asset":"USD/2","accounts":3,"debits":"25","credits":"25","balance":"0"}""",
            await (await host.Client.GetAsync(Balances)).TextAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_question_reaches_the_ledger()
    {
        await using var host = await GatewayHost.StartAsync();
        await host.OpenBankAsync();
        (await host.Client.GetAsync(Balances + "?prefix=customers:&group=2&at=2026-01-31T12:00:00Z")).EnsureSuccessStatusCode();
        Assert.Equal(new SumFilter("customers:", 2, WatchedLedgers.Time(0)) { MostSums = 10_000 }, host.Ledgers.Last<SumAccounts>().Filter);
        await (await host.Client.GetAsync("/v1/ledgers/nobody/balances")).ProblemAsync(404, "ledger-not-found");
    }

    [Fact]
    public async Task More_groups_than_an_answer_has_are_refused()
    {
        await using var host = await GatewayHost.StartAsync();
        await host.PutAsync("/v1/ledgers/bank");
        host.Ledgers.Sums = [.. Enumerable.Range(0, 10_001).Select(i => new AccountSum($"{i}", Asset.Parse("USD/2"), 1, 0, 0))];
        Assert.Equal(["query.group"], await (await host.Client.GetAsync(Balances + "?group=1")).MalformedAsync());
    }

    [Theory]
    [InlineData("?group=0", "query.group")]
    [InlineData("?group=129", "query.group")]
    [InlineData("?group=sellers", "query.group")]
    [InlineData("?prefix=%22", "query.prefix")]
    [InlineData("?at=17", "query.at")]
    [InlineData("?at=2026-02-30T12:00:00Z", "query.at")]
    [InlineData("?asset=USD/2", "query")]
    public async Task Bad_queries_are_refused(string query, string path)
    {
        var host = quiet.Host;
        Assert.Equal([path], await (await host.Client.GetAsync(Balances + query)).MalformedAsync());
        Assert.Equal(0, host.Ledgers.Calls);
    }
}
