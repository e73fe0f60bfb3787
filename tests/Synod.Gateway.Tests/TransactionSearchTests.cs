namespace Synod.Gateway.Tests;

/// <summary>Transactions in a list by their ids, and by a part of their texts.</summary>
public sealed class TransactionSearchTests
{
    private const string Transactions = "/v1/ledgers/bank/transactions";

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public async Task Ids_and_parts_of_texts_find_their_transactions(int shards)
    {
        var (ledgers, host) = await RealLedgers.StartWithBankAsync(shards);
        await using var disposed = ledgers;
        await using var stopped = host;
        await PayAsync("rent-1", """ "reference":"Miete März","effectiveAt":"2025-03-01" """);
        await PayAsync("order/7", """ "metadata":{"memo":"Flowers for Ada"},"effectiveAt":"2025-01-01" """);
        await PayAsync("ADA-3", """ "pending":{} """);

        Assert.Equal("ADA-3 rent-1", await FoundAsync("id=rent-1&id=nothing&id=ADA-3&id=rent-1"));
        Assert.Equal("", await FoundAsync("id=rent"));
        Assert.Equal("rent-1 order/7", await FoundAsync("id=order/7&id=rent-1&id=ADA-3&order=effective"));
        Assert.Equal("ADA-3", await FoundAsync("id=rent-1&id=ADA-3&status=pending"));
        Assert.Equal("ADA-3 order/7", await FoundAsync("search=ada"));
        Assert.Equal("rent-1", await FoundAsync("search=M%C3%84RZ"));
        Assert.Equal("", await FoundAsync("search=memo"));

        (await host.Client.DeleteAsync(Transactions + "/order%2F7/metadata")).EnsureSuccessStatusCode();
        Assert.Equal("ADA-3", await FoundAsync("search=ada"));

        async Task PayAsync(string id, string fields) => (await host.PostAsync(Transactions, $$"""
            {"id":"{{id}}","transfers":[{"debit":"cash","credit":"customers:42","amount":"5"}],{{fields}}}
            """)).EnsureSuccessStatusCode();

        // A page has one transaction, so that the cursors are used too.
        async Task<string> FoundAsync(string query)
        {
            var (found, cursor) = (new List<string>(), (string?)"");
            while (cursor is not null)
            {
                var page = await (await host.Client.GetAsync($"{Transactions}?{query}&limit=1{cursor}")).JsonAsync();
                found.AddRange(page.GetProperty("transactions").EnumerateArray().Select(one => one.GetProperty("id").GetString()!));
                cursor = page.GetProperty("next").GetString() is { } next ? "&cursor=" + next : null;
            }

            return string.Join(' ', found);
        }
    }

    [Fact]
    public async Task Too_many_ids_and_too_long_a_search_are_refused()
    {
        await using var host = await GatewayHost.StartAsync();
        await host.OpenBankAsync();
        Assert.Equal(["query.id"], await ErrorsAsync(string.Join('&', Enumerable.Repeat("id=a", 101))));
        Assert.Equal(["query.id"], await ErrorsAsync("id=a%20b"));
        Assert.Equal(["query.search"], await ErrorsAsync("search=" + new string('a', 257)));

        async Task<string[]> ErrorsAsync(string query) => await (await host.Client.GetAsync($"{Transactions}?{query}")).MalformedAsync();
    }
}
