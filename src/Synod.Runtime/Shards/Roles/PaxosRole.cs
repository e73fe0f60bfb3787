using Microsoft.Extensions.Logging;

namespace Synod.Runtime;

/// <summary>
/// The leader of a shard (docs/internals/consensus.md): a single loop that recovers the chain up to its tip, then makes blocks of the
/// waiting commands, and has each chosen in the next slot. <see cref="ShardProposer"/> runs the two phases of Paxos for it.
/// </summary>
/// <remarks>
/// Safety rests on the acceptors alone. A second loop for the same shard, in this process or another, slows both down and harms neither.
/// </remarks>
internal sealed partial class PaxosRole(ShardIncarnation shard, ShardParts parts, ShardProposer proposer, ShardPauses pauses) : IShardRole
{
    // The clock is read at least this often, to notice a wrong clock, and reservations and grants that have expired.
    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan MinWait = TimeSpan.FromMilliseconds(1);

    // Riders get a block of their own if no other work arrives in this time.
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
    private readonly ShardProposer _proposer = proposer;
    private readonly ShardPauses _pauses = pauses;
    private readonly LeaderClock _clock = new(shard.Key, parts.Chain, parts.Ports.Clock, parts.Log);
    private readonly ExpiryBacklog _backlog = new(shard);
    private readonly CheckpointGuard _guard = new(shard.Key, parts.Identity.Origin, parts.Ports, parts.Log);

    // 1 from a sign of a rival until it is taken.
    private int _hasMetRival;

    // The block whose commands are taken and not answered yet. Only the loop uses this field and those below.
    private PendingBlock? _unanswered;

    // The lookup for the next block, made while the last one was decided.
    private LookAhead? _ahead;

    // The next block, executed on top of the one that was decided last.
    private PendingBlock? _speculated;

    // False after a block with known transactions, such as a repeated batch. Executing the next one as new would probably be wasted.
    private bool _expectsNew = true;
    private bool _hasLed;

    // Above this height, another maker's block is a new sign of a rival.
    private ulong _inheritedHeight;

    // The size of the tree with which the shard has begun to fall asleep; null if it has not.
    private ulong? _sleepTreeSize;

    // The size of the tree for which the open offer of sleep has begun its snapshot; null if it has not.
    private ulong? _snapshotsAt;

    // A lower bound of the store's declared format. Stores begin with 1.
    private int _storeFormat = StoreFormats.First;

    public WitnessCollector? Witnesses { get; } = parts.Ports.Witnesses is { } port ? new(parts.Reads, port, parts.Log) : null;

    public IEnumerable<Trouble> Troubles => Witnesses?.Troubles ?? [];

    private ShardKey Key => shard.Key;

    /// <summary>True if this leader leaves the shard to a newer one, instead of taking it back.</summary>
    private bool Yields => (_hasLed || _proposer.Earlier is not null) && _options.WhenDeposed != WhenDeposed.WalkAgain;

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

    /// <summary>Completes all blocks that may be chosen, wins phase 1 at the tip, and writes what must precede any command.</summary>
    private async ValueTask BecomeLeaderAsync(CancellationToken cancellationToken)
    {
        _ahead = null;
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

        // After a restore, the chain may lack a seal or an undo that was acknowledged.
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

    /// <summary>Writes the records that a restore has cut off. A leader that finds them half written repeats all of them.</summary>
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
                // The chain then ends with no record, so that later leaders do not look again.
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
            // Another leader may have erased metadata that is still in this cache. A later metadata change would copy the erased pairs.
            _blocks.Forget();
        }
    }

    /// <summary>
    /// Resolves a block in doubt after leader recovery. Its commands are answered if the chain has it, and wait for the next block if it
    /// can never be chosen. If an acceptor may hide it, it is proposed again, unless its callers were told that the outcome is unknown.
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
                await SitOutPausesAsync(cancellationToken);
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
                // Only completed work shows that the acceptors are healthy: a full disk may still store a promise.
                _life.ResetFailures();
            }
            else if (_life.IsDraining)
            {
                await EndCleanlyAsync(cancellationToken);
                return;
            }
        }
    }

    /// <summary>Answers an offer to fall asleep. The snapshot comes first, so that a shard stays awake if it fails.</summary>
    /// <remarks>The offer stays open while a snapshot is written. The loop goes on meanwhile, since the storage may hang.</remarks>
    private async ValueTask ConsiderSleepAsync(CancellationToken cancellationToken)
    {
        if (shard.Sleep is not { } sleep || sleep.FindOffer() is not { } size)
        {
            return;
        }

        if (size == _chain.State.TreeSize && shard.IsAtRest)
        {
            if (_snapshotsAt != size && !_chain.IsSavingSnapshot)
            {
                await _chain.BeginLastSnapshotAsync(cancellationToken);
                _snapshotsAt = size;
            }

            if (_snapshotsAt != size || _chain.IsSavingSnapshot)
            {
                _ = WakeAfterSnapshotAsync();
                return;
            }

            if (_chain.SnapshotTrouble is not null)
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

        _snapshotsAt = null;
        sleep.EndOffer();
    }

    private async Task WakeAfterSnapshotAsync()
    {
        await _chain.WhenSnapshotEndsAsync();
        _mailbox.Wake();
    }

    /// <summary>Ends a drain that has left no block in doubt. After any other end the alarm stays due at once.</summary>
    private async ValueTask EndCleanlyAsync(CancellationToken cancellationToken)
    {
        _life.EndTurn();
        await _chain.SnapshotAsync(cancellationToken);

        // A later entry may be an event, which the offer has not accounted for.
        if (_sleepTreeSize == _chain.State.TreeSize)
        {
            await _proposer.Alarm!.FallAsleepAsync(_chain.State, cancellationToken);
            shard.Sleep!.HasFallenAsleep = true;
        }
    }

    private async ValueTask WaitAsync(CancellationToken cancellationToken)
    {
        await _mailbox.WaitAsync(UntilNextExpiry(), _ports.Time, cancellationToken);
        if (_mailbox.HasOnlyRiders)
        {
            var limit = TimeSpan.FromTicks(Math.Min(UntilNextExpiry().Ticks, MaxRiderWait.Ticks));
            await _mailbox.WaitForUrgentAsync(limit, _ports.RiderTime ?? _ports.Time, cancellationToken);
        }

        if (_mailbox.Waiting < _options.ManyCommands)
        {
            // Yield once, so that running submitters can join this block. Without any, this causes no delay.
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

    /// <summary>Waits until no pause lasts. Meanwhile it confirms leadership for the reads that need no new block.</summary>
    private async ValueTask SitOutPausesAsync(CancellationToken cancellationToken)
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
            // The acceptors answer. Catching up with the other leader may take long, and is not a fault of this process.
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

    /// <summary>The head from which reads go on while writes fail, such as on a full disk; null if reads are refused too.</summary>
    private ReadOnlyHead? PrepareReadsAfter(Exception failure)
    {
        // If the acceptors cannot be read either, a quick refusal sends callers to another process.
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
        IReadOnlyList<Command> commands, Validity validity, CancellationToken cancellationToken) =>
        shard.EnqueueAsync(commands, validity, cancellationToken);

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

    /// <summary>It is information if this process stands by, and otherwise an error.</summary>
    /// <seealso href="docs/operate/runbooks.md#another-process-has-taken-over"/>
    [LoggerMessage(EventId = 2206, Message = "{Shard} is led by another process now; this one has stopped answering.")]
    private static partial void LogDeposed(ILogger log, LogLevel level, ShardKey shard);
}
