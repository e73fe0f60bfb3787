using Synod.Client;
using Synod.Ledger;

namespace Synod.Extensions.AI;

/// <summary>Records the charge of one call, at most once.</summary>
/// <remarks>
/// The ledger's own settlement keeps the reservation's reference, which was written before the token counts were known. So the charge is
/// a transaction that replaces the reservation. Every attempt has the same id, which a ledger applies only once.
/// </remarks>
internal sealed class ChatSettlement(BudgetServices services, ChatPayer payer, ChatReservation reservation, ChatCharge charge, Amount price)
{
    private static readonly RetryPolicy Backoff = new() { FirstDelay = TimeSpan.FromSeconds(1), MaxDelay = TimeSpan.FromSeconds(30) };

    private readonly long _started = services.Clock.GetTimestamp();

    private DueCharge Due => new(payer.Ledger, reservation.FirstId, charge);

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

        _ = services.Monitor.WatchDelayedAsync(Due, recording);
        return charge;
    }

    /// <summary>The transaction that avoids a refusal; null if there is none.</summary>
    private static SubmitTransaction? Amend(SubmitTransaction refused, Problem problem) => problem.Code switch
    {
        // The response to a renewal was lost, or staff have prolonged the reservation.
        ProblemCodes.AlreadyReplaced when problem.ReplacedBy is { } successor => refused with { Replaces = successor },

        // The reservation has expired, or a restore has lost it.
        ProblemCodes.AlreadyExpired or ProblemCodes.TransactionNotFound when refused.Replaces is not null =>
            refused with { Replaces = null },

        // The work is done, so it is charged as by SettlePending.WorkIsDone.
        ProblemCodes.InsufficientFunds or ProblemCodes.DebitLimitExceeded or ProblemCodes.AccountFrozen when !refused.PastOverdraft =>
            refused with { PastOverdraft = true, PastFreeze = true },
        _ => null,
    };

    private async Task<ChatCharge> RecordAsync()
    {
        try
        {
            var id = await SubmitAsync(new SubmitTransaction(charge.Id, payer.TransfersOf(price))
            {
                Replaces = await reservation.StopRenewingAsync(),
                Reference = charge.ToReference(),
                Metadata = payer.Metadata,
            });
            BudgetMonitor.CountCharge(charge);
            return charge with { Id = id, IsRecorded = true };
        }
        catch (Exception e)
        {
            services.Monitor.NoteLost(Due, e);
            return charge;
        }
    }

    private async Task<TransactionId> SubmitAsync(SubmitTransaction transaction)
    {
        try
        {
            return await RetryAsync(() => services.Client.SubmitAsync(payer.Ledger, transaction));
        }
        catch (SynodProblemException e) when (e.Problem.Code == ProblemCodes.TransactionConflict)
        {
            // Only this call has the id, so an attempt from before an amendment has arrived late.
            return transaction.Id;
        }
        catch (SynodProblemException e) when (!LedgerFailures.IsTransient(e))
        {
            return await (Amend(transaction, e.Problem) is { } amended ? SubmitAsync(amended) : SettleAsync(e));
        }
    }

    // Staff may have captured a part of the reservation. A settlement deducts that from the price.
    private async Task<TransactionId> SettleAsync(SynodProblemException refusal)
    {
        services.Monitor.NoteRefused(Due, refusal);
        var settlement = new SettlePending(reservation.FirstId, price) { WorkIsDone = true };
        return await RetryAsync(() => services.Client.SettleAsync(payer.Ledger, settlement));
    }

    private async Task<TransactionId> RetryAsync(Func<Task<Written<TransactionDetails>>> write)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return (await write()).Value.Id;
            }
            catch (Exception e) when (LedgerFailures.IsTransient(e) && HasTimeLeft())
            {
                await Task.Delay(Backoff.DelayAfter(attempt, TimeSpan.Zero, Random.Shared.NextDouble()), services.Clock);
            }
        }
    }

    private bool HasTimeLeft() => services.Clock.GetElapsedTime(_started) < services.Budget.ChargeRetryTime;
}
