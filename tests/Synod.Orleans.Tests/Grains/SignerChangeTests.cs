using Microsoft.Extensions.DependencyInjection;
using Synod.Engine.Hosts;
using Synod.Engine.Ledgers;
using Synod.Engine.Ports;
using Synod.Ledger;
using Synod.Proofs;
using Synod.Runtime;
using Synod.Storage.Memory;
using static Synod.Grains.Tests.LedgerCluster;

namespace Synod.Grains.Tests;

[Trait("Tier", "Thorough")]
public class SignerChangeTests
{
    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_cluster_changes_its_key_under_load_and_keeps_it_when_a_leader_is_killed()
    {
        await using var disks = new Disks();
        using var next = new TestSigner();
        await using var cluster = await StartAsync(disks, probesFast: true);
        await cluster.OpenBankAsync(shards: 2);
        var ledgers = cluster.Silos[0].ServiceProvider.GetRequiredService<ILedgerService>();
        var trusted = string.Concat((await ledgers.RunAsync(Bank, new ListVerifierKeys(), default)).Select(key => key + "\n"));
        await PayAsync("before");
        var paying = Task.WhenAll(Enumerable.Range(0, 50).Select(i => PayAsync($"t{i}")));
        disks.Signer.Keys = new SigningKeys(next, [new SigningKey(disks.Signer.PublicKey, disks.Signer)]);
        await paying;
        await PayAsync("changed");

        await cluster.KillAsync(cluster.LeaderOfBank()!);
        await PayAsync("after");

        ledgers = cluster.Silos[0].ServiceProvider.GetRequiredService<ILedgerService>();
        var keys = TrustedKeys.Parse(trusted + string.Concat(await ledgers.RunAsync(Bank, new ListKeyChanges(), default)));
        Assert.Equal(4, keys.Count);
        Assert.Equal(keys.ToHashSet(), TrustedKeys.Parse(await cluster.Ledger.KeyHistoryAsync(default)).ToHashSet());
        foreach (var id in (string[])["before", "changed", "after"])
        {
            var receipt = await cluster.Ledger.FindReceiptAsync(TransactionId.Parse(id), ReceiptOf.Latest, default);
            var signer = LedgerReceipt.Verify(receipt!, keys).Subject.Proof.Key;
            Assert.Equal(id == "before", signer.PublicKey.Span.SequenceEqual(disks.Signer.PublicKey.Span));
        }

        async Task PayAsync(string id)
        {
            // The leader was killed, so a payment may get no answer. The client repeats it.
            while (Assert.Single(await cluster.Ledger.SubmitAsync([Pay(id, "world", "a", 1)], default)) is not CommandResult.Done)
            {
            }
        }
    }
}
