namespace Synod.EntityFrameworkCore;

/// <summary>The writes to one ledger. Each is idempotent, so any number of instances may send the same row at once.</summary>
internal sealed class PaymentSender(PaymentRuntime runtime, ISynodClient client, LedgerName ledger, CancellationToken stop)
{
    /// <summary>Reserves the money of a payment, and returns the reservation's id.</summary>
    /// <remarks>
    /// The id follows from the payment. So a second try, in any process, takes over the open reservation of the first, and needs the money
    /// only once.
    /// </remarks>
    public async Task<TransactionId> ReserveAsync(PaymentRow row, string mark)
    {
        var payment = (SubmitTransaction)row.ToCommand();
        for (var number = 1; ; number++)
        {
            var attempt = PaymentIds.OfAttempt(mark, row, number);
            try
            {
                await client.SubmitAsync(ledger, PaymentRules.ReservationOf(payment, attempt), stop);
                return attempt;
            }
            catch (SynodProblemException e) when (PaymentRules.IsReleased(e.Problem))
            {
                // An earlier try has used up this id.
            }
            catch (SynodProblemException e) when (e.Problem.Code == ProblemCodes.NotYours)
            {
                // A member may give only ids that begin with its name, which that of a reservation does not.
                throw new NotSupportedException(
                    $"Pay cannot reserve in '{ledger}', which is a consortium's ledger. Save '{payment.Id}' with SubmitAfterCommit.", e);
            }
        }
    }

    /// <summary>Sends a committed row. Returns the ledger's refusal, or null if the ledger has the command.</summary>
    public Task<SynodProblemException?> SendAsync(PaymentRow row) => row.Reservation is { } attempt
        ? PayFromAsync(attempt, (SubmitTransaction)row.ToCommand())
        : SubmitAsync(row.ToCommand());

    /// <summary>Sends a refused or lost row again, and throws a refusal.</summary>
    public async Task RepeatAsync(PaymentRow row)
    {
        // A row that is done has no metadata, so the ledger would not recognize it as a retry.
        var effect = row.Effect;
        if (row.State == PaymentState.Done && effect.IsIn(await FindAsync(effect.Id)))
        {
            return;
        }

        var needsFunds = row.Reservation is not { } attempt || await HasMovedNothingAsync(attempt);
        if (await (needsFunds ? SubmitAsync(row.ToCommand()) : SendAsync(row)) is { } refusal)
        {
            throw refusal;
        }
    }

    /// <summary>Voids a reservation. Returns false if it has ended in another way, or does not exist.</summary>
    public async Task<bool> VoidAsync(TransactionId attempt) => await TryAsync(new VoidPending(attempt)) is null;

    public Task<TransactionDetails?> FindAsync(TransactionId id) => client.FindTransactionAsync(ledger, id, cancellationToken: stop);

    // True if a reservation is lost, or was released without a capture, so that paying without it does not pay twice.
    private async Task<bool> HasMovedNothingAsync(TransactionId attempt)
    {
        if (await FindAsync(attempt) is not { } reservation)
        {
            return true;
        }

        var captures = client.ListTransactionsAsync(ledger, new TransactionQuery { PartOf = attempt }, cancellationToken: stop);
        return new Effect(EffectKind.Voided, attempt).IsIn(reservation) && !await captures.AnyAsync(stop);
    }

    // A replacement leaves exactly the transaction that a plain call would have made. But the ledger decides it anew, so a bound, a
    // changed chart or a payer on another shard can refuse it. None of these can refuse a capture.
    private async Task<SynodProblemException?> PayFromAsync(TransactionId attempt, SubmitTransaction payment)
    {
        var refusal = await TryAsync(payment with { Replaces = attempt });
        if (refusal is not null && payment.Pending is null)
        {
            refusal = await CaptureAsync(attempt, payment);
        }
        else if (payment.Bounds is not null && refusal?.Problem.Code is (ProblemCodes.OutOfBounds or ProblemCodes.TransactionConflict))
        {
            // The reservation has met the bounds. A conflict arises when this step is sent again.
            refusal = await SubmitAsync(payment with { Replaces = attempt, Bounds = null });
        }

        if (refusal is null || PaymentRules.IsLedgerGone(refusal.Problem))
        {
            return refusal;
        }

        // A pending payment cannot be captured, so it is reserved anew. If the ledger has the id, the plain call is only a retry.
        var isVoided = await VoidAsync(attempt);
        var isReservedAnew = payment.Pending is not null && isVoided && !PaymentRules.WasEndedByOthers(refusal.Problem);
        return isReservedAnew || await FindAsync(payment.Id) is not null ? await SubmitAsync(payment) : refusal;
    }

    private async Task<SynodProblemException?> CaptureAsync(TransactionId attempt, SubmitTransaction payment)
    {
        var refusal = await TryAsync(new CapturePending(payment.Id, attempt, Amounts: null));
        if (refusal is null && !payment.Metadata.IsEmpty)
        {
            // With the revision, a retry can undo neither a later change nor an erasure.
            await TryAsync(new ChangeMetadata(payment.Id, payment.Metadata) { Revision = 0 });
        }

        return refusal;
    }

    private async Task<SynodProblemException?> SubmitAsync(Command command)
    {
        var refusal = await TryAsync(command);
        if (refusal is null || !PaymentRules.IsReleased(refusal.Problem))
        {
            return refusal;
        }

        // This also refuses the retry of a pending transaction that has ended since, and the void of one that has expired.
        var effect = Effect.Of(command);
        return effect.IsIn(await FindAsync(effect.Id)) ? null : refusal;
    }

    private async Task<SynodProblemException?> TryAsync(Command command)
    {
        try
        {
            await runtime.WithPatienceAsync(token => CallAsync(command, token), stop);
            return null;
        }
        catch (SynodProblemException e) when (PaymentRules.IsFinal(e))
        {
            return e;
        }
    }

    private Task CallAsync(Command command, CancellationToken token) => command switch
    {
        SubmitTransaction submit => client.SubmitAsync(ledger, submit, token),
        ReverseTransaction reverse => client.ReverseAsync(ledger, reverse, token),
        PostPending post => client.PostAsync(ledger, post, token),
        CapturePending capture => client.CaptureAsync(ledger, capture, token),
        VoidPending release => client.VoidAsync(ledger, release.Id, token),
        ChangeMetadata change => client.ChangeMetadataAsync(ledger, change, token),
        _ => throw new ArgumentOutOfRangeException(nameof(command)),
    };
}
