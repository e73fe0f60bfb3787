using Synod.Engine.Hosts;
using Synod.Engine.Ledgers;
using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Simulation;

/// <summary>The requests of clients, and a sender of webhooks, inside one server or silo.</summary>
internal sealed class TenantClients(LedgerService ledgers, SimProcess process, AlarmChecker alarms, DeletionChecker chains)
{
    private static readonly AccountId[] Accounts = [AccountId.Parse("a"), AccountId.Parse("b")];

    private int _payments;

    public async Task<bool> CreateAsync(LedgerName ledger, int shards = 1)
    {
        await ledgers.RunAsync(new CreateAndOpenLedger(new(ledger, shards)), default);
        var opened = await ledgers.SubmitAsync(
            ledger, [.. Accounts.Select(id => new OpenAccount(id, Asset.Parse("USD/2")) { Overdraft = Overdraft.Unlimited })],
            batch: null, default);
        if (ledger == SleepSimulation.Watched)
        {
            await ledgers.Webhooks.CreateAsync(ledger, new Webhook("all", "https://example.com", new("", EventKinds.All), false), default);
        }

        return opened.All(result => result is CommandResult.Done);
    }

    /// <summary>Pays, or reserves for some seconds; true if that was acknowledged.</summary>
    public async Task<bool> PayAsync(LedgerName ledger, uint? seconds)
    {
        var payment = new SubmitTransaction(
            TransactionId.Parse($"t{process.Incarnation}-{++_payments}"), [new(Accounts[0], Accounts[1], new Amount(5))],
            seconds is { } timeout ? new PendingTerms(TimeoutSeconds: timeout) : null, Metadata.None, default);
        if (seconds is not null)
        {
            alarms.Reserving(payment.Id, TimeSpan.FromSeconds(seconds.Value));
        }

        CommandResult? result = null;
        await TryAsync(async () => result = (await ledgers.SubmitAsync(ledger, [payment], batch: null, default))[0]);
        if (result is CommandResult.Done done)
        {
            chains.Acknowledged(ledger, payment, done.Place);
        }

        return result is CommandResult.Done;
    }

    public Task<bool> DeleteAsync(LedgerName ledger) => TryAsync(async () =>
    {
        await ledgers.Deletions.DeleteAsync(ledger, default);
        await ledgers.Deletions.PurgeAsync(ledger, default);
    });

    public static async Task<bool> TryAsync(Func<Task> request)
    {
        try
        {
            await request();
            return true;
        }
        catch (Exception e) when (
            e is UnavailableException or OutcomeUnknownException or RefusedException or LedgerNotFoundException { IsDeleted: true })
        {
            return false;
        }
    }

    // It asks as the gateway's sender does, and looks so seldom that a ledger becomes idle in between.
    public async Task SendEventsAsync()
    {
        Webhooks.IsDelivering = true;
        while (true)
        {
            await process.PassAsync(TimeSpan.FromSeconds(4));
            foreach (var ledger in ledgers.Webhooks.LedgersSentHere)
            {
                await TryAsync(() => SendEventsAsync(ledger));
            }
        }
    }

    private async Task SendEventsAsync(LedgerName ledger)
    {
        var state = (await ledgers.Webhooks.ListAsync(ledger, default))[0];
        var page = await ledgers.RunAsync(ledger, new ReadEvents(state.Webhook.Filter, state.Progress.Next, Limit: 100), default);
        if (page.Events.Count == 0)
        {
            await ledgers.RunAsync(ledger, new AwaitEvents(state.Webhook.Filter, page, TimeSpan.FromSeconds(10)), default);
        }
        else
        {
            page.Events.Select(happened => happened.Creation).OfType<TransactionEntry>().ToList().ForEach(one => alarms.Sent(one.Id));
            await ledgers.Webhooks.NoteAsync(ledger, state, new WebhookProgress(new(page.Next)), default);
        }
    }
}
