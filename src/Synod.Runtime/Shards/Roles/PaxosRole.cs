using System.Text;
using Microsoft.Extensions.Logging;
using Synod.Proofs;

namespace Synod.Runtime;

/// <summary>
/// The leader of a shard (docs/internals/consensus.md): a single loop that recovers the chain up to its tip, then makes blocks of the
/// waiting commands, and has each chosen in the next slot. <see cref="ShardProposer"/> runs the two phases of Paxos for it.
/// </summary>
/// <remarks>
/// Safety rests on the acceptors alone. A second loop for the same shard, in this process or another, slows both down and harms neither.
/// <para>
/// In reading order: recovery, one turn of the loop, the preparation of the next block, failures, changes of the signing key and of the
/// acceptors, and the calls from other threads.
/// </para>
/// </remarks>
internal sealed class PaxosRole(Shard shard, ShardParts parts, ShardProposer proposer, ShardPauses pauses) : IShardRole
{
    // The clock is read at least this often, to notice a wrong clock, and reservations and grants that have expired.
    private static readonly TimeSpan LongestWait = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan ShortestWait = TimeSpan.FromMilliseconds(1);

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

    // Null if this machine does not know the ledger's time zone. It cannot tell the days apart then, and takes a refund of any date.
    private readonly LedgerCalendar? _calendar = LedgerCalendar.TryFind(parts.Identity.TimeZone, out var calendar) ? calendar : null;

    // The block whose commands are taken and not answered yet. Only the loop uses this field and those below.
    private PendingBlock? _inDoubt;

    // The look-up for the next block, made while the last one was decided.
    private LookAhead? _ahead;

    // The next block, executed on top of the one that was decided last.
    private PendingBlock? _prepared;

    // False after a block with known transactions, such as a repeated batch. Executing the next one as new would probably be wasted.
    private bool _expectsNew = true;
    private bool _hasLed;

    // The size of the tree with which the shard has begun to fall asleep; null if it has not.
    private ulong? _sleepsAt;

    // A lower bound of the store's declared format. Stores begin with 1.
    private int _storeFormat = StoreFormats.First;

    // True once every process is known to replay a total that skips a closed or frozen source.
    private bool _maySkipSources;

    public WitnessCollector? Witnesses { get; } = parts.Ports.Witnesses is { } port ? new(parts.Reads, port, parts.Log) : null;

    public IEnumerable<Trouble> Troubles => Witnesses?.Troubles ?? [];

    private ShardKey Key => shard.Key;

    /// <summary>True if this leader leaves the shard to a newer one, instead of taking it back.</summary>
    private bool Yields => _hasLed && _options.WhenDeposed != WhenDeposed.WalkAgain;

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
        _prepared?.PutBack();
        _prepared = null;
        await _chain.RefillIndexAsync(cancellationToken);
        await _chain.Index.DrainAsync();
        await _proposer.RecoverAsync(Yields, cancellationToken);
        _chain.CheckIndexIsNotAhead();
        _chain.CheckSigner();
        RequireSigner();
        ForgetErasedMetadata();
        await ResolveInDoubtAsync(cancellationToken);
        _hasLed = true;
        _clock.Start();
        if (_chain.State.Height == 0)
        {
            var draft = _chain.State.Draft(Now(), _proposer.Self.Value);
            draft.OpenShard(_identity.Layout, _identity.Origin, _ports.Signer.PublicKey);
            _inDoubt = new PendingBlock(draft, []);
            await ProposeInDoubtAsync(cancellationToken);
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
            _inDoubt = new PendingBlock(draft, []);
            await ProposeInDoubtAsync(cancellationToken);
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

            _inDoubt = new PendingBlock(draft, []);
            await ProposeInDoubtAsync(cancellationToken);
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
        if (_inDoubt is not { } pending)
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
                await AnswerInDoubtAsync(cancellationToken);
                _mailbox.RemoveFinished();
                return;
            }
        }

        pending.PutBack();
        _inDoubt = null;
    }

    /// <summary>Makes one block after another, until the shard is drained.</summary>
    private async ValueTask LeadAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            if (_prepared is null)
            {
                _life.EndTurn();
                await ConsiderSleepAsync(cancellationToken);
                await WaitAsync(cancellationToken);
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
    private async ValueTask ConsiderSleepAsync(CancellationToken cancellationToken)
    {
        if (shard.Sleep is not { } sleep || sleep.FindOffer() is not { } size)
        {
            return;
        }

        if (size == _chain.State.TreeSize && shard.IsAtRest)
        {
            await _chain.SnapshotAsync(cancellationToken);
            if (_chain.SnapshotTrouble is not null)
            {
                sleep.Postpone();
            }
            else if (sleep.TryClose())
            {
                _sleepsAt = size;
                _life.Drain();
                return;
            }
        }

        sleep.EndOffer();
    }

    /// <summary>Ends a drain that has left no block in doubt. After any other end the alarm stays due at once.</summary>
    private async ValueTask EndCleanlyAsync(CancellationToken cancellationToken)
    {
        _life.EndTurn();
        await _chain.SnapshotAsync(cancellationToken);

        // A later entry may be an event, which the offer has not accounted for.
        if (_sleepsAt == _chain.State.TreeSize)
        {
            await _proposer.Alarm!.FallAsleepAsync(_chain.State, cancellationToken);
            shard.Sleep!.HasFallenAsleep = true;
        }
    }

    private async ValueTask WaitAsync(CancellationToken cancellationToken)
    {
        await _mailbox.WaitAsync(UntilNextExpiry(), _ports.Time, cancellationToken);
        if (_mailbox.Waiting < _options.ManyCommands)
        {
            // Yield once, so that running submitters can join this block. Without any, this causes no delay.
            await Task.Yield();
        }
    }

    private TimeSpan UntilNextExpiry()
    {
        var now = Now();
        if (_chain.State.NextExpiry is not { } expiry)
        {
            return LongestWait;
        }

        var wait = expiry.ToDateTimeOffset() - now.ToDateTimeOffset();

        // Timers count whole milliseconds: a shorter wait would end at once, again and again.
        return wait <= TimeSpan.Zero ? TimeSpan.Zero : wait < ShortestWait ? ShortestWait : wait > LongestWait ? LongestWait : wait;
    }

    /// <summary>Waits until no pause lasts. Meanwhile it confirms leadership for the reads that need no new block.</summary>
    private async ValueTask SitOutPausesAsync(CancellationToken cancellationToken)
    {
        while (_pauses.IsPaused && !_life.IsDraining)
        {
            if (_mailbox.TakeConfirmationsUpTo(_chain.State.HeadTimestamp) is not [_, ..] confirmations)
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

    /// <summary>One turn of the loop: all waiting commands become one block, and are answered when it is chosen.</summary>
    /// <returns>False if there was nothing to do.</returns>
    private async ValueTask<bool> LeadOnceAsync(CancellationToken cancellationToken)
    {
        var confirmations = _mailbox.TakeConfirmations();
        try
        {
            var pending = TakePrepared() ?? await ExecuteAsync(cancellationToken);
            if (!pending.Draft.Stage.HasEnded
                && pending.Draft.IsEmpty && (confirmations.Exists(c => c.Time > _chain.State.HeadTimestamp) || MayBeContradicted(pending)))
            {
                pending.Draft.PassTime();
            }

            var hasWork = pending.Count + confirmations.Count > 0 || !pending.Draft.IsEmpty;
            if (!pending.Draft.IsEmpty)
            {
                await ProposeInDoubtAsync(cancellationToken);
            }
            else if (hasWork)
            {
                // Refusals and repeats are reads, so they too need a confirmation of leadership.
                await _proposer.ConfirmAsync(cancellationToken);
                await AnswerInDoubtAsync(cancellationToken);
            }

            _inDoubt = null;
            confirmations.ForEach(c => c.Done.TrySetResult());
            _mailbox.RemoveFinished();
            return hasWork;
        }
        catch
        {
            // The reads wait for the next turn, or get the failure that prevents it.
            _mailbox.PutBack(confirmations);
            throw;
        }
    }

    // A hidden block (see MayHideBlock) may have an earlier copy of a refused command. The directory's refusals are final anyway.
    private bool MayBeContradicted(PendingBlock pending) => _proposer.MayHideBlock && pending.HasRefusal && Key != ShardKey.Directory;

    private async ValueTask<PendingBlock> ExecuteAsync(CancellationToken cancellationToken, bool refusesSkippedSources = false)
    {
        var taken = _mailbox.Take(_options.CommandsPerBlock);
        var pending = new PendingBlock(_chain.State.Draft(TimeFor(taken), _proposer.Self.Value), taken);
        pending.Draft.Calendar = _calendar;
        pending.Draft.Entropy = _ports.Entropy.Fill;
        pending.Draft.RefusesSkippedSources = refusesSkippedSources;
        _inDoubt = pending;
        var ahead = _ahead?.Begins(taken) == true ? _ahead : null;
        _ahead = null;
        if (_expectsNew && AreManyTransactions(taken))
        {
            ExpireDue(pending);
            if (await ExecuteAsNewAsync(pending, cancellationToken))
            {
                return pending;
            }

            pending.PutBack();
            return await ExecuteAsync(cancellationToken);
        }

        var history = await ReadHistoryAsync(pending, ahead, cancellationToken);
        _expectsNew = history.IsEmpty;
        ExpireDue(pending);
        pending.Execute(history, _ports.Entropy);
        if (!pending.Draft.SkipsSources || await MaySkipSourcesAsync(cancellationToken))
        {
            return pending;
        }

        pending.PutBack();
        return await ExecuteAsync(cancellationToken, refusesSkippedSources: true);
    }

    // Only execution shows that a total needs the newer format, so the gate is here and not before the shard.
    private async ValueTask<bool> MaySkipSourcesAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (!_maySkipSources && _ports.RequireFormatAsync is { } requireAsync)
            {
                await requireAsync(StoreFormats.WithSkippedSources, cancellationToken);
            }

            return _maySkipSources = true;
        }
        catch (Exception e) when (e is UpgradeIncompleteException or UnavailableException)
        {
            _log.LogWarning("{Shard} refuses a total whose empty source is closed or frozen. {Reason}", Key, e.Message);
            return false;
        }
    }

    // While the index's blobs fail, only the commands that need them are refused. A failure of the loop would demote each silo in turn.
    private async ValueTask<History> ReadHistoryAsync(PendingBlock pending, LookAhead? ahead, CancellationToken cancellationToken)
    {
        try
        {
            (var history, pending.LookUp) = await _earlier.ForAsync(pending.Taken, _chain.State, ahead, cancellationToken);
            return history;
        }
        catch (StoreException e) when (e.IsOfBlobs)
        {
            var readable = new ReadableCommands(
                async some => (await _earlier.ForAsync(some, _chain.State, ahead: null, cancellationToken)).History);
            var history = await readable.ReadAsync(pending.Taken);
            readable.LeftOut.ForEach(left => pending.LeaveOut(left.Commands, left.Why));
            return history;
        }
    }

    /// <summary>
    /// Executes transactions on the assumption that all are new, while the index checks that assumption. It nearly always holds.
    /// </summary>
    /// <returns>True if all were new. Otherwise the execution must be discarded.</returns>
    private async ValueTask<bool> ExecuteAsNewAsync(
        PendingBlock pending, CancellationToken cancellationToken, Action? executed = null)
    {
        var asking = _earlier.FindNoneAsync(pending.Taken, cancellationToken);
        pending.Execute(History.Empty, _ports.Entropy);
        executed?.Invoke();
        pending.LookUp = await asking;
        return _expectsNew = pending.LookUp is not null;
    }

    // Reservations and formulas must wait until the previous block is decided.
    private bool AreManyTransactions(List<TakenCommands> commands) =>
        commands.Sum(c => c.Count) >= _options.ManyCommands
        && commands.TrueForAll(c => c.Source.Transactions is { ArePostings: true });

    private Timestamp TimeFor(List<TakenCommands> commands)
    {
        var time = Now();
        foreach (var (source, first, count) in commands)
        {
            for (var i = first; !source.AreColumns && i < first + count; i++)
            {
                if (source[i] is CrossShardCommand { NotBefore: var least } && least > time)
                {
                    time = least;
                }
            }
        }

        return time;
    }

    private void ExpireDue(PendingBlock pending) =>
        pending.Draft.ExpireDue(Math.Max(_options.ExpiriesPerBlock, Math.Min(pending.Count, Block.MaxEntries / 2)));

    /// <summary>Gets the block chosen, applies it, and answers its callers. Under load it prepares the next block meanwhile.</summary>
    private async ValueTask ProposeInDoubtAsync(CancellationToken cancellationToken)
    {
        var pending = _inDoubt!;
        if (pending.Count < _options.ManyCommands && !_mailbox.HasMore)
        {
            await ProposeAsync(pending, cancellationToken);
            await _chain.CommitAsync(pending.Draft, pending.LookUp, cancellationToken);
            await AnswerInDoubtAsync(cancellationToken);
            return;
        }

        var ahead = new NextBlockPreparation();
        var proposing = ProposeBehindAsync(pending, cancellationToken);
        var preparing = PrepareAsync(pending, ahead, cancellationToken);
        try
        {
            await proposing;
            if (!ahead.TryEnd())
            {
                // The preparation reads the state, which is about to change.
                await ahead.Executed;
            }

            await _chain.CommitAsync(pending.Draft, pending.LookUp, cancellationToken);
            await AnswerInDoubtAsync(cancellationToken);
        }
        catch
        {
            // The block failed: drop the draft on top of it. The preparation reads the block, so wait for it to end.
            ahead.TryEnd();
            await preparing;
            ahead.Prepared?.PutBack();
            throw;
        }

        // The block's callers are answered already. Only the loop waits for the look-up.
        await preparing;
        _prepared = ahead.Prepared;
        _ahead = _prepared is null ? ahead.Found : null;
    }

    // Seals and proposes the block in the background. Meanwhile the loop only reads the block and the state.
    private async Task ProposeBehindAsync(PendingBlock pending, CancellationToken cancellationToken)
    {
        await Task.Yield();
        await ProposeAsync(pending, cancellationToken);
    }

    private async ValueTask ProposeAsync(PendingBlock pending, CancellationToken cancellationToken)
    {
        using var activity = ShardTracing.StartBlock(Key, pending);
        var start = _ports.Time.GetTimestamp();

        // Raised before any acceptor has the block. Otherwise an older program could open the store and find entries that it cannot read.
        if (pending.Draft.StoreFormat > _storeFormat && _ports.Format is { } format)
        {
            await format.RaiseAsync(pending.Draft.StoreFormat, cancellationToken);
            _storeFormat = pending.Draft.StoreFormat;
        }

        await _proposer.ProposeAsync(await pending.SealAsync(), cancellationToken);
        ShardMetrics.CountBlock(pending.Count, _ports.Time.GetElapsedTime(start));
    }

    private async ValueTask AnswerInDoubtAsync(CancellationToken cancellationToken)
    {
        await _reads.AnswerAsync(_inDoubt!, cancellationToken);
        _inDoubt = null;
    }

    /// <summary>
    /// Looks up the commands for the next block while this one is decided. If they are many postings, executes them on top of this
    /// block.
    /// </summary>
    private async Task PrepareAsync(PendingBlock pending, NextBlockPreparation ahead, CancellationToken cancellationToken)
    {
        if (pending.Count >= _options.ManyCommands)
        {
            // Callers of large batches often have the next one ready, which is worth waiting for until the block is decided.
            await Task.WhenAny(_mailbox.MoreAsync(), ahead.Ended);
        }

        var waiting = _mailbox.Peek(_options.CommandsPerBlock);
        if (!_expectsNew || !AreManyTransactions(waiting))
        {
            ahead.Found = waiting.Count > 0 ? await _earlier.AheadAsync(waiting, pending.Draft, cancellationToken) : null;
            return;
        }

        // Yield once, so that on a single thread the current block is sent to the acceptors first.
        await Task.Yield();
        if (!IsSignerDue && !IsMoveDue(_chain.State) && !_pauses.IsPaused && ahead.TryBegin())
        {
            try
            {
                await PrepareNewAsync(pending, ahead, cancellationToken);
            }
            finally
            {
                ahead.EndExecution();
            }
        }
    }

    private async ValueTask PrepareNewAsync(PendingBlock pending, NextBlockPreparation ahead, CancellationToken cancellationToken)
    {
        if (_chain.State.DraftAfter(pending.Draft, Now(), _proposer.Self.Value) is { } draft)
        {
            // Commands may have arrived or been given up since the peek.
            var taken = _mailbox.Take(_options.CommandsPerBlock);
            var prepared = new PendingBlock(draft, taken);
            if (AreManyTransactions(taken) && await ExecuteAsNewAsync(prepared, cancellationToken, ahead.EndExecution))
            {
                ahead.Prepared = prepared;
            }
            else
            {
                prepared.PutBack();
            }
        }
    }

    /// <summary>The block that was executed while the one before it was decided; null if there is none.</summary>
    private PendingBlock? TakePrepared()
    {
        if (_prepared is not { } pending)
        {
            return null;
        }

        (_inDoubt, _prepared) = (pending, null);
        pending.Draft.Settle();
        return pending;
    }

    private async ValueTask AwaitRetryAsync(Exception why, CancellationToken cancellationToken)
    {
        if (why is DeposedException)
        {
            // The acceptors answer. Catching up with the other leader may take long, and is no fault of this process.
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
        _log.Log(
            standsBy ? LogLevel.Information : LogLevel.Error,
            "{Shard} is led by another process now; this one has stopped answering.", Key);
    }

    /// <summary>True if the store has got a key that the chain does not name yet.</summary>
    private bool IsSignerDue => !_chain.State.Stage.HasEnded && !_chain.State.Signers.HasNamed(_ports.Signer.Keys.Current.PublicKey);

    /// <summary>True if the store was set back, and the chain has not begun the new timeline yet.</summary>
    private bool IsTimelineDue => !_chain.State.Stage.HasEnded && _chain.State.Signers.IsNewTimeline(_identity.Origin);

    /// <summary>Checks that this process can sign the next block.</summary>
    /// <exception cref="CorruptRecordException">It does not have the key that the chain names.</exception>
    private void RequireSigner()
    {
        var newest = _chain.State.Signers.Newest;
        if (!_chain.State.Stage.HasEnded
            && newest is not null && _ports.Signer.Keys.Find(newest.Key) is not { Signer: not null } && !IsSignerDue)
        {
            throw new CorruptRecordException(
                $"{Key} is signed with the key {VerifierKeyOf(newest).KeyId:x8}, and the signing key here is an older one. "
                + "Put the newest one into the file of the signing key.");
        }
    }

    /// <summary>Names the store's new key or timeline in the chain. The entry gets its own block, the first that is signed anew.</summary>
    private async ValueTask ChangeSignerAsync(CancellationToken cancellationToken)
    {
        var (keys, signers) = (_ports.Signer.Keys, _chain.State.Signers);
        var before = signers.Newest!;
        var signer = keys.Find(before.Key)?.Signer;

        // A timeline begins with the present key, and a new key follows in it. The note would make a new key trusted under the old origin,
        // where it may have signed lost blocks.
        var next = IsTimelineDue && signer is not null ? before.Key : keys.Current.PublicKey;
        var draft = _chain.State.Draft(Now(), _proposer.Self.Value);

        // A copy of a store has its own origin. Its key is not signed, so that trust in the original does not extend to the copy.
        var signature = (before.Origin == _identity.Origin || IsTimelineDue) && signer is not null
            ? await signer.SignAsync(Encoding.UTF8.GetBytes(signers.ChangeTo(next, draft.FirstIndex).ToText()), cancellationToken)
            : default;
        draft.ChangeSigner(_identity.Origin, next, signature);
        _ahead = null;
        _inDoubt = new PendingBlock(draft, []);
        await ProposeInDoubtAsync(cancellationToken);
        _log.LogInformation(
            "{Shard} is signed with the key {Id:x8} from entry {Position} on.", Key, VerifierKeyOf(_chain.State.Signers.Newest!).KeyId,
            draft.FirstIndex);
    }

    private static VerifierKey VerifierKeyOf(ShardSigner signer) => VerifierKey.For(signer.Origin, signer.Key);

    // A shard that has ended names no set: it has no further slot to decide.
    private bool IsMoveDue(ShardState state) => !state.Stage.HasEnded
        && _acceptors.Store.Plan is { Stage: ChangeStage.Binding } plan && _acceptors.NamedIn(state) <= plan.Set;

    /// <summary>Names the next set of acceptors in one entry, which the old set decides.</summary>
    private async ValueTask ChangeAcceptorsAsync(CancellationToken cancellationToken)
    {
        // If the change is over, another leader has named the set, and the next proposal shows that.
        if (_acceptors.Store.Plan is not { Stage: ChangeStage.Binding } plan)
        {
            return;
        }

        var draft = _chain.State.Draft(Now(), _proposer.Self.Value);
        draft.ChangeAcceptors(new AcceptorSetId(_acceptors.Store.Store, plan.Set + 1), plan.Next.Select(place => place.Number));
        _ahead = null;
        _inDoubt = new PendingBlock(draft, []);
        await ProposeInDoubtAsync(cancellationToken);
        _log.LogInformation(
            "{Shard} is decided by acceptors {Acceptors} after block {Height}.", Key, AcceptorPlan.NumbersOf(plan.Next), draft.Height);
    }

    public async ValueTask AwaitMoveAsync(CancellationToken cancellationToken)
    {
        // A confirmation wakes the loop.
        while (_chain.Read(state => IsMoveDue(state) || _proposer.Alarm?.IsIn(_acceptors.NamedIn(state)) == false))
        {
            await shard.ConfirmByRoleAsync(default, cancellationToken);
        }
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

    public void Wake() => _pauses.Wake();

    public ClockReading ReadClock(bool accepts = false) => _clock.Read(accepts);

    public UnavailableException? FindClockDoubt() => _clock.FindDoubt();

    private Timestamp Now() => _clock.Read().Time;
}
