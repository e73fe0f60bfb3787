namespace Synod.Ledger;

/// <summary>The debits, or the credits, of an account.</summary>
/// <param name="IsDebit">True for its debits.</param>
internal readonly record struct AccountSide(AccountId Account, bool IsDebit)
{
    public static AccountSide OfDebit(in Transfer transfer) => new(transfer.Debit, IsDebit: true);

    public static AccountSide OfCredit(in Transfer transfer) => new(transfer.Credit, IsDebit: false);

    public static AccountSide[] BothOf(AccountId account) => [new(account, IsDebit: true), new(account, IsDebit: false)];

    /// <summary>True if the account is frozen, and an amount on this side would lower its balance.</summary>
    public bool IsFrozenIn(Account account) =>
        account.Status == AccountStatus.Frozen && IsDebit == (account.NormalSide == NormalSide.Credit);
}
