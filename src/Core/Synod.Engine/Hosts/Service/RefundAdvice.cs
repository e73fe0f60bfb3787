using Synod.Engine.Ledgers;

namespace Synod.Engine.Hosts;

/// <summary>Explains how to refund a transaction again after its refund was reversed (docs/reference/api/transactions.md).</summary>
/// <remarks>An instance serves one request, and reads each original once: that read walks all of its refunds.</remarks>
internal sealed class RefundAdvice(ILedgerService ledgers, LedgerName ledger)
{
    // The newest refunds that are examined. Each costs a read or two.
    private const int MaxRefunds = 8;

    private readonly Dictionary<TransactionId, string?> _advice = [];

    /// <summary>Awaits the results of commands, and returns them with the advice in each refusal that it applies to.</summary>
    public async ValueTask<IReadOnlyList<CommandResult>> AddAsync(
        IReadOnlyList<Command> commands, ValueTask<IReadOnlyList<CommandResult>> submission, CancellationToken cancellationToken)
    {
        var results = (await submission).ToArray();
        for (var i = 0; i < results.Length; i++)
        {
            // The refusal of a whole batch is repeated for each item, and concerns only the one that it names.
            if (results[i] is CommandResult.Refused { Why.Item: var faulty } && (faulty ?? i) == i)
            {
                results[i] = await AddToAsync(commands[i], results[i], cancellationToken);
            }
        }

        return results;
    }

    private async ValueTask<CommandResult> AddToAsync(Command command, CommandResult result, CancellationToken cancellationToken)
    {
        if (command is not ReverseTransaction { Reverses: var original } asked
            || result is not CommandResult.Refused { Why: { Code: RefusalCode.AlreadyReversed or RefusalCode.AmountExceedsOriginal } why })
        {
            return result;
        }

        if (!_advice.TryGetValue(original, out var advice))
        {
            advice = await FindAdviceAsync(asked, cancellationToken);
            _advice.Add(original, advice);
        }

        return advice is null ? result : new CommandResult.Refused(why with { Detail = $"{why.Detail} {advice}" });
    }

    private async ValueTask<string?> FindAdviceAsync(ReverseTransaction asked, CancellationToken cancellationToken)
    {
        try
        {
            var original = await FindAsync(asked.Reverses);
            foreach (var refund in original?.Reversals.TakeLast(MaxRefunds).Reverse() ?? [])
            {
                // A reversal that is only reserved, or is wholly reversed itself, cannot be reversed.
                if (await FindAsync(refund) is { Reversals: [.., var back] }
                    && await FindAsync(back) is { Status: TransactionStatus.Posted, ReversedBy: null } restoring
                    && (restoring.Creation.Additions?.GrantChanges is null || await GrantsAllowReversalAsync(back)))
                {
                    return $"Its refund '{refund}' was reversed by '{back}'. Reverse '{back}' to refund again.";
                }
            }

            return null;
        }
        catch (Exception e) when (e is UnavailableException or OutcomeUnknownException)
        {
            // The refusal is final, with or without the advice.
            return null;
        }

        // The grant may have expired, or the store's format may be limited. Only the deciding shard knows.
        async ValueTask<bool> GrantsAllowReversalAsync(TransactionId id)
        {
            Command[] advised = [new ReverseTransaction(asked.Id, id) { PastOverdraft = true }];
            return await ledgers.SubmitAsync(ledger, advised, new BatchOptions(IsAtomic: false, IsPreview: true), cancellationToken)
                is [CommandResult.Previewed];
        }

        ValueTask<TransactionView?> FindAsync(TransactionId id) =>
            ledgers.RunAsync(ledger, new FindTransaction(id, ReadConsistency.Local), cancellationToken);
    }
}
