namespace Synod.Grains;

/// <summary>
/// Admits and runs the calls to a shard that this silo leads, whether they come through its grain or directly. Any thread of the pool may
/// use it.
/// </summary>
/// <param name="register">Keeps transaction ids unique across shards. Null except in shard 0 of a ledger with several shards.</param>
/// <param name="askLedger">Asks the leader of the ledger list about a ledger.</param>
internal sealed class ShardEndpoint(
    Shard shard, IdRegister? register, Func<LedgerName, CancellationToken, Task<LedgerInfo>> askLedger, SiloShards silo,
    SiloFencing fencing, LeaderMemory memory, ShardOptions options, TimeProvider time)
{
    // The refusal for a call that arrives while an idle ledger is being closed. The caller retries, which activates the grain again.
    private static UnavailableException FallingAsleep => new(UnavailableReason.Draining, "The ledger is falling asleep.");

    /// <inheritdoc cref="Shard.ReadTime"/>
    public LeaderTime? ReadTime() => shard.ReadTime();

    /// <summary>Executes commands. If there is only one command, its result includes the affected transaction.</summary>
    /// <remarks>
    /// A refusal is returned as results. The sender would treat an exception as a lost response, and the outcome as unknown.
    /// </remarks>
    public async ValueTask<IReadOnlyList<CommandResult>> SubmitAsync(
        IReadOnlyList<Command> commands, SubmitOptions submitOptions, CancellationToken cancellationToken)
    {
        if (shard.Sleep?.TryBeginCall() == false)
        {
            return await Shard.AnswerAll(commands, new CommandResult.Failed(FallingAsleep));
        }

        try
        {
            using var lease = NeedsMemory(commands, submitOptions) ? memory.Commands.Lease(shard.Key.Ledger) : null;
            if (await AdmitAsync(commands, submitOptions, lease, cancellationToken) is { } refusal)
            {
                return await Shard.AnswerAll(commands, new CommandResult.Failed(refusal));
            }

            await AwaitCurrentAsync(confirmed: 0, cancellationToken);
            if (submitOptions.IsRider)
            {
                return await QueueAsync(commands, submitOptions);
            }

            var results = await shard.SubmitAsync(commands, submitOptions, cancellationToken);
            if (results is [CommandResult.Done done] && FirstTransactionOf(commands) is { } id)
            {
                return [await WithTransactionAsync(done, id, cancellationToken)];
            }

            return submitOptions.IsGathered ? results.Select(WithFreshTransaction).ToArray() : results;
        }
        catch (Exception e) when (ServiceAnswer.Translate(e) is { } unavailable)
        {
            throw unavailable;
        }
        finally
        {
            shard.Sleep?.EndCall(isUse: true);
        }
    }

    public Task<IdClaim> ClaimAsync(IdsAndHomes ids, ulong confirmed, CancellationToken cancellationToken) =>
        UseAsync(() => register!.ClaimAsync(ids, cancellationToken), confirmed, isUse: true, cancellationToken);

    public ValueTask ReleaseAsync(IdRelease release) => register!.ReleaseAsync(release);

    public Task<T> RunAsync<T>(ShardOperation<T> operation, ulong confirmed, CancellationToken cancellationToken) => operation.ObeysFence
        ? RunUnlessFencedAsync(operation, confirmed, cancellationToken)
        : RunAdmittedAsync(operation, confirmed, cancellationToken);

    // Only a client's batch needs a memory reservation here. The service's own commands are not counted. Nor are the steps of cross-shard
    // transactions: their coordinator has counted them already, and funds stay blocked on other shards until those steps run.
    private static bool NeedsMemory(IReadOnlyList<Command> commands, SubmitOptions submitOptions) =>
        commands is not StepBatch && commands.Count > 1 && !submitOptions.IsGathered
        && (commands is TransactionBatch || commands[0] is not (CrossShardCommand or ChangeSetting));

    // The two batch types store their commands in columns. Avoid their indexers, which allocate a command object.
    private static bool IsFence(IReadOnlyList<Command> commands) =>
        commands is not (TransactionBatch or StepBatch) && commands is [ChangeSetting { Name: Fencing.SettingName }];

    // Returns why the commands must not be executed; null if they may be.
    private async ValueTask<UnavailableException?> AdmitAsync(
        IReadOnlyList<Command> commands, SubmitOptions submitOptions, MemoryLease? lease, CancellationToken cancellationToken)
    {
        var refusal = IsFence(commands) ? null : await fencing.FindRefusalAsync(cancellationToken);
        if (refusal is null && submitOptions.BorrowedTime is not null && shard.Unavailable is not null)
        {
            refusal = await AwaitStartAsync(cancellationToken);
        }

        if (refusal is not null || lease is null)
        {
            return refusal;
        }

        // Check again whether another cluster has taken over from this one (the fence), since that may happen during the wait for memory.
        return await ReserveAsync(lease, commands, submitOptions, cancellationToken) ?? fencing.Fence;
    }

    private async Task<T> RunUnlessFencedAsync<T>(ShardOperation<T> operation, ulong confirmed, CancellationToken cancellationToken)
    {
        if (await fencing.FindRefusalAsync(cancellationToken) is { } refusal)
        {
            throw refusal;
        }

        return await RunAdmittedAsync(operation, confirmed, cancellationToken);
    }

    private Task<T> RunAdmittedAsync<T>(ShardOperation<T> operation, ulong confirmed, CancellationToken cancellationToken) =>
        operation.ReadsHistory
            ? RunInTimeAsync(operation, confirmed, cancellationToken)
            : RunOnShardAsync(operation, confirmed, cancellationToken);

    private Task<T> RunOnShardAsync<T>(ShardOperation<T> operation, ulong confirmed, CancellationToken cancellationToken) =>
        UseAsync(() => shard.RunAsync(operation, cancellationToken), confirmed, operation.IsUse, cancellationToken);

    /// <summary>
    /// Calls the shard, and keeps it from being closed as idle during the call. If the shard has written its final block, the ledger is
    /// being deleted. The ledger list is then asked whether the deletion is complete, and if so the call is refused.
    /// </summary>
    private async Task<T> UseAsync<T>(Func<ValueTask<T>> use, ulong confirmed, bool isUse, CancellationToken cancellationToken)
    {
        if (shard.Sleep?.TryBeginCall() == false)
        {
            throw FallingAsleep;
        }

        T answer;
        try
        {
            await AwaitCurrentAsync(confirmed, cancellationToken);
            answer = await ServiceAnswer.OfAsync(use);
        }
        finally
        {
            shard.Sleep?.EndCall(isUse);
        }

        if (shard.HasLastBlock && (await askLedger(shard.Key.Ledger, cancellationToken)).IsDeleted)
        {
            throw UnavailableException.Deleted(shard.Key.Ledger);
        }

        return answer;
    }

    // Waits until the shard has started, and has reached the height that its caller has had confirmed.
    private async ValueTask AwaitCurrentAsync(ulong confirmed, CancellationToken cancellationToken)
    {
        try
        {
            await shard.Started.WaitAsync(options.SubmitTimeout, time, cancellationToken);
        }
        catch (TimeoutException)
        {
            // The caller's call then fails with the reason.
        }

        if (confirmed > 0 && confirmed > shard.Status.Height)
        {
            await shard.RunAsync(ConfirmLeadership.Instance, cancellationToken);
        }
    }

    private async Task<T> RunInTimeAsync<T>(ShardOperation<T> operation, ulong confirmed, CancellationToken cancellationToken)
    {
        using var late = new CancellationTokenSource(options.ReadTimeout, ClusterPorts.SiloTime);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        try
        {
            var ledger = shard.Key.Ledger;
            using var lease = memory.Pages.Lease(ledger);

            // These two operations reserve no memory, because read replicas wait in them for new blocks. They are still limited: they
            // arrive only through a gateway, which applies its limit for reads of Merkle tiles.
            if (operation is not (ReadBlocks or FindEntryBundle))
            {
                await lease.GrowToAsync(MemoryCosts.OfPage(silo.Find(ledger)?.Shards ?? 1), either.Token);
            }

            return await RunOnShardAsync(operation, confirmed, either.Token);
        }
        catch (OperationCanceledException) when (late.IsCancellationRequested)
        {
            // Report the timeout as an overload. The caller would treat a cancellation as a lost message, and retry the read.
            throw new UnavailableException(
                UnavailableReason.Overloaded, $"Shard {shard.Key} could not read the blocks in time. Ask again, or for a smaller page.");
        }
    }

    // Waits for the shard to start, and returns the failure if it does not. A command's sender normally sees such a failure earlier, when
    // it asks this shard for the time. But a sender skips that request if it has cached the time from another shard.
    private async ValueTask<UnavailableException?> AwaitStartAsync(CancellationToken cancellationToken)
    {
        try
        {
            await RunAsync(ReadHead.Instance, confirmed: 0, cancellationToken);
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

    // Queues riders, which are commands that wait for the shard's next block instead of starting one. It does not wait for that block, and
    // returns results only if the commands are refused at once. The sender's next call may be the one that starts that block.
    private async ValueTask<IReadOnlyList<CommandResult>> QueueAsync(IReadOnlyList<Command> riders, SubmitOptions submitOptions)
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
                ?? await shard.RunAsync(new FindShardTransaction(id, ReadConsistency.Local), cancellationToken);
            return done with { Transaction = shown };
        }
        catch (Exception e) when (e is UnavailableException or StoreException or NoQuorumException)
        {
            return done;
        }
    }
}
