using System.Numerics;

namespace Synod.Ledger;

/// <summary>
/// Money may pass through an account that has a debit limit, and no funds of its own. A transaction that credits such an account as much as
/// it debits needs no overdraft, even if it only reserves. In return, such a reservation cannot be posted so that it overdraws the account.
/// </summary>
internal readonly struct PassingRules(BlockOverlay block)
{
    /// <summary>True if the staged transfers only pass through an account that has a limit, no grants and no debt.</summary>
    public bool PassesThrough(StagedAccount staged, ReadOnlySpan<Transfer> transfers)
    {
        if (staged.Terms.NormalSide != NormalSide.Credit || !block.DebitRules.HasLimits(staged.Id) || block.Grants.Of(staged.Id).Count > 0)
        {
            return false;
        }

        // A credit that gives or restores a grant does not make up for permanent money.
        foreach (ref readonly var change in block.Grants.Changes)
        {
            if (change.Kind != GrantChangeKind.Drawn && transfers[change.Transfer].Credit == staged.Id)
            {
                return false;
            }
        }

        var posted = staged.Staged with { DebitsPending = Amount.Zero };
        return staged.Terms.Permit(posted, held: 0) && new TransferList(transfers.ToArray()).NetDebitOf(staged.Id).IsZero;
    }

    /// <summary>Refuses a post or a capture that overdraws a passing account. Stored blocks may have one, so only a leader asks.</summary>
    /// <param name="creation">The entry that made the reservation.</param>
    /// <param name="remaining">Its transfers before this posting.</param>
    /// <param name="posted">The posted transfers.</param>
    /// <param name="released">The transfers that are no longer reserved afterwards, with the posted ones.</param>
    public Refusal? RefusalOfPosting(TransactionEntry? creation, TransferList remaining, TransferList posted, TransferList released)
    {
        foreach (var account in PassedBy(creation))
        {
            // The reservation began at zero, so its captures have left in the account what its rest would take out.
            var taken = posted.NetDebitOf(account.Id);
            if (taken > remaining.NetDebitOf(account.Id) && IsOverdrawnBy(account, taken - DebitsOf(released, account.Id)))
            {
                return Refusals.TakesFromPassing(account.Id, creation!.Id);
            }
        }

        return null;
    }

    /// <summary>Refuses a successor that overdraws a passing account. It would otherwise ignore funds, as a capture does.</summary>
    /// <param name="creation">The entry that made the reservation.</param>
    /// <param name="successor">The successor, while the reservation's release is on trial.</param>
    public Refusal? RefusalOfSuccessor(TransactionEntry? creation, TransactionEntry successor)
    {
        foreach (var account in FundsRules.IsPassedBy(successor) ? [] : PassedBy(creation))
        {
            var net = successor.Transfers.NetDebitOf(account.Id);
            var needed = successor is TransactionReserved ? DebitsOf(successor.Transfers, account.Id) : net;
            if (!net.IsZero && needed > 0 && IsOverdrawnBy(account, needed))
            {
                return Refusals.TakesFromPassing(account.Id, creation!.Id);
            }
        }

        return null;
    }

    /// <summary>The accounts of this shard that a reservation leaves at zero, and that can be overdrawn.</summary>
    private List<Account> PassedBy(TransactionEntry? creation)
    {
        var passed = new List<Account>();
        if (creation is not { Transfers: { Count: > 1 } transfers } || FundsRules.IsPassedBy(creation) || block.Members is not null)
        {
            return passed;
        }

        foreach (var id in transfers.Select(transfer => transfer.Debit).Intersect(transfers.Select(transfer => transfer.Credit)))
        {
            if (block.Accounts.TryGet(id, out var account) && account is { NormalSide: NormalSide.Credit, Overdraft.Limit: not null }
                && transfers.NetDebitOf(id).IsZero)
            {
                passed.Add(account);
            }
        }

        return passed;
    }

    /// <summary>True if an account is past its overdraft after its available amount has fallen by an amount.</summary>
    private bool IsOverdrawnBy(Account account, BigInteger fall) =>
        account.Free(block.HeldOf(account.Id)) - fall + account.Overdraft.Limit!.Value.Value < 0;

    private static BigInteger DebitsOf(TransferList transfers, AccountId id) =>
        transfers.Where(transfer => transfer.Debit == id).Aggregate(BigInteger.Zero, (sum, transfer) => sum + transfer.Amount.Value);
}
