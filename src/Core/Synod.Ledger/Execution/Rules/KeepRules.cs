namespace Synod.Ledger;

/// <summary>
/// A grant that expires keeps as much as the open estimates still need, beyond the amounts that older grants keep for them. Only those
/// estimates draw from it, and its surplus lapses as they end (docs/internals/grants.md, "Estimates").
/// </summary>
internal readonly struct KeepRules(BlockOverlay block)
{
    private GrantOverlay Grants => block.Grants;

    /// <summary>The entry that must precede the lapse of a due grant; null if the grant keeps nothing.</summary>
    public GrantKept? KeepOf(AccountId holder, Grant due)
    {
        // An amount that came back after the expiry must not pay for reservations that were made since.
        if (!due.IsUsable || due.Keep is not null)
        {
            return null;
        }

        var amount = UInt128.Min(due.Left.Value, Grants.Of(holder).ClaimOf(block.EstimateRules.SumOf(holder)));
        var grant = new ChangedGrant(holder, due.OriginalExpiry, due.Giver);
        return amount == 0 ? null : new GrantKept(block.Time, due.Transaction, grant, new Amount(amount));
    }

    /// <summary>Stages an entry, which must be the one that <see cref="KeepOf"/> makes for its holder's first due grant.</summary>
    public Refusal? Stage(GrantKept entry)
    {
        var holder = entry.Grant.Holder;
        if (Grants.FirstDueOf(holder, block.Time) is not { } due || entry != KeepOf(holder, due))
        {
            return GrantRefusals.NoKeep(entry);
        }

        var keep = new GrantKeep(block.NextIndex, entry.Amount.Value, Needed: block.EstimateRules.SumOf(holder));
        Grants.Stage(holder, due.Keeping(keep) with { Left = new Amount(due.Left.Value - keep.Amount) }, default);
        return null;
    }

    /// <summary>Takes a debit from the grants that are kept for an estimate, the oldest first. Returns the uncovered part.</summary>
    public UInt128 Draw(int number, in Transfer transfer, Reservation estimate)
    {
        var rest = transfer.Amount.Value;
        foreach (var grant in Grants.StagedOf(transfer.Debit).ListKept())
        {
            if (rest > 0 && Grants.HasRoomForDraw && grant.Keep is { } keep && keep.IsFor(estimate))
            {
                var drawn = UInt128.Min(rest, keep.Amount);
                var after = grant.Keeping(keep with { Amount = keep.Amount - drawn });
                Grants.Stage(transfer.Debit, after, grant.Change(number, GrantChangeKind.Drawn, new Amount(drawn)));
                rest -= drawn;
            }
        }

        return rest;
    }

    /// <summary>Notes that an estimate no longer needs some amounts, because they are posted or released.</summary>
    public void Reduce(Reservation estimate, TransferList ended) => ChangeNeeds(estimate, ended, isRise: false);

    /// <summary>Releases the amounts that an estimate's holders keep beyond the needs. Those are then due, and lapse next.</summary>
    /// <param name="date">The effective date of the entry that lowered the needs.</param>
    public void ReleaseSurplus(Reservation estimate, Timestamp date)
    {
        foreach (var holder in estimate.Transfers.Select(transfer => transfer.Debit).Where(HasKept).Distinct())
        {
            // The estimates of an older grant are among those of each younger one.
            var covered = UInt128.Zero;
            foreach (var grant in Grants.StagedOf(holder).ListKept())
            {
                var keep = grant.Keep!;
                var amount = UInt128.Min(keep.Amount, keep.Needed - UInt128.Min(keep.Needed, covered));
                covered += amount;
                if (amount < keep.Amount)
                {
                    Grants.Stage(holder, grant.Keeping(keep with { Amount = amount }).ReturnLate(keep.Amount - amount, date), default);
                }
            }
        }
    }

    /// <summary>
    /// The replaced estimate whose kept grants a successor takes over; null for none. A successor that debits another account with kept
    /// grants takes over none, since those were not kept for its reservation.
    /// </summary>
    public Reservation? InheritedBy(TransactionEntry successor)
    {
        if (block.Replaced is not { } replaced || !block.EstimateRules.IsEstimate(replaced))
        {
            return null;
        }

        foreach (var (debit, _, amount) in successor.Transfers)
        {
            if (!amount.IsZero && Grants.Of(debit).Kept > 0 && replaced.DebitsOf(debit) == 0)
            {
                return null;
            }
        }

        return replaced;
    }

    /// <summary>Ends a replacement, whose release has left the kept amounts to the successor.</summary>
    public void StageSuccession(TransactionEntry entry)
    {
        if (block.Replaced is not { } replaced)
        {
            return;
        }

        if (entry is TransactionReserved && InheritedBy(entry) is not null)
        {
            ChangeNeeds(replaced, entry.Transfers, isRise: true);
        }

        ReleaseSurplus(replaced, block.Time);
    }

    /// <summary>The <see cref="Reservation.MadeAt"/> of the staged reservation.</summary>
    /// <param name="index">Its entry's position in the tree.</param>
    public ulong? MadeAtOf(TransactionReserved entry, ulong index)
    {
        if (Grants.AreNone)
        {
            return null;
        }

        if (InheritedBy(entry) is { } replaced)
        {
            return replaced.MadeAt;
        }

        return entry.Transfers.Select(transfer => transfer.Debit).Any(HasKept) ? index : null;
    }

    private bool HasKept(AccountId holder) => Grants.StagedOf(holder).Kept > 0;

    private void ChangeNeeds(Reservation estimate, TransferList transfers, bool isRise)
    {
        foreach (var (holder, _, amount) in transfers)
        {
            foreach (var grant in Grants.StagedOf(holder).ListKept())
            {
                if (!amount.IsZero && grant.Keep is { } keep && keep.IsFor(estimate))
                {
                    var needed = isRise ? keep.Needed + amount.Value : checked(keep.Needed - amount.Value);
                    Grants.Stage(holder, grant.Keeping(keep with { Needed = needed }), default);
                }
            }
        }
    }
}
