using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;

namespace Synod.Runtime;

/// <summary>
/// Follows a shard's chain, so that its next leader has the state and the index ready. It never votes, and only reads its acceptors.
/// </summary>
/// <remarks>
/// <para>
/// A standby is started once and stopped once. Its chain then passes to the <see cref="Shard"/> that is made from it, or is dropped. It
/// stops between two blocks, so the chain is consistent.
/// </para>
/// <para>
/// A leader may push the blocks that it proposes, which saves reading them from the acceptors. A pushed block counts as chosen once the
/// next one names it, since no leader proposes a block before its predecessor is chosen. Small blocks are applied in batches, since
/// waking the loop costs more than executing one.
/// </para>
/// <para>
/// A leader may also hold blocks back (<see cref="BlockGroups"/>). Polling quickly for them would cost more than their pushes. So after a
/// group or a whole rest the standby is <i>patient</i>: it rests until the next group, unless a poll finds more than a group's blocks.
/// </para>
/// <para>
/// The standby may be behind. So the next leader still runs leader recovery, and first checks that the standby's newest block is among
/// the votes.
/// </para>
/// </remarks>
public sealed partial class ShardStandby
{
    // Polls often while blocks arrive, and seldom when the shard is idle: each poll is a request to every acceptor.
    private static readonly TimeSpan MinPause = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(2);

    /// <summary>The pause of a standby that lacks at most the blocks that its leader holds back. A push ends it.</summary>
    internal static readonly TimeSpan Rest = TimeSpan.FromMinutes(1);

    /// <summary>The most blocks that wait to be executed. Missing ones are read from the acceptors.</summary>
    private const int MaxHeard = 3 * BatchBlocks;
    private const int MaxHeardInGroups = 3 * BlockGroups.MaxBlocks;

    // About the payments that fill a group.
    private const int MaxEntriesHeld = 512;

    // A batch has this many blocks or bytes. That bounds the work that a failover finds left.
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
    private ulong? _newestHeard;
    private volatile bool _isResting;
    private volatile bool _isPatient;
    private TaskCompletionSource _news = new();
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

    /// <summary>Which shard.</summary>
    public ShardKey Key { get; }

    /// <summary>The height of the newest block that was read.</summary>
    public ulong Height => Chain.Height;

    /// <summary>The ledgers that the shard lists, if it is the directory's.</summary>
    public IReadOnlyList<LedgerInfo> Ledgers => Chain.Observe(LedgerInfo.ListedIn);

    /// <inheritdoc cref="Shard.Census"/>
    public LedgerCensus Census => Chain.Observe(LedgerCensus.In);

    /// <summary>True while it cannot read the votes or write its index, or is far behind. One that has ended permanently is not.</summary>
    /// <remarks>Neither is one that <see cref="AwaitsRepair"/>, or has run out of memory.</remarks>
    public bool IsBehind => !_hasEnded && !_isResting && !_awaitsRepair && !_isOutOfMemory && !HasJustCaughtUp;

    /// <summary>True if it has reached the end of the chain within the last seconds.</summary>
    public bool HasJustCaughtUp => _caughtUp is { } at && _time.GetElapsedTime(at.Value) <= 1.5 * MaxPause;

    /// <summary>True while a damaged vote keeps it from reading on. No other process could read that vote either.</summary>
    public bool AwaitsRepair => _awaitsRepair;

    /// <summary>True once a read of the chain has ended without a failure.</summary>
    internal bool HasReadOnce => _hasReadOnce;

    /// <summary>True if a leader can continue from the chain; false if it must be loaded again.</summary>
    internal bool IsSound => _isLoaded && !_isBroken && !Chain.IsOutOfMemory;

    /// <summary>The state and the index.</summary>
    internal ShardChain Chain => _chain;

    /// <inheritdoc cref="Shard.DeletionsAfter"/>
    public DeletionSteps DeletionsAfter(ulong position) => Chain.Observe(state => DeletionSteps.In(state, position));

    /// <inheritdoc cref="Shard.FindListed"/>
    public LedgerInfo? FindListed(LedgerName name) => Chain.Observe(state => LedgerInfo.FindIn(state, name));

    /// <summary>Receives a block that the leader proposes. The block may never be chosen, and may be dropped here.</summary>
    public void Hear(ulong height, ReadOnlyMemory<byte> block) => HearAll(height, [block]);

    /// <summary>The same for consecutive blocks, given the height of the first.</summary>
    public void HearAll(ulong first, IReadOnlyList<ReadOnlyMemory<byte>> blocks)
    {
        var isGroup = blocks.Count > 1;
        var limit = isGroup ? MaxHeardInGroups : MaxHeard;
        var lacksMemory = false;
        lock (_lock)
        {
            for (var i = 0; i < blocks.Count && _heard.Count < limit; i++)
            {
                // Repairs and erasures write the votes of old blocks.
                var height = first + (ulong)i;
                if (height < _awaited)
                {
                    continue;
                }

                if (_heard.TryAdd(height, blocks[i]))
                {
                    _newestHeard = height;
                }
                else
                {
                    lacksMemory = true;
                }
            }

            _isPatient = isGroup && _heard.Count < limit && !lacksMemory;
            if (HasBatch(_awaited) || (_isResting && first + (ulong)blocks.Count > _awaited))
            {
                _news.TrySetResult();
            }
        }
    }

    /// <summary>Reads the blocks that are chosen by now, unless it is stopped.</summary>
    /// <returns>True if there were any.</returns>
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
            if (!await ApplyHeardAsync(stop))
            {
                var entries = Chain.State.TreeSize;
                await Chain.CatchUpAsync(_isPatient ? ReadUntil.ShortRange : ReadUntil.LastRange, stop, CancellationToken.None);
                if (Height - before > BlockGroups.MaxBlocks || Chain.State.TreeSize - entries > MaxEntriesHeld)
                {
                    _isPatient = false;
                }
            }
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
        catch (Exception e) when (!IsPassing(e))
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

    /// <summary>The standby's work that fails now.</summary>
    public IEnumerable<Trouble> Troubles =>
        [.. Trouble.Of(BackgroundWork.Following, _trouble), .. Trouble.Of(BackgroundWork.Snapshots, Chain.SnapshotTrouble)];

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

    /// <summary>Follows with the present chain. It throws only if that runs out of memory.</summary>
    private async Task FollowAsync(CancellationToken stop)
    {
        var pause = MinPause;
        while (!stop.IsCancellationRequested)
        {
            try
            {
                pause = !await CatchUpAsync(stop) ? Longer(pause) : HasAllHeard() ? MaxPause : MinPause;
                if (_caughtUp is null || pause > MinPause || _isPatient)
                {
                    // Appends trail: only later blocks would show that one has failed, and the standby would seem current until then.
                    await Chain.Index.DrainAsync();
                }

                (_trouble, _caughtUp) = (null, new(_time.GetTimestamp()));
                _awaitsRepair = false;
            }
            catch (UnavailableException e) when (e.Reason == UnavailableReason.Deleted)
            {
                _hasEnded = true;
                _trouble = null;
                return;
            }
            catch (Exception e) when (IsPassing(e) && !Chain.IsShortage(e))
            {
                pause = MaxPause;
                _caughtUp = null;
                Forget();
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
                var level = RoundFailures.IsOutage(e) ? LogLevel.Error : LogLevel.Critical;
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
    /// <returns>True if no other blocks are known; false if blocks must be read from the acceptors.</returns>
    private async Task<bool> ApplyHeardAsync(CancellationToken stop)
    {
        var hasApplied = false;
        while (!stop.IsCancellationRequested && TakeChosen() is var (block, next))
        {
            await Chain.ApplyAsync(block, next, CancellationToken.None);
            hasApplied = true;
        }

        return hasApplied;
    }

    /// <summary>Takes the block after the newest one if it is chosen, and returns its successor too if that is.</summary>
    private (ReadOnlyMemory<byte> Block, ReadOnlyMemory<byte>? Next)? TakeChosen()
    {
        var next = Height + 1;
        lock (_lock)
        {
            _heard.RemoveBelow(next);
            if (!HasHeard(next))
            {
                return null;
            }

            var chosen = FindChosen(next);
            _heard.Remove(next);
            return chosen is { } block ? (block, FindChosen(next + 1)) : null;
        }
    }

    // A pushed block that its pushed successor names.
    private ReadOnlyMemory<byte>? FindChosen(ulong height) =>
        _heard.TryGet(height, out var block) && _heard.TryGet(height + 1, out var above)
        && BlockCodec.TryReadHash(block, out var hash) && BlockCodec.TryReadPrevious(above, out var named) && named == hash
            ? block
            : default(ReadOnlyMemory<byte>?);

    // Drops the pushed blocks after a failure, so that they do not wake the loop before its pause is over.
    private void Forget()
    {
        lock (_lock)
        {
            _heard.Clear();
        }
    }

    // A pushed block can be applied only together with its successor.
    private bool HasHeard(ulong height) => _heard.Contains(height) && _heard.Contains(height + 1);

    // The silo's list of ledgers must not lag.
    private bool HasBatch(ulong first) => HasHeard(first)
        && (Key == ShardKey.Directory || _heard.Count > BatchBlocks || _heard.Bytes >= BatchBytes);

    // True if the chain ends with the last pushed block. Pushes arrive then, and polls before the next one would find nothing.
    private bool HasAllHeard()
    {
        var height = Height;
        lock (_lock)
        {
            return Key != ShardKey.Directory && _newestHeard == height;
        }
    }

    private bool IsPassing(Exception e) =>
        e is NoQuorumException or (StoreException and not CorruptRecordException) || VoteDamage.Find(Key, e) is not null;

    private static TimeSpan Longer(TimeSpan pause) => pause * 2 > MaxPause ? MaxPause : pause * 2;

    /// <summary>Waits until the leader has pushed a batch of blocks, or the pause is over.</summary>
    private async Task PauseAsync(TimeSpan pause, CancellationToken stop)
    {
        var next = Height + 1;
        Task news;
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

            // The last block of a group waits for the next group. Every silo follows the directory, and only one hears of its blocks.
            var lacksNone = _isPatient ? _heard.Heights.All(height => height == next) : pause == MaxPause && _heard.Count == 0;
            _isResting = lacksNone && _caughtUp is not null && Key != ShardKey.Directory;
            _awaited = next;
            _news = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            news = _news.StayOnScheduler();
        }

        // Awaited directly: after a cancellation, a continuation would run on the thread pool, not on the caller's scheduler.
        await news.WaitAsync(_isResting ? Rest : pause, _time, stop)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        if (_isResting)
        {
            _caughtUp = new(_time.GetTimestamp());
            _isResting = false;
            if (news.IsCompleted)
            {
                // The block that has ended the rest is not chosen yet, and may begin a batch.
                await PauseAsync(MinPause, stop);
            }
            else
            {
                _isPatient = true;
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
