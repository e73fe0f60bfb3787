namespace Synod.Ledger;

/// <content>Transactions that read balances, by formulas or bounds.</content>
internal readonly ref partial struct CommandDecider
{
    /// <summary>Checks that the balances can be read, and computes the amounts of formulas. Returns the refusal, or null.</summary>
    /// <param name="submit">The transaction.</param>
    /// <param name="agreement">The votes of the other shards; null if there are none.</param>
    /// <param name="estimates">The amount of each transfer that the other shards hold.</param>
    /// <param name="transfers">Its transfers, which get their amounts.</param>
    private Refusal? Compute(SubmitTransaction submit, Agreement? agreement, ValueList<Amount>? estimates, ref TransferList transfers)
    {
        // The votes are checked first. A caller that only probes for a decision has no votes, and must not learn the amounts.
        var asked = new TransactionPosted(Time, submit.Id, transfers, submit.Reference, null, null)
        {
            Additions = submit.Additions,
        };
        if (agreement is not null && RefusalOfVotes(asked, agreement) is { } refusal)
        {
            return refusal;
        }

        // Problems that do not depend on totals are reported first.
        foreach (var (debit, credit, _) in transfers)
        {
            if ((FindMissing(debit) ?? FindMissing(credit)) is { } missing)
            {
                return Refusals.AccountNotFound(missing);
            }
        }

        foreach (var id in submit.AccountsRead())
        {
            if (RefusalOfReading(id, submit) is { } unread)
            {
                return unread;
            }
        }

        if (submit.Formulas is not { } formulas)
        {
            return null;
        }

        foreach (var formula in formulas)
        {
            var account = overlay.Existing(formula.Of);
            var paid = transfers[formula.Transfer].Debit;
            var asset = agreement?.Assets[formula.Transfer]
                ?? (overlay.Accounts.TryGet(paid, out var paying) ? paying.Asset : account.Asset);
            if (account.Asset != asset)
            {
                return Refusals.AssetMismatch(account, asset);
            }
        }

        if (overlay.TransactionRules.Compute(transfers, formulas, submit.Total) is not { } computed)
        {
            return Refusals.Overflow(formulas[0].Of, "share", isHeld: false);
        }

        transfers = computed;
        if (computed.IsNothing)
        {
            return Refusals.NothingToMove();
        }

        // The estimates of a total have the same sum as its amounts. So if any of them differs, one is too low.
        var isAnyTooLow = estimates is not null && estimates.Zip(computed).Any(pair => pair.Second.Amount > pair.First);
        return isAnyTooLow ? Refusals.EstimateTooLow() : null;
    }

    private Refusal? RefusalOfReading(AccountId id, SubmitTransaction submit)
    {
        if (!overlay.Accounts.TryGet(id, out _))
        {
            return overlay.Elsewhere(id) is null ? Refusals.AccountNotFound(id) : Formula.Apart;
        }

        // Another shard may already have decided a hold, and the balance must include it. So holds are settled first, except known
        // reservations.
        var checkedBefore = submit.CheckedLegs?.Where(leg => leg.Account == id).Max(leg => (ulong?)leg.Position + 1) ?? 0;
        return overlay.Holds.HasFrom(overlay.Accounts.FindNumber(id), checkedBefore) ? Refusals.Unsettled(id) : null;
    }

    private AccountId? FindMissing(AccountId id) =>
        overlay.Elsewhere(id) is null && !overlay.Accounts.TryGet(id, out _) ? id : null;
}
