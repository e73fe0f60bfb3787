namespace Synod.Ledger;

/// <summary>
/// A reservation is posted in parts or at once, never beyond its amounts, and its end releases the rest. Once it is due, only the ledger
/// ends it.
/// </summary>
internal readonly struct ReservationRules(BlockOverlay block)
{
    private Timestamp Time => block.Time;

    private PendingOverlay Pendings => block.Pendings;

    private Closing Closing => block.Closing;

    /// <summary>Stages the posting of a part of a reservation.</summary>
    public Refusal? StageCapture(TransactionPosted entry, Capture capture)
    {
        if (block.TransactionRules.RefusalOfId(entry) is { } refusal)
        {
            return refusal;
        }

        if (!Pendings.TryGetOpen(capture.Reservation, out var reservation))
        {
            return Refusals.NotPending(capture.Reservation);
        }

        if (block.FreezeRules.MustEnd(reservation))
        {
            return Refusals.AlreadyExpired(capture.Reservation);
        }

        if (reservation.Gifts is not null)
        {
            return GrantRefusals.GiftInParts(reservation.Id);
        }

        var left = reservation.Transfers;
        var part = entry.Transfers;
        if (left.Problem(part) is { } mismatch)
        {
            return MoreThanReserved(reservation, part, mismatch);
        }

        if (capture.Previous != reservation.LastCapture || capture.IsLast != left.Equals(part))
        {
            return Refusals.NotNextPart(capture.Reservation);
        }

        foreach (ref readonly var transfer in part.AsSpan())
        {
            block.Apply(transfer, transfer.Amount, transfer.Amount);
        }

        if (capture.IsLast)
        {
            block.DebitRules.StageRelease(reservation.Id, left, part);
        }
        else
        {
            block.DebitRules.StageCapture(reservation.Id, left, part);
        }

        block.Ending = block.GrantRules.StageDraws(reservation, part, end: null);
        return null;
    }

    /// <summary>Reduces the reservation by the staged part, or ends it if nothing is left.</summary>
    public void CommitCapture(TransactionPosted part, ulong index)
    {
        if (part.ToResolution() is { } end)
        {
            Pendings.End(block.Ending!, end, index);
        }
        else
        {
            Pendings.Reduce(block.Ending!.Without(part.Transfers, index));
        }
    }

    /// <summary>The entry that ends a due reservation, without its draws.</summary>
    public ResolutionEntry EndOfDue(Reservation due)
    {
        if (due is not { PostsWhenDue: true, Expiry: { } date })
        {
            return new PendingExpired(Time, due.Id) { Additions = Additions.Of(null, Capture.OfEnd(due, null)) };
        }

        return new PendingPosted(Time, due.Id, due.Transfers)
        {
            Additions = new Additions
            {
                EffectiveAt = date < Closing.Before ? Closing.Before : date,
                Capture = Capture.OfEnd(due, due.Transfers),
            },
        };
    }

    /// <summary>True if an entry is the one by which the ledger ends a due reservation. Its draws are compared after staging.</summary>
    public bool IsEndOfDue(Reservation due, ResolutionEntry entry) =>
        EndOfDue(due) == (entry.Additions is { } additions ? entry with { Additions = additions with { GrantChanges = null } } : entry);

    /// <summary>Stages the end of a reservation.</summary>
    /// <param name="posted">The transfers that it posts; null if it releases everything.</param>
    public Refusal? StageEnd(ResolutionEntry entry, TransferList? posted)
    {
        if (!Pendings.TryGetOpen(entry.Id, out var reservation))
        {
            return Refusals.NotPending(entry.Id);
        }

        if (reservation.IsDue(Time) && RefusalOfDueEnd(reservation, entry) is { } late)
        {
            return late;
        }

        var reserved = reservation.Transfers;
        if (posted is not null && reserved.Problem(posted) is { } mismatch)
        {
            return MoreThanReserved(reservation, posted, mismatch);
        }

        if (entry.Additions?.Capture != Capture.OfEnd(reservation, posted))
        {
            return Refusals.NotNextPart(entry.Id);
        }

        for (var i = 0; i < reserved.Count; i++)
        {
            block.Apply(reserved[i], reserved[i].Amount, posted is null ? Amount.Zero : posted[i].Amount);
        }

        // The successor of a replaced reservation settles it with the limits.
        if (entry is not PendingVoided { ReplacedBy: not null })
        {
            block.DebitRules.StageRelease(reservation.Id, reserved, posted);
        }

        block.Ending = block.GrantRules.StageDraws(reservation, posted, entry);
        return null;
    }

    private Refusal? RefusalOfDueEnd(Reservation due, ResolutionEntry entry)
    {
        if (!due.PostsWhenDue)
        {
            return entry is PendingExpired ? null : Refusals.AlreadyExpired(entry.Id);
        }

        if (IsEndOfDue(due, entry))
        {
            return null;
        }

        // A client may end a scheduled payment that a freeze holds back.
        return entry is PendingExpired || block.FreezeRules.MustEnd(due) ? Refusals.AlreadyPosted(entry.Id) : null;
    }

    private Refusal MoreThanReserved(Reservation reservation, TransferList posted, string mismatch)
    {
        var (id, reserved, _) = reservation;
        var explanation = Explanations.MoreThanReserved(id, reserved, posted, [.. reserved.Select(block.AssetOf)]);
        return Refusals.AmountExceedsPending(id, mismatch, explanation);
    }
}
