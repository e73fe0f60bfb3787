using Synod.Client;
using Synod.Ledger;

namespace Synod.Extensions.AI;

/// <summary>Settles the reservation of one call, and retries that while the ledger is unavailable.</summary>
internal sealed class ChatSettlement(BudgetServices services, ChatPayer payer, ChatCharge charge, Amount price)
{
    private static readonly RetryPolicy Backoff = new() { FirstDelay = TimeSpan.FromSeconds(1), MaxDelay = TimeSpan.FromSeconds(30) };

    /// <summary>Returns the charge as it stands after a few seconds at most. If it is not recorded by then, the retries go on.</summary>
    public async Task<ChatCharge> RunAsync()
    {
        // On the thread pool, because the retries may outlast a calling grain.
        var recording = Task.Run(RecordAsync);
        await services.WaitBrieflyAsync(recording);
        if (recording.IsCompleted)
        {
            return await recording;
        }

        _ = services.Monitor.WatchDelayedAsync(payer.Ledger, charge, recording);
        return charge;
    }

    private async Task<ChatCharge> RecordAsync()
    {
        var started = services.Clock.GetTimestamp();
        var settlement = new SettlePending(charge.Reservation, price)
        {
            WorkIsDone = true,
            Reference = charge.ToReference(),
            Metadata = payer.Metadata,
        };
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                var settled = await services.Client.SettleAsync(payer.Ledger, settlement);
                BudgetMonitor.CountCharge(charge);
                return charge with { Id = settled.Value.Id };
            }
            catch (Exception e) when (LedgerFailures.IsTransient(e) && HasTimeLeft(started))
            {
                await Task.Delay(Backoff.DelayAfter(attempt, TimeSpan.Zero, Random.Shared.NextDouble()), services.Clock);
            }
            catch (Exception e)
            {
                // The key may have lost a permission. Further calls must then be refused, and not be free.
                services.ForgetCheck(payer.Ledger);
                services.Monitor.NoteLost(payer.Ledger, charge, e);
                return charge;
            }
        }
    }

    private bool HasTimeLeft(long started) => services.Clock.GetElapsedTime(started) < services.Budget.ChargeRetryTime;
}
