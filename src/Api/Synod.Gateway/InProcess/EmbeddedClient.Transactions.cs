using System.Collections;
using System.Runtime.CompilerServices;
using Synod.Client;
using Synod.Gateway;

namespace Synod.Embedded;

/// <content>Transactions.</content>
internal sealed partial class EmbeddedClient
{
    private const string Kind = SubmitCommands.TransactionsKind;

    public Task<IReadOnlyList<ItemResult>> SubmitManyAsync(
        LedgerName ledger, IReadOnlyList<SubmitTransaction> transactions, CancellationToken cancellationToken) => SubmitEachAsync(
            ledger, transactions, ColumnsOf,
            (asked, i) => asked is TransactionBatch batch ? batch.IdOf(i).Value : asked[i].Id.Value, cancellationToken);

    public Task<IReadOnlyList<ItemResult>> SubmitBatchAsync(
        LedgerName ledger, IReadOnlyList<Command> commands, bool atomic, bool preview, CancellationToken cancellationToken)
    {
        var areTogether = atomic || preview;
        return RepeatedBatch.SubmitAsync(
            commands, items => RunWithRetriesAsync(ledger, call => RunAsync(call, items), cancellationToken), options.BeginRetries,
            cancellationToken, areTogether);

        async Task<IReadOnlyList<ItemResult>> RunAsync(LedgerCall call, IReadOnlyList<Command> items)
        {
            Submission.CheckCount(items.Count, gateway, areTogether);
            ClientExceptions.ThrowIfMalformed(BatchSyntax.Problem(items));
            var results = await call.SubmitBatchAsync(ledger, items, new BatchOptions(atomic, preview));
            if (areTogether && ProblemMapper.OfWhole(results) is { } whole)
            {
                ProblemMapper.Done(whole);
            }

            return new BatchResults(results, item => BatchItems.IdOf(items, item));
        }
    }

    public Task<TransactionDetails> ReadTransactionAsync(
        LedgerName ledger, TransactionId id, bool local, CancellationToken cancellationToken) => RunWithRetriesAsync(
            ledger,
            async call => ResponseMapper.Of(
                await call.RunAsync(ledger, new FindTransaction(id, ConsistencyOf(local)))
                ?? throw ClientExceptions.Of(NotFoundProblems.Transaction(ledger, id))),
            cancellationToken);

    public async Task<TransactionDetails> ChangeMetadataAsync(LedgerName ledger, ChangeMetadata change, CancellationToken cancellationToken)
    {
        return change.Revision is null
            ? await Revisions.ChangeUnconditionallyAsync(ReadRevisionAsync, SendAsync, ProblemCodes.MetadataChanged)
            : await SendAsync(change.Revision);

        async Task<int> ReadRevisionAsync() => (await ReadTransactionAsync(ledger, change.Id, local: false, cancellationToken)).Revision;

        async Task<TransactionDetails> SendAsync(int? revision) =>
            (await WriteAsync(ledger, change with { Revision = revision }, change.Id, cancellationToken)).Value;
    }

    public Task<Written<TransactionDetails>> WriteAsync(
        LedgerName ledger, Command command, TransactionId id, CancellationToken cancellationToken, [CallerMemberName] string method = "")
    {
        ClientExceptions.ThrowIfMalformed(CommandSyntax.Problem(command));
        return RunWithRetriesAsync(
            ledger,
            command is PostPending or CapturePending or VoidPending ? CallKind.Urgent : CallKind.Ordinary,
            isAtMostOnce: command is ChangeMetadata { Revision: null },
            async call =>
            {
                var done = ProblemMapper.Done(command is SubmitTransaction submit
                    ? (await call.RunAsync(new SubmitCommands(Kind, ledger, ColumnsOf([submit])) { IsReadBack = true }))[0]
                    : await call.SubmitAsync(Kind, ledger, command));
                var view = FreshTransaction.Find(done) ?? await call.ReadBackAsync(ledger, id, done);
                if (command is SubmitTransaction or ReverseTransaction && ReleasedRetries.RefusalOf(view) is { } released)
                {
                    throw new ProblemException(ProblemMapper.ProblemOf(released));
                }

                return new Written<TransactionDetails>(!done.IsRepeat, ResponseMapper.Of(view));
            },
            cancellationToken,
            method);
    }

    // Shards execute columns fastest. They are made of bulk bytes here, which lack some options.
    private static IReadOnlyList<SubmitTransaction> ColumnsOf(IReadOnlyList<SubmitTransaction> transactions) =>
        transactions is TransactionBatch || transactions.Any(one => one.Formulas is not null) || ExtendedOptions.AreIn(transactions)
            ? transactions
            : BulkTransactions.ToBatch(transactions);

    /// <summary>Submits many commands, each with its own result; a malformed one does not affect the others.</summary>
    private Task<IReadOnlyList<ItemResult>> SubmitEachAsync<T>(
        LedgerName ledger, IReadOnlyList<T> commands, Func<IReadOnlyList<T>, IReadOnlyList<Command>> prepare,
        Func<IReadOnlyList<T>, int, string> idOf, CancellationToken cancellationToken)
        where T : Command => RepeatedBatch.SubmitAsync(
            commands,
            async asked =>
            {
                var problems = asked is TransactionBatch ? null : asked.Select(CommandSyntax.Problem).ToArray();
                var isSound = problems is null || Array.TrueForAll(problems, problem => problem is null);
                var sound = isSound ? asked : [.. asked.Where((_, i) => problems![i] is null)];
                IReadOnlyList<CommandResult> results = sound.Count == 0 ? [] : await RunWithRetriesAsync(
                    ledger, call => call.RunAsync(new SubmitCommands(Kind, ledger, prepare(sound))), cancellationToken);
                if (problems is null)
                {
                    return new BatchResults(results, i => idOf(asked, i));
                }

                var items = new ItemResult[asked.Count];
                for (int i = 0, next = 0; i < items.Length; i++)
                {
                    items[i] = problems[i] is { } problem
                        ? ClientExceptions.Malformed(idOf(asked, i), problem)
                        : ClientExceptions.Item(idOf(asked, i), results[next++]);
                }

                return items;
            },
            options.BeginRetries,
            cancellationToken,
            areDone: answered => answered is BatchResults { AreDone: true });
}

/// <summary>The results of a batch. Their objects are created on access, since callers keep few of the thousands.</summary>
/// <param name="results">The outcomes of the commands.</param>
/// <param name="idOf">Returns the id of the command at an index.</param>
internal sealed class BatchResults(IReadOnlyList<CommandResult> results, Func<int, string> idOf) : IReadOnlyList<ItemResult>
{
    public int Count => results.Count;

    /// <summary>True if every command was done.</summary>
    public bool AreDone
    {
        get
        {
            for (var i = 0; i < Count; i++)
            {
                if (!CommandResults.IsNew(results, i, out _) && results[i] is not CommandResult.Done)
                {
                    return false;
                }
            }

            return true;
        }
    }

    // Fast path: nearly all items are new, and need no result object of the runtime.
    public ItemResult this[int index] => CommandResults.IsNew(results, index, out var place)
        ? new ItemResult(idOf(index), 201, place.Shard, place.Height, place.Index)
        : ClientExceptions.Item(idOf(index), results[index]);

    public IEnumerator<ItemResult> GetEnumerator()
    {
        for (var i = 0; i < Count; i++)
        {
            yield return this[i];
        }
    }

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
