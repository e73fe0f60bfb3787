using Microsoft.Extensions.Logging;

namespace Synod.Runtime;

/// <content>The loop: load, recover, lead, and what to do when one of them fails.</content>
public sealed partial class Shard
{
    // The clock is read at least this often, to notice a wrong clock, and reservations that have expired.
    private static readonly TimeSpan LongestWait = TimeSpan.FromMinutes(1);

    /// <summary>
    /// Runs the shard until it is drained, is deposed for good, or finds a fault that needs an operator. It never throws. The token stops
    /// it at any point, which for the chain is the same as a crash.
    /// </summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var life = LiveAsync(cancellationToken);
        await (_witnesses?.RunAsync(life) ?? life);

        // Waits for all writes, since the host closes the stores next.
        await _chain.EndAsync();
        _blocks.Forget();
        _member?.Given.Dispose();
    }

    private async Task LiveAsync(CancellationToken cancellationToken)
    {
        var start = _ports.Time.GetTimestamp();
        ulong? snapshotHeight = null;
        while (true)
        {
            try
            {
                snapshotHeight ??= _isWarm ? await _chain.TakeOverAsync(cancellationToken) : await _chain.LoadAsync(cancellationToken);
                if (IsOfConsortium)
                {
                    await TakePartAsync(() => Announce(snapshotHeight.Value, start), cancellationToken);
                }
                else
                {
                    await BecomeLeaderAsync(cancellationToken);
                    Announce(snapshotHeight.Value, start);
                    await LeadAsync(cancellationToken);
                }

                End(Draining);
                return;
            }
            catch (Exception) when (cancellationToken.IsCancellationRequested)
            {
                End(Draining);
                return;
            }
            catch (UnavailableException e) when (e.Reason == UnavailableReason.Deleted)
            {
                End(e);
                return;
            }
            catch (DeposedException e) when (_hasLed && _options.WhenDeposed != WhenDeposed.WalkAgain)
            {
                Retire(e);
                return;
            }
            catch (Exception e) when (e is DeposedException or NoQuorumException or (StoreException and not CorruptRecordException))
            {
                _failures++;
                await PauseAsync(e, cancellationToken);
            }
            catch (Exception e)
            {
                // Replicas differ, data is corrupt, or the program has a bug. Continuing could only make it worse.
                Stop(e);
                return;
            }

            if (_draining)
            {
                End(Draining);
                return;
            }
        }
    }

    private async ValueTask BecomeLeaderAsync(CancellationToken cancellationToken)
    {
        _ahead = null;
        _prepared?.PutBack();
        _prepared = null;
        await _chain.Index.DrainAsync();
        var yields = _hasLed && _options.WhenDeposed != WhenDeposed.WalkAgain;
        await _proposer.RecoverAsync(yields, cancellationToken);
        _chain.CheckIndexIsNotAhead();
        _chain.CheckSigner();
        RequireSigner();
        ForgetErasedMetadata();
        await ResolveInDoubtAsync(cancellationToken);
        _hasLed = true;
        StartClock();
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

        // After a restore, the chain may lack a seal or an undo that was acknowledged.
        if (_ports.Deletion is { IsDeleted: false } deletion && _chain.State.Stage.Step < deletion.Step)
        {
            var draft = _chain.State.Draft(Now(), _proposer.Self.Value);
            _ = draft.TryExecute(new ChangeShardState(deletion.State, deletion.Step), History.Empty, default, out _);
            _inDoubt = new PendingBlock(draft, []);
            await ProposeInDoubtAsync(cancellationToken);
        }
    }

    private void ForgetErasedMetadata()
    {
        if (_chain.State.Settings.ContainsKey(MetadataErased.SettingName))
        {
            // Another leader may have erased metadata that is still in this cache. A later metadata change would copy the erased pairs.
            _blocks.Forget();
        }
    }

    private async ValueTask LeadAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            if (_prepared is null)
            {
                Volatile.Write(ref _turnStart, NoTurn);
                await WaitAsync(cancellationToken);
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

            Volatile.Write(ref _turnStart, _ports.Time.GetTimestamp());
            if (await LeadOnceAsync(cancellationToken))
            {
                // Only completed work shows that the acceptors are healthy: a full disk may still store a promise.
                _failures = 0;
            }
            else if (_draining)
            {
                await _chain.SnapshotAsync(cancellationToken);
                return;
            }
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

        if (pending.IsProposed && pending.Draft.Height > _chain.State.Height && _proposer.MayHideBlock && _unavailable is null)
        {
            await _proposer.ProposeAsync(BlockCodec.Encode(pending.Draft.Block), cancellationToken);
            await _chain.CommitAsync(pending.Draft, pending.LookUp, cancellationToken);
        }

        if (pending.IsProposed && pending.Draft.Height <= _chain.State.Height)
        {
            var chosen = await _chain.Index.BlockAsync(Key, pending.Draft.Height, cancellationToken);
            if (chosen?.Hash == pending.Draft.Block.Header.Hash())
            {
                _failures = 0;
                await AnswerInDoubtAsync(cancellationToken);
                _mailbox.RemoveFinished();
                return;
            }
        }

        pending.PutBack();
        _inDoubt = null;
    }

    private void Announce(ulong snapshotHeight, long start)
    {
        _unavailable = null;
        var state = _chain.State;
        var recovery = new ShardRecovery(
            snapshotHeight, state.Height, state.TreeSize, state.AccountCount, _ports.Time.GetElapsedTime(start));
        if (_recovered.TrySetResult(recovery))
        {
            // Silos that start together may depose each other. That must not count against the first command, however late it comes.
            _failures = 0;
            _log.LogInformation("{Shard} is at block {Height}, {Entries} entries.", Key, state.Height, state.TreeSize);
        }
        else
        {
            _log.LogInformation("{Shard} answers again, at block {Height}.", Key, state.Height);
        }
    }

    private async ValueTask PauseAsync(Exception why, CancellationToken cancellationToken)
    {
        if (why is DeposedException)
        {
            // The acceptors answer. Catching up with the other leader may take long, and is no fault of this process.
            Volatile.Write(ref _turnStart, NoTurn);
        }

        // The recovery after a first failure often succeeds, so waiting callers are not failed yet.
        var mayClearUp = _failures == 1 && _hasLed;
        if (!mayClearUp)
        {
            var reason = _hasLed || why is NoQuorumException ? UnavailableReason.NoQuorum : UnavailableReason.Starting;
            var unavailable = new UnavailableException(reason, why.Message, why);
            AllowReadsAfter(why);
            _unavailable = unavailable;
            _mailbox.FailAll(unavailable, Unknown(why.Message).Why);
            _log.LogWarning("{Shard} does not answer: {Reason}", Key, why.Message);
        }

        if (!mayClearUp || why is DeposedException)
        {
            try
            {
                // Awaited directly: after a cancellation, a continuation would run on the thread pool, not on the caller's scheduler.
                await Task.Delay(Backoff(), _ports.Time, cancellationToken);
            }
            catch (OperationCanceledException)
            {
                // The loop checks the token itself.
            }
        }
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
                "Another process has taken over this data, and this one has stopped for good. " +
                "Stop it, or stop the other and start this one again.",
                why);
        End(deposed, why.BlockCannotBeChosen ? deposed : null);
        _log.Log(
            standsBy ? LogLevel.Information : LogLevel.Error,
            "{Shard} is led by another process now; this one has stopped answering.", Key);
    }

    private void Stop(Exception why)
    {
        var stopped = new UnavailableException(UnavailableReason.Stopped, why.Message, why);
        End(stopped);
        _log.LogCritical(why, "{Shard} has stopped: {Reason}", Key, why.Message);
    }

    private void End(UnavailableException why, UnavailableException? inDoubt = null)
    {
        if (why.Reason == UnavailableReason.Deleted)
        {
            _chain.Index.PrepareDrop();
        }

        _readOnly = null;
        _unavailable = why;
        Volatile.Write(ref _turnStart, NoTurn);
        _mailbox.Close(why);
        _mailbox.FailAll(why, inDoubt ?? Unknown(why.Message).Why);
        _recovered.TrySetException(why);

        // Marks the exception as observed, since the recovery may have no waiter.
        _ = _recovered.Task.Exception;
    }

    private TimeSpan UntilNextExpiry()
    {
        var now = Now();
        if (_chain.State.NextExpiry is not { } expiry)
        {
            return LongestWait;
        }

        var wait = expiry.ToDateTimeOffset() - now.ToDateTimeOffset();
        return wait < TimeSpan.Zero ? TimeSpan.Zero : wait > LongestWait ? LongestWait : wait;
    }

    // Random, between the pause and twice the pause, so that two leaders that deposed each other do not collide again.
    private TimeSpan Backoff()
    {
        var pause = Math.Min(
            _options.BackoffMin.TotalMilliseconds * Math.Pow(2, Math.Min(_failures, 30)), _options.BackoffMax.TotalMilliseconds);
        Span<byte> random = stackalloc byte[1];
        _ports.Entropy.Fill(random);
        return TimeSpan.FromMilliseconds(pause * (1 + (random[0] / 256.0)));
    }
}
