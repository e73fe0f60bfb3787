using Synod.Ledger;
using Synod.Proofs;
using Synod.Runtime;

namespace Synod.Orleans.Tests;

[Trait("Tier", "Long")]
public sealed class WitnessTests
{
    [Fact]
    public async Task Grains_get_witnessed_receipts_from_each_leader()
    {
        using var scratch = new Scratch();
        await using var witness = await TestWitness.StartAsync();
        await using var plain = await TheirSilo.StartAsync(null, _ => { });
        WitnessPolicy policy;
        await using (var first = await TheirSilo.WithLedgerAsync(scratch.Data, plain))
        {
            await Bank.OpenAsync(first.Grains, shards: 2);
            await Assert.ThrowsAsync<InvalidOperationException>(() => PayAsync(first, "t-0"));
            policy = witness.WritePolicy(scratch["policy"], await Bank.Of(first.Grains).LogKeysAsync(default));
        }

        foreach (var id in new[] { "t-1", "t-2" })
        {
            await using var next = await TheirSilo.WithLedgerAsync(
                scratch.Data, plain, silo => silo.AddSynodLedger(ledger => ledger.Witnesses = scratch["policy"]));
            var keys = TrustedKeys.Parse(await Bank.Of(next.Grains).KeyHistoryAsync(default));
            Assert.Single(LedgerReceipt.Verify((await PayAsync(next, id))!, keys, policy).Subject.Proof.Witnesses);
        }
    }

    private static async Task<string?> PayAsync(TheirSilo silo, string id)
    {
        await Bank.SubmitAsync(silo.Grains, Bank.Pay(id));
        return await Bank.Of(silo.Grains).FindWitnessedReceiptAsync(TransactionId.Parse(id), ReceiptOf.Latest, default);
    }
}
