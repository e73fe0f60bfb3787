using Synod.Proofs;

namespace Synod.Gateway.Tests;

/// <summary>A server gives the same proof the same text. The scenarios compare only what is proved.</summary>
public sealed class SameProofTests
{
    private const string Ada = "/v1/ledgers/bank/accounts/customers:42";
    private const string Transactions = "/v1/ledgers/bank/transactions";

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public async Task A_statement_ends_with_the_proof_of_its_balance_and_an_erasure_changes_no_receipt(int shards)
    {
        var (ledgers, host) = await RealLedgers.StartWithBankAsync(shards);
        await using var disposed = ledgers;
        await using var stopped = host;
        (await host.PostAsync(Transactions, """
            {"id": "t", "metadata": {"state": "open"}, "transfers": [{"debit": "cash", "credit": "customers:42", "amount": "1"}]}
            """)).EnsureSuccessStatusCode();

        var proof = await host.Client.GetStringAsync(Ada + "/proof");
        Assert.Equal(proof, await host.Client.GetStringAsync(Ada + "/proof"));
        Assert.EndsWith(proof, await host.Client.GetStringAsync(Ada + "/statement"), StringComparison.Ordinal);
        Assert.Equal(proof, await host.Client.GetStringAsync($"{Ada}/statement?from={Receipt.Parse(proof).Index}"));

        (await host.PatchAsync(Transactions + "/t", """{"metadata": {"state": "paid"}}""")).EnsureSuccessStatusCode();
        var receipt = await host.Client.GetStringAsync(Transactions + "/t/receipt?of=metadata");
        (await host.Client.DeleteAsync(Transactions + "/t/metadata")).EnsureSuccessStatusCode();
        Assert.Equal(receipt, await host.Client.GetStringAsync(Transactions + "/t/receipt?of=metadata"));
    }
}
