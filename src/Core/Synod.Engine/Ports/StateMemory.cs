using Microsoft.Extensions.Logging;

namespace Synod.Engine.Ports;

/// <summary>
/// Adds up the memory that the state of a process's shards takes, and limits it, so that commands that would grow a ledger are refused
/// before the process runs out of memory (docs/reference/limits.md, "State in memory"). The limit applies to the estimates of
/// <see cref="StateSize"/>, so the memory of a hosting application does not count against it. The class is thread-safe.
/// </summary>
public sealed partial class StateMemory(ShardOptions options, ILogger log)
{
    private const double WarningShare = 0.7;

    // The store format of version 1.9, which is the first version that limits state in memory.
    private const int FirstLimitedFormat = 10;

    // A ledger may grow only while the free bytes under the state limit are at least an eighth of the ledger's own state. So the largest
    // ledger is refused first, and smaller ledgers can still grow.
    private const int OwnBytesPerFreeByte = 8;

    private const string Remedy = "End pending transactions or grants, give the process more memory, or raise --state-limit-mib "
        + "(StateLimitMib in .NET).";

    private readonly Lock _lock = new();

    // All guarded by _lock.
    private readonly Dictionary<LedgerName, StateSize> _ledgers = [];
    private long _bytes;
    private long _loadedBytes;
    private bool _hasWarned;
    private bool _wasAlwaysLimited;

    // Guarded by _lock. _measureAt is the value of _bytes at which the heap is measured next. _ceiling is an extra limit on _bytes, which
    // is set once a measurement has found the heap nearly full.
    private long _measureAt = new HeapPlan(options.Heap).State;
    private long? _ceiling;

    /// <summary>The estimated bytes of state as a fraction of the state limit, or of the heap if the limit is switched off.</summary>
    public double Share => Read(() => (double)_bytes / Scale);

    /// <summary>A warning if the state is near its limit.</summary>
    public IReadOnlyList<string> Warnings => Read<string[]>(() => IsNearLimit ? [Describe()] : []);

    /// <summary>False for a read replica, which takes no commands.</summary>
    internal bool TakesCommands { get; init; } = true;

    /// <summary>Returns the latest memory report from a shard's standby silo; null if there is none.</summary>
    internal Func<ShardKey, MemoryReport?> FindStandby { get; set; } = _ => null;

    /// <summary>Returns the latest memory report from a shard's leader, if that is another silo; otherwise null.</summary>
    internal Func<ShardKey, MemoryReport?> FindLeader { get; set; } = _ => null;

    /// <summary>True while the state is so near its limit that the service's status shows a warning.</summary>
    internal bool IsTight => Read(() => IsNearLimit);

    private bool IsNearLimit => _bytes >= WarningShare * Scale;

    private long DefaultLimit => new HeapPlan(options.Heap).State;

    // True if the default limit on state in memory only causes a warning. Releases before 1.9 had no limit, so a store that they created
    // may already exceed it when it is loaded. Such a store must keep working until an operator sets a limit.
    private bool OnlyWarns => options.StateLimitMib is null && !_wasAlwaysLimited && _loadedBytes > DefaultLimit;

    private long Scale => options.StateLimitMib switch
    {
        null => DefaultLimit,
        0 => options.Heap,
        int mib => (long)mib << 20,
    };

    private long? Limit => OnlyWarns || options.StateLimitMib == 0 ? _ceiling : Math.Min(Scale, _ceiling ?? long.MaxValue);

    // The bytes of heap that must stay free for requests and the index, whatever the state limit is.
    private long Reserve => Math.Max(Math.Min(32 << 20, options.Heap / 4), options.Heap / 16);

    private long Step => Reserve / 4;

    /// <summary>
    /// Records whether the store was created by a release that limits state (1.9 or later). If so, the default limit is enforced even if
    /// the loaded state already exceeds it.
    /// </summary>
    internal void NoteStore(IStoreFormat? store)
    {
        var isLimited = store?.CreatorFormat >= FirstLimitedFormat;
        lock (_lock)
        {
            _wasAlwaysLimited = isLimited;
        }
    }

    /// <summary>
    /// Builds the memory report that this silo sends, as a standby, to the shards' leaders; null if the silo has no state limit and is not
    /// short of memory.
    /// </summary>
    /// <param name="silo">Its address.</param>
    /// <param name="isShort">See <see cref="MemoryReport.IsShort"/>.</param>
    internal MemoryReport? ReportAs(string silo, bool isShort = false) =>
        Read(() => Limit is not null || isShort ? new MemoryReport(silo, Limit ?? long.MaxValue, _bytes) { IsShort = isShort } : null);

    /// <summary>
    /// Updates the totals after one of a ledger's shards has changed its size from <paramref name="before"/> to <paramref name="after"/>,
    /// and logs a warning when the state nears its limit.
    /// </summary>
    /// <param name="loadedBytes">
    /// The change in the bytes of state that came from loading the store, as opposed to state that was added afterwards.
    /// </param>
    internal void Replace(LedgerName ledger, StateSize before, StateSize after, long loadedBytes)
    {
        string? warning;
        lock (_lock)
        {
            _ledgers[ledger] = _ledgers.GetValueOrDefault(ledger).Replace(before, after);
            if (_ledgers[ledger] == default)
            {
                _ledgers.Remove(ledger);
            }

            _bytes += after.Bytes - before.Bytes;
            _loadedBytes += loadedBytes;
            _measureAt = Math.Max(DefaultLimit, Math.Min(_measureAt, _bytes + Step));
            warning = IsNearLimit && !_hasWarned ? Describe() : null;

            // Warn again only after the state has fallen to half of the limit, so that a size that hovers around the threshold is logged
            // once.
            _hasWarned = IsNearLimit || (_hasWarned && _bytes > Scale / 2);
        }

        if (warning is not null)
        {
            LogNearLimit(log, warning, ledger);
        }
    }

    /// <inheritdoc cref="IStateLimit.FindRoom"/>
    internal long FindRoom(ShardKey shard, long shardBytes)
    {
        var standby = FindStandby(shard);
        lock (_lock)
        {
            if (FindsHeapFull())
            {
                _ceiling = Math.Min(_bytes + Step, _ceiling ?? long.MaxValue);
            }

            var free = Math.Min(Limit - _bytes ?? long.MaxValue, standby?.FreeBeside(shardBytes) ?? long.MaxValue);
            var own = _ledgers.GetValueOrDefault(shard.Ledger).Bytes;
            return (free - (own / OwnBytesPerFreeByte)) / (OwnBytesPerFreeByte + 1) * OwnBytesPerFreeByte;
        }
    }

    /// <summary>Builds the message that explains why a ledger cannot grow. It names no other ledger, because a tenant reads it.</summary>
    internal string ExplainRefusal(ShardKey shard, long shardBytes)
    {
        var standby = FindStandby(shard);
        lock (_lock)
        {
            var isOfStandby = standby?.FreeBeside(shardBytes) < (Limit - _bytes ?? long.MaxValue);
            var (place, limit) = isOfStandby ? ("its standby silo", standby!.Limit) : ("its process", Limit ?? Scale);
            var own = _ledgers.GetValueOrDefault(shard.Ledger);
            return $"There is no room for more state of {NameOf(shard.Ledger)} in the memory of {place}. It takes {Mib(own.Bytes)}, "
                + $"mostly {own.LargestPart}, and all ledgers there share {Mib(limit)}. {Remedy}";
        }
    }

    private static string NameOf(LedgerName ledger) => ledger == LedgerName.Directory ? "the list of ledgers" : $"the ledger '{ledger}'";

    private static string Mib(long bytes) => bytes < 1 << 20 ? "less than 1 MiB" : $"{bytes >> 20} MiB";

    // True if a measurement shows that the heap is nearly full. The estimated size of the state is not enough here, because a wrong
    // estimate must not stop a ledger that fits. A measurement may force a full garbage collection, so it is made only while the state is
    // above its default limit, and only once for every Step bytes of growth.
    private bool FindsHeapFull()
    {
        if (_bytes < _measureAt)
        {
            return false;
        }

        _measureAt = _bytes + Step;
        return options.HasMoreLiveBytes(options.Heap - Reserve);
    }

    private string Describe()
    {
        var (largest, size) = _ledgers.MaxBy(ledger => ledger.Value.Bytes);
        var advice = !TakesCommands ? "Give the process more memory."
            : OnlyWarns ? $"It was above the default limit when it was loaded, so only --state-limit-mib enforces one. {Remedy}"
            : $"Commands that add state are refused when it is nearly full. {Remedy}";
        return $"State takes {Mib(_bytes)} of this process's memory, {100 * _bytes / Scale}% of the {Mib(Scale)} that it may take. "
            + $"The largest part is {NameOf(largest)} with {Mib(size.Bytes)}, mostly {size.LargestPart}. {advice}";
    }

    private T Read<T>(Func<T> read)
    {
        lock (_lock)
        {
            return read();
        }
    }

    /// <summary>State in memory is near its limit. The property names the ledger that grew last.</summary>
    /// <seealso href="docs/operate/runbooks.md#state-is-near-its-limit"/>
    [LoggerMessage(EventId = 2219, Level = LogLevel.Warning, Message = "{Warning}")]
    private static partial void LogNearLimit(ILogger log, string warning, LedgerName Ledger);
}

/// <summary>A silo's limit on state, and the bytes that it holds.</summary>
/// <param name="Silo">Its address.</param>
internal sealed record MemoryReport(string Silo, long Limit, long Bytes)
{
    /// <summary>
    /// Returns the bytes that the standby silo has left under its limit on state. This report may be old, and the standby may lag behind
    /// the leader. So the standby is assumed to use at least <paramref name="shardBytes"/>, the shard's current size on the leader.
    /// </summary>
    public long FreeBeside(long shardBytes) => Limit - Math.Max(Bytes, shardBytes);

    /// <summary>True while a shard on this silo, as leader or as standby, is out of memory.</summary>
    public bool IsShort { get; init; }
}
