namespace Synod.Ledger;

/// <summary>
/// A new transaction needs an unused id, and must pass the chart, the rules for transfers, the limits and its own bounds, in that order.
/// </summary>
internal readonly struct TransactionRules(BlockOverlay block)
{
    private AccountOverlay Accounts => block.Accounts;

    private HoldOverlay Holds => block.Holds;

    private Closing Closing => block.Closing;

    /// <summary>Stages a transaction that is posted or reserved.</summary>
    public Refusal? Stage(TransactionEntry entry, Staging staging)
    {
        if (RefusalOfId(entry) is { } conflict)
        {
            return conflict;
        }

        if (entry.Additions?.PostAt is { } postAt && postAt < Closing.Before)
        {
            return Refusals.PeriodClosed(postAt, Closing.Before);
        }

        var transfers = entry.Transfers.AsSpan();
        if (entry.Original is null && block.ChartRules.RefusalOf(transfers) is { } againstChart)
        {
            return againstChart;
        }

        if (entry.Additions?.Total is not null && HasSeveralAssets(entry))
        {
            return Refusals.MixedTotal();
        }

        block.IsCovered = block.Replaced is not null && ReplacementRules.Covers(block.Replaced.Transfers, entry.Transfers);
        var ignoresFunds = block.IsCovered || FundsRules.IsPassedBy(entry);
        if (block.TransferRules.Stage(transfers, entry, entry.Agreement?.Assets, staging, isPending: false, ignoresFunds) is { } refusal)
        {
            return refusal;
        }

        return block.DebitRules.StageDebits(transfers, staging == Staging.Reserve ? entry.Id : null, FundsRules.IsPassedBy(entry))
            ?? (entry.Additions?.Bounds is { } bounds ? block.FundsRules.RefusalOfBounds(bounds) : null);
    }

    /// <summary>The refusal of an id that is in use, or whose attempt was aborted; null if it is free.</summary>
    public Refusal? RefusalOfId(TransactionEntry entry)
    {
        // The history was checked before. This is a second check, against the state and this block.
        if (block.IsKnown(entry.Id))
        {
            return Refusals.TransactionConflict(entry.Id, "another entry");
        }

        if (Holds.TryGet(entry.Id, out var hold))
        {
            return Refusals.Undecided(entry.Id, $"a leg of it is held for shard {hold.Home}");
        }

        if (entry.Agreement is { } agreement && agreement.Attempt <= (block.FindAbort(entry.Id, History.Empty)?.Attempt ?? 0))
        {
            return Refusals.Undecided(entry.Id, $"attempt {agreement.Attempt} was aborted");
        }

        return null;
    }

    /// <summary>The refusal of an abort that comes after the transaction, or repeats an earlier abort; null if it is allowed.</summary>
    public Refusal? RefusalOf(TransactionAborted entry)
    {
        if (block.IsKnown(entry.Id))
        {
            return Refusals.TransactionConflict(entry.Id, "another entry");
        }

        return entry.Attempt <= (block.FindAbort(entry.Id, History.Empty)?.Attempt ?? 0)
            ? Refusals.Undecided(entry.Id, $"attempt {entry.Attempt} was aborted")
            : null;
    }

    /// <summary>Computes the amounts of a transaction from the block's current balances; null if one would pass 2^128 - 1.</summary>
    /// <param name="transfers">The transfers. Those with a formula have the amount 0.</param>
    /// <param name="formulas">The formulas, whose accounts are all here.</param>
    /// <param name="total">Its total; null for none.</param>
    public TransferList? Compute(IReadOnlyList<Transfer> transfers, ValueList<Formula> formulas, Amount? total)
    {
        var accounts = formulas.Select(formula => formula.Of).Distinct().ToDictionary(id => id, WithHeld);
        return Formula.Compute(transfers, formulas, accounts, total);
    }

    private (Account, Held) WithHeld(AccountId id) => (block.Existing(id), block.HeldOf(id));

    private bool HasSeveralAssets(TransactionEntry entry)
    {
        var assets = entry.Agreement?.Assets ?? entry.Transfers.Select(DebitedAsset);
        return assets.Where(asset => asset != default).Distinct().Count() > 1;
    }

    private Asset DebitedAsset(Transfer transfer) => Accounts.TryGet(transfer.Debit, out var account) ? account.Asset : default;
}
