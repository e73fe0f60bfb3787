using System.Globalization;
using Synod.Client;
using Synod.Ledger;

namespace Synod.Extensions.AI;

/// <summary>
/// Holds the estimate of one call. Its timeout is short, so that a dead process blocks no money for long. While the call runs, each
/// pending transaction is replaced by the next before it expires.
/// </summary>
internal sealed class ChatReservation(BudgetServices services, ChatPayer payer, Reference reference, Amount estimate)
{
    // A caller may drop a stream without disposing of it, and that call never ends.
    private static readonly TimeSpan LongestRenewal = TimeSpan.FromHours(1);

    private readonly TaskCompletionSource _callEnded = new();

    /// <summary>The first pending transaction. A settlement finds the newest one from it, also while a renewal is under way.</summary>
    public TransactionId Id { get; } = TransactionId.Parse($"chat:{Guid.CreateVersion7():N}");

    /// <summary>Reserves the estimate, or throws. After an exception, the model must not be called.</summary>
    public async Task OpenAsync(Asset asset, CancellationToken cancellationToken)
    {
        await services.RequireSettlementsAsync(payer.Ledger, cancellationToken);
        try
        {
            var reserved = await services.Client.SubmitAsync(payer.Ledger, Reserve(Id), cancellationToken);
            RequireAsset(reserved.Value, asset);
            cancellationToken.ThrowIfCancellationRequested();
        }
        catch (Exception e) when (e is not (SynodProblemException or SynodUnavailableException))
        {
            // The money may be reserved.
            await ReleaseAsync();
            throw;
        }

        _ = RenewAsync();
    }

    public void StopRenewing() => _callEnded.TrySetResult();

    /// <summary>Releases the money. If that fails, the timeout releases it.</summary>
    public Task ReleaseAsync() => services.WaitBrieflyAsync(Task.Run(SettleAtZeroAsync));

    private async Task SettleAtZeroAsync()
    {
        try
        {
            await services.Client.SettleAsync(payer.Ledger, new SettlePending(Id, Amount.Zero));
        }
        catch (SynodProblemException e) when (e.Problem.Code is ProblemCodes.AlreadyExpired or ProblemCodes.TransactionNotFound)
        {
            // No money is reserved.
        }
        catch (Exception e)
        {
            services.Monitor.NoteFailedRelease(payer.Ledger, Id, e);
        }
    }

    // It leaves the caller's context at its first await: a busy or deactivated grain must not hold up a renewal.
    // It stays in the caller's trace, since a renewal belongs to one call.
    private async Task RenewAsync()
    {
        var started = services.Clock.GetTimestamp();
        var renewals = 0;
        using var timer = new PeriodicTimer(services.Budget.ReservationTimeout / 3, services.Clock);
        while (true)
        {
            await Task.WhenAny(_callEnded.Task, timer.WaitForNextTickAsync().AsTask()).ConfigureAwait(false);
            if (_callEnded.Task.IsCompleted || services.Clock.GetElapsedTime(started) > LongestRenewal)
            {
                return;
            }

            try
            {
                // After an unknown outcome, the next tick sends the same transaction again.
                await services.Client.SubmitAsync(payer.Ledger, Renew(renewals + 1));
                renewals++;
            }
            catch (Exception) when (_callEnded.Task.IsCompleted)
            {
                // The call needs no renewal any more, and its settlement may have come first.
                return;
            }
            catch (Exception e)
            {
                services.Monitor.NoteFailedRenewal(payer.Ledger, Id, e);
                if (!LedgerFailures.IsTransient(e))
                {
                    return;
                }
            }
        }
    }

    // The ledger takes amounts in minor units, so prices in another asset would be charged at a wrong rate or scale.
    private void RequireAsset(TransactionDetails reserved, Asset asset)
    {
        if (reserved.Assets is [var actual, ..] && actual != asset)
        {
            throw new InvalidOperationException(
                $"The prices are in {asset}, but the account '{payer.Accounts[0]}' has {actual}. Give the payer prices in {actual}.");
        }
    }

    private SubmitTransaction Reserve(TransactionId id) => new(id, payer.TransfersOf(estimate))
    {
        Pending = new PendingTerms(services.Budget.ReservationTimeout),
        Reference = reference,
    };

    // A renewal takes no further money. But another shard counts it before it releases the old amount, and would refuse it near a cap.
    private SubmitTransaction Renew(int number) =>
        Reserve(IdAfter(number)) with { Replaces = IdAfter(number - 1), PastOverdraft = true, PastFreeze = true };

    private TransactionId IdAfter(int renewals) =>
        renewals == 0 ? Id : TransactionId.Parse(string.Create(CultureInfo.InvariantCulture, $"{Id.Value}:{renewals}"));
}
