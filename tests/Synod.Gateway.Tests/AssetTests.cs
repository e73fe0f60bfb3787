using System.Text.Json;

namespace Synod.Gateway.Tests;

/// <summary>An amount can be written without a second request: transactions, lists and events name the asset of each transfer.</summary>
public sealed class AssetTests
{
    private const string Bank = "/v1/ledgers/bank";

    [Theory]
    [InlineData(1)]
    [InlineData(16)]
    public async Task Every_answer_names_the_asset_of_each_transfer(int shards)
    {
        var (ledgers, host) = await RealLedgers.StartWithBankAsync(shards);
        await using var disposed = ledgers;
        await using var stopped = host;
        (await host.PostAsync(Bank + "/accounts", """
            [{"id":"yen:1","asset":"JPY/0","overdraft":"unlimited"},{"id":"yen:2","asset":"JPY/0"}]
            """)).EnsureSuccessStatusCode();
        const string Transfers = """
            [{"debit":"cash","credit":"customers:42","amount":"9"},{"debit":"yen:1","credit":"yen:2","amount":"7"}]
            """;

        HttpResponseMessage[] answers =
        [
            await host.PostAsync(Bank + "/transactions", $$"""{"id":"paid","transfers":{{Transfers}}}"""),
            await host.PostAsync(Bank + "/transactions", $$"""{"id":"order","pending":{},"transfers":{{Transfers}}}"""),
            await host.PostAsync(Bank + "/transactions/order/post", """{"id":"part","amounts":["1","1"]}"""),
            await host.PostAsync(Bank + "/transactions/order/void"),
            await host.PostAsync(Bank + "/transactions/paid/reverse", """{"id":"back"}"""),
            await host.Client.GetAsync(Bank + "/transactions/part"),
        ];
        var listed = (await (await host.Client.GetAsync(Bank + "/transactions")).JsonAsync()).GetProperty("transactions").EnumerateArray();
        var events = (await (await host.Client.GetAsync(Bank + "/events?kind=posted&kind=reserved&kind=pending-voided")).JsonAsync())
            .GetProperty("events").EnumerateArray().Select(happened => happened.GetProperty("data").GetProperty("transaction"));
        JsonElement[] all = [.. await Task.WhenAll(answers.Select(answer => answer.JsonAsync())), .. listed, .. events];

        Assert.Equal(Enumerable.Repeat("""["USD/2","JPY/0"]""", 6 + 4 + 5), all.Select(one => one.GetProperty("assets").GetRawText()));
    }
}
