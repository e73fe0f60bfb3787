using System.Text.Json;

namespace Synod.Gateway.Tests;

/// <summary>Cursors that clients have kept.</summary>
public class CursorTests
{
    // Version fc46dc2 wrote these cursors. They do not record the moment of their list.
    [Theory]
    [InlineData("accounts?prefix=&limit=1&cursor=kYcuWGNhc2g", "accounts", "id", "customers:42 customers:43")]
    [InlineData("accounts/customers:42/entries?limit=1&cursor=6", "entries", "transaction", "t-2 t-1")]
    [InlineData("accounts/customers:42/entries?order=asc&limit=1&cursor=1tiVYAAAAAAAAAAG", "entries", "transaction", "t-3")]
    [InlineData("accounts/customers:42/entries?order=effective&limit=1&cursor=Ivj7vgAAAAAAAAAG", "entries", "transaction", "t-2 t-1")]
    [InlineData("transactions?limit=1&cursor=AnitSAAf________AAAAAAAAAAAAAAAH", "transactions", "id", "t-3 t-2 t-1")]
    public async Task Those_of_an_older_version_go_on_where_they_stopped(string first, string list, string name, string expected)
    {
        var (ledgers, host) = await RealLedgers.StartWithBankAsync(1);
        await using var disposed = ledgers;
        await using var stopped = host;
        foreach (var id in new[] { "t-1", "t-2", "t-3" })
        {
            var payment = $$"""{"id": "{{id}}", "transfers": [{"debit": "cash", "credit": "customers:42", "amount": "1"}]}""";
            (await host.PostAsync("/v1/ledgers/bank/transactions", payment)).EnsureSuccessStatusCode();
        }

        var read = new List<string?>();
        for (var address = "/v1/ledgers/bank/" + first; ;)
        {
            var page = await (await host.Client.GetAsync(address)).JsonAsync();
            read.AddRange(page.GetProperty(list).EnumerateArray().Select(item => item.GetProperty(name).GetString()));
            if (page.GetProperty("next") is not { ValueKind: JsonValueKind.String } next)
            {
                break;
            }

            address = address[..(address.LastIndexOf('=') + 1)] + next.GetString();
        }

        Assert.Equal(expected, string.Join(' ', read));
    }
}
