using System.Net;

namespace Synod.Gateway.Tests;

/// <summary>docs/reference/api/accounts.md, lists.</summary>
public class AccountListTests(QuietHost quiet) : IClassFixture<QuietHost>
{
    private const string Accounts = "/v1/ledgers/bank/accounts";

    [Fact]
    public async Task Accounts_are_listed_without_what_only_their_own_page_has()
    {
        await using var host = await GatewayHost.StartAsync();
        await host.OpenBankAsync();
        var response = await host.Client.GetAsync(Accounts + "?prefix=cash");
        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        Assert.Equal(
            """
            {"accounts":[{"id":"cash","asset":"USD/2","normalSide":"debit","overdraft":"unlimited","status":"open",
            "debitsPosted":"0","creditsPosted":"0","debitsPending":"0","creditsPending":"0","balance":"0",
            "held":{"debits":"0","credits":"0"},"available":"0"}],"next":null}
            """.ReplaceLineEndings(""),
            await response.TextAsync());
    }

    [Fact]
    public async Task Without_a_query_the_first_page_is_listed()
    {
        await using var host = await GatewayHost.StartAsync();
        await host.OpenBankAsync();
        var response = await host.Client.GetAsync(Accounts);
        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        Assert.Equal(await host.Client.GetStringAsync(Accounts + "?prefix="), await response.TextAsync());
    }

    [Fact]
    public async Task A_cursor_is_of_one_ledger_and_one_list()
    {
        await using var host = await GatewayHost.StartAsync();
        await host.OpenBankAsync();
        await host.PutAsync("/v1/ledgers/other");
        var page = await (await host.Client.GetAsync(Accounts + "?limit=1")).JsonAsync();
        var cursor = page.GetProperty("next").GetString()!;

        (await host.Client.GetAsync($"{Accounts}?limit=2&cursor={cursor}")).EnsureSuccessStatusCode();
        foreach (var address in new[]
        {
            $"/v1/ledgers/other/accounts?cursor={cursor}", $"{Accounts}?prefix=c&cursor={cursor}", $"{Accounts}?cursor={cursor[..^1]}",
            $"{Accounts}?cursor=", $"{Accounts}?cursor=7",
        })
        {
            Assert.Equal(["query.cursor"], await (await host.Client.GetAsync(address)).MalformedAsync());
        }
    }

    [Theory]
    [InlineData("?prefix=a%20b", "query.prefix")]
    [InlineData("?asset=USD", "query.asset")]
    [InlineData("?limit=0", "query.limit")]
    [InlineData("?limit=1000000", "query.limit")]
    [InlineData("?prefix=a&prefix=b", "query.prefix")]
    [InlineData("?prefix=a&order=asc", "query")]
    [InlineData("?id=a&prefix=b", "query.id")]
    public async Task Bad_queries_are_refused(string query, string path)
    {
        var host = quiet.Host;
        Assert.Equal([path], await (await host.Client.GetAsync(Accounts + query)).MalformedAsync());
        Assert.Equal(0, host.Ledgers.Calls);
    }
}
