namespace Synod.Runtime;

/// <summary>The shards of one ledger, and which of them a command goes to.</summary>
/// <param name="info">The ledger.</param>
/// <param name="shards">Its shards, in the order of their numbers.</param>
/// <param name="options">The timeouts.</param>
/// <param name="register">Its register of ids. A ledger of one shard never asks it.</param>
public sealed partial class LedgerShards(
    LedgerInfo info, IReadOnlyList<IShard> shards, ShardOptions options, TimeProvider time, IIdRegister register)
{
    private readonly TransactionRouter _router = new(shards, info.Layout, register);
    private readonly CrossShardLedger _across = new(shards, info.Layout, options, time);

    /// <summary>A ledger whose register of ids is in this process.</summary>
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

    /// <summary>Admits one long statement at a time, since each takes up to 64 MiB while it is built.</summary>
    internal SemaphoreSlim LongStatements { get; } = new(1);

    /// <summary>Admits one change of the noted read replicas at a time.</summary>
    internal SemaphoreSlim NotingFollower { get; } = new(1);

    /// <summary>The shard that an account is on.</summary>
    public IShard ShardOf(AccountId account) => shards[info.Layout.ShardOf(account)];

    /// <summary>The shard with a number; null if there is none.</summary>
    public IShard? FindShard(int number) => number >= 0 && number < shards.Count ? shards[number] : null;

    /// <summary>Ensures that any later read, of any shard, is no older than this call.</summary>
    public Task ConfirmAsync(CancellationToken cancellationToken) =>
        Task.WhenAll(shards.Select(s => s.ConfirmAsync(cancellationToken).AsTask()));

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

        return shards is [var only] ? only.SubmitAsync(commands, cancellationToken) : Gatherer.SubmitAsync(commands, cancellationToken);
    }

    // Clients may not submit these: steps of transactions come from other shards, and settings and stated balances from services.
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

    // In columns, unless a transaction reads balances or replaces, or an id is in conflict: those are routed one by one.
    private async ValueTask<IReadOnlyList<CommandResult>> SubmitBatchAsync(
        TransactionBatch transactions, CancellationToken cancellationToken)
    {
        var start = time.GetTimestamp();
        var batch = RoutedBatch.TryRoute(transactions, info.Layout);
        var results = new CommandResults(transactions.Count);
        var across = batch is { HasAcross: true } ? new CrossShardBatch(_across, batch, results) : null;
        if (batch is null || await _router.TryClaimAsync(batch, cancellationToken) is not { } ids)
        {
            return await RouteAndSubmitAsync([.. transactions], cancellationToken);
        }

        await RunAsync(batch, across, ids, results).WaitAsync(cancellationToken);
        return batch.HasAcross && results.HasRefusals
            && BatchOrder.FindOvertaken(transactions, results, batch.IsAcross) is { Count: > 0 } overtaken
                ? await RunOvertakenAsync(transactions, [.. results], overtaken, start, cancellationToken)
                : results;
    }

    // Without the caller's token: the claims must be settled even if the caller gives up.
    private async Task RunAsync(RoutedBatch batch, CrossShardBatch? across, ClaimedIds ids, CommandResults results)
    {
        await Task.WhenAll(
        [
            .. batch.Parts().Select(part => SubmitToAsync(shards[part.Shard], batch, part.Numbers, ids.Validity, results)),
            across?.RunAsync(ids.Validity) ?? Task.CompletedTask,
        ]);
        await ids.ReleaseAsync(results);
    }

    private async Task SubmitToAsync(IShard shard, RoutedBatch batch, int[] numbers, Validity validity, CommandResults results)
    {
        var answers = await shard.SubmitAsync(batch.Transactions.Select(numbers), validity, CancellationToken.None);
        for (var i = 0; i < numbers.Length; i++)
        {
            var answer = CommandResults.AnswerOf(answers, i);
            results.TryAnswer(numbers[i], answer.From is CommandResult.Refused refused
                ? new Answer(await ReconsiderAsync(shard, batch.Transactions[numbers[i]], validity, refused))
                : answer);
        }
    }

    private async ValueTask<IReadOnlyList<CommandResult>> RouteAndSubmitAsync(
        IReadOnlyList<Command> commands, CancellationToken cancellationToken)
    {
        // Checked before any id is claimed: a malformed command cannot be routed, and a shard's exception would come too late.
        ThrowIfMalformed(commands);
        var start = time.GetTimestamp();
        var (results, overtaken) = await RunAsync(commands, cancellationToken);
        return await RunOvertakenAsync(commands, results, overtaken, start, cancellationToken);
    }

    /// <summary>Tries the overtaken commands again (<see cref="BatchOrder"/>), until none is left or the batch's time is over.</summary>
    private async ValueTask<IReadOnlyList<CommandResult>> RunOvertakenAsync(
        IReadOnlyList<Command> commands, CommandResult[] results, IReadOnlyList<int> overtaken, long start,
        CancellationToken cancellationToken)
    {
        try
        {
            while (overtaken.Count > 0 && time.GetElapsedTime(start) < options.SubmitTimeout)
            {
                var (again, still) = await RunAsync([.. overtaken.Select(i => commands[i])], cancellationToken);
                for (var i = 0; i < again.Length; i++)
                {
                    results[overtaken[i]] = again[i];
                }

                overtaken = [.. still.Select(i => overtaken[i])];
            }
        }
        catch (Exception e) when (e is UnavailableException or StoreException or NoQuorumException)
        {
            // The retry failed. The overtaken commands keep their refusals, and the results of the others must still be returned.
        }

        return results;
    }

    /// <summary>Executes commands concurrently.</summary>
    /// <returns>The result of each, and the indexes of the overtaken ones.</returns>
    private async Task<(CommandResult[] Results, IReadOnlyList<int> Overtaken)> RunAsync(
        IReadOnlyList<Command> commands, CancellationToken cancellationToken)
    {
        var (routes, ids) = await _router.RouteAsync(commands, cancellationToken);
        IReadOnlyDictionary<int, CrossShardTransaction> across;
        try
        {
            across = await FindAcrossAsync(commands, routes, ids?.Validity ?? default, cancellationToken);
        }
        catch
        {
            // Nothing was submitted yet, so the claims can be released.
            await (ids?.ReleaseUnusedAsync() ?? Task.CompletedTask);
            throw;
        }

        var results = await RunAsync(commands, routes, ids, across).WaitAsync(cancellationToken);
        return (results, BatchOrder.FindOvertaken(commands, results, across.ContainsKey));
    }

    // Without the caller's token: the claims must be settled even if the caller gives up.
    private async Task<CommandResult[]> RunAsync(
        IReadOnlyList<Command> commands, IReadOnlyList<Route> routes, ClaimedIds? ids,
        IReadOnlyDictionary<int, CrossShardTransaction> across)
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
            .Select(shard => SubmitToAsync(shards[shard], routed[shard]!, commands, ids?.Validity ?? default, results))
            .Concat(across.Select(async a => results[a.Key] = await RunAsync(a.Value, commands[a.Key]))));
        await (ids?.ReleaseAsync(results) ?? Task.CompletedTask);
        return results;
    }

    private async Task SubmitToAsync(
        IShard shard, List<int> indexes, IReadOnlyList<Command> commands, Validity validity, CommandResult[] results)
    {
        var answers = await shard.SubmitAsync([.. indexes.Select(i => commands[i])], validity, CancellationToken.None);
        await Task.WhenAll(indexes.Select(async (index, i) =>
        {
            var command = commands[index];
            var result = answers[i] is CommandResult.Refused refused
                ? await ReconsiderAsync(shard, command, validity, refused)
                : answers[i];
            if (command is ChangeAccount change && result is CommandResult.Done done)
            {
                result = await ResolveBeforeAsync(shard, change, done);
            }

            Follow(shard, command, result);
            results[index] = result;
        }));
    }
}
