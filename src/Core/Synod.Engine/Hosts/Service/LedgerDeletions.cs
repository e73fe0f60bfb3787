using Microsoft.Extensions.Logging;
using Synod.Engine.Ledgers;
using Synod.Engine.Ports;
using Synod.Engine.Shards;
using Synod.Engine.Votes;

namespace Synod.Engine.Hosts;

/// <summary>
/// Deletes ledgers (docs/internals/deletion.md). A deletion first seals a ledger against new commands. After a grace period it ends the
/// ledger's chains and writes a tombstone (the record that the ledger is deleted), and <see cref="DeletionLoop"/> then destroys the blocks.
/// Each step is recorded in the ledger list before the shards take it, so that another process can finish it after a crash.
/// </summary>
/// <remarks>
/// Every call may be repeated, in any process. A refusal is a <see cref="RefusedException"/>. After an
/// <see cref="OutcomeUnknownException"/>, the ledger list's leader completes the step if it was committed. A call returns the newest state,
/// which a concurrent call may already have changed again.
/// </remarks>
public sealed partial class LedgerDeletions
{
    private readonly LedgerService _service;
    private readonly IShard _ledgerList;
    private readonly DeletionPorts? _ports;

    internal LedgerDeletions(LedgerService service, IShard ledgerList, DeletionPorts? ports)
    {
        _service = service;
        _ledgerList = ledgerList;
        _ports = ports;
    }

    /// <summary>Returns all ledgers, including deleted ones, sorted by name.</summary>
    public ValueTask<IReadOnlyList<LedgerInfo>> ListAsync(CancellationToken cancellationToken) =>
        _service.RunAsync(new ListEveryLedger(), cancellationToken);

    /// <summary>
    /// Returns the status of a ledger's deletion. A ledger whose deletion was never begun is reported as open, at step 0.
    /// </summary>
    public ValueTask<DeletionStatus> FindAsync(LedgerName ledger, CancellationToken cancellationToken) => ServiceAnswer.OfAsync(async () =>
    {
        var listed = await ReadAsync(ledger, cancellationToken);
        return await StatusOfAsync(DeletionOf(listed), await ReplicasOfAsync(listed, cancellationToken), cancellationToken);
    });

    /// <summary>
    /// Begins a ledger's deletion: seals the ledger against new commands, and starts the grace period in which that can be undone. It
    /// returns when all shards refuse new commands.
    /// </summary>
    public ValueTask<DeletionStatus> DeleteAsync(LedgerName ledger, CancellationToken cancellationToken) =>
        RequestAsync(ledger, LedgerState.Sealed, force: false, cancellationToken);

    /// <summary>Undoes the first step of a deletion, so that the ledger accepts commands again.</summary>
    /// <exception cref="LedgerNotFoundException">The ledger does not exist, or its purge has begun.</exception>
    public ValueTask<DeletionStatus> UndeleteAsync(LedgerName ledger, CancellationToken cancellationToken) =>
        RequestAsync(ledger, LedgerState.Open, force: false, cancellationToken);

    /// <summary>
    /// Permanently deletes a ledger that is already sealed (closed to new commands). It returns once the ledger list has recorded the
    /// deletion. The blocks are destroyed in the background. It is refused while scheduled transactions are open.
    /// </summary>
    public ValueTask<DeletionStatus> PurgeAsync(LedgerName ledger, CancellationToken cancellationToken) =>
        PurgeAsync(ledger, force: false, cancellationToken);

    /// <summary>The same. With <paramref name="force"/>, the open scheduled transactions are dropped.</summary>
    public ValueTask<DeletionStatus> PurgeAsync(LedgerName ledger, bool force, CancellationToken cancellationToken) =>
        RequestAsync(ledger, LedgerState.Ending, force, cancellationToken);

    /// <summary>
    /// Applies a deletion step that the ledger list has committed to all of the ledger's shards. If the step ends their chains, it then
    /// records in the ledger list that the ledger is deleted. That record, the tombstone, has each shard's last block header.
    /// </summary>
    internal async Task CompleteAsync(LedgerName name, ShardStage step, CancellationToken cancellationToken)
    {
        try
        {
            var ledger = await ApplyToShardsAsync(name, step, cancellationToken);
            if (step.HasEnded)
            {
                var ends = await Task.WhenAll(ledger.Shards.Select(one => one.RunAsync(new ReadShardEnd(), cancellationToken).AsTask()));
                var tombstone = new ChangeLedgerState(name, LedgerState.Deleted, step.Step + 1)
                {
                    Ends = new([.. ends.Select(end => new ShardEnd(end.Origin, BlockHeader.Decode(end.Header)))]),
                };
                await TryWriteAsync(tombstone, cancellationToken);
            }
        }
        catch (Exception e) when (IsTombstone(e))
        {
            // Another caller has already deleted the ledger.
        }
    }

    /// <summary>Records a deletion step in the ledger list. Returns false if a concurrent step was recorded first.</summary>
    internal async Task<bool> TryWriteAsync(ChangeLedgerState step, CancellationToken cancellationToken)
    {
        var result = (await _ledgerList.SubmitAsync([step], default, cancellationToken))[0];
        if (result is CommandResult.Done { IsRepeat: false })
        {
            LogStateChanged(_ports!.Log, step.Name, step.State);
        }

        return result is not CommandResult.Refused { Why.Code: RefusalCode.Undecided } && IsDone(result);
    }

    internal static bool IsTombstone(Exception e) =>
        e is LedgerNotFoundException { IsDeleted: true } or UnavailableException { Reason: UnavailableReason.Deleted };

    private static bool IsDone(CommandResult result) => result switch
    {
        CommandResult.Refused refused => throw new RefusedException(refused.Why),
        CommandResult.Failed failed => throw failed.Why,
        _ => true,
    };

    private static RefusedException Conflict(string why) => new(new Refusal(RefusalCode.LedgerConflict, why));

    private static LedgerDeletion DeletionOf(LedgerInfo ledger) => ledger.Deletion ?? new(ledger.Name, LedgerState.Open, 0);

    /// <summary>Looks up a ledger in any state of deletion. It throws for a ledger that does not exist or can never be deleted.</summary>
    private async Task<LedgerInfo> ReadAsync(LedgerName name, CancellationToken cancellationToken) =>
        await _service.RunAsync(new SearchLedgers(ListLedgers.Named(name)), cancellationToken) switch
        {
            _ when name == LedgerName.Directory => throw Conflict($"The ledger '{name}' lists the ledgers, and cannot be deleted."),
            [{ Members: not null }] => throw Conflict($"The ledger '{name}' belongs to a consortium, and cannot be deleted."),
            [var ledger] => ledger,
            _ => throw new LedgerNotFoundException(name.Value),
        };

    private ValueTask<DeletionStatus> RequestAsync(LedgerName name, LedgerState wish, bool force, CancellationToken cancellationToken) =>
        _ports is null ? throw Shard.OnlyFollows : ServiceAnswer.OfAsync(async () =>
        {
            var listed = await ReadAsync(name, cancellationToken);
            var followers = await ReplicasOfAsync(listed, cancellationToken);
            try
            {
                ShardStage? chosen;
                while ((chosen = await TryChooseAsync(listed, wish, force, cancellationToken)) is null)
                {
                    listed = await ReadAsync(name, cancellationToken);
                }

                return await ServiceAnswer.AfterWriteAsync(
                    $"The change of '{name}' has begun. Repeat the request to wait until it is done.", async () =>
                {
                    if (chosen is { Step: > 0, State: <= LedgerState.Ending } step)
                    {
                        await CompleteAsync(name, step, cancellationToken);
                    }

                    return await StatusOfAsync(DeletionOf(await ReadAsync(name, cancellationToken)), followers, cancellationToken);
                });
            }
            finally
            {
                _service.WakeDeletions();
            }
        });

    /// <summary>
    /// Records the deletion step that leads to the requested state in the ledger list, unless the ledger has already reached that state.
    /// Returns the resulting step; null if a concurrent step was recorded first.
    /// </summary>
    private async Task<ShardStage?> TryChooseAsync(LedgerInfo ledger, LedgerState wish, bool force, CancellationToken cancellationToken)
    {
        var (name, state, step) = DeletionOf(ledger);
        var next = new ChangeLedgerState(name, wish, step + 1);
        switch (wish, state)
        {
            case (LedgerState.Open, >= LedgerState.Ending):
                throw new LedgerNotFoundException(name.Value, isDeleted: true);
            case (LedgerState.Ending, LedgerState.Open):
                throw Conflict($"The ledger '{name}' is open. Delete it first, and purge it after the grace period.");
            case (LedgerState.Open, LedgerState.Sealed):
                break;
            case (LedgerState.Sealed, LedgerState.Open):
                next = next with { By = Authorship.Current, Grace = _ports!.Options.DeletionGrace };
                break;
            case (LedgerState.Ending, LedgerState.Sealed):
                await SettleAsync(name, new ShardStage(state, step), force, cancellationToken);
                break;
            default:
                return new ShardStage(state, step);
        }

        return await TryWriteAsync(next, cancellationToken) ? new ShardStage(wish, next.Step) : null;
    }

    // Prepares the irreversible step of a deletion. It checks that every shard responds and refuses new commands. It finishes the shards'
    // parts of cross-shard transactions that are already decided, so that those parts precede the last blocks. It also copies the ledger's
    // list of read replicas to the next ledger, if needed.
    private async Task SettleAsync(LedgerName name, ShardStage seal, bool force, CancellationToken cancellationToken)
    {
        try
        {
            var ledger = await ApplyToShardsAsync(name, seal, cancellationToken);
            if (!force)
            {
                await RequireNothingScheduledAsync(ledger, cancellationToken);
            }

            await Task.WhenAll(ledger.Shards.Select(shard => ledger.ResolveAsync(shard, cancellationToken)));
            await _service.PassOnNotesAsync(ledger.Info, cancellationToken);
        }
        catch (Exception e) when (IsTombstone(e))
        {
            // Another caller has already deleted the ledger. The next write to the ledger list will detect that.
        }
    }

    // The shards are sealed, so no transaction is scheduled after this check.
    private static async Task RequireNothingScheduledAsync(LedgerShards ledger, CancellationToken cancellationToken)
    {
        var counts = await Task.WhenAll(ledger.Shards.Select(shard => shard.RunAsync(new CountScheduled(), cancellationToken).AsTask()));
        if (counts.Sum() is > 0 and var open)
        {
            throw Conflict(
                $"A purge of the ledger '{ledger.Info.Name}' would drop its scheduled transactions. Open: {open}. Wait until they have "
                + "posted, unless a freeze holds them back, or undelete the ledger and void them. To drop them, purge with force=true "
                + "(--force in the CLI).");
        }
    }

    private async Task<LedgerShards> ApplyToShardsAsync(LedgerName name, ShardStage step, CancellationToken cancellationToken)
    {
        var ledger = await _service.FindAsync(name, cancellationToken);
        await Task.WhenAll(ledger.Shards.Select(async shard =>
        {
            // A shard that has written its last block fails all commands as Deleted, which counts as success here.
            var result = (await shard.SubmitAsync([new ChangeShardState(step.State, step.Step)], default, cancellationToken))[0];
            return result is CommandResult.Failed { Why: UnavailableException { Reason: UnavailableReason.Deleted } } || IsDone(result);
        }));
        return ledger;
    }

    private async Task<string[]> ReplicasOfAsync(LedgerInfo ledger, CancellationToken cancellationToken)
    {
        try
        {
            return await _service.ListCopiesAsync(ledger, cancellationToken);
        }
        catch (Exception e) when (e is UnavailableException or LedgerNotFoundException)
        {
            // Fall back to the replicas of the last poll instead of failing: an operator needs the status most when a shard is down.
            return [.. _service.ReplicaReports.Select(follower => follower.Address)];
        }
    }

    private async Task<DeletionStatus> StatusOfAsync(LedgerDeletion deletion, string[] followers, CancellationToken cancellationToken)
    {
        if (!deletion.IsDeleted || _ports is not var (store, _, options, time, _))
        {
            return new(deletion, [], [], followers);
        }

        _service.NoteTombstone(deletion.Name);
        return deletion.State == LedgerState.Purged ? new(deletion, [], [], followers) : new(
            deletion, await new LedgerPurge(deletion, store, options.AcceptorTimeout, time).FindMissingAsync(cancellationToken),
            (store as StoreAcceptors)?.Unreached ?? [], followers);
    }

    /// <summary>A step of a deletion, or its reversal.</summary>
    [LoggerMessage(EventId = 2221, Level = LogLevel.Information, Message = "The ledger {Ledger} is {State}.")]
    private static partial void LogStateChanged(ILogger log, LedgerName ledger, LedgerState state);
}

/// <summary>A ledger's deletion, and the places that may still have its blocks.</summary>
/// <param name="MissingAcceptors">During the purge: the numbers of the acceptors that are not done, or do not answer.</param>
/// <param name="RetiredAcceptors">During the purge: a sentence about each retired acceptor that is out of reach.</param>
/// <param name="Replicas">
/// The addresses of the known read replicas. Each replica decides itself whether to purge or keep its copy of the ledger.
/// </param>
public sealed record DeletionStatus(
    LedgerDeletion Deletion, IReadOnlyList<int> MissingAcceptors, IReadOnlyList<string> RetiredAcceptors, IReadOnlyList<string> Replicas);
