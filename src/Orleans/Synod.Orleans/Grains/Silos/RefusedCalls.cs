using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;

namespace Synod.Grains;

/// <summary>Reports the grain calls that this silo has refused as overloaded: in the status, the log and a metric.</summary>
internal sealed partial class RefusedCalls(ILogger<RefusedCalls> log)
{
    private const string Text =
        "This silo gets more calls over grains than it can serve, and refuses some as overloaded. Send fewer at a time, or use batches.";

    private static readonly TimeSpan WarningTime = TimeSpan.FromMinutes(1);
    private static readonly TimeProvider Time = ClusterPorts.SiloTime;
    private static readonly Meter Meter = new(ShardTracing.Name);

    private static readonly Counter<long> Refusals = Meter.CreateCounter<long>(
        "synod.calls.refused", "{call}", "Calls over grains that the silo refused as overloaded, without running them.");

    private static readonly UpDownCounter<long> Waiting = Meter.CreateUpDownCounter<long>(
        "synod.calls.waiting", "{call}", "Calls over grains that wait for a place in the silo.");

    private readonly Lock _lock = new();

    // Both guarded by _lock.
    private long? _refusedAt;
    private long? _loggedAt;

    /// <summary>One warning if a call was refused within the last minute; otherwise empty.</summary>
    public IReadOnlyList<string> Warnings
    {
        get
        {
            lock (_lock)
            {
                return IsRecent(_refusedAt) ? [Text] : [];
            }
        }
    }

    public static void CountWaiting(int change) => Waiting.Add(change);

    /// <summary>Counts a refusal. The log gets one line a minute.</summary>
    public void Note()
    {
        Refusals.Add(1);
        lock (_lock)
        {
            _refusedAt = Time.GetTimestamp();
            if (IsRecent(_loggedAt))
            {
                return;
            }

            _loggedAt = _refusedAt;
        }

        LogRefusals();
    }

    private static bool IsRecent(long? timestamp) => timestamp is { } at && Time.GetElapsedTime(at) < WarningTime;

    /// <seealso href="docs/reference/limits.md#calls-over-grains"/>
    [LoggerMessage(EventId = 2100, Level = LogLevel.Warning, Message = Text)]
    private partial void LogRefusals();
}
