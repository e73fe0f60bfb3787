using System.Numerics;

namespace Synod.Ledger;

/// <summary>An entry may not take an account past its overdraft, or out of the bounds that its transaction states.</summary>
internal readonly struct FundsRules(BlockOverlay block)
{
    private AccountOverlay Accounts => block.Accounts;

    /// <summary>True if an entry says that it passes overdrafts and limits.</summary>
    public static bool IsPassedBy(Entry entry) => entry.Additions?.IsPastOverdraft ?? false;

    /// <summary>Checks the funds of the staged accounts, after all transfers: an account may be overdrawn in between.</summary>
    /// <param name="transfers">The staged transfers.</param>
    /// <param name="isPending">True if the entry's hold may be posted in part.</param>
    public Refusal? RefusalOfStaged(ReadOnlySpan<Transfer> transfers, bool isPending)
    {
        foreach (var account in Accounts.Staged)
        {
            if (!account.HasFunds(isPending) && !account.IsCoveredByGrants
                && RefusalOfShortfall(account, transfers, isPending) is { } refusal)
            {
                return refusal;
            }
        }

        return null;
    }

    /// <summary>How far an account's posted balance is below zero without its grants; 0 if this shard lacks the account.</summary>
    public UInt128 DebtOf(AccountId id)
    {
        if (!Accounts.TryGet(id, out var account) || account.NormalSide != NormalSide.Credit)
        {
            return 0;
        }

        var granted = block.Grants.Of(id).Aggregate(BigInteger.Zero, (sum, grant) => sum + grant.Left.Value + grant.Reserved.Value);
        return UInt128.CreateSaturating(granted - account.Totals.Balance(account.NormalSide));
    }

    /// <summary>Checks the bounds of the transaction that was just staged.</summary>
    public Refusal? RefusalOfBounds(ValueList<Bound> bounds)
    {
        foreach (var bound in bounds)
        {
            if (block.StageAccount(bound.Account) is not { } account)
            {
                return Formula.Apart;
            }

            var after = account.ToAccount() with { Totals = account.Staged };
            var held = block.HeldOf(bound.Account);
            if (!bound.Contains(after, held))
            {
                return Refusals.OutOfBounds(bound, after, held);
            }
        }

        return null;
    }

    /// <summary>The refusal of an account that lacks funds; null if the entry only lowers its debt, or passes through it.</summary>
    private Refusal? RefusalOfShortfall(StagedAccount account, ReadOnlySpan<Transfer> transfers, bool isPending)
    {
        var lacking = account.ToAccount();
        var shortfall = account.ShortfallOf(isPending);
        var refusal = Refusals.InsufficientFunds(lacking, shortfall, account.MayHaveFunds(isPending));
        if (block.PassingRules.PassesThrough(account, transfers))
        {
            // The shard that decides the postings could not see that they overdraw this shard's account.
            if (isPending)
            {
                refusal = Refusals.WithAdviceOnPassing(refusal);
            }
            else if (block.Use(StoreFeature.PassingAccount, refusal) is null)
            {
                return null;
            }
        }

        if (LowersDebt(account, gain: -shortfall.Needed))
        {
            refusal = Refusals.WithAdviceToNet(refusal);
            if (block.Use(StoreFeature.LoweredDebt, refusal) is null)
            {
                return null;
            }
        }

        block.Lacking = account.MayHaveFundsWithoutReservations(isPending)
            ? new AccountSide(lacking.Id, IsDebit: lacking.NormalSide == NormalSide.Credit)
            : null;
        return refusal;
    }

    /// <summary>True if the staged entry raises an account's permanent money, and does not lower its available amount.</summary>
    /// <param name="gain">The change of its available amount. Pending income is not available, so a reservation never passes.</param>
    private static bool LowersDebt(StagedAccount account, BigInteger gain) =>
        gain >= 0 && gain > (BigInteger)account.Granted - account.GrantedBefore;
}
