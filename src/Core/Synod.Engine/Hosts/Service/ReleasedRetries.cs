using Synod.Engine.Ledgers;
using Synod.Engine.Shards;

namespace Synod.Engine.Hosts;

/// <summary>
/// Refuses the retry of a pending transaction whose money was released since. A caller would take "done" to mean that the money is
/// reserved.
/// </summary>
/// <remarks>The state machine must still report that retry as done, since a coordinator resends its steps after a lost response.</remarks>
public static class ReleasedRetries
{
    private const int ReadsAtOnce = 64;

    /// <summary>The refusal of a request that has created or repeated a transaction; null unless its money was released.</summary>
    /// <param name="transaction">The transaction, as read after that request.</param>
    public static Refusal? RefusalOf(TransactionView transaction) =>
        ReleasedPending.RefusalOf(transaction.Creation.Id, transaction.Resolution);

    /// <summary>Awaits the results of commands, and returns them with a refusal in place of each such retry.</summary>
    internal static async ValueTask<IReadOnlyList<CommandResult>> RefuseAsync(
        ILedgerService ledgers, LedgerName ledger, IReadOnlyList<Command> commands, bool isAtomic,
        ValueTask<IReadOnlyList<CommandResult>> submission, CancellationToken cancellationToken)
    {
        var results = await submission;
        if (commands is TransactionBatch { ArePostings: true } || FindRetries(commands, results) is not { } retries)
        {
            return results;
        }

        // The shard has found the money reserved. After a later release, a refusal would suggest that the batch took no effect.
        if (isAtomic && HasNewTransaction(commands, results))
        {
            return results;
        }

        // A batch that releases its own pending transaction expects that.
        var releasedHere = commands.Select(ReleasedBy).OfType<TransactionId>().ToHashSet();
        CommandResult[] revised = [.. results];
        foreach (var some in retries.Where(retry => !releasedHere.Contains(retry.Id)).Chunk(ReadsAtOnce))
        {
            var found = await Task.WhenAll(some.Select(retry => FindFailureAsync(ledgers, ledger, retry.Id, cancellationToken)));
            foreach (var (retry, failure) in some.Zip(found))
            {
                revised[retry.Item] = failure ?? revised[retry.Item];
            }
        }

        return revised;
    }

    private static List<(int Item, TransactionId Id)>? FindRetries(IReadOnlyList<Command> commands, IReadOnlyList<CommandResult> results)
    {
        List<(int, TransactionId)>? retries = null;
        for (var i = 0; i < results.Count; i++)
        {
            var isRetry = !CommandResults.IsNew(results, i, out _) && results[i] is CommandResult.Done;
            if (isRetry && ReleasedPending.CreatedBy(commands[i]) is { } id)
            {
                retries ??= [];
                retries.Add((i, id));
            }
        }

        return retries;
    }

    private static bool HasNewTransaction(IReadOnlyList<Command> commands, IReadOnlyList<CommandResult> results) =>
        commands.Where((_, item) => CommandResults.IsNew(results, item, out EntryPlace _)).Any(AtomicBatchRule.MakesTransaction);

    private static TransactionId? ReleasedBy(Command command) => command switch
    {
        VoidPending release => release.Id,
        SubmitTransaction submit => submit.Replaces,
        _ => null,
    };

    private static async Task<CommandResult?> FindFailureAsync(
        ILedgerService ledgers, LedgerName ledger, TransactionId id, CancellationToken cancellationToken)
    {
        try
        {
            // The shard's leader has just responded to the retry, so its state needs no further confirmation.
            var view = await ledgers.RunAsync(ledger, new FindTransaction(id, ReadConsistency.Local), cancellationToken);
            return ReleasedPending.RefusalOf(id, view?.Resolution) is { } refusal ? new CommandResult.Refused(refusal) : null;
        }
        catch (UnavailableException e)
        {
            return new CommandResult.Failed(new OutcomeUnknownException(
                $"The pending transaction '{id}' exists, but its status cannot be read now. Repeat it with the same id.", e));
        }
    }
}
