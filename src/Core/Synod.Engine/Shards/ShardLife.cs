using Microsoft.Extensions.Logging;
using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <summary>
/// The life cycle of a <see cref="LoadedShard"/>, in any role: it starts, serves requests, may be suspended by a failure and resume,
/// and finally ends. The shard's loop reports these transitions, and any thread may ask whether the shard is available.
/// </summary>
internal sealed partial class ShardLife(
    ShardKey key, ShardChain chain, bool isWarm, Mailbox mailbox, ShardLineage lineage, ShardPorts ports, ShardOptions options, ILogger log)
{
    private const long NoTurn = long.MinValue;

    // Written by the loop, read by any thread.
    private volatile UnavailableException? _unavailable =
        lineage.Refusal ?? new(UnavailableReason.Starting, "The shard is catching up with its chain.");

    // The block at which a suspended shard still serves reads; null if it refuses reads too. The loop writes it before _unavailable, and it
    // is meaningful only while _unavailable is set.
    private volatile ReadOnlyHead? _readOnly;

    // When the loop began its current block or leadership confirmation; NoTurn while it is idle. Written by the loop, read by any thread.
    private long _turnStart = NoTurn;

    private volatile bool _draining;

    // The loop writes these three flags, and any thread reads them. Once _hasFinalEnd is set, the shard has ended permanently, and does not
    // reload its state even if it has run out of memory.
    private volatile bool _hasRecovered;
    private volatile bool _hasFinalEnd;
    private volatile bool _isStopped;

    // Used by the loop only.
    private long _start;
    private ulong? _snapshotHeight;
    private int _failures;

    /// <summary>When and at which slot this leader took over; null until its first recovery has ended.</summary>
    public LeaderTerm? Term { get; private set; }

    /// <inheritdoc cref="Shard.IsStopped"/>
    public bool IsStopped => _isStopped;

    /// <summary>The damaged vote for whose repair the shard waits; null if there is none.</summary>
    public ShardDamage? Damage => _unavailable is { } why && VoteDamage.Find(key, why.InnerException) is { } vote
        ? new ShardDamage(key, vote.Record?.Slot.Number ?? chain.Height + 1, why.Message)
        : null;

    /// <summary>True once the shard has read its whole chain, and until it runs out of memory.</summary>
    public bool IsRecovered => (_unavailable is null || _hasRecovered) && !chain.IsOutOfMemory;

    /// <summary>
    /// Why the shard refuses requests; null while it serves them. If only its writes fail, this is set but reads still work.
    /// </summary>
    public UnavailableException? Unavailable
    {
        get
        {
            var why = _unavailable;
            return why is { Reason: UnavailableReason.Starting, InnerException: null } && chain.Progress is { } progress
                ? new UnavailableException(why.Reason, $"{why.Message} {progress}")
                : why;
        }
    }

    /// <summary>The newest block of a shard that cannot write but still serves reads; null in any other state.</summary>
    public ReadOnlyHead? ReadOnly => _unavailable is null ? null : _readOnly;

    /// <summary>True if the loop is to end once all waiting commands are answered.</summary>
    public bool IsDraining => _draining;

    /// <summary>For how long the loop has worked on its current block or confirmation; zero while it waits for work.</summary>
    public TimeSpan TurnTime
    {
        get
        {
            var start = Volatile.Read(ref _turnStart);
            return start == NoTurn ? TimeSpan.Zero : ports.Time.GetElapsedTime(start);
        }
    }

    private UnavailableException Draining => chain.Observe(state => state.Stage.HasEnded)
        ? UnavailableException.Deleted(key.Ledger)
        : new(UnavailableReason.Draining, "The server is shutting down.");

    /// <summary>True for a failure after which the loop may recover and go on.</summary>
    public static bool IsTransient(Exception failure) =>
        failure is DeposedException or NoQuorumException or (StoreException and not CorruptRecordException);

    /// <summary>Runs a role's loop, and ends the shard if that throws.</summary>
    public async Task RunAsync(IShardRole role, CancellationToken cancellationToken)
    {
        try
        {
            if (_isReopening && !await WaitForRoomAsync(cancellationToken))
            {
                EndDrained();
                return;
            }

            _start = ports.Time.GetTimestamp();
            await role.RunAsync(cancellationToken);
        }
        catch (Exception) when (cancellationToken.IsCancellationRequested)
        {
            EndDrained();
        }
        catch (UnavailableException e) when (e.Reason == UnavailableReason.Deleted)
        {
            End(e);
        }
        catch (Exception e) when (chain.IsShortage(e))
        {
            chain.Shortage.Note(e);
            EndOutOfMemory();
        }
        catch (Exception e)
        {
            // Replicas differ, data is corrupt, or the program has a bug. Continuing could only make it worse.
            Stop(e);
        }
    }

    /// <summary>
    /// Loads the shard's state from the newest snapshot, or takes over the state that a stopped standby has in memory. Does nothing if the
    /// state is already loaded.
    /// </summary>
    public async ValueTask LoadAsync(CancellationToken cancellationToken)
    {
        if (_snapshotHeight is not null)
        {
            return;
        }

        _snapshotHeight = isWarm ? await chain.TakeOverAsync(cancellationToken) : await chain.LoadAsync(cancellationToken);
    }

    /// <summary>Marks the shard as available, so that it serves requests.</summary>
    public void Open()
    {
        lineage.NoteAnswering();
        _isReopening = false;
        _hasFinalEnd = false;
        _isStopped = false;
        _unavailable = null;
    }

    /// <summary>Marks the shard as available after a recovery, logs that, and completes the tasks that its host waits for.</summary>
    public void Announce()
    {
        Open();
        chain.Counted?.IsLoading = false;
        var state = chain.State;
        Term ??= new LeaderTerm(Timestamp.From(ports.Time.GetUtcNow()), state.Height + 1);
        var recovery = new ShardRecovery(
            _snapshotHeight!.Value, state.Height, state.TreeSize, state.AccountCount, ports.Time.GetElapsedTime(_start));
        if (!_hasRecovered)
        {
            // Reset the failure count, since silos that start together may have deposed each other. Otherwise a failure of the first
            // command, however much later, would count as a repeated failure.
            _failures = 0;
            _hasRecovered = true;
        }

        if (lineage.TryNoteRecovery(recovery))
        {
            LogOpened(log, key, state.Height, state.TreeSize);
        }
        else
        {
            LogResumed(log, key, state.Height);
        }
    }

    public void BeginTurn() => Volatile.Write(ref _turnStart, ports.Time.GetTimestamp());

    public void EndTurn() => Volatile.Write(ref _turnStart, NoTurn);

    /// <summary>Counts a failure, and returns the number of consecutive failures. Each one doubles the backoff.</summary>
    public int CountFailure() => ++_failures;

    public void ResetFailures() => _failures = 0;

    /// <summary>
    /// Fails all waiting callers, and refuses new ones until the next recovery. If <paramref name="readOnly"/> is given, the shard keeps
    /// serving reads.
    /// </summary>
    public void Suspend(UnavailableReason reason, Exception why, ReadOnlyHead? readOnly = null)
    {
        // Only a new cause is logged as a warning. An outage may last for days, and its retries would flood the log.
        var isNews = _unavailable?.Reason != reason || _unavailable.InnerException?.GetType() != why.GetType();
        Refuse(new UnavailableException(reason, why.Message, why), readOnly);
        LogSuspended(log, isNews ? LogLevel.Warning : LogLevel.Debug, key, why.Message);
    }

    /// <summary>
    /// Suspends the shard after a failure that a damaged vote has caused (see <see cref="VoteDamage"/>), and waits before the next
    /// recovery.
    /// </summary>
    public async ValueTask AwaitRepairAsync(Exception why, ReadOnlyHead? readOnly, CancellationToken cancellationToken)
    {
        var message = $"The ledger '{key.Ledger}' is unavailable until a damaged vote is repaired, such as with 'synod mend'. "
            + why.Message;
        if (Damage is null)
        {
            LogAwaitsRepair(log, message, key);
        }

        // Stop timing the current block, or the wait for the repair would look as if this process had stalled.
        EndTurn();
        CountFailure();
        _isReopening = false;
        Refuse(new UnavailableException(UnavailableReason.Stopped, message, why), readOnly);
        lineage.NoteWaiting();
        await BackOffAsync(cancellationToken);
    }

    /// <summary>Waits before the next recovery attempt. Cancellation ends the wait early, and does not throw.</summary>
    public async ValueTask BackOffAsync(CancellationToken cancellationToken)
    {
        try
        {
            // Await the delay directly. After a cancellation, a continuation attached to it would run on the thread pool instead of the
            // caller's scheduler.
            await Task.Delay(Backoff(), ports.Time, cancellationToken);
        }
        catch (OperationCanceledException)
        {
            // The loop checks the token itself.
        }
    }

    /// <summary>Refuses new callers, and asks the loop to end.</summary>
    public void Drain()
    {
        // Set the flag before closing the mailbox: closing wakes the loop, which must then see the flag.
        _draining = true;
        mailbox.Close(Draining);
        _drainSignal?.TrySetResult();
    }

    /// <summary>Ends the shard at its host's request.</summary>
    public void EndDrained() => End(Draining);

    /// <summary>Ends the shard permanently, because of a fault that needs an operator.</summary>
    public void Stop(Exception why)
    {
        End(new UnavailableException(UnavailableReason.Stopped, why.Message, why));
        _isStopped = true;
        LogStopped(log, why, key, why.Message);
    }

    /// <summary>Ends the shard, and fails all waiting callers.</summary>
    /// <param name="why">The exception that all callers get from now on.</param>
    /// <param name="inDoubt">
    /// The exception for commands that the loop has already taken for a block; null to report "outcome unknown".
    /// </param>
    public void End(UnavailableException why, UnavailableException? inDoubt = null)
    {
        if (why.Reason == UnavailableReason.Deleted)
        {
            chain.Index.Lease.PrepareDrop();
        }

        Close(why, inDoubt);
        _hasFinalEnd = true;
        lineage.NoteEnd(why);
    }

    /// <summary>Throws unless the shard answers both reads and commands.</summary>
    /// <exception cref="UnavailableException">The shard does not answer, or is read-only.</exception>
    public void ThrowIfUnavailable()
    {
        if (_unavailable is { } unavailable)
        {
            // Each caller gets a new exception, since one exception object must not be thrown on two threads at once.
            throw new UnavailableException(unavailable.Reason, unavailable.Message, unavailable);
        }
    }

    /// <inheritdoc cref="ILeadership.ThrowIfUnreadable"/>
    public void ThrowIfUnreadable()
    {
        if (_unavailable is not null && _readOnly is null)
        {
            ThrowIfUnavailable();
        }
    }

    /// <summary>Creates the "outcome unknown" result, for a command that the loop has taken and that may still take effect.</summary>
    public static CommandResult.Failed Unknown(string why) => new(new OutcomeUnknownException(
        why + " The command may still take effect. Repeat it with the same id to learn the outcome."));

    private void Close(UnavailableException why, UnavailableException? inDoubt)
    {
        _readOnly = null;
        _unavailable = why;
        EndTurn();
        mailbox.Close(why);
        mailbox.FailAll(why, inDoubt ?? Unknown(why.Message).Why);
    }

    private void Refuse(UnavailableException why, ReadOnlyHead? readOnly)
    {
        _readOnly = readOnly;
        _unavailable = why;
        mailbox.FailAll(why, Unknown(why.Message).Why);
    }

    // Exponential backoff, times a random factor from 1 to 2, so that two leaders that deposed each other do not collide again.
    private TimeSpan Backoff()
    {
        var pause = Math.Min(
            options.BackoffMin.TotalMilliseconds * Math.Pow(2, Math.Min(_failures, 30)), options.BackoffMax.TotalMilliseconds);
        Span<byte> random = stackalloc byte[1];
        ports.Entropy.Fill(random);
        return TimeSpan.FromMilliseconds(pause * (1 + (random[0] / 256.0)));
    }

    [LoggerMessage(EventId = 2201, Level = LogLevel.Information, Message = "{Shard} is at block {Height}, {Entries} entries.")]
    private static partial void LogOpened(ILogger log, ShardKey shard, ulong height, ulong entries);

    [LoggerMessage(EventId = 2202, Level = LogLevel.Information, Message = "{Shard} answers again, at block {Height}.")]
    private static partial void LogResumed(ILogger log, ShardKey shard, ulong height);

    /// <summary>Logs that a shard is unavailable: as a warning for a new cause, and at debug level for each failed retry.</summary>
    /// <seealso href="docs/operate/runbooks.md#a-shard-does-not-answer"/>
    [LoggerMessage(EventId = 2203, Message = "{Shard} does not answer: {Reason}")]
    private static partial void LogSuspended(ILogger log, LogLevel level, ShardKey shard, string reason);

    /// <summary>A ledger is unavailable until a damaged vote is repaired.</summary>
    /// <seealso href="docs/operate/runbooks.md#one-ledger-is-damaged"/>
    [LoggerMessage(EventId = 2204, Level = LogLevel.Error, Message = "{Reason}")]
    private static partial void LogAwaitsRepair(ILogger log, string reason, ShardKey Shard);

    /// <seealso href="docs/operate/runbooks.md#a-shard-has-stopped"/>
    [LoggerMessage(EventId = 2205, Level = LogLevel.Critical, Message = "{Shard} has stopped: {Reason}")]
    private static partial void LogStopped(ILogger log, Exception cause, ShardKey shard, string reason);
}

/// <summary>
/// The point at which a shard that cannot write still serves reads: the height and time of its newest block, and the number of the newest
/// acceptor set that the chain has named by then.
/// </summary>
internal sealed record ReadOnlyHead(ulong Height, Timestamp Time, int Set);
