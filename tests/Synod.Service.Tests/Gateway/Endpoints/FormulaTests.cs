using System.Globalization;

namespace Synod.Gateway.Tests;

/// <summary>docs/reference/api/transactions.md: formulas, in a ledger of one shard and in one of four.</summary>
public class FormulaTests
{
    private const string Transactions = "/v1/ledgers/bank/transactions";

    // The example of the essay: from a score of 2, one client adds 10 and one multiplies by 5.
    [Theory]
    [Trait("Tier", "Thorough")]
    [InlineData(1)]
    [InlineData(4)]
    public async Task Two_clients_at_once_come_to_60_or_20_and_the_chain_says_who_was_first(int shards)
    {
        var times = Effort.Of(100, 1_000);
        var (ledgers, host) = await RealLedgers.StartWithBankAsync(shards);
        await using var disposed = ledgers;
        await using var stopped = host;
        var scores = Enumerable.Range(0, times).Select(i => string.Create(CultureInfo.InvariantCulture, $"score:{i}")).ToArray();
        (await host.PostLinesAsync("/v1/ledgers/bank/accounts", string.Join('\n', scores.Select(
            score => $$"""{"id": "{{score}}", "asset": "USD/2"}""")))).EnsureSuccessStatusCode();
        (await host.PostLinesAsync(Transactions, string.Join('\n', scores.Select(score => Payment("begin:" + score, score, "\"2\"")))))
            .EnsureSuccessStatusCode();

        var results = new (string? Balance, string? Amount)[times];
        await Parallel.ForAsync(0, times, new ParallelOptions { MaxDegreeOfParallelism = 50 }, async (i, cancel) =>
        {
            var add = host.PostAsync(Transactions, Payment("add:" + scores[i], scores[i], "\"10\""));
            var formula = $$"""{"share": "4", "of": "{{scores[i]}}"}""";
            var multiply = host.PostAsync(Transactions, Payment("multiply:" + scores[i], scores[i], formula));
            (await add).EnsureSuccessStatusCode();
            var transfers = (await (await multiply).JsonAsync()).GetProperty("transfers");
            var account = await (await host.Client.GetAsync("/v1/ledgers/bank/accounts/" + scores[i], cancel)).JsonAsync();
            results[i] = (account.GetProperty("balance").GetString(), transfers[0].GetProperty("amount").GetString());
        });

        Assert.All(results, result => Assert.True(result is ("60", "48") or ("20", "8"), $"{result}"));
    }

    private static string Payment(string id, string credit, string amount) =>
        $$"""{"id": "{{id}}", "transfers": [{"debit": "cash", "credit": "{{credit}}", "amount": {{amount}}}]}""";
}
