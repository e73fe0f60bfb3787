using Synod.Consensus;
using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <content>Reads, which run concurrently with the loop.</content>
internal sealed partial class ShardIncarnation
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

    /// <inheritdoc/>
    public ValueTask<ShardHead> HeadAsync(CancellationToken cancellationToken)
    {
        _life.ThrowIfUnreadable();
        var clock = Role.ReadClock();
        return new(_chain.Read(s => new ShardHead(
            _reads.SeenIn(s), s.TreeSize, s.TreeRoot, s.Digest, s.HeadTimestamp, s.AccountCount)
        {
            Closing = s.Closing,
            State = s.Stage.State,
            Timeline = s.Signers.TimelineOf(s.TreeSize),
            Now = clock.Time,
            AheadOfClock = clock.Ahead,
        }));
    }

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<LedgerInfo>> LedgersAsync(CancellationToken cancellationToken) => ReadStateAsync(LedgerInfo.ListedIn);

    /// <inheritdoc/>
    public ValueTask<LedgerInfo?> FindListedAsync(LedgerName name, CancellationToken cancellationToken) =>
        ReadStateAsync(state => LedgerInfo.FindIn(state, name));

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<Setting>> SettingsAsync(CancellationToken cancellationToken)
    {
        _life.ThrowIfUnavailable();
        return new(_chain.Read(state => state.Settings).Values.ToArray());
    }

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<TransactionId>> KnownAmongAsync(
        IReadOnlyList<TransactionId> ids, ulong height, CancellationToken cancellationToken)
    {
        await CatchUpToAsync(height, cancellationToken);
        return [.. (await WithShardFailure(_chain.Index.FindTransactionsAsync(Key, ids, cancellationToken))).Keys];
    }

    /// <inheritdoc/>
    public ValueTask<T> AskAsync<T>(ShardQuery<T> question, CancellationToken cancellationToken)
    {
        return WithShardFailure(question.AnswerAsync(_reads, cancellationToken));
    }

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<AccountVersion>> ReadAccountsAsync(
        IReadOnlyList<AccountId> accounts, CancellationToken cancellationToken) =>
        WithShardFailure(_reads.ReadAccountsAsync(accounts, cancellationToken));

    /// <inheritdoc/>
    public ValueTask<TransactionView?> FindTransactionAsync(
        TransactionId id, ReadConsistency consistency, CancellationToken cancellationToken) =>
        WithShardFailure(_reads.FindTransactionAsync(id, consistency, cancellationToken));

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

    void ILeadership.ThrowIfUnavailable() => _life.ThrowIfUnavailable();

    void ILeadership.ThrowIfUnreadable() => _life.ThrowIfUnreadable();

    ValueTask ILeadership.ReachAsync(AsOf asOf, CancellationToken cancellationToken) => ReachAsync(asOf, cancellationToken);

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

    /// <inheritdoc/>
    public ValueTask<TimeSpan> AcceptClockAsync(CancellationToken cancellationToken)
    {
        _life.ThrowIfUnavailable();
        var before = Role.ReadClock();
        Role.ReadClock(accepts: true);

        // Wake the loop, since it computed its wait for the next expiry from the time before the jump.
        _mailbox.Wake();

        // Return how far the ledger time has jumped, computed from the clock reading before the jump alone. The difference of two readings
        // would count any pause of this thread as part of the jump.
        return new(before.State is ClockState.Waits or ClockState.WaitsForPerson ? -before.Ahead : TimeSpan.Zero);
    }

    /// <summary>How long ago something was, by the shard's time.</summary>
    internal TimeSpan TimeSince(Timestamp then) => Now().ToDateTimeOffset() - then.ToDateTimeOffset();

    private Timestamp Now() => Role.ReadClock().Time;

    /// <inheritdoc/>
    public ValueTask ReachAsync(Timestamp time, CancellationToken cancellationToken) =>
        ReachAsync(new AsOf(null, time), cancellationToken);

    /// <inheritdoc cref="ILeadership.ReachAsync"/>
    private async ValueTask ReachAsync(AsOf asOf, CancellationToken cancellationToken)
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

    // Makes sure that this shard has the block at the given height, which the caller knows to be chosen. A deposed leader may lack that
    // block, and the call then fails.
    private ValueTask CatchUpToAsync(ulong height, CancellationToken cancellationToken) =>
        ReachAsync(new AsOf(height, null), cancellationToken);

    /// <inheritdoc cref="ShardChain.Read"/>
    internal T Read<T>(Func<ShardState, T> read) => _chain.Read(read);

    /// <summary>Reads the state in this process, without confirming leadership.</summary>
    private ValueTask<T> ReadStateAsync<T>(Func<ShardState, T> read)
    {
        _life.ThrowIfUnreadable();
        return new(_chain.Read(read));
    }

    // While the shard is unavailable, a read may fail because index rows could not be written. Report the shard's own unavailability
    // instead of that store error, since it tells callers to retry.
    private ValueTask<T> WithShardFailure<T>(ValueTask<T> read)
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
