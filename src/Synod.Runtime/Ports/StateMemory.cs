using Microsoft.Extensions.Logging;

namespace Synod.Runtime;

/// <summary>
/// Counts the state that the shards of a process hold in memory, and limits it (docs/reference/limits.md, "State in memory"). It counts by
/// <see cref="StateSize"/>, so an application's own memory causes no refusal. Any thread may call it.
/// </summary>
public sealed partial class StateMemory(ShardOptions options, ILogger log)
{
    private const double WarningShare = 0.7;

    // The format of version 1.9, which is the first with a limit.
    private const int FirstLimitedFormat = 10;

    // A ledger grows only while this fraction of its own size stays free. So the largest is refused first, and smaller ones go on.
    private const int OwnBytesPerFreeByte = 8;

    private const string WayOut = "End pending transactions or grants, give the process more memory, or raise --state-limit-mib "
        + "(StateLimitMib in .NET).";

    private readonly Lock _lock = new();

    // All guarded by _lock.
    private readonly Dictionary<LedgerName, StateSize> _ledgers = [];
    private long _bytes;
    private long _loadedBytes;
    private bool _hasWarned;
    private bool _wasAlwaysLimited;

    // Guarded by _lock: the count at which the heap is measured next, and the limit since a measurement found it nearly full.
    private long _measureAt = new HeapPlan(options.Heap).State;
    private long? _ceiling;

    /// <summary>The counted bytes as a share of their limit, or of the heap if the limit is lifted.</summary>
    public double Share => Read(() => (double)_bytes / Scale);

    /// <summary>A warning if the state is near its limit.</summary>
    public IReadOnlyList<string> Warnings => Read<string[]>(() => IsNearLimit ? [Describe()] : []);

    /// <summary>False for a read replica, which takes no commands.</summary>
    internal bool TakesCommands { get; init; } = true;

    /// <summary>Finds the last report of the silo that stands by for a shard; null for none.</summary>
    internal Func<ShardKey, MemoryReport?> FindStandby { get; set; } = _ => null;

    /// <summary>Finds the last report of the other silo that leads a shard; null for none.</summary>
    internal Func<ShardKey, MemoryReport?> FindLeader { get; set; } = _ => null;

    /// <summary>True while the status warns.</summary>
    internal bool IsTight => Read(() => IsNearLimit);

    private bool IsNearLimit => _bytes >= WarningShare * Scale;

    private long DefaultLimit => new HeapPlan(options.Heap).State;

    // An earlier release had no limit. Its stores must go on working until an operator sets one.
    private bool OnlyWarns => options.StateLimitMib is null && !_wasAlwaysLimited && _loadedBytes > DefaultLimit;

    private long Scale => options.StateLimitMib switch
    {
        null => DefaultLimit,
        0 => options.Heap,
        int mib => (long)mib << 20,
    };

    private long? Limit => OnlyWarns || options.StateLimitMib == 0 ? _ceiling : Math.Min(Scale, _ceiling ?? long.MaxValue);

    // The heap that requests and the index need, whatever the limit is.
    private long Reserve => Math.Max(Math.Min(32 << 20, options.Heap / 4), options.Heap / 16);

    private long Step => Reserve / 4;

    /// <summary>Enforces the default limit whatever is loaded, if no release without a limit has created the store.</summary>
    internal void NoteStore(IStoreFormat? store)
    {
        var isLimited = store?.CreatorFormat >= FirstLimitedFormat;
        lock (_lock)
        {
            _wasAlwaysLimited = isLimited;
        }
    }

    /// <summary>This silo's report for the leaders that it stands by for; null if it has no limit, and is not short of memory.</summary>
    /// <param name="silo">Its address.</param>
    /// <param name="isShort">See <see cref="MemoryReport.IsShort"/>.</param>
    internal MemoryReport? ReportAs(string silo, bool isShort = false) =>
        Read(() => Limit is not null || isShort ? new MemoryReport(silo, Limit ?? long.MaxValue, _bytes) { IsShort = isShort } : null);

    /// <summary>Replaces a part of a ledger's size.</summary>
    /// <param name="loadedBytes">The change of the bytes that were read from the store, and not added since.</param>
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

            // A count that hovers around the threshold is logged once.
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

    /// <summary>Says why a ledger cannot grow. It names no other ledger, since a tenant reads it.</summary>
    internal string ExplainRefusal(ShardKey shard, long shardBytes)
    {
        var standby = FindStandby(shard);
        lock (_lock)
        {
            var isOfStandby = standby?.FreeBeside(shardBytes) < (Limit - _bytes ?? long.MaxValue);
            var (place, limit) = isOfStandby ? ("its standby silo", standby!.Limit) : ("its process", Limit ?? Scale);
            var own = _ledgers.GetValueOrDefault(shard.Ledger);
            return $"There is no room for more state of {NameOf(shard.Ledger)} in the memory of {place}. It takes {Mib(own.Bytes)}, "
                + $"mostly {own.LargestPart}, and all ledgers there share {Mib(limit)}. {WayOut}";
        }
    }

    private static string NameOf(LedgerName ledger) => ledger == LedgerName.Directory ? "the list of ledgers" : $"the ledger '{ledger}'";

    private static string Mib(long bytes) => bytes < 1 << 20 ? "less than 1 MiB" : $"{bytes >> 20} MiB";

    // Estimates must not stop a ledger that fits, so this measures. That may take a full collection, and happens only above the default
    // limit, once for each step of growth.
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
            : OnlyWarns ? $"It was above the default limit when it was loaded, so only --state-limit-mib enforces one. {WayOut}"
            : $"Commands that add state are refused when it is nearly full. {WayOut}";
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
    /// <summary>Its free bytes. The report and the standby may both lag, so it holds at least the shard as its leader has it.</summary>
    public long FreeBeside(long shardBytes) => Limit - Math.Max(Bytes, shardBytes);

    /// <summary>True while a shard that it leads or stands by for has run out of memory. A silo of version 1.9 never says so.</summary>
    public bool IsShort { get; init; }
}
