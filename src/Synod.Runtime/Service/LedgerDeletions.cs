using Microsoft.Extensions.Logging;

namespace Synod.Runtime;

/// <summary>Takes the steps of a ledger's deletion: first in the directory, then in its shards (docs/internals/deletion.md).</summary>
/// <remarks>
/// Every call may be repeated, in any process. A refusal is a <see cref="RefusedException"/>. After an
/// <see cref="OutcomeUnknownException"/>, the directory's leader completes the step if it was chosen. An answer has the newest state,
/// which a concurrent call may have changed again.
/// </remarks>
public sealed partial class LedgerDeletions
{
    private readonly LedgerService _service;
    private readonly IShard _directory;
    private readonly DeletionPorts? _ports;

    internal LedgerDeletions(LedgerService service, IShard directory, DeletionPorts? ports)
    {
        _service = service;
        _directory = directory;
        _ports = ports;
    }

    /// <summary>All ledgers by name, deleted ones included.</summary>
    public ValueTask<IReadOnlyList<LedgerInfo>> ListAsync(CancellationToken cancellationToken) => _service.ListAllAsync(cancellationToken);

    /// <summary>A ledger's deletion, at step 0 if it was never sealed.</summary>
    public ValueTask<DeletionStatus> FindAsync(LedgerName ledger, CancellationToken cancellationToken) => ServiceAnswer.OfAsync(async () =>
    {
        var listed = await ReadAsync(ledger, cancellationToken);
        return await StatusOfAsync(DeletionOf(listed), await FollowersAsync(listed, cancellationToken), cancellationToken);
    });

    /// <summary>Seals a ledger, and begins its grace period. It returns when all shards refuse new commands.</summary>
    public ValueTask<DeletionStatus> DeleteAsync(LedgerName ledger, CancellationToken cancellationToken) =>
        RequestAsync(ledger, LedgerState.Sealed, cancellationToken);

    /// <summary>Opens a sealed ledger again.</summary>
    /// <exception cref="LedgerNotFoundException">There is none, or its purge has begun.</exception>
    public ValueTask<DeletionStatus> UndeleteAsync(LedgerName ledger, CancellationToken cancellationToken) =>
        RequestAsync(ledger, LedgerState.Open, cancellationToken);

    /// <summary>Ends a sealed ledger permanently. It returns after the tombstone; the blocks are destroyed in the background.</summary>
    public ValueTask<DeletionStatus> PurgeAsync(LedgerName ledger, CancellationToken cancellationToken) =>
        RequestAsync(ledger, LedgerState.Ending, cancellationToken);

    /// <summary>Gives all shards a chosen step. After their last one, it writes the tombstone.</summary>
    internal async Task CompleteAsync(LedgerName name, ShardStage step, CancellationToken cancellationToken)
    {
        try
        {
            var ledger = await SpreadAsync(name, step, cancellationToken);
            if (step.HasEnded)
            {
                var ends = await Task.WhenAll(ledger.Shards.Select(one => one.AskAsync(new ReadShardEnd(), cancellationToken).AsTask()));
                var tombstone = new ChangeLedgerState(name, LedgerState.Deleted, step.Step + 1)
                {
                    Ends = new([.. ends.Select(end => new ShardEnd(end.Origin, BlockHeader.Decode(end.Header)))]),
                };
                await TryWriteAsync(tombstone, cancellationToken);
            }
        }
        catch (Exception e) when (IsTombstone(e))
        {
            // Another caller has come further.
        }
    }

    /// <summary>Writes a step in the directory; false if another step came first.</summary>
    internal async Task<bool> TryWriteAsync(ChangeLedgerState step, CancellationToken cancellationToken)
    {
        var result = (await _directory.SubmitAsync([step], cancellationToken))[0];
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

    /// <summary>Reads a ledger that can be deleted, in any state.</summary>
    private async Task<LedgerInfo> ReadAsync(LedgerName name, CancellationToken cancellationToken) =>
        await _service.FindLedgersAsync(ListLedgers.Named(name), cancellationToken) switch
        {
            _ when name == LedgerName.Directory => throw Conflict($"The ledger '{name}' lists the ledgers, and cannot be deleted."),
            [{ Members: not null }] => throw Conflict($"The ledger '{name}' belongs to a consortium, and cannot be deleted."),
            [var ledger] => ledger,
            _ => throw new LedgerNotFoundException(name.Value),
        };

    // The census also knows a ledger that was sealed, and opened again. If it is behind, the format is only required once more.
    private async Task<bool> IsFirstSealAsync(CancellationToken cancellationToken) => !_service.HasDeletions
        && await _service.FindLedgersAsync(new ListLedgers(1, States: ListLedgers.AllStates[1..]), cancellationToken) is [];

    private ValueTask<DeletionStatus> RequestAsync(LedgerName name, LedgerState wish, CancellationToken cancellationToken) =>
        _ports is null ? throw Shard.OnlyFollows : ServiceAnswer.OfAsync(async () =>
        {
            var listed = await ReadAsync(name, cancellationToken);
            var followers = await FollowersAsync(listed, cancellationToken);
            try
            {
                ShardStage? chosen;
                while ((chosen = await TryChooseAsync(listed, wish, cancellationToken)) is null)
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

    /// <summary>Returns the directory's step that meets a wish, and writes it if need be; null if another step came first.</summary>
    private async Task<ShardStage?> TryChooseAsync(LedgerInfo ledger, LedgerState wish, CancellationToken cancellationToken)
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
                if (await IsFirstSealAsync(cancellationToken))
                {
                    await _service.RequireFormatAsync(StoreFeature.Deletion.Format, StoreFeature.Deletion.Name, cancellationToken);
                }

                next = next with { By = Authorship.Current, Grace = _ports!.Options.DeletionGrace };
                break;
            case (LedgerState.Ending, LedgerState.Sealed):
                await SettleAsync(name, new ShardStage(state, step), cancellationToken);
                break;
            default:
                return new ShardStage(state, step);
        }

        return await TryWriteAsync(next, cancellationToken) ? new ShardStage(wish, next.Step) : null;
    }

    // Before the point of no return: every shard answers, and the last blocks follow the legs that are decided by now.
    private async Task SettleAsync(LedgerName name, ShardStage seal, CancellationToken cancellationToken)
    {
        try
        {
            var ledger = await SpreadAsync(name, seal, cancellationToken);
            await Task.WhenAll(ledger.Shards.Select(shard => ledger.ResolveAsync(shard, cancellationToken)));
            await _service.PassOnNotesAsync(ledger.Info, cancellationToken);
        }
        catch (Exception e) when (IsTombstone(e))
        {
            // Another caller has come further, which the next write shows.
        }
    }

    private async Task<LedgerShards> SpreadAsync(LedgerName name, ShardStage step, CancellationToken cancellationToken)
    {
        var ledger = await _service.FindAsync(name, cancellationToken);
        await Task.WhenAll(ledger.Shards.Select(async shard =>
        {
            // A shard that has ended fails all commands.
            var result = (await shard.SubmitAsync([new ChangeShardState(step.State, step.Step)], cancellationToken))[0];
            return result is CommandResult.Failed { Why: UnavailableException { Reason: UnavailableReason.Deleted } } || IsDone(result);
        }));
        return ledger;
    }

    private async Task<string[]> FollowersAsync(LedgerInfo ledger, CancellationToken cancellationToken)
    {
        try
        {
            return await _service.ListCopiesAsync(ledger, cancellationToken);
        }
        catch (Exception e) when (e is UnavailableException or LedgerNotFoundException)
        {
            // The state of a deletion is needed most when a shard does not answer.
            return [.. _service.Followers.Select(follower => follower.Address)];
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
/// <param name="Followers">The addresses of the known read replicas. Each purges its own copy, or keeps it.</param>
public sealed record DeletionStatus(
    LedgerDeletion Deletion, IReadOnlyList<int> MissingAcceptors, IReadOnlyList<string> RetiredAcceptors, IReadOnlyList<string> Followers);
