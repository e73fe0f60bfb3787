using Synod.Storage.Contract;

namespace Synod.Scenarios;

// docs/operate/tenants.md. The settings have no grace period.
public partial class Scenario
{
    [ContractFact]
    public Task Only_a_forced_purge_drops_a_scheduled_payment() => RunAsync(Feature.Deletion | Feature.Rules, async bank =>
    {
        await bank.PayAsync("my:rent", 7, PostAt("2099-01-01")).Is(201);
        await bank.PutAsync("deletion").Is(200);

        await bank.PostAsync("purge").Refuses("409 ledger-conflict");
        await bank.GetAsync("transactions/my:rent").Is(200, "status=pending");

        await bank.PostAsync("purge?force=true").Is(202);
        await bank.UntilAsync("deletion", deletion => deletion["state"] == "purged");
    });

    [ContractFact]
    public Task A_ledger_is_sealed_opened_again_and_purged() => RunAsync(Feature.Deletion, async bank =>
    {
        await bank.PayAsync("my:1", 7).Is(201);
        await bank.PutAsync("deletion").Is(200, "state=sealed", "checkpoints=[]");
        await bank.GetAsync("").Is(200, "state=sealed");
        await bank.PayAsync("my:1", 7).Is(200);
        await bank.PayAsync("my:2", 7).Refuses("409 ledger-sealed");
        await bank.CreateAgainAsync("").Refuses("409 ledger-sealed");

        await bank.DeleteAsync("deletion").Is(200, "state=open", "purgeAfter=null");
        await bank.PayAsync("my:3", 7).Is(201);
        await bank.PostAsync("purge").Refuses("409 ledger-conflict");
        await bank.PutAsync("/v1/ledgers/synod/deletion").Refuses("409 ledger-conflict");

        await bank.PutAsync("deletion").Is(200);
        Assert.Equal(bank.Shards, (await bank.PostAsync("purge").Is(202)).At("checkpoints.*").Count());
        await bank.UntilAsync("deletion", deletion => deletion["state"] == "purged").Is(200, "missingAcceptors=[]");
        await bank.PostAsync("purge").Is(202, "state=purged");
        await bank.PayAsync("my:4", 7).Refuses("410 ledger-deleted");

        // A follower closes its copy in the background.
        await Eventually.ReadAsync(() => bank.GetAsync("accounts/my:ada"), read => read.Status != 200).Refuses("410 ledger-deleted");
        await bank.DeleteAsync("deletion").Refuses("410 ledger-deleted");
        await bank.CreateAgainAsync("").Refuses("409 ledger-conflict");
        Assert.DoesNotContain(bank.Name, (await bank.GetAsync("/v1/ledgers").Is(200)).At("ledgers.*.name"));
        Assert.Contains(bank.Name, (await bank.GetAsync("/v1/ledgers?deleted=true").Is(200)).At("ledgers.*.name"));

        if (setting is Server or Machines)
        {
            await AskEveryRouteAsync(bank);
        }
    });
}
