namespace Synod.Ledger;

/// <summary>
/// A participant holds its leg of a cross-shard transaction until the coordinator has decided (docs/internals/cross-shard.md).
/// </summary>
internal readonly struct HoldRules(BlockOverlay block)
{
    private HoldOverlay Holds => block.Holds;

    /// <summary>Stages a leg that is to be held.</summary>
    public Refusal? StagePrepared(TransactionPrepared entry)
    {
        if (block.IsKnown(entry.Id))
        {
            return Refusals.TransactionConflict(entry.Id, "another entry");
        }

        if (Holds.TryGet(entry.Id, out var hold))
        {
            return Refusals.Undecided(entry.Id, $"attempt {hold.Attempt} is held");
        }

        var transfers = entry.Transfers.AsSpan();
        return block.TransferRules.Stage(transfers, null, entry.Assets, Staging.Hold, entry.IsPending, FundsRules.IsPassedBy(entry))
            ?? block.DebitRules.StageDebits(transfers, entry.Id, FundsRules.IsPassedBy(entry));
    }

    /// <summary>Stages the posting of a held leg or of a part of it, or its release.</summary>
    /// <param name="posted">The transfers that it posts; null if it releases everything.</param>
    public Refusal? StageEnd(HoldEnded entry, TransferList? posted)
    {
        var capture = entry.Additions?.Capture;
        var id = capture?.Reservation ?? entry.Id;
        if (!Holds.TryGet(id, id.GetHashCode(), out var placed) || placed.Hold.Position != entry.Position
            || (capture is not null && entry.Decision.Position <= placed.Hold.LastCapture))
        {
            return Refusals.NotPending(entry.Id);
        }

        var hold = placed.Hold;
        if (posted is not null && hold.Transfers.Problem(posted) is { } mismatch)
        {
            return Refusals.AmountExceedsPending(entry.Id, mismatch);
        }

        // A hold that is not pending must be posted whole: it reserves only its net amount, and a part might need more than that.
        if (posted is not null && !hold.IsPending && !posted.Equals(hold.Transfers))
        {
            return Refusals.AmountExceedsPending(entry.Id, "it is posted as a whole");
        }

        for (var i = 0; i < posted?.Count; i++)
        {
            block.Apply(posted[i], Amount.Zero, posted[i].Amount);
        }

        if (capture is { IsLast: false })
        {
            block.DebitRules.StageCapture(hold.Id, hold.Transfers, posted ?? new TransferList([]));
        }
        else
        {
            block.DebitRules.StageRelease(hold.Id, hold.Transfers, posted);
        }

        block.EndingHold = placed;
        return null;
    }
}
