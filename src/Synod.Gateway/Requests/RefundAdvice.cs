namespace Synod.Gateway;

/// <summary>Explains how to refund a transaction again after its refund was reversed (docs/reference/api/transactions.md).</summary>
internal static class RefundAdvice
{
    /// <summary>Adds the advice to a refusal that it applies to. Any other result is returned as it is.</summary>
    public static async ValueTask<CommandResult> AddAsync(
        ILedgerService ledgers, LedgerName ledger, Command command, CommandResult result, CancellationToken cancellationToken)
    {
        if (command is not ReverseTransaction { Reverses: var original } asked
            || result is not CommandResult.Refused { Why: { Code: RefusalCode.AlreadyReversed or RefusalCode.AmountExceedsOriginal } why })
        {
            return result;
        }

        // A reversal that is only reserved, or is wholly reversed itself, cannot be reversed.
        return await FindAsync(original) is { Reversals: [.., var refund] }
            && await FindAsync(refund) is { Reversals: [.., var back] }
            && await FindAsync(back) is { Status: TransactionStatus.Posted, ReversedBy: null } restoring
            && (restoring.Creation.Additions?.GrantChanges is null || await GrantsAllowReversalAsync(back))
            ? new CommandResult.Refused(
                why with { Detail = $"{why.Detail} Its refund '{refund}' was reversed by '{back}'. Reverse '{back}' to refund again." })
            : result;

        // The grant may have expired, or the store's format may be limited. Only the deciding shard knows.
        async ValueTask<bool> GrantsAllowReversalAsync(TransactionId id)
        {
            try
            {
                Command[] advised = [new ReverseTransaction(asked.Id, id) { PastOverdraft = true }];
                return await ledgers.SubmitBatchAsync(ledger, advised, atomic: false, preview: true, cancellationToken)
                    is [CommandResult.Previewed];
            }
            catch (Exception e) when (e is UnavailableException or OutcomeUnknownException)
            {
                return false;
            }
        }

        async ValueTask<TransactionView?> FindAsync(TransactionId id)
        {
            try
            {
                return await ledgers.AskAsync(ledger, new FindTransaction(id, ReadConsistency.Local), cancellationToken);
            }
            catch (UnavailableException)
            {
                // The refusal is final, with or without the advice.
                return null;
            }
        }
    }
}
