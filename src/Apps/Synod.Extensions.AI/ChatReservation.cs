using System.Globalization;
using Synod.Client;
using Synod.Ledger;

namespace Synod.Extensions.AI;

/// <summary>
/// Holds the estimate of one call. Its timeout is short, so that a dead process blocks no money for long. While the call runs, each
/// pending transaction is replaced by the next before it expires.
/// </summary>
/// <param name="amount">The estimate. If it is 0, nothing is reserved.</param>
internal sealed class ChatReservation(BudgetServices services, ChatPayer payer, Reference reference, Amount amount)
{
    // A caller may drop a stream without disposing of it, and that call never ends.
    private static readonly TimeSpan LongestRenewal = TimeSpan.FromHours(1);

    private readonly TaskCompletionSource _callEnded = new();
    private Task _renewing = Task.CompletedTask;
    private int _confirmedNumber = 1;

    /// <summary>The id of the call's charge. The ids of its pending transactions begin with it.</summary>
    public TransactionId ChargeId { get; } = TransactionId.Parse($"chat:{Guid.CreateVersion7():N}");

    /// <summary>The first pending transaction. A settlement finds the newest one from it.</summary>
    public TransactionId FirstId => IdOf(1);

    /// <summary>Reserves the estimate, or throws. After an exception, the model must not be called.</summary>
    public async Task OpenAsync(Asset asset, CancellationToken cancellationToken)
    {
        if (amount.IsZero)
        {
            return;
        }

        try
        {
            var reserved = await services.Client.SubmitAsync(payer.Ledger, Numbered(1), cancellationToken);
            RequireAsset(reserved.Value, asset);
            cancellationToken.ThrowIfCancellationRequested();
        }
        catch (Exception e) when (e is not (SynodProblemException or SynodUnavailableException))
        {
            // The money may be reserved.
            await ReleaseAsync();
            throw;
        }

        _renewing = RenewAsync();
    }

    /// <summary>Ends the renewals, and returns the newest pending transaction that was confirmed; null if nothing was reserved.</summary>
    public async Task<TransactionId?> StopRenewingAsync()
    {
        if (amount.IsZero)
        {
            return null;
        }

        _callEnded.TrySetResult();
        await _renewing;
        return IdOf(_confirmedNumber);
    }

    /// <summary>Releases the money. If that fails, the timeout releases it.</summary>
    public Task ReleaseAsync() => services.WaitBrieflyAsync(Task.Run(SettleAtZeroAsync));

    private async Task SettleAtZeroAsync()
    {
        if (await StopRenewingAsync() is not { } newest)
        {
            return;
        }

        try
        {
            await services.Client.SettleAsync(payer.Ledger, new SettlePending(newest, Amount.Zero));
        }
        catch (SynodProblemException e) when (e.Problem.Code is ProblemCodes.AlreadyExpired or ProblemCodes.TransactionNotFound)
        {
            // No money is reserved.
        }
        catch (Exception e)
        {
            services.Monitor.NoteFailedRelease(payer.Ledger, newest, e);
        }
    }

    // It leaves the caller's context at its first await: a busy or deactivated grain must not hold up a renewal.
    private async Task RenewAsync()
    {
        var started = services.Clock.GetTimestamp();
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
                await services.Client.SubmitAsync(payer.Ledger, Numbered(_confirmedNumber + 1) with { Replaces = IdOf(_confirmedNumber) });
                _confirmedNumber++;
            }
            catch (Exception e)
            {
                services.Monitor.NoteFailedRenewal(payer.Ledger, IdOf(_confirmedNumber), e);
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

    private SubmitTransaction Numbered(int number) => new(IdOf(number), payer.TransfersOf(amount))
    {
        Pending = new PendingTerms((long)services.Budget.ReservationTimeout.TotalSeconds),
        Reference = reference,
    };

    private TransactionId IdOf(int number) =>
        TransactionId.Parse(string.Create(CultureInfo.InvariantCulture, $"{ChargeId.Value}:estimate:{number}"));
}
