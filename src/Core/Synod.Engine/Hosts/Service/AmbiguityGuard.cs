using System.Collections.ObjectModel;
using Synod.Engine.Ledgers;
using Synod.Engine.Shards;

namespace Synod.Engine.Hosts;

/// <summary>Refuses requests that have an <see cref="Ambiguity"/>, unless they repeat a recorded request.</summary>
/// <remarks>
/// The check runs in the process that receives the request, and not in the ledger's state machine. Entries do not record how a request was
/// written, and stored blocks may hold transactions that are refused today.
/// </remarks>
internal static class AmbiguityGuard
{
    /// <summary>True if any of the commands may be ambiguous, so that they must be submitted through <see cref="SubmitAsync"/>.</summary>
    public static bool Concerns(IReadOnlyList<Command> commands) =>
        commands is IAmbiguousCommands
        || HasReservedId(commands)
        || (commands is not TransactionBatch { ArePostings: true } && Ambiguity.CandidatesIn(commands).Any());

    /// <summary>Refuses the ambiguous commands, and submits the others. An atomic batch is refused as a whole.</summary>
    public static async ValueTask<IReadOnlyList<CommandResult>> SubmitAsync(
        LedgerShards ledger, IReadOnlyList<Command> commands, bool atomic, bool preview, CancellationToken cancellationToken)
    {
        var refusals = await FindRefusalsAsync(ledger, commands, cancellationToken);
        if (refusals.Count == 0)
        {
            // The caller's own type of list cannot be sent to another silo.
            var plain = commands is IAmbiguousCommands ? commands.ToArray() : commands;
            return await ledger.SubmitBatchAsync(plain, atomic, preview, cancellationToken);
        }

        if (atomic)
        {
            return RefuseAll(refusals[0].Item, refusals[0].Why);
        }

        var results = new CommandResult[commands.Count];
        refusals.ForEach(refusal => results[refusal.Item] = new CommandResult.Refused(refusal.Why));
        int[] sent = [.. Enumerable.Range(0, commands.Count).Where(item => results[item] is null)];
        var others = Array.ConvertAll(sent, item => commands[item]);
        var answers = others is [] ? [] : await ledger.SubmitBatchAsync(others, atomic, preview, cancellationToken);
        foreach (var (item, answer) in sent.Zip(answers))
        {
            // A preview can be refused as a whole, like an atomic batch. Translate the faulty item's index back to the original batch.
            if (answer is CommandResult.Refused { Why: { Item: { } faulty } why })
            {
                return RefuseAll(sent[faulty], why);
            }

            results[item] = answer;
        }

        return results;

        CommandResult[] RefuseAll(int item, Refusal why) =>
            [.. Enumerable.Repeat(new CommandResult.Refused(why with { Item = item }), commands.Count)];
    }

    private static bool HasReservedId(IReadOnlyList<Command> commands)
    {
        for (var item = 0; item < commands.Count; item++)
        {
            if (HasReservedId(commands, item))
            {
                return true;
            }
        }

        return false;
    }

    private static bool HasReservedId(IReadOnlyList<Command> commands, int item) =>
        (commands is TransactionBatch columns ? columns.IdOf(item) : TransactionRouter.NewId(commands[item])) is { } id
        && StepIds.IsReserved(id);

    private static async ValueTask<List<(int Item, Refusal Why)>> FindRefusalsAsync(
        LedgerShards ledger, IReadOnlyList<Command> commands, CancellationToken cancellationToken)
    {
        var refusals = new List<(int, Refusal)>();
        var consistency = ReadConsistency.Strong;
        foreach (var (item, refusal) in await FindAmbiguitiesAsync(ledger, commands, cancellationToken))
        {
            if (!await IsRecordedAsync(ledger, commands[item], consistency, cancellationToken))
            {
                refusals.Add((item, refusal));
            }

            // A strong read of a transaction confirms the shards' leaders, so local reads are enough for the remaining commands.
            if (commands[item] is not OpenAccount)
            {
                consistency = ReadConsistency.Local;
            }
        }

        return refusals;
    }

    private static async ValueTask<SortedDictionary<int, Refusal>> FindAmbiguitiesAsync(
        LedgerShards ledger, IReadOnlyList<Command> commands, CancellationToken cancellationToken)
    {
        var found = new SortedDictionary<int, Refusal>();
        var debitNormal = await FindDebitNormalAsync(ledger, commands, cancellationToken);
        foreach (var (item, submit) in Ambiguity.CandidatesIn(commands))
        {
            if (Ambiguity.Find(submit, debitNormal) is { } refusal)
            {
                found[item] = refusal;
            }
        }

        foreach (var item in Enumerable.Range(0, commands.Count).Where(item => HasReservedId(commands, item)))
        {
            found[item] = Ambiguity.Refuse(
                "An id that begins with 'synod:settlement:' or 'synod:correction:' would make this a step of another order. "
                + "To derive an id from such a one, put your own part first, as in 'refund:synod:settlement:job-7'. "
                + "To change that order's price, settle or correct it.");
        }

        foreach (var (item, detail) in (commands as IAmbiguousCommands)?.Ambiguities ?? ReadOnlyDictionary<int, string>.Empty)
        {
            found[item] = Ambiguity.Refuse(detail);
        }

        return found;
    }

    /// <summary>True if the command can only be a retry or a conflict, so that it changes nothing.</summary>
    private static async ValueTask<bool> IsRecordedAsync(
        LedgerShards ledger, Command command, ReadConsistency consistency, CancellationToken cancellationToken)
    {
        return command switch
        {
            OpenAccount open => await ledger.RunAsync(new FindAccount(open.Id), cancellationToken) is not null,
            SubmitTransaction submit => await FindAsync(submit.Id) is not null,
            CapturePending capture => await FindAsync(capture.Id) is not null,
            ReverseTransaction refund => await FindAsync(refund.Id) is not null,
            PostPending post => await FindAsync(post.Id) is { Status: not TransactionStatus.Pending },
            VoidPending release => await FindAsync(release.Id) is { Status: not TransactionStatus.Pending },
            _ => false,
        };

        ValueTask<TransactionView?> FindAsync(TransactionId id) => ledger.RunAsync(new FindTransaction(id, consistency), cancellationToken);
    }

    private static async ValueTask<HashSet<AccountId>> FindDebitNormalAsync(
        LedgerShards ledger, IReadOnlyList<Command> commands, CancellationToken cancellationToken)
    {
        var opened = commands is TransactionBatch ? [] : commands.OfType<OpenAccount>();
        var found = opened.Where(open => open.NormalSide == NormalSide.Debit).Select(open => open.Id).ToHashSet();
        var read = Ambiguity.CandidatesIn(commands).SelectMany(one => Ambiguity.ImpliedAccountsOf(one.Submit));
        foreach (var ofShard in read.Distinct().GroupBy(ledger.ShardOf))
        {
            AccountId[] ids = [.. ofShard];
            found.UnionWith(await ofShard.Key.RunAsync(new FindDebitNormal(ids), cancellationToken));
        }

        return found;
    }
}
