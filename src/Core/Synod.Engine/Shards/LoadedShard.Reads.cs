using Synod.Consensus;
using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <content>The status, and the checks that make a read current. They run concurrently with the loop.</content>
internal sealed partial class LoadedShard
{
    // How far a caller's clock may be ahead of the shard's. A read as of a time up to this far in the future waits for that time.
    private static readonly TimeSpan ClockTolerance = TimeSpan.FromSeconds(10);

    // Timers count whole milliseconds, and may be that much early.
    private static readonly TimeSpan TimerResolution = TimeSpan.FromMilliseconds(1);

    /// <summary>The shard's status. It needs no I/O, and is available in every state.</summary>
    public LedShard Status
    {
        get
        {
            var (height, timestamp, hash) = _chain.Observe(state => (state.Height, state.HeadTimestamp, state.HeadHash));
            return new LedShard(Key, _life.Unavailable ?? Role.FindClockDoubt(), height, timestamp, AheadOfClock, Waiting)
            {
                HasJustWoken = Sleep?.HasJustWoken == true,
                Hash = height > 0 ? hash : null,
                Term = _life.Term,
            };
        }
    }

    /// <summary>The damaged data that the shard has found, in its loop or while serving reads.</summary>
    public IReadOnlyList<ShardDamage> Damage => _life.Damage is { } blocking
        ? [blocking, .. _chain.Index.Damage.All.Where(found => found.Block != blocking.Block)]
        : _chain.Index.Damage.All;

    /// <summary>How far the shard's time is ahead of this node's clock; less than 0 if it is behind.</summary>
    public TimeSpan AheadOfClock => Unavailable is null ? Role.ReadClock().Ahead : TimeSpan.Zero;

    /// <summary>True once the shard has written its final block, because its ledger is being deleted.</summary>
    public bool HasLastBlock => _chain.Observe(state => state.Stage.HasEnded);

    /// <summary>Reads the shard's ledger time. Returns null while the shard accepts no commands.</summary>
    public LeaderTime? ReadTime() => Unavailable is null ? new LeaderTime(_ports.Clock.Id, Now(), _ports.Time.GetElapsedTime(0)) : null;

    /// <summary>True once the shard has read its whole chain.</summary>
    internal bool IsRecovered => _life.IsRecovered;

    /// <summary>True while the shard cannot continue until a damaged vote is repaired.</summary>
    internal bool AwaitsRepair => _life.Damage is not null;

    /// <summary>
    /// The alarm that this leader stored during its recovery: the row that gets the ledger opened again after a crash (see
    /// <see cref="ShardAlarm"/>). Null if the shard is unavailable or keeps no alarm.
    /// </summary>
    internal Alarm? AlarmAtTip => Unavailable is null ? _alarm?.AtTip : null;

    /// <inheritdoc cref="FoundDamage.ForgetBlock"/>
    internal void ForgetDamage(ulong height) => _chain.Index.Damage.ForgetBlock(height);

    /// <summary>Returns the signed checkpoint of the newest block.</summary>
    internal ValueTask<string> CheckpointAsync(CancellationToken cancellationToken) => _reads.CheckpointAsync(cancellationToken);

    IShardRole ILeadership.Role => Role;

    SigningKeys ILeadership.Keys => _ports.Signer.Keys;

    void ILeadership.ThrowIfUnreadable() => _life.ThrowIfUnreadable();

    /// <inheritdoc cref="ShardReads.ReadyAsync"/>
    internal ValueTask ReadyAsync(ReadConsistency consistency, CancellationToken cancellationToken) =>
        _reads.ReadyAsync(consistency, cancellationToken);

    /// <inheritdoc/>
    public ValueTask ConfirmAsync(CancellationToken cancellationToken) => ConfirmAsync(default, cancellationToken);

    private async ValueTask ConfirmAsync(Timestamp time, CancellationToken cancellationToken)
    {
        try
        {
            await ConfirmByRoleAsync(time, cancellationToken);
        }
        catch (UnavailableException)
        {
            if (!await ConfirmReadOnlyAsync(time, cancellationToken))
            {
                throw;
            }
        }
    }

    /// <summary>
    /// Calls <see cref="IShardRole.ConfirmAsync"/> with a timeout. Unlike the confirmation for ordinary reads, it fails if the shard is
    /// read-only.
    /// </summary>
    internal async ValueTask ConfirmByRoleAsync(Timestamp time, CancellationToken cancellationToken)
    {
        _life.ThrowIfUnavailable();
        try
        {
            await Role.ConfirmAsync(time).WaitAsync(_options.SubmitTimeout, _ports.Time, cancellationToken);
        }
        catch (TimeoutException)
        {
            throw new UnavailableException(UnavailableReason.NoQuorum, $"The {Role.Deciders} did not confirm in time.");
        }
    }

    /// <summary>
    /// Confirms a read while the shard cannot write. Returns true if the shard has a block at or after <paramref name="time"/>, and the
    /// acceptors show that no block was chosen after its newest one.
    /// </summary>
    /// <remarks>
    /// An ordinary confirmation only checks that no acceptor has seen a higher ballot. That is not enough here: this leader's prepare may
    /// have failed, and one of its own writes that reported a failure may have been stored. So a majority must have no vote at all in the
    /// next slot.
    /// </remarks>
    private async ValueTask<bool> ConfirmReadOnlyAsync(Timestamp time, CancellationToken cancellationToken)
    {
        if (_life.ReadOnly is not { } head || time > head.Time)
        {
            return false;
        }

        var set = _acceptors.Find(head.Set);
        return set is not null && await set.IsUndecidedAsync(new Slot(head.Height + 1), cancellationToken);
    }

    /// <summary>How long ago something was, by the shard's time.</summary>
    internal TimeSpan TimeSince(Timestamp then) => Now().ToDateTimeOffset() - then.ToDateTimeOffset();

    private Timestamp Now() => Role.ReadClock().Time;

    /// <inheritdoc/>
    public async ValueTask ReachAsync(AsOf asOf, CancellationToken cancellationToken)
    {
        _life.ThrowIfUnreadable();
        if (!IsPast(asOf))
        {
            // A newer leader may already have made the requested block, so confirm leadership before treating it as missing.
            await ConfirmAsync(cancellationToken);
        }

        while (!IsPast(asOf))
        {
            if (HasLastBlock)
            {
                throw UnavailableException.Deleted(Key.Ledger);
            }

            var clock = Role.ReadClock();
            var ahead = asOf.Time is { } time ? time.ToDateTimeOffset() - clock.Time.ToDateTimeOffset() : TimeSpan.MaxValue;
            if (ahead > ClockTolerance)
            {
                var (height, newest) = _chain.Read(s => (s.Height, s.HeadTimestamp));
                var missing = asOf.Time is null ? $"There is no block {asOf.Height} yet" : $"The time {asOf.Time} is in the future";
                var clockProblem = clock.Problem is { } problem ? " " + problem : "";
                throw new NotYetException($"{missing}: the newest block of shard {Key.Number} is {height}, of {newest}.{clockProblem}");
            }

            if (ahead > TimeSpan.Zero)
            {
                await Task.Delay(ahead + TimerResolution, _ports.Time, cancellationToken);
            }
            else
            {
                await ConfirmAsync(asOf.Time!.Value, cancellationToken);
            }
        }
    }

    private bool IsPast(AsOf asOf) => _chain.Read(s => asOf.Time is { } time ? time <= s.HeadTimestamp : (asOf.Height ?? 0) <= s.Height);

    /// <summary>
    /// Makes sure that this shard has the block at the given height, which the caller knows to be chosen. A deposed leader may lack that
    /// block, and the call then fails.
    /// </summary>
    internal ValueTask CatchUpToAsync(ulong height, CancellationToken cancellationToken) =>
        ReachAsync(new AsOf(height, null), cancellationToken);

    /// <inheritdoc cref="ShardChain.Read"/>
    internal T Read<T>(Func<ShardState, T> read) => _chain.Read(read);

    /// <summary>Reads the state in this process, without confirming leadership.</summary>
    internal ValueTask<T> ReadStateAsync<T>(Func<ShardState, T> read)
    {
        _life.ThrowIfUnreadable();
        return new(_chain.Read(read));
    }

    /// <summary>
    /// While the shard is unavailable, a read may fail because index rows could not be written. This reports the shard's own unavailability
    /// instead of that store error, since it tells callers to retry.
    /// </summary>
    internal ValueTask<T> WithShardFailure<T>(ValueTask<T> read)
    {
        return _life.Unavailable is null ? read : AwaitAsync(read);

        async ValueTask<T> AwaitAsync(ValueTask<T> pending)
        {
            try
            {
                return await pending;
            }
            catch (StoreException e) when (e is not CorruptRecordException)
            {
                _life.ThrowIfUnavailable();
                throw;
            }
        }
    }
}
