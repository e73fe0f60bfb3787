using Microsoft.Extensions.DependencyInjection;
using Orleans.Concurrency;

namespace Synod.Grains;

/// <content>The calls that the shard answers.</content>
internal sealed partial class ShardGrain
{
    /// <inheritdoc cref="Shard.ReadTime"/>
    public LeaderTime? ReadTime() => _shard?.ReadTime();

    private LeaderMemory Memory => field ??= ServiceProvider.GetRequiredService<LeaderMemory>();

    public Task<object?> CallAsync(IShardCall call, CancellationToken cancellationToken) => call.ExecuteAsync(this, cancellationToken);

    public async Task<Immutable<CallOutcome[]>> CallAllAsync(IShardCall[] calls) => new(await ExecuteAllAsync(calls));

    /// <summary>Executes commands. If there is only one command, its result includes the affected transaction.</summary>
    public async Task<IReadOnlyList<CommandResult>> SubmitAsync(
        IReadOnlyList<Command> commands, SubmitOptions submitOptions, CancellationToken cancellationToken)
    {
        // These two batch types store their commands in columns. Avoid their indexers, which allocate a command object.
        var areColumns = commands is TransactionBatch or StepBatch;
        var isFence = !areColumns && commands is [ChangeSetting { Name: Fencing.SettingName }];
        UnavailableException? refusal = null;
        if (_shard is null)
        {
            refusal = RefuseAsDeleted();
        }
        else if (!isFence)
        {
            refusal = await fencing.FindRefusalAsync(cancellationToken);
        }

        if (refusal is null && submitOptions.BorrowedTime is not null && _shard!.Unavailable is not null)
        {
            refusal = await AwaitStartAsync(cancellationToken);
        }

        // Only a client's batch needs a memory reservation here. The service's own commands are not counted. Nor are the steps of
        // cross-shard transactions: their coordinator has counted them already, and funds stay blocked on other shards until those steps
        // run.
        var isBatch = commands is not StepBatch && commands.Count > 1 && !submitOptions.IsGathered
            && (areColumns || commands[0] is not (CrossShardCommand or ChangeSetting));
        using var lease = refusal is null && isBatch ? Memory.Commands.Lease(_shard!.Key.Ledger) : null;
        if (lease is not null)
        {
            // Check again whether another cluster has taken over from this one (the fence), since that may happen during the wait for
            // memory.
            refusal = await ReserveAsync(lease, commands, submitOptions, cancellationToken) ?? fencing.Fence;
        }

        // Refuse if the ledger is being closed as idle. This check cannot race, because only this activation's thread closes the shard.
        if (refusal is null && _shard!.Sleep is { IsClosed: true })
        {
            refusal = FallingAsleep;
        }

        // Return the refusal as results. The sender would treat an exception as a lost response, and the outcome as unknown.
        if (refusal is not null)
        {
            return commands.Select(CommandResult (_) => new CommandResult.Failed(refusal)).ToArray();
        }

        if (submitOptions.IsRider)
        {
            return await UseShardAsync(s => QueueAsync(s, commands, submitOptions), cancellationToken);
        }

        var results = await UseShardAsync(s => s.SubmitAsync(commands, submitOptions, cancellationToken), cancellationToken);
        if (results is [CommandResult.Done done] && FirstTransactionOf(commands) is { } id)
        {
            results = [await WithTransactionAsync(done, id, cancellationToken)];
        }
        else if (submitOptions.IsGathered)
        {
            results = results.Select(WithFreshTransaction).ToArray();
        }

        return results;
    }

    public Task<IdClaim> ClaimAsync(IdsAndHomes ids, CancellationToken cancellationToken) =>
        UseUnlessDeletedAsync(_ => _register!.ClaimAsync(ids, cancellationToken), cancellationToken);

    public Task ReleaseAsync(IdRelease release)
    {
        var register = _register ?? throw RefuseAsDeleted();
        return register.ReleaseAsync(release).AsTask();
    }

    public Task<T> RunAsync<T>(ShardOperation<T> operation, CancellationToken cancellationToken) =>
        operation.ObeysFence ? RunUnlessFencedAsync(operation, cancellationToken) : RunAdmittedAsync(operation, cancellationToken);

    private Task<CallOutcome[]> ExecuteAllAsync(IShardCall[] calls) => Task.WhenAll(Array.ConvertAll(calls, TryExecuteAsync));

    private async Task<CallOutcome> TryExecuteAsync(IShardCall call)
    {
        try
        {
            return new CallOutcome(await call.ExecuteAsync(this, CancellationToken.None));
        }
        catch (Exception e)
        {
            return new CallOutcome(null, e);
        }
    }

    private async Task<T> RunUnlessFencedAsync<T>(ShardOperation<T> operation, CancellationToken cancellationToken)
    {
        if (await fencing.FindRefusalAsync(cancellationToken) is { } refusal)
        {
            throw refusal;
        }

        return await RunAdmittedAsync(operation, cancellationToken);
    }

    private Task<T> RunAdmittedAsync<T>(ShardOperation<T> operation, CancellationToken cancellationToken) =>
        operation.ReadsHistory ? RunInTimeAsync(operation, cancellationToken) : RunOnItsThreadAsync(operation, cancellationToken);

    private Task<T> RunOnItsThreadAsync<T>(ShardOperation<T> operation, CancellationToken cancellationToken) => operation.IsLong
        ? UseOnThreadPoolAsync(s => s.RunAsync(operation, cancellationToken), operation.IsUse, cancellationToken)
        : UseUnlessDeletedAsync(s => s.RunAsync(operation, cancellationToken), cancellationToken, operation.IsUse);

    private async Task<T> RunInTimeAsync<T>(ShardOperation<T> operation, CancellationToken cancellationToken)
    {
        using var late = new CancellationTokenSource(options.ReadTimeout, ClusterPorts.SiloTime);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        try
        {
            var ledger = (_shard ?? throw RefuseAsDeleted()).Key.Ledger;
            using var lease = Memory.Pages.Lease(ledger);

            // These two operations reserve no memory, because read replicas wait in them for new blocks. They are still limited: they
            // arrive only through a gateway, which applies its limit for reads of Merkle tiles.
            if (operation is not (ReadBlocks or FindEntryBundle))
            {
                await lease.GrowToAsync(MemoryCosts.OfPage(silo.Find(ledger)?.Shards ?? 1), either.Token);
            }

            return await RunOnItsThreadAsync(operation, either.Token);
        }
        catch (OperationCanceledException) when (late.IsCancellationRequested)
        {
            // Report the timeout as an overload. The caller would treat a cancellation as a lost message, and retry the read.
            throw new UnavailableException(
                UnavailableReason.Overloaded, $"Shard {_shard!.Key} could not read the blocks in time. Ask again, or for a smaller page.");
        }
    }

    // Waits for the shard to start, and returns the failure if it does not. A command's sender normally sees such a failure earlier, when
    // it asks this shard for the time. But a sender skips that request if it has cached the time from another shard.
    private async ValueTask<UnavailableException?> AwaitStartAsync(CancellationToken cancellationToken)
    {
        try
        {
            await RunAsync(ReadHead.Instance, cancellationToken);
            return null;
        }
        catch (UnavailableException e)
        {
            return e;
        }
    }

    // Reserves memory for a batch, and returns the refusal or null. It waits for memory instead of refusing at once, because one request
    // may have parts for several shards of this silo that do not all fit at the same time.
    private static async ValueTask<UnavailableException?> ReserveAsync(
        MemoryLease lease, IReadOnlyList<Command> commands, SubmitOptions submitOptions, CancellationToken cancellationToken)
    {
        try
        {
            var bytes = MemoryCosts.Of(commands, maySpanShards: false, submitOptions.IsAtomic || submitOptions.IsPreview);
            await lease.GrowToAsync(bytes, cancellationToken);
            return null;
        }
        catch (UnavailableException e)
        {
            return e;
        }
    }

    // Runs a long operation on the thread pool. On this activation's single thread it would block the shard's loop.
    private Task<T> UseOnThreadPoolAsync<T>(Func<Shard, ValueTask<T>> use, bool isUse, CancellationToken cancellationToken) =>
        UseUnlessDeletedAsync(s => new ValueTask<T>(Task.Run(() => use(s).AsTask(), cancellationToken)), cancellationToken, isUse);

    // Queues riders, which are commands that wait for the shard's next block instead of starting one. It does not wait for that block, and
    // returns results only if the commands are refused at once. Waiting for the block would delay the sender's next message, which may be
    // the one that starts that block.
    private static async ValueTask<IReadOnlyList<CommandResult>> QueueAsync(
        Shard shard, IReadOnlyList<Command> riders, SubmitOptions submitOptions)
    {
        var results = shard.SubmitAsync(riders, submitOptions, CancellationToken.None).AsTask();
        return results.IsCompleted ? await results : Array.Empty<CommandResult>();
    }

    private static TransactionId? FirstTransactionOf(IReadOnlyList<Command> commands) =>
        commands is TransactionBatch batch ? batch.IdOf(0) : TransactionOf(commands[0]);

    private static TransactionId? TransactionOf(Command command) => command switch
    {
        SubmitTransaction submit => submit.Id,
        PostPending post => post.Id,
        VoidPending cancel => cancel.Id,
        ReverseTransaction reverse => reverse.Id,
        DecideTransaction decide => TransactionOf(decide.Transaction),
        _ => null,
    };

    // Attaches the transaction to a result only if it was just created, and so needs no lookup. The caller of an idempotent retry reads its
    // transaction separately, so that the other callers in the batch do not wait for the index.
    private static CommandResult WithFreshTransaction(CommandResult result) =>
        result is CommandResult.Done done ? done with { Transaction = FreshTransaction.Find(done) } : result;

    // Attaches the transaction to a result. If that read fails, the command has still succeeded: the result is returned without the
    // transaction, and the caller reads it separately.
    private async ValueTask<CommandResult> WithTransactionAsync(
        CommandResult.Done done, TransactionId id, CancellationToken cancellationToken)
    {
        try
        {
            var shown = FreshTransaction.Find(done)
                ?? await _shard!.RunAsync(new FindShardTransaction(id, ReadConsistency.Local), cancellationToken);
            return done with { Transaction = shown };
        }
        catch (Exception e) when (e is UnavailableException or StoreException or NoQuorumException)
        {
            return done;
        }
    }
}
