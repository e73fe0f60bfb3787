using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <summary>
/// Follows a shard's chain, so that its next leader has the state and the index ready. It never votes, and only reads its acceptors.
/// </summary>
/// <remarks>
/// <para>
/// A standby is started once and stopped once. Its <see cref="ShardChain"/> is then handed to the <see cref="Shard"/> that takes over as
/// leader, or is dropped. It stops only between two blocks, so that state is consistent.
/// </para>
/// <para>
/// A leader may push the blocks that it proposes, which saves reading them from the acceptors. A pushed block counts as chosen once the
/// next block contains its hash, since no leader proposes a block before its predecessor is chosen. Small blocks are applied in batches,
/// since waking the loop costs more than executing one.
/// </para>
/// <para>
/// A leader may also hold blocks back, and push them in groups (<see cref="BlockGroups"/>). Polling often for those blocks would cost more
/// than grouping saves. So after a group has arrived, or a whole <see cref="Rest"/> has passed without a push, the standby expects groups:
/// it polls only once a minute, until a poll finds more blocks than a group would have.
/// </para>
/// <para>
/// The standby may be behind. So the next leader still runs leader recovery, and first checks that the standby's newest block is among
/// the votes.
/// </para>
/// </remarks>
public sealed partial class ShardStandby
{
    // The bounds of the pause between two polls of the acceptors. It is short while blocks arrive, and grows while the shard is idle,
    // because each poll is a request to every acceptor.
    private static readonly TimeSpan MinPause = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(2);

    /// <summary>
    /// The long pause between two polls of the acceptors. It applies while the standby is up to date, apart from blocks that its leader
    /// holds back to push them together. A push ends the pause early.
    /// </summary>
    internal static readonly TimeSpan Rest = TimeSpan.FromMinutes(1);

    /// <summary>The most pushed blocks that wait to be executed. Further ones are dropped, and later read from the acceptors.</summary>
    private const int MaxPushed = 3 * BatchBlocks;
    private const int MaxPushedInGroups = 3 * BlockGroups.MaxBlocks;

    // The most entries that a leader is assumed to hold back in order to push their blocks together. A poll of the acceptors that finds
    // more entries shows that the leader's pushes are not arriving.
    private const int MaxEntriesHeld = 512;

    // The loop is woken once about this many pushed blocks or bytes wait. That bounds the work that is left to do at a failover.
    private const int BatchBlocks = 8;
    private const int BatchBytes = 64 << 10;

    private readonly ShardPorts _ports;
    private readonly ShardOptions _options;
    private readonly TimeProvider _time;
    private readonly ProcessClock _clock;
    private readonly ILogger _log;
    private readonly Lock _lock = new();

    // Guarded by _lock: the pushed blocks by height, the height that the loop waits for, and the signal that wakes it.
    private readonly PushedBlocks _heard;
    private ulong _awaited;
    private ulong? _newestPushed;
    private volatile bool _isResting;
    private volatile bool _expectsGroups;
    private TaskCompletionSource _pushSignal = new();
    private volatile ShardChain _chain;
    private bool _isLoaded;
    private bool _isBroken;
    private volatile string? _trouble;

    // Written by the loop, read by any thread: the timestamp at which it last caught up; null before that, and after a failure.
    private volatile StrongBox<long>? _caughtUp;
    private volatile bool _hasEnded;
    private volatile bool _awaitsRepair;
    private volatile bool _hasReadOnce;

    /// <summary>A standby that has read nothing yet.</summary>
    public ShardStandby(ShardKey key, ShardPorts ports, ShardOptions options, ILogger log)
    {
        Key = key;
        _ports = ports;
        _options = options;
        _time = ports.Time;
        _clock = ports.Clock;
        _log = log;
        _heard = new PushedBlocks(ports.PushedBlocks);
        _chain = NewChain();
    }

    /// <summary>The shard that this standby follows.</summary>
    public ShardKey Key { get; }

    /// <summary>The height of the newest block that was read.</summary>
    public ulong Height => Chain.Height;

    /// <summary>The ledgers that exist. Meaningful only for the standby of the ledger list.</summary>
    public IReadOnlyList<LedgerInfo> Ledgers => Chain.Observe(LedgerInfo.ListedIn);

    /// <inheritdoc cref="Shard.Census"/>
    public LedgerCensus Census => Chain.Observe(LedgerCensus.In);

    /// <summary>True while the standby cannot read the votes or write its index, or is far behind the leader.</summary>
    /// <remarks>
    /// It is false for a standby that has ended permanently, waits for the repair of a damaged vote, or has run out of memory.
    /// </remarks>
    public bool IsBehind => !_hasEnded && !_isResting && !_awaitsRepair && !_isOutOfMemory && !HasJustCaughtUp;

    /// <summary>True if the standby has reached the end of the chain within the last seconds.</summary>
    public bool HasJustCaughtUp => _caughtUp is { } at && _time.GetElapsedTime(at.Value) <= 1.5 * MaxPause;

    /// <summary>True while a damaged vote stops the standby from reading further. No other process could read that vote either.</summary>
    public bool AwaitsRepair => _awaitsRepair;

    /// <summary>True once a read of the chain has ended without a failure.</summary>
    internal bool HasReadOnce => _hasReadOnce;

    /// <summary>True if a new leader can start from this standby's state; false if the leader must load the state itself.</summary>
    internal bool IsSound => _isLoaded && !_isBroken && !Chain.IsOutOfMemory;

    /// <summary>The shard's state and index, as far as the standby has read the chain.</summary>
    internal ShardChain Chain => _chain;

    /// <inheritdoc cref="Shard.DeletionsAfter"/>
    public DeletionSteps DeletionsAfter(ulong position) => Chain.Observe(state => DeletionSteps.In(state, position));

    /// <inheritdoc cref="Shard.FindListed"/>
    public LedgerInfo? FindListed(LedgerName name) => Chain.Observe(state => LedgerInfo.FindIn(state, name));

    /// <summary>Receives a block that the leader proposes. The block may never be chosen, and may be dropped here.</summary>
    public void Hear(ulong height, ReadOnlyMemory<byte> block) => HearAll(height, [block]);

    /// <summary>Like <see cref="Hear"/>, for several consecutive blocks, given the height of the first.</summary>
    public void HearAll(ulong first, IReadOnlyList<ReadOnlyMemory<byte>> blocks)
    {
        var isGroup = blocks.Count > 1;
        var limit = isGroup ? MaxPushedInGroups : MaxPushed;
        var lacksMemory = false;
        lock (_lock)
        {
            for (var i = 0; i < blocks.Count && _heard.Count < limit; i++)
            {
                // Skip blocks that were already applied. They arrive when a repair or an erasure rewrites old votes.
                var height = first + (ulong)i;
                if (height < _awaited)
                {
                    continue;
                }

                if (_heard.TryAdd(height, blocks[i]))
                {
                    _newestPushed = height;
                }
                else
                {
                    lacksMemory = true;
                }
            }

            _expectsGroups = isGroup && _heard.Count < limit && !lacksMemory;
            if (HasBatch(_awaited) || (_isResting && first + (ulong)blocks.Count > _awaited))
            {
                _pushSignal.TrySetResult();
            }
        }
    }

    /// <summary>Reads and applies the blocks that have been chosen so far. It returns early if it is stopped.</summary>
    /// <returns>True if it has applied any block.</returns>
    /// <exception cref="StoreException">The index cannot be read or written now.</exception>
    /// <exception cref="NoQuorumException">Too few acceptors answer.</exception>
    public async Task<bool> CatchUpAsync(CancellationToken stop)
    {
        var before = Height;
        try
        {
            Chain.Shortage.ThrowIfNoted();

            // Only the reading is cancellable, so that a block is never half applied.
            if (!_isLoaded)
            {
                await Chain.LoadAsync(CancellationToken.None);
                _isLoaded = true;
            }

            await Chain.RefillIndexAsync(stop);
            if (!await ApplyPushedAsync(stop))
            {
                var entries = Chain.State.TreeSize;
                await Chain.CatchUpAsync(_expectsGroups ? ReadUntil.ShortRange : ReadUntil.LastRange, stop, CancellationToken.None);
                if (Height - before > BlockGroups.MaxBlocks || Chain.State.TreeSize - entries > MaxEntriesHeld)
                {
                    _expectsGroups = false;
                }
            }

            await Chain.RepeatErasuresAsync(_ports.Cache, stop);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // A normal stop, which happens between two blocks.
        }
        catch (Exception e) when (Chain.IsShortage(e))
        {
            Chain.Shortage.Note(e);
            await DropAsync();
            throw;
        }
        catch (Exception e) when (!IsTransient(e))
        {
            _isBroken = true;
            throw;
        }

        _clock.Note(Chain.Observe(state => state.HeadTimestamp));
        Chain.Counted?.IsLoading = false;
        _hasReadOnce = true;
        _isOutOfMemory = false;
        _reopening?.NoteLoaded();
        return Height > before;
    }

    /// <summary>A health warning for each task of the standby that is failing now.</summary>
    public IEnumerable<Trouble> Troubles =>
        [.. Trouble.Of(BackgroundWork.Following, _trouble), .. Trouble.Of(BackgroundWork.Snapshots, Chain.SnapshotWarning)];

    /// <summary>Follows the chain until it is stopped. It never throws.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        while (true)
        {
            try
            {
                if (!Chain.IsOutOfMemory || await TryReopenAsync(stop))
                {
                    await FollowAsync(stop);
                }

                break;
            }
            catch (Exception e) when (Chain.IsShortage(e))
            {
                Chain.Shortage.Note(e);
            }
        }

        lock (_lock)
        {
            _heard.Close();
        }
    }

    /// <summary>Follows the shard with the current <see cref="Chain"/> object. It throws only if that runs out of memory.</summary>
    private async Task FollowAsync(CancellationToken stop)
    {
        var pause = MinPause;
        while (!stop.IsCancellationRequested)
        {
            try
            {
                pause = !await CatchUpAsync(stop) ? Longer(pause) : HasAppliedAllPushed() ? MaxPause : MinPause;
                if (_caughtUp is null || pause > MinPause || _expectsGroups)
                {
                    // The index is written in the background. Wait for those writes: otherwise a failed one would show only at a later
                    // block, and the standby would seem up to date until then.
                    await Chain.Index.DrainAsync();
                }

                var caughtUp = new StrongBox<long>(_time.GetTimestamp());
                _trouble = null;
                _caughtUp = caughtUp;
                _awaitsRepair = false;
            }
            catch (UnavailableException e) when (e.Reason == UnavailableReason.Deleted)
            {
                _hasEnded = true;
                _trouble = null;
                return;
            }
            catch (Exception e) when (IsTransient(e) && !Chain.IsShortage(e))
            {
                pause = MaxPause;
                _caughtUp = null;
                DropPushed();
                var isDamage = VoteDamage.Find(Key, e) is not null;
                if (_trouble is null || isDamage != _awaitsRepair)
                {
                    LogBehind(_log, Key, e.Message);
                }

                _trouble = $"The standby of {Key} cannot keep up now, so a failover would be slow. {e.Message}";
                _awaitsRepair = isDamage;
            }
            catch (Exception e) when (!Chain.IsShortage(e))
            {
                // The standby's chain is abandoned. The next leader loads its own, and finds the same fault if it is permanent.
                _hasEnded = true;
                _trouble = $"The standby of {Key} has stopped, so a failover would be slow. {e.Message}";
                var level = BackgroundFailures.IsOutage(e) ? LogLevel.Error : LogLevel.Critical;
                LogStopped(_log, level, e, Key, e.Message);
                return;
            }

            await PauseAsync(pause, stop);
        }
    }

    /// <summary>Finishes running work, and saves a snapshot for the next start. For a standby that does not become a leader.</summary>
    public async Task EndAsync()
    {
        try
        {
            if (IsSound)
            {
                await Chain.SnapshotAsync(CancellationToken.None);
            }
        }
        catch (Exception e) when (Chain.IsShortage(e))
        {
            // The next start replays the blocks instead.
            Chain.Shortage.Note(e);
        }

        await Chain.CloseAsync();
    }

    /// <summary>Applies the blocks that the leader has pushed.</summary>
    /// <returns>True if any pushed block was applied; false if the caller must poll the acceptors instead.</returns>
    private async Task<bool> ApplyPushedAsync(CancellationToken stop)
    {
        var hasApplied = false;
        while (!stop.IsCancellationRequested && TakeChosen() is var (block, next))
        {
            await Chain.ApplyAsync(block, next, CancellationToken.None);
            hasApplied = true;
        }

        return hasApplied;
    }

    /// <summary>
    /// Removes and returns the next pushed block to apply, if it is known to be chosen. Also returns the block after it, if that is known
    /// to be chosen too.
    /// </summary>
    private (ReadOnlyMemory<byte> Block, ReadOnlyMemory<byte>? Next)? TakeChosen()
    {
        var next = Height + 1;
        lock (_lock)
        {
            _heard.RemoveBelow(next);
            if (!HasPushedPair(next))
            {
                return null;
            }

            var chosen = FindChosen(next);
            _heard.Remove(next);
            return chosen is { } block ? (block, FindChosen(next + 1)) : null;
        }
    }

    // Returns the pushed block at a height if it is known to be chosen, which is so if the next pushed block contains its hash.
    private ReadOnlyMemory<byte>? FindChosen(ulong height) =>
        _heard.TryGet(height, out var block) && _heard.TryGet(height + 1, out var above)
        && BlockCodec.TryReadHash(block, out var hash) && BlockCodec.TryReadPrevious(above, out var named) && named == hash
            ? block
            : default(ReadOnlyMemory<byte>?);

    // Drops the pushed blocks after a failure, so that they do not wake the loop before its pause is over.
    private void DropPushed()
    {
        lock (_lock)
        {
            _heard.Clear();
        }
    }

    // A pushed block can be applied only together with its successor.
    private bool HasPushedPair(ulong height) => _heard.Contains(height) && _heard.Contains(height + 1);

    // True if enough pushed blocks wait to wake the loop. For the ledger list one block suffices, since the silo's list of ledgers must not
    // lag.
    private bool HasBatch(ulong first) => HasPushedPair(first)
        && (Key == ShardKey.Directory || _heard.Count > BatchBlocks || _heard.Bytes >= BatchBytes);

    // True if the newest applied block is the last one that was pushed. Then pushes are arriving, and a poll before the next push would
    // find nothing.
    private bool HasAppliedAllPushed()
    {
        var height = Height;
        lock (_lock)
        {
            return Key != ShardKey.Directory && _newestPushed == height;
        }
    }

    private bool IsTransient(Exception e) =>
        e is NoQuorumException or (StoreException and not CorruptRecordException) || VoteDamage.Find(Key, e) is not null;

    private static TimeSpan Longer(TimeSpan pause) => pause * 2 > MaxPause ? MaxPause : pause * 2;

    /// <summary>Waits until the leader has pushed a batch of blocks, or the pause is over.</summary>
    private async Task PauseAsync(TimeSpan pause, CancellationToken stop)
    {
        var next = Height + 1;
        Task pushSignal;
        lock (_lock)
        {
            _heard.RemoveBelow(next);
            if (HasBatch(next))
            {
                return;
            }

            // The next block is here and its successor is likely to follow, so reading it from the acceptors would be wasted.
            if (_heard.Contains(next))
            {
                pause = MaxPause;
            }

            // Take the long pause only if no block is missing. The last block of a pushed group may still be waiting, since it cannot be
            // applied before the next group arrives. The ledger list never takes the long pause: every silo follows it, but only one gets
            // its pushes.
            var lacksNone = _expectsGroups ? _heard.Heights.All(height => height == next) : pause == MaxPause && _heard.Count == 0;
            _isResting = lacksNone && _caughtUp is not null && Key != ShardKey.Directory;
            _awaited = next;
            _pushSignal = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            pushSignal = _pushSignal.StayOnScheduler();
        }

        // Awaited directly: after a cancellation, a continuation would run on the thread pool, not on the caller's scheduler.
        await pushSignal.WaitAsync(_isResting ? Rest : pause, _time, stop)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        if (_isResting)
        {
            _caughtUp = new(_time.GetTimestamp());
            _isResting = false;
            if (pushSignal.IsCompleted)
            {
                // The pushed block that ended the long pause is not known to be chosen yet. Pause briefly, since more blocks may follow.
                await PauseAsync(MinPause, stop);
            }
            else
            {
                _expectsGroups = true;
            }
        }
    }

    /// <seealso href="docs/operate/runbooks.md#a-standby-cannot-keep-up"/>
    [LoggerMessage(EventId = 2112, Level = LogLevel.Warning, Message = "The standby of {Shard} cannot keep up now: {Reason}")]
    private static partial void LogBehind(ILogger log, ShardKey shard, string reason);

    /// <summary>It is an error after a fault of the store, and otherwise critical.</summary>
    /// <seealso href="docs/operate/runbooks.md#a-standby-cannot-keep-up"/>
    [LoggerMessage(EventId = 2113, Message = "The standby of {Shard} has stopped: {Reason}")]
    private static partial void LogStopped(ILogger log, LogLevel level, Exception cause, ShardKey shard, string reason);
}
