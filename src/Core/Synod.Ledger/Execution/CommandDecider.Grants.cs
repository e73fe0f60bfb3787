namespace Synod.Ledger;

/// <content>Changes of expiries, and the effect of a refund on grants. Both follow from a transaction that only the decider sees.</content>
internal readonly ref partial struct CommandDecider
{
    private Decision Decide(ChangeGrant change)
    {
        if (overlay.Find(change.Id, history) is not { } known)
        {
            return Decision.Refused(Refusals.TransactionNotFound(change.Id));
        }

        if (overlay.Pendings.TryGetOpen(change.Id, out var open) && open.Gifts is not null)
        {
            return Decision.Refused(GrantRefusals.NotGivenYet(change.Id));
        }

        var given = GiftsOf(known);
        GrantKey[] selected = [.. given.Where(key => change.Account is null || key.Holder == change.Account).Distinct()];
        if (selected.Length == 0)
        {
            return Decision.Refused(GrantRefusals.NoGrant(change.Id, change.Account));
        }

        var expiry = change.EndsNow ? Time : change.ExpiresAt;
        var moved = new List<ChangedGrant>();
        var areAllExpired = true;
        foreach (var key in selected)
        {
            var present = overlay.Grants.ExpiryOf(key);
            areAllExpired &= present <= Time;
            if (present > Time && present != expiry)
            {
                moved.Add(new ChangedGrant(key.Holder, key.OriginalExpiry, key.Giver));
            }
        }

        if (areAllExpired && expiry > Time)
        {
            return Decision.Refused(GrantRefusals.AllExpired(change.Id));
        }

        if (moved.Count == 0)
        {
            return Decision.Repeated(known.Index);
        }

        return expiry < Time
            ? Decision.Refused(GrantRefusals.PastExpiry(expiry, Time))
            : Decision.Try(new GrantExpiryChanged(Time, change.Id, expiry, new ValueList<ChangedGrant>(moved)));
    }

    /// <summary>The grants that a transaction gave.</summary>
    private static IEnumerable<GrantKey> GiftsOf(KnownTransaction known) =>
        (known.Resolution ?? (Entry)known.Creation).Additions?.GrantChanges?.Where(change => change.Kind == GrantChangeKind.Given)
            .Select(gift => GrantKey.Of(known.Creation.Transfers[gift.Transfer].Credit, Grant.Of(gift)))
        ?? [];

    /// <summary>
    /// True if a change gives a grant, or restores it: the transfer comes from the giver, and returns its whole amount to the grant.
    /// </summary>
    private static bool IsGift(GrantChange change, Transfer transfer) => change.Kind == GrantChangeKind.Given
        || (change.Kind == GrantChangeKind.Returned && change.Giver == transfer.Debit && change.Amount == transfer.Amount);

    /// <summary>The numbers of a transaction's transfers that gave or restored a grant which has expired.</summary>
    private HashSet<int> ExpiredGiftsOf(KnownTransaction? original)
    {
        var expired = new HashSet<int>();
        if (original?.Creation is not { Additions.GrantChanges: { } changes } entry)
        {
            return expired;
        }

        foreach (var change in changes)
        {
            var transfer = entry.Transfers[change.Transfer];
            if (IsGift(change, transfer) && overlay.Grants.ExpiryOf(GrantKey.Of(transfer.Credit, Grant.Of(change))) <= Time)
            {
                expired.Add(change.Transfer);
            }
        }

        return expired;
    }

    /// <summary>Leaves the expired grants out of a refund of the whole rest. Returns false if nothing else is left.</summary>
    /// <remarks>Both accounts of a grant are on this shard, so no leg changes. Only the agreement's assets do.</remarks>
    private bool TrySkipExpiredGifts(KnownTransaction original, ref Refund refund, ref Agreement? agreement)
    {
        var expired = ExpiredGiftsOf(original);
        if (expired.Count == 0)
        {
            return true;
        }

        // The refund has no transfer for an amount of 0.
        var now = refund.Now;
        int[] numbers = [.. Enumerable.Range(0, now.Count).Where(number => !now[number].IsZero)];
        if (agreement?.Assets.Count == numbers.Length)
        {
            agreement = agreement with { Assets = new([.. agreement.Assets.Where((_, i) => !expired.Contains(numbers[i]))]) };
        }

        refund = refund with { Now = new([.. now.Select((amount, number) => expired.Contains(number) ? Amount.Zero : amount)]) };
        return !expired.IsSupersetOf(numbers);
    }

    /// <summary>Decides a refund that is valid apart from its effect on grants.</summary>
    private Decision DecideRefund(ReverseTransaction reverse, KnownTransaction original, Refund refund, Agreement? agreement)
    {
        if ((reverse.Amounts is null || reverse.IsRest) && !TrySkipExpiredGifts(original, ref refund, ref agreement))
        {
            return Decision.Refused(GrantRefusals.OnlyExpiredLeft(reverse.Reverses));
        }

        var entry = EntryOf(reverse, refund, original.PendingRefunds);
        if (UndoGrantChanges(original, refund, ref entry) is { } refusal)
        {
            return Decision.Refused(refusal);
        }

        return TryWith(agreement, entry, reverse.Metadata);
    }

    /// <summary>Adds the grant changes to a refund's entry. Returns the refusal, or null.</summary>
    private static Refusal? UndoGrantChanges(KnownTransaction original, Refund refund, ref TransactionEntry entry)
    {
        var posting = original.Resolution ?? (Entry)original.Creation;
        if (posting.Additions?.GrantChanges is not { } made)
        {
            return null;
        }

        var changes = new List<GrantChange>();
        var byTransfer = made.ToLookup(change => change.Transfer);

        // The refund has no transfer for an amount of 0, so it renumbers its transfers.
        var number = 0;
        for (var i = 0; i < refund.Now.Count; i++)
        {
            if (refund.Now[i].IsZero)
            {
                continue;
            }

            var transfer = refund.Original[i];
            if (byTransfer[i].Any(change => change.Kind != GrantChangeKind.Drawn && !IsGift(change, transfer)))
            {
                return GrantRefusals.Irreversible(original.Creation.Id, i);
            }

            if (byTransfer.Contains(i) && entry is TransactionReserved)
            {
                return GrantRefusals.PendingRefund(original.Creation.Id, i);
            }

            // The transfer's amount consists of its changes in order, and then permanent money. Refunds undo it from its end.
            var end = transfer.Amount.Value - refund.Before[i].Value;
            var start = end - refund.Now[i].Value;
            var at = UInt128.Zero;
            foreach (var change in byTransfer[i])
            {
                var from = UInt128.Max(start, at);
                var to = UInt128.Min(end, at + change.Amount.Value);
                at += change.Amount.Value;
                if (from < to)
                {
                    var kind = change.Kind == GrantChangeKind.Drawn ? GrantChangeKind.Returned : GrantChangeKind.Drawn;
                    changes.Add(change with { Transfer = number, Kind = kind, Amount = new Amount(to - from) });
                }
            }

            number++;
        }

        if (changes.Count > 0)
        {
            entry = entry with { Additions = (entry.Additions ?? new Additions()) with { GrantChanges = new(changes) } };
        }

        return null;
    }
}
