using Microsoft.Extensions.Logging;
using Synod.Engine.Ports;
using Synod.Engine.Votes;

namespace Synod.Engine.Shards;

/// <summary>
/// The leader of a shard (docs/internals/consensus.md). It puts the commands of concurrent callers into one durable order. A single loop
/// first recovers the chain up to its end. It then repeatedly executes the waiting commands as a block, gets a majority of acceptors to
/// accept that block, and answers the callers. <see cref="ShardProposer"/> runs the two phases of Paxos for it.
/// </summary>
/// <remarks>
/// Safety depends only on the acceptors. If two leaders run for the same shard, in one process or two, they slow each other down but cannot
/// corrupt the chain.
/// </remarks>
internal sealed partial class PaxosRole(LoadedShard shard, ShardParts parts, ShardProposer proposer, ShardPauses pauses) : IShardRole
{
    // The loop reads the clock at least this often, to notice a wrong clock, and to find pending transactions and credits that have
    // expired.
    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan MinWait = TimeSpan.FromMilliseconds(1);

    // Commands that no client waits for (riders) wait this long to share a block with other work. Then they get a block of their own.
    private static readonly TimeSpan MaxRiderWait = TimeSpan.FromMilliseconds(10);

    private readonly ShardIdentity _identity = parts.Identity;
    private readonly ShardPorts _ports = parts.Ports;
    private readonly ShardOptions _options = parts.Options;
    private readonly ILogger _log = parts.Log;
    private readonly ShardLife _life = parts.Life;
    private readonly Mailbox _mailbox = parts.Mailbox;
    private readonly ShardAcceptors _acceptors = parts.Acceptors;
    private readonly ShardChain _chain = parts.Chain;
    private readonly ChosenBlocks _blocks = parts.Blocks;
    private readonly EarlierTransactions _earlier = parts.Earlier;
    private readonly ShardReads _reads = parts.Reads;
    private readonly TimeoutQueue _timeouts = parts.Timeouts;
    private readonly TimeoutQueue _riderTimeouts =
        parts.Ports.CommitDelayTime is { } other && other != parts.Ports.Time ? new TimeoutQueue(other) : parts.Timeouts;

    private readonly ShardProposer _proposer = proposer;
    private readonly ShardPauses _pauses = pauses;
    private readonly LeaderClock _clock = new(shard.Key, parts.Chain, parts.Ports.Clock, parts.Log);
    private readonly ExpiryBacklog _backlog = new(shard);
    private readonly CheckpointGuard _guard = new(shard.Key, parts.Identity.Origin, parts.Ports, parts.Log);

    // Set to 1 when this leader finds a block that another process has added, and reset by TakeSignOfRival.
    private int _hasMetRival;

    // The block whose commands are taken and not answered yet. Only the loop uses this field and those below.
    private PendingBlock? _unanswered;

    // The index lookup for the next block's transactions, made in advance while the acceptors voted on the previous block.
    private LookAhead? _lookAhead;

    // The next block, executed speculatively while the acceptors voted on the previous block; null if there is none.
    private PendingBlock? _speculated;

    // True if the next block's transactions are expected to be new, so that they can be executed before the index has confirmed that. False
    // after a block that named existing transactions, such as a retried batch, since that work would probably be wasted.
    private bool _expectsNew = true;
    private bool _hasLed;

    // The height up to which another proposer's blocks are no news: they are from earlier leaders, or were reported already. Such a block
    // above this height shows that another process is leading the shard too.
    private ulong _inheritedHeight;

    // The number of entries that the shard had when it began to fall asleep; null if it has not begun.
    private ulong? _sleepTreeSize;

    // The number of entries at which a snapshot was started for the pending request to fall asleep; null if none was started.
    private ulong? _sleepSnapshotTreeSize;

    public WitnessCollector? Witnesses { get; } = parts.Ports.Witnesses is { } port ? new(parts.Reads, port, parts.Log) : null;

    public IEnumerable<Trouble> Troubles => Witnesses?.Troubles ?? [];

    private ShardKey Key => shard.Key;

    /// <summary>True if this leader, once deposed, gives up the shard instead of trying to lead it again.</summary>
    private bool Yields => (_hasLed || _proposer.Earlier is not null) && _options.WhenDeposed != WhenDeposed.Recover;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        do
        {
            try
            {
                await _life.LoadAsync(cancellationToken);
                await BecomeLeaderAsync(cancellationToken);
                _life.Announce();
                await LeadAsync(cancellationToken);
            }
            catch (DeposedException e) when (Yields && !cancellationToken.IsCancellationRequested)
            {
                Retire(e);
                return;
            }
            catch (Exception e) when (VoteDamage.Find(Key, e) is not null && !cancellationToken.IsCancellationRequested)
            {
                await _life.AwaitRepairAsync(e, PrepareReadsAfter(e), cancellationToken);
            }
            catch (Exception e) when (ShardLife.IsTransient(e) && !cancellationToken.IsCancellationRequested)
            {
                await AwaitRetryAsync(e, cancellationToken);
            }
        }
        while (!_life.IsDraining);

        _life.EndDrained();
    }

    /// <summary>
    /// Takes over as the leader: completes all blocks that may have been chosen, wins Paxos phase 1 for the first free slot, and writes the
    /// blocks that must precede any command, such as a new shard's first block or a change of signing key.
    /// </summary>
    private async ValueTask BecomeLeaderAsync(CancellationToken cancellationToken)
    {
        _lookAhead = null;
        _speculated?.PutBack();
        _speculated = null;
        await _chain.RefillIndexAsync(cancellationToken);
        await _chain.Index.DrainAsync();
        await _guard.ReadAsync(cancellationToken);
        await _proposer.RecoverAsync(Yields, cancellationToken);
        _chain.CheckIndexIsNotAhead();
        await _guard.CheckAsync(_chain.State, cancellationToken);
        _chain.CheckSigner();
        RequireSigner();
        await _chain.RepeatErasuresAsync(_ports.Cache, cancellationToken);
        await _blocks.HideEarlierErasuresAsync(_chain.State, cancellationToken);
        ForgetErasedMetadata();
        await ResolveInDoubtAsync(cancellationToken);
        LookForRival();
        _hasLed = true;
        _clock.Start();
        if (_chain.State.Height == 0)
        {
            var draft = _chain.State.Draft(Now(), _proposer.Self.Value);
            draft.OpenShard(_identity.Layout, _identity.Origin, _ports.Signer.PublicKey);
            await CommitOwnAsync(draft, cancellationToken);
        }

        while (IsTimelineDue || IsSignerDue)
        {
            await ChangeSignerAsync(cancellationToken);
        }

        if (UnrecordedErasures.MayBeDue(_chain.State))
        {
            await RecordErasuresAsync(cancellationToken);
        }

        // The ledger list records a step of this ledger's deletion that this chain lacks: stopping the ledger's writes, or allowing them
        // again. A restore can lose such a step after it was acknowledged, so write the step again.
        if (_ports.Deletion is { IsDeleted: false } deletion && _chain.State.Stage.Step < deletion.Step)
        {
            var draft = _chain.State.Draft(Now(), _proposer.Self.Value);
            _ = draft.TryExecute(new ChangeShardState(deletion.State, deletion.Step), History.Empty, default, out _);
            await CommitOwnAsync(draft, cancellationToken);
        }
    }

    private void LookForRival()
    {
        var state = _chain.State;
        if (!_hasLed)
        {
            _inheritedHeight = _proposer.MayHideBlock ? state.Height + 1 : state.Height;
        }
        else if (state.Height > _inheritedHeight && state.HeadProposer != _proposer.Self.Value)
        {
            _inheritedHeight = state.Height;
            Volatile.Write(ref _hasMetRival, 1);
        }
    }

    /// <summary>
    /// Writes again the entries that record erasures of metadata, where a restore has cut them off the chain. If a leader fails halfway,
    /// the next leader writes all of them again.
    /// </summary>
    private async ValueTask RecordErasuresAsync(CancellationToken cancellationToken)
    {
        var records = await UnrecordedErasures.ReadAsync(_acceptors.After(_chain.State), _blocks, cancellationToken);
        while (records.Count > 0)
        {
            var draft = _chain.State.Draft(Now(), _proposer.Self.Value);
            while (records.TryPeek(out var record) && draft.TryExecute(SettingFor(record, draft), History.Empty, default, out _))
            {
                records.Dequeue();
            }

            if (records.Count == 0)
            {
                // End with a "time passed" entry. If the chain ended with an erasure's record, later leaders would assume that this work is
                // unfinished, and repeat it.
                draft.PassTime();
            }

            await CommitOwnAsync(draft, cancellationToken);
        }

        static ChangeSetting SettingFor(MetadataErased record, BlockDraft draft) =>
            new(MetadataErased.SettingName, record.ToText(), draft.FindSetting(MetadataErased.SettingName)?.Position);
    }

    private void ForgetErasedMetadata()
    {
        if (_chain.State.Settings.ContainsKey(MetadataErased.SettingName))
        {
            // Clear the block cache, since it may still have metadata that another leader has erased. A later metadata change would copy
            // the erased key-value pairs into a new entry.
            _blocks.Forget();
        }
    }

    /// <summary>
    /// After a recovery, resolves the block whose proposal had an unknown outcome. If the chain has the block, its callers are answered. If
    /// it can never be chosen, its commands return to the mailbox. If an acceptor that recovery did not reach may have voted for it, it is
    /// proposed again, unless its callers were already told that the outcome is unknown.
    /// </summary>
    private async ValueTask ResolveInDoubtAsync(CancellationToken cancellationToken)
    {
        if (_unanswered is not { } pending)
        {
            return;
        }

        if (pending.IsProposed && pending.Draft.Height > _chain.State.Height && _proposer.MayHideBlock && _life.Unavailable is null)
        {
            await _proposer.ProposeAsync(BlockCodec.Encode(pending.Draft.Block), cancellationToken);
            await _chain.CommitAsync(pending.Draft, pending.LookUp, cancellationToken);
        }

        if (pending.IsProposed && pending.Draft.Height <= _chain.State.Height)
        {
            var chosen = await _chain.Index.BlockAsync(Key, pending.Draft.Height, cancellationToken);
            if (chosen?.Hash == pending.Draft.Block.Header.Hash())
            {
                _life.ResetFailures();
                await RespondAsync(cancellationToken);
                _mailbox.RemoveFinished();
                return;
            }
        }

        pending.PutBack();
        _unanswered = null;
    }

    /// <summary>Makes one block after another, until the shard is drained.</summary>
    private async ValueTask LeadAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            if (_speculated is null)
            {
                _life.EndTurn();
                await ConsiderSleepAsync(cancellationToken);
                await WaitAsync(cancellationToken);
                _chain.Shortage.ThrowIfNoted();
                await _chain.RefillIndexAsync(cancellationToken);
                await WaitWhilePausedAsync(cancellationToken);
                if (IsSignerDue)
                {
                    await ChangeSignerAsync(cancellationToken);
                }

                if (IsMoveDue(_chain.State))
                {
                    await ChangeAcceptorsAsync(cancellationToken);
                }
            }

            _life.BeginTurn();
            if (await LeadOnceAsync(cancellationToken))
            {
                // Reset the failure count only after completed work. A successful recovery proves less: a full disk may still store a Paxos
                // promise.
                _life.ResetFailures();
            }
            else if (_life.IsDraining)
            {
                await EndCleanlyAsync(cancellationToken);
                return;
            }
        }
    }

    /// <summary>Handles a pending request to fall asleep. The shard first saves a snapshot, and stays awake if that fails.</summary>
    /// <remarks>
    /// The request stays pending while the snapshot is written. The loop keeps serving meanwhile, since the storage may hang.
    /// </remarks>
    private async ValueTask ConsiderSleepAsync(CancellationToken cancellationToken)
    {
        if (shard.Sleep is not { } sleep || sleep.FindOffer() is not { } size)
        {
            return;
        }

        if (size == _chain.State.TreeSize && shard.IsAtRest)
        {
            if (_sleepSnapshotTreeSize != size && !_chain.IsSavingSnapshot)
            {
                await _chain.BeginLastSnapshotAsync(cancellationToken);
                _sleepSnapshotTreeSize = size;
            }

            if (_sleepSnapshotTreeSize != size || _chain.IsSavingSnapshot)
            {
                _ = WakeAfterSnapshotAsync();
                return;
            }

            if (_chain.SnapshotWarning is not null)
            {
                sleep.Postpone();
            }
            else if (sleep.TryClose())
            {
                _sleepTreeSize = size;
                _life.Drain();
                return;
            }
        }

        _sleepSnapshotTreeSize = null;
        sleep.EndOffer();
    }

    private async Task WakeAfterSnapshotAsync()
    {
        await _chain.WhenSnapshotEndsAsync();
        _mailbox.Wake();
    }

    /// <summary>
    /// Completes a graceful shutdown in which every proposal has a known outcome. It saves a snapshot. If the shard is falling asleep, it
    /// also removes its alarm, the stored row that says "open this ledger now", and leaves a wake-up for any timed work. After any other
    /// kind of end the alarm remains, so the ledger is opened again (see <see cref="ShardAlarm"/>).
    /// </summary>
    private async ValueTask EndCleanlyAsync(CancellationToken cancellationToken)
    {
        _life.EndTurn();
        await _chain.SnapshotAsync(cancellationToken);

        // Fall asleep only if no entry was added since the decision to sleep. A newer entry may be an event that webhooks still have to
        // deliver.
        if (_sleepTreeSize == _chain.State.TreeSize)
        {
            await _proposer.Alarm!.FallAsleepAsync(_chain.State, cancellationToken);
            shard.Sleep!.HasFallenAsleep = true;
        }
    }

    private async ValueTask WaitAsync(CancellationToken cancellationToken)
    {
        await _mailbox.WaitAsync(UntilNextExpiry(), _timeouts, cancellationToken);
        if (_mailbox.HasOnlyRiders)
        {
            var limit = TimeSpan.FromTicks(Math.Min(UntilNextExpiry().Ticks, MaxRiderWait.Ticks));
            await _mailbox.WaitForUrgentAsync(limit, _riderTimeouts, cancellationToken);
        }

        if (_mailbox.Waiting < _options.ManyCommands)
        {
            // Yield once, so that callers that are about to submit commands get them into this block. If there are no such callers,
            // yielding causes no delay.
            await Task.Yield();
        }
    }

    private TimeSpan UntilNextExpiry()
    {
        var now = Now();
        var next = _chain.State.NextExpiry;
        _backlog.Note(next, now.ToDateTimeOffset());
        if (next is not { } expiry)
        {
            return MaxWait;
        }

        var wait = expiry.ToDateTimeOffset() - now.ToDateTimeOffset();
        if (wait <= TimeSpan.Zero)
        {
            return TimeSpan.Zero;
        }

        // Timers count whole milliseconds: a shorter wait would end at once, again and again.
        return TimeSpan.FromTicks(Math.Clamp(wait.Ticks, MinWait.Ticks, MaxWait.Ticks));
    }

    /// <summary>
    /// Waits while readers have paused the shard (see <see cref="ShardPauses"/>). Meanwhile it still confirms leadership for the reads that
    /// need no new block.
    /// </summary>
    private async ValueTask WaitWhilePausedAsync(CancellationToken cancellationToken)
    {
        while (_pauses.IsPaused && !_life.IsDraining)
        {
            var confirmations = _mailbox.TakeConfirmationsUpTo(_chain.State.HeadTimestamp);
            if (confirmations.Count == 0)
            {
                await _pauses.WaitAsync(cancellationToken);
                continue;
            }

            try
            {
                _life.BeginTurn();
                await _proposer.ConfirmAsync(cancellationToken);
                _life.EndTurn();
            }
            catch
            {
                _mailbox.PutBack(confirmations);
                throw;
            }

            confirmations.ForEach(c => c.Done.TrySetResult());
        }
    }

    private async ValueTask AwaitRetryAsync(Exception why, CancellationToken cancellationToken)
    {
        if (why is DeposedException)
        {
            // Stop timing the current block. The acceptors are responding, and catching up with the other leader's blocks may take long,
            // which must not look as if this process had stalled.
            _life.EndTurn();
        }

        // The recovery after a first failure often succeeds, so waiting callers are not failed yet.
        var mayClearUp = _life.CountFailure() == 1 && _hasLed;
        if (!mayClearUp)
        {
            var reason = _hasLed || why is NoQuorumException ? UnavailableReason.NoQuorum : UnavailableReason.Starting;
            _life.Suspend(reason, why, PrepareReadsAfter(why));
        }

        if (!mayClearUp || why is DeposedException)
        {
            await _life.BackOffAsync(cancellationToken);
        }
    }

    /// <summary>
    /// Prepares to keep serving reads while writes fail, such as on a full disk. Returns the block at which reads are served, or null if
    /// reads must be refused too.
    /// </summary>
    private ReadOnlyHead? PrepareReadsAfter(Exception failure)
    {
        // If the acceptors cannot be read either, refuse reads at once, so that callers try another process.
        if (!_life.IsRecovered || failure is DeposedException or NoQuorumException { IsOfRead: true })
        {
            return null;
        }

        ForgetErasedMetadata();
        return new ReadOnlyHead(_chain.State.Height, _chain.State.HeadTimestamp, _acceptors.NamedIn(_chain.State));
    }

    private void Retire(DeposedException why)
    {
        var standsBy = _options.WhenDeposed == WhenDeposed.StandBy;
        var deposed = standsBy
            ? new UnavailableException(
                UnavailableReason.Standby,
                "Another process has taken over this data. This one stands by, and answers again when that one has ended. " +
                "If it was started by mistake, stop it.",
                why)
            : new UnavailableException(
                UnavailableReason.Fenced,
                "Another process has taken over this data, and this one has stopped permanently. "
                + "Stop this one, or stop the other and restart this one.",
                why);
        _life.End(deposed, why.BlockCannotBeChosen ? deposed : null);
        LogDeposed(_log, standsBy ? LogLevel.Information : LogLevel.Error, Key);
    }

    public ValueTask<IReadOnlyList<CommandResult>> AdmitAsync(
        IReadOnlyList<Command> commands, SubmitOptions submitOptions, CancellationToken cancellationToken) =>
        shard.EnqueueAsync(commands, submitOptions, cancellationToken);

    public Task ConfirmAsync(Timestamp time)
    {
        var confirmed = _mailbox.AddConfirmation(time);
        Wake();
        return confirmed;
    }

    public bool TakeSignOfRival() => Interlocked.Exchange(ref _hasMetRival, 0) == 1;

    public void Wake() => _pauses.Wake();

    public ClockReading ReadClock(bool accepts = false) => _clock.Read(accepts);

    public UnavailableException? FindClockDoubt() => _clock.FindDoubt();

    private Timestamp Now() => _clock.Read().Time;

    /// <summary>
    /// Logs that another process has taken over the shard: as information if this process stands by, and otherwise as an error.
    /// </summary>
    /// <seealso href="docs/operate/runbooks.md#another-process-has-taken-over"/>
    [LoggerMessage(EventId = 2206, Message = "{Shard} is led by another process now; this one has stopped answering.")]
    private static partial void LogDeposed(ILogger log, LogLevel level, ShardKey shard);
}
