namespace Synod.Ledger;

/// <summary>An account changes one revision at a time, and closes only when it is empty.</summary>
internal readonly struct AccountRules(BlockOverlay block)
{
    private AccountOverlay Accounts => block.Accounts;

    /// <summary>A change that keeps all terms of an account, and only raises its revision.</summary>
    public AccountChanged NextRevisionOf(AccountId id)
    {
        var account = block.Existing(id);
        var before = account.Change?.Index ?? account.OpenedAt;
        return new AccountChanged(block.Time, id, account.Revision + 1, before, account.Overdraft, account.Status, Metadata: null)
        {
            DebitLimits = block.LimitRules.LimitsOf(id),
        };
    }

    /// <summary>The refusal of a change to an account; null if it is allowed.</summary>
    public Refusal? RefusalOf(AccountChanged entry)
    {
        if (!Accounts.TryGet(entry.Id, out var account))
        {
            return block.Missing(entry.Id);
        }

        if (entry.Revision != account.Revision + 1 || entry.Before != (account.Change?.Index ?? account.OpenedAt))
        {
            return Refusals.AccountChanged(account);
        }

        if (entry.Status != AccountStatus.Closed || account.Status == AccountStatus.Closed)
        {
            return null;
        }

        var (debits, credits, pendingDebits, pendingCredits) = account.Totals;
        var held = block.HeldOf(entry.Id);
        if (debits == credits && pendingDebits.IsZero && pendingCredits.IsZero && held == default)
        {
            return block.GrantRules.RefusalOfClosing(entry.Id);
        }

        // A reservation on the account may be due, and then frees the amount.
        block.Lacking = pendingDebits.IsZero && pendingCredits.IsZero ? null : new AccountSide(entry.Id, IsDebit: !pendingDebits.IsZero);
        return Refusals.AccountNotEmpty(account, isHeld: held != default);
    }

    /// <summary>Gives an account its new terms, and notes whether a freeze begins or ends.</summary>
    public void Commit(AccountChanged entry, ulong index)
    {
        _ = Accounts.TryGet(entry.Id, out var account);
        var metadataIndex = entry.Metadata is null ? account!.Change?.MetadataIndex ?? account.OpenedAt : index;
        var terms = new AccountTerms(account!.Asset, account.NormalSide, entry.Overdraft)
        {
            Status = entry.Status,
            HasDebitLimits = entry.DebitLimits is not null,
        };
        Accounts.Change(entry.Id, new ChangedAccount(terms, new AccountChange(entry.Revision, index, metadataIndex)));
        if (entry.Status != account.Status && (entry.Status == AccountStatus.Frozen || account.Status == AccountStatus.Frozen))
        {
            block.FreezeRules.Toggle(entry.Id);
        }
    }
}
