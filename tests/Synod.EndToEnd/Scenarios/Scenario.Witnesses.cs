using Synod.Ledger;
using Synod.Proofs;
using Synod.Storage.Contract;

namespace Synod.Scenarios;

// docs/operate/witnesses.md.
public partial class Scenario
{
    [ContractFact]
    public Task Receipts_proofs_and_statements_are_witnessed_once_the_policy_lists_the_ledger() => RunAsync(Feature.Witnesses, async bank =>
    {
        const string Receipt = "transactions/my:1/receipt";
        const string January = Ada + "/proof/2026-01";
        const string Witnessed = "?witnessed=true";
        await bank.PayAsync("my:1", 100).Is(201);
        await bank.GetAsync(Receipt + "?witnessed=yes").IsMalformed("query.witnessed");
        await bank.GetAsync(Receipt + Witnessed).IsMalformed("query.witnessed");
        var (logs, keys, ordinary) = (await bank.TextAsync("key/logs"), await KeysAsync(bank), await bank.TextAsync(Receipt));

        // All entries come first, so that one round covers them.
        await bank.PutAsync("closed", """{"before": "2026-02"}""").Is(200);
        await bank.PutAsync(January).Is(201);
        await bank.GetAsync(Ada + "/proof").Is(200);
        await using var witness = await TestWitness.StartAsync();
        var policy = witness.WritePolicy(setting.Policy, logs);
        var receipt = await Eventually.ReadAsync(
            () => bank.GetAsync(Receipt + Witnessed), answer => answer.Status != 400 && answer.Problem != "503 not-witnessed").Is(200);

        Assert.Equal(bank.Shards, policy.Origins.Count);
        Assert.Equal(LedgerReceipt.Verify(ordinary, keys).Subject.Entry, LedgerReceipt.Verify(receipt.Text, keys, policy).Subject.Entry);
        Assert.Single(LedgerStatement.Verify(await bank.TextAsync(Ada + "/statement" + Witnessed), keys, policy).Postings);
        Assert.Equal(1, (await VerifyFilesAsync(bank, Files + Witnessed, policy)).Statement.Postings);
        ReceiptVerifier.VerifyBundle((await bank.PutAsync(January + Witnessed).Is(200)).Text, keys, policy);
        foreach (var path in new[] { Ada + "/receipt", Ada + "/proof", January })
        {
            ReceiptVerifier.VerifyBundle(await bank.TextAsync(path + Witnessed), keys, policy);
        }

        // A ledger that has slept signs a checkpoint again, as after a restart.
        var again = await bank.TextAsync(Receipt + "?witnessed=false");
        Assert.Equal(LedgerReceipt.Verify(ordinary, keys).Subject.Entry, LedgerReceipt.Verify(again, keys).Subject.Entry);
        Assert.Equal(setting.LedgersSleep ? again : ordinary, again);
        await bank.GetAsync("transactions/my:none/receipt" + Witnessed).Refuses("404 transaction-not-found");
        TestWitness.WriteEmptyPolicy(setting.Policy);
    });
}
