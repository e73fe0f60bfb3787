namespace Synod.Ledger;

/// <content>
/// Grants that are due. Only a portion lapses in each block, so that commands never wait long. The grants of a command's accounts lapse
/// before it is decided, so a backlog changes no holder's outcome.
/// </content>
public sealed partial class BlockDraft
{
    /// <summary>The source of the ids of lapses. No id is looked up for a lapse, so clients must not be able to predict them.</summary>
    public RandomSource? Entropy { get; set; }

    /// <summary>An account's expired grants that have an amount left after the entries so far. They lapse next.</summary>
    public IEnumerable<Grant> DueGrantsOf(AccountId holder) =>
        Overlay.Grants.Of(holder).TakeWhile(grant => grant.ExpiresAt <= Timestamp).Where(grant => !grant.Left.IsZero);

    /// <summary>Appends lapses in the order of expiry, until there are this many or the block is full. Returns their number.</summary>
    private int LapseDue(int limit)
    {
        var count = 0;
        if (Overlay.Grants.AreNone || Overlay.IsSealed)
        {
            return count;
        }

        foreach (var (_, holder) in _state.GrantBook.ByExpiry.TakeWhile(next => next.Expiry <= Timestamp))
        {
            while (Overlay.Grants.FirstDueOf(holder, Timestamp) is { } grant)
            {
                if (count == limit || !TryLapse(holder, grant))
                {
                    return count;
                }

                count++;
            }
        }

        return count;
    }

    /// <summary>
    /// Ends the due reservations and lapses the due grants of each holder that a command names. Returns false if the block has no room.
    /// </summary>
    private bool TryLapseFor(Command command, History history)
    {
        if (Overlay.Grants.AreNone || Overlay.IsSealed)
        {
            return true;
        }

        var asked = (command as DecideTransaction)?.Transaction ?? command;
        IReadOnlyList<Transfer>? transfers = asked switch
        {
            SubmitTransaction { Replaces: { } id } submit when TransfersOfOpen(id) is { } released => [.. released, .. submit.Transfers],
            SubmitTransaction submit => submit.Transfers,
            PrepareTransaction prepare => prepare.Transfers,
            ReverseTransaction reverse => Overlay.Find(reverse.Reverses, history)?.Creation.Transfers,
            PostPending post => TransfersOfOpen(post.Id),
            VoidPending @void => TransfersOfOpen(@void.Id),
            _ => null,
        };
        for (var i = 0; i < transfers?.Count; i++)
        {
            if (!TryCatchUp(transfers[i].Debit) || !TryCatchUp(transfers[i].Credit))
            {
                return false;
            }
        }

        return asked switch
        {
            SubmitTransaction { Formulas: { } formulas } => formulas.All(formula => TryCatchUp(formula.Of)),
            ChangeAccount change => TryCatchUp(change.Id),
            _ => true,
        };
    }

    private TransferList? TransfersOfOpen(TransactionId id) => Overlay.Pendings.TryGetOpen(id, out var open) ? open.Transfers : null;

    private bool TryCatchUp(AccountId id)
    {
        if (Overlay.Grants.Of(id).Count == 0)
        {
            return true;
        }

        if (!_isNothingDue && !TryExpireOnBothSides(id))
        {
            return false;
        }

        // The end of a reservation may release to an expired grant, so the lapses come after it.
        return TryLapseOn(id);
    }

    /// <summary>Lapses the due grants that a reservation is about to release to, so that their rest keeps the date of the expiry.</summary>
    private bool TryLapseBefore(Reservation due) =>
        due.Draws is not { } draws || Overlay.IsSealed || draws.All(draw => TryLapseOn(due.Transfers[draw.Transfer].Debit));

    /// <summary>Lapses the grants that a change has ended. Without room, the next block lapses them.</summary>
    private void LapseAfter(GrantExpiryChanged changed)
    {
        foreach (var grant in changed.Grants)
        {
            if (!TryLapseOn(grant.Holder))
            {
                return;
            }
        }
    }

    private bool TryLapseOn(AccountId holder)
    {
        while (Overlay.Grants.FirstDueOf(holder, Timestamp) is { } grant)
        {
            if (!TryLapse(holder, grant))
            {
                return false;
            }
        }

        return true;
    }

    private bool TryLapse(AccountId holder, Grant due)
    {
        var entropy = Entropy
            ?? throw new InvalidOperationException($"A grant of '{holder}' is due, and the draft has no {nameof(Entropy)}.");
        Span<byte> random = stackalloc byte[16];
        entropy(random);
        var lapse = Overlay.LapseOf(holder, due, TransactionId.Parse("lapse:" + Convert.ToHexStringLower(random)));
        if (Overlay.Stage(lapse) is { } refusal)
        {
            throw new InvalidOperationException($"The lapse of the grant '{due.Transaction}' is refused. {refusal.Detail}");
        }

        return TryAppendWithoutAuthor(lapse);
    }

    /// <summary>True if a transaction of a batch debits an account that has grants, and so is not a plain posting.</summary>
    private bool DebitsGrants(TransactionBatch transactions, int number)
    {
        if (Overlay.Grants.AreNone)
        {
            return false;
        }

        foreach (ref readonly var transfer in TransfersOf(transactions, number))
        {
            if (Overlay.Grants.Of(transfer.Debit).Count > 0)
            {
                return true;
            }
        }

        return false;
    }
}
