using Synod.Engine.Ports;
using Synod.Engine.Shards;

namespace Synod.Engine.Ledgers;

/// <summary>
/// Presents the shards of one ledger as a single ledger. It routes each command to its shard, keeps transaction ids unique across the
/// shards, and runs a two-phase commit for transactions with accounts on several shards (docs/internals/cross-shard.md). If the ledger has
/// only one shard, commands go straight to that shard.
/// </summary>
/// <remarks>
/// With several shards there are two algorithms. The methods for <i>columns</i> route a <see cref="TransactionBatch"/> without an object
/// for each transaction. Those for <i>objects</i> route any <see cref="Command"/>, and are the fallback of the first.
/// </remarks>
/// <param name="info">The ledger.</param>
/// <param name="shards">Its shards, in the order of their numbers.</param>
/// <param name="options">The timeouts.</param>
/// <param name="register">Keeps transaction ids unique across the shards. A ledger with one shard never uses it.</param>
public sealed partial class LedgerShards(
    LedgerInfo info, IReadOnlyList<IShard> shards, ShardOptions options, TimeProvider time, IIdRegister register)
{
    private readonly TransactionRouter _router = new(shards, info.Layout, register);
    private readonly CrossShardLedger _across = new(shards, info.Layout, options, time);

    /// <summary>Creates the object with an <see cref="IdRegister"/> of its own, in this process.</summary>
    public LedgerShards(LedgerInfo info, IReadOnlyList<IShard> shards, ShardOptions options, TimeProvider time)
        : this(info, shards, options, time, new IdRegister(shards, options, time))
    {
    }

    /// <summary>The ledger.</summary>
    public LedgerInfo Info => info;

    /// <summary>Its shards, in the order of their numbers.</summary>
    public IReadOnlyList<IShard> Shards => shards;

    /// <summary>The clock.</summary>
    internal TimeProvider Time => time;

    /// <summary>The state shared by transactions across the shards, and by reads that must see them atomically.</summary>
    internal CrossShardLedger Across => _across;

    /// <summary>Allows only one long balance proof with history to be built at a time, since each takes up to 64 MiB.</summary>
    internal SemaphoreSlim LongStatements { get; } = new(1);

    /// <summary>Allows only one update at a time of the configuration entries that list the ledger's known read replicas.</summary>
    internal SemaphoreSlim NotingReplica { get; } = new(1);

    /// <summary>The shard that an account is on.</summary>
    public IShard ShardOf(AccountId account) => shards[info.Layout.ShardOf(account)];

    /// <summary>The shard with a number; null if there is none.</summary>
    public IShard? FindShard(int number) => number >= 0 && number < shards.Count ? shards[number] : null;

    /// <summary>Ensures that any later read, of any shard, is no older than this call.</summary>
    public Task ConfirmAsync(CancellationToken cancellationToken) =>
        Task.WhenAll(shards.Select(Task (shard) => shard.RunAsync(ConfirmLeadership.Instance, cancellationToken).AsTask()));

    /// <summary>The shard that has the transaction; null if this process knows of none.</summary>
    public ValueTask<IShard?> FindShardAsync(TransactionId id, CancellationToken cancellationToken) =>
        shards is [var only] ? new(only) : _router.FindShardAsync(id, cancellationToken);

    /// <summary>Executes commands, each on the shard that it belongs to.</summary>
    /// <exception cref="ArgumentException">A command is malformed; nothing happened.</exception>
    public ValueTask<IReadOnlyList<CommandResult>> SubmitAsync(IReadOnlyList<Command> commands, CancellationToken cancellationToken)
    {
        if (commands is not TransactionBatch)
        {
            ThrowIfStep(commands);
        }

        return shards is [var only]
            ? only.SubmitAsync(commands, default, cancellationToken)
            : WarnOfRefusalsAsync(Gatherer.SubmitAsync(commands, cancellationToken), cancellationToken);
    }

    // Rejects internal commands, which clients must not submit: the steps of cross-shard transactions, and the commands with which services
    // record configuration entries, balances or a chart of accounts.
    private static void ThrowIfStep(IReadOnlyList<Command> commands)
    {
        for (var i = 0; i < commands.Count; i++)
        {
            if (commands[i] is CrossShardCommand or ChangeSetting or StateBalance or StateClosedBalance or SetChart)
            {
                throw new ArgumentException($"A ledger's shards do not take {commands[i].GetType().Name}.", nameof(commands));
            }
        }
    }

    private async ValueTask<IReadOnlyList<CommandResult>> SubmitColumnsAsync(
        TransactionBatch transactions, CancellationToken cancellationToken)
    {
        var start = time.GetTimestamp();
        var (results, overtaken) = await RunColumnsAsync(transactions, checksFirst: false, cancellationToken);
        return overtaken.Count > 0 ? await RunOvertakenAsync(transactions, [.. results], overtaken, start, cancellationToken) : results;
    }

    // Executes a batch in its columnar form. It falls back to routing each command separately if a transaction depends on balances,
    // replaces a pending transaction, or has an id that conflicts with another shard's.
    private async ValueTask<(IReadOnlyList<CommandResult> Results, IReadOnlyList<int> Overtaken)> RunColumnsAsync(
        TransactionBatch transactions, bool checksFirst, CancellationToken cancellationToken)
    {
        var batch = RoutedBatch.TryRoute(transactions, info.Layout);
        var results = new CommandResults(transactions.Count);
        var across = batch is { HasAcross: true } ? new CrossShardBatch(_across, batch, results) { ChecksFirst = checksFirst } : null;
        if (batch is null || await _router.TryClaimAsync(batch, cancellationToken) is not { } ids)
        {
            Command[] commands = [.. transactions];
            ThrowIfMalformed(commands);
            return await RunObjectsAsync(commands, cancellationToken);
        }

        await RunRoutedColumnsAsync(batch, across, ids, results).WaitAsync(cancellationToken);
        var mayBeOvertaken = batch.HasAcross && results.HasRefusals;
        return (results, mayBeOvertaken ? BatchOrder.FindOvertaken(transactions, results, batch.IsAcross, ReferencedAccounts.Unknown) : []);
    }

    // Takes no cancellation token, because the reservation of the transaction ids (their claim) must be released even if the caller gives
    // up.
    private async Task RunRoutedColumnsAsync(RoutedBatch batch, CrossShardBatch? across, ClaimedIds ids, CommandResults results)
    {
        var firstRound = across?.FirstRound ?? Task.CompletedTask;
        await Task.WhenAll(
        [
            .. batch.Parts().Select(part =>
                SubmitColumnsToAsync(shards[part.Shard], batch, part.Numbers, ids.SubmitOptions, results, firstRound)),
            across?.RunAsync(ids.SubmitOptions) ?? Task.CompletedTask,
        ]);
        await ids.ReleaseAsync(results);
    }

    private async Task SubmitColumnsToAsync(
        IShard shard, RoutedBatch batch, int[] numbers, SubmitOptions submitOptions, CommandResults results, Task firstRound)
    {
        var answers = await shard.SubmitAsync(batch.Transactions.Select(numbers), submitOptions, CancellationToken.None);
        var contended = new List<(int Number, CommandResult Refusal)>();
        for (var i = 0; i < numbers.Length; i++)
        {
            var answer = CommandResults.AnswerOf(answers, i);
            if (answer.From is not CommandResult.Refused refused)
            {
                results.TryAnswer(numbers[i], answer);
            }
            else if (refused.Why.MayPass || (contended is not [] && BatchOrder.MayDependOnOrder(refused)))
            {
                contended.Add((numbers[i], refused));
            }
            else
            {
                results.TryAnswer(
                    numbers[i], new Answer(await ReconsiderAsync(shard, batch.Transactions[numbers[i]], submitOptions, refused)));
            }
        }

        if (contended is [])
        {
            return;
        }

        // The legs in the way are most likely the batch's own, which end together.
        await firstRound;
        var retried = await new ContendedCommands(_across, shard, submitOptions, _across.NewContention()).RetryAsync(
            [.. contended.Select(one => batch.Transactions[one.Number])], [.. contended.Select(one => one.Refusal)]);
        foreach (var (one, result) in contended.Zip(retried))
        {
            results.TryAnswer(one.Number, new Answer(result));
        }
    }

    private async ValueTask<IReadOnlyList<CommandResult>> SubmitObjectsAsync(
        IReadOnlyList<Command> commands, CancellationToken cancellationToken)
    {
        // Checked before any transaction id is reserved: a malformed command cannot be routed, and a shard's exception would come too late.
        ThrowIfMalformed(commands);
        var start = time.GetTimestamp();
        var (results, overtaken) = await RunObjectsAsync(commands, cancellationToken);
        return await RunOvertakenAsync(commands, results, overtaken, start, cancellationToken);
    }

    /// <summary>
    /// Retries the commands that may have been refused only because they ran before an earlier command of the batch (see
    /// <see cref="BatchOrder"/>), until none is left. If the time runs out or a retry fails, they fail, since their refusals may be wrong.
    /// </summary>
    private async ValueTask<IReadOnlyList<CommandResult>> RunOvertakenAsync(
        IReadOnlyList<Command> commands, CommandResult[] results, IReadOnlyList<int> overtaken, long start,
        CancellationToken cancellationToken)
    {
        try
        {
            while (overtaken.Count > 0 && time.GetElapsedTime(start) < options.SubmitTimeout)
            {
                var (again, still) = commands is TransactionBatch batch
                    ? await RunColumnsAsync(batch.Select([.. overtaken]), checksFirst: true, cancellationToken)
                    : await RunObjectsAsync([.. overtaken.Select(i => commands[i])], cancellationToken);
                for (var i = 0; i < again.Count; i++)
                {
                    results[overtaken[i]] = again[i];
                }

                overtaken = [.. still.Select(i => overtaken[i])];
            }
        }
        catch (Exception e) when (e is UnavailableException or StoreException or NoQuorumException)
        {
            return Fail(_ => ServiceAnswer.NotExecuted(e));
        }

        return Fail(Contention.GivenUp);

        CommandResult[] Fail(Func<Refusal, CommandResult> failure)
        {
            foreach (var i in overtaken)
            {
                results[i] = failure(((CommandResult.Refused)results[i]).Why);
            }

            return results;
        }
    }

    /// <summary>Executes commands concurrently.</summary>
    /// <returns>The result of each command, and the indexes of the refused ones that <see cref="BatchOrder"/> says to retry.</returns>
    private async Task<(CommandResult[] Results, IReadOnlyList<int> Overtaken)> RunObjectsAsync(
        IReadOnlyList<Command> commands, CancellationToken cancellationToken)
    {
        var (routes, ids) = await _router.RouteAsync(commands, cancellationToken);
        var steps = new StepSender(ids?.SubmitOptions ?? default);
        IReadOnlyDictionary<int, CrossShardTransaction> across;
        try
        {
            across = await FindAcrossAsync(commands, routes, steps, cancellationToken);
        }
        catch
        {
            // Nothing was submitted yet, so the reserved transaction ids can be released.
            if (ids is not null)
            {
                await ids.ReleaseUnusedAsync();
            }

            throw;
        }

        var hasWaited = new bool[commands.Count];
        var results = await RunRoutedObjectsAsync(commands, routes, ids, across, steps, hasWaited).WaitAsync(cancellationToken);
        return (results, await FindOvertakenAsync(commands, results, i => across.ContainsKey(i) || hasWaited[i], cancellationToken));
    }

    // Reads the accounts of the transactions that the commands act on only if they can make a difference.
    private async ValueTask<IReadOnlyList<int>> FindOvertakenAsync(
        IReadOnlyList<Command> commands, CommandResult[] results, Func<int, bool> isAcross, CancellationToken cancellationToken)
    {
        var suspects = BatchOrder.FindOvertaken(commands, results, isAcross, ReferencedAccounts.Unknown);
        if (suspects.Count == 0)
        {
            return suspects;
        }

        var referenced = await ReferencedAccounts.FindAsync(commands, _router, shards, cancellationToken);
        return referenced == ReferencedAccounts.Unknown ? suspects : BatchOrder.FindOvertaken(commands, results, isAcross, referenced);
    }

    // Takes no cancellation token, because the reservation of the transaction ids (their claim) must be released even if the caller gives
    // up.
    private async Task<CommandResult[]> RunRoutedObjectsAsync(
        IReadOnlyList<Command> commands, IReadOnlyList<Route> routes, ClaimedIds? ids,
        IReadOnlyDictionary<int, CrossShardTransaction> across, StepSender steps, bool[] hasWaited)
    {
        var results = new CommandResult[commands.Count];
        var routed = new List<int>?[shards.Count];
        for (var i = 0; i < commands.Count; i++)
        {
            if (routes[i].Answer is { } answer)
            {
                results[i] = answer;
            }
            else if (!across.ContainsKey(i))
            {
                (routed[routes[i].Shard] ??= []).Add(i);
            }
        }

        await Task.WhenAll(Enumerable.Range(0, shards.Count)
            .Where(shard => routed[shard] is not null)
            .Select(shard =>
                SubmitObjectsToAsync(shards[shard], routed[shard]!, commands, ids?.SubmitOptions ?? default, results, hasWaited))
            .Append(RunAcrossAsync(commands, across, steps, results)));
        if (ids is not null)
        {
            await ids.ReleaseAsync(results);
        }

        return results;
    }

    // Sets hasWaited for each command that a prepared leg has blocked, or that turns out to span shards. Such a command loses its place in
    // the order of its shard.
    private async Task SubmitObjectsToAsync(
        IShard shard, List<int> indexes, IReadOnlyList<Command> commands, SubmitOptions submitOptions, CommandResult[] results,
        bool[] hasWaited)
    {
        var answers = await shard.SubmitAsync([.. indexes.Select(i => commands[i])], submitOptions, CancellationToken.None);
        _across.Follower.Follow(shard, indexes.Select((index, i) => (commands[index], answers[i])));
        await Task.WhenAll(indexes.Select(async (index, i) =>
        {
            var command = commands[index];
            var result = answers[i];
            if (result is CommandResult.Refused refused)
            {
                hasWaited[index] = refused.Why is { MayPass: true } or { Code: RefusalCode.CrossShard or RefusalCode.Undecided };
                result = await ReconsiderAsync(shard, command, submitOptions, refused);
                _across.Follower.Follow(shard, [(command, result)]);
            }

            if (command is ChangeAccount change)
            {
                result = await CompleteChangeAsync(shard, change, result);
            }

            results[index] = result;
        }));
    }
}
