namespace Synod.Ledger;

/// <summary>A transfer needs two accounts of one asset, whose status allows it, and whose totals have room for its amount.</summary>
internal readonly struct TransferRules(BlockOverlay block)
{
    private AccountOverlay Accounts => block.Accounts;

    private Trial Trial => block.Trial;

    /// <summary>Adds new transfers to the totals of their accounts, and then applies the rules of grants and funds.</summary>
    /// <param name="transfers">The transfers to post or reserve.</param>
    /// <param name="entry">Their entry; null for a plain posting or a held leg.</param>
    /// <param name="assets">The asset of each transfer, if some of the accounts are on other shards; null if none may be.</param>
    /// <param name="staging">Whether to post, reserve or hold them.</param>
    /// <param name="isPending">True if the entry's hold may be posted in part.</param>
    /// <param name="isPastOverdraft">True to post regardless of overdrafts.</param>
    public Refusal? Stage(
        ReadOnlySpan<Transfer> transfers, TransactionEntry? entry, ValueList<Asset>? assets, Staging staging, bool isPending,
        bool isPastOverdraft)
    {
        // Faults that do not depend on totals are reported first, in any leg.
        Refusal? overflow = null;
        var skipsEmpty = MaySkipEmptySources(entry, staging, isPending);
        for (var i = 0; i < transfers.Length; i++)
        {
            if (StageTransfer(in transfers[i], assets?[i], staging, skipsEmpty, ref overflow) is { } refusal)
            {
                block.Lacking = null;
                return refusal;
            }
        }

        if (overflow is not null)
        {
            return overflow;
        }

        if (block.GrantRules.StageTransfers(transfers, entry) is { } againstGrants)
        {
            return againstGrants;
        }

        return isPastOverdraft ? null : block.FundsRules.RefusalOfStaged(transfers, isPending);
    }

    /// <summary>The refusal of the first closed or frozen account that a transfer of 0 debits; null if there is none.</summary>
    public Refusal? RefusalOfEmptySource(PrepareTransaction leg)
    {
        foreach (var (debit, _, amount) in leg.Transfers)
        {
            if (amount.IsZero && Accounts.TryGet(debit, out var source) && RefusalOfStatus(source, NormalSide.Credit) is { } refusal
                && !(leg.PastFreeze && refusal.Code == RefusalCode.AccountFrozen))
            {
                return refusal;
            }
        }

        return null;
    }

    /// <summary>True if the transfers may be those of a total, whose transfers of 0 may debit closed or frozen accounts.</summary>
    /// <remarks>A leg's entry does not show whether it belongs to a total. Its command does, and the decider checks that.</remarks>
    private static bool MaySkipEmptySources(TransactionEntry? entry, Staging staging, bool isPending) =>
        entry?.Additions?.Total is not null || (staging == Staging.Hold && isPending);

    private Refusal? StageTransfer(in Transfer transfer, Asset? asset, Staging staging, bool skipsEmpty, ref Refusal? overflow)
    {
        var debit = block.StageAccount(transfer.Debit);
        if (debit is null && (asset is null || block.Elsewhere(transfer.Debit) is null))
        {
            return block.Missing(transfer.Debit);
        }

        var credit = block.StageAccount(transfer.Credit);
        if (credit is null && (asset is null || block.Elsewhere(transfer.Credit) is null))
        {
            return block.Missing(transfer.Credit);
        }

        if (AssetMismatch(debit, credit, asset) is { } mismatch)
        {
            return mismatch;
        }

        // A total that takes nothing from a source lets that source be closed or frozen.
        if (RefusalOfStatus(debit, NormalSide.Credit) is { } debitRefusal && !(skipsEmpty && transfer.Amount.IsZero))
        {
            return debitRefusal;
        }

        if (RefusalOfStatus(credit, NormalSide.Debit) is { } creditRefusal)
        {
            return creditRefusal;
        }

        if (debit?.TryDebit(transfer.Amount, staging) == false)
        {
            block.Lacking ??= AccountSide.OfDebit(transfer);
            overflow ??= Refusals.Overflow(transfer.Debit, "debits", debit.MayDebit(transfer.Amount));
        }

        if (credit?.TryCredit(transfer.Amount, staging) == false)
        {
            block.Lacking ??= AccountSide.OfCredit(transfer);
            overflow ??= Refusals.Overflow(transfer.Credit, "credits", credit.MayCredit(transfer.Amount));
        }

        return null;
    }

    private static Refusal? AssetMismatch(StagedAccount? debit, StagedAccount? credit, Asset? asset)
    {
        if (debit is not null && credit is not null && debit.Terms.Asset != credit.Terms.Asset)
        {
            return Refusals.AssetMismatch(debit.ToAccount(), credit.ToAccount());
        }

        return asset is { } stated && (debit ?? credit) is { } account && account.Terms.Asset != stated
            ? Refusals.AssetMismatch(account.ToAccount(), stated)
            : null;
    }

    /// <param name="account">The account; null for one of another shard.</param>
    /// <param name="lowered">The normal side of the accounts whose balance would fall.</param>
    private Refusal? RefusalOfStatus(StagedAccount? account, NormalSide lowered)
    {
        if (account is null || account.Terms.Status == AccountStatus.Open)
        {
            return null;
        }

        var refusal = RefusalOfStatus(account.ToAccount(), lowered);
        return refusal?.Code == RefusalCode.AccountFrozen && TryPassFreeze(account.Id) ? null : refusal;
    }

    private static Refusal? RefusalOfStatus(Account account, NormalSide lowered) => account.Status switch
    {
        AccountStatus.Frozen when account.NormalSide == lowered => Refusals.AccountFrozen(account.Id),
        AccountStatus.Closed => Refusals.AccountClosed(account.Id),
        _ => null,
    };

    /// <summary>False if the freeze of an account refuses the staged entry.</summary>
    private bool TryPassFreeze(AccountId id)
    {
        if (!block.IsCovered && Trial.Frozen?.Contains(id) == false)
        {
            Trial.Frozen.Add(id);
        }

        return block.IsCovered || Trial.Frozen is not null;
    }
}
