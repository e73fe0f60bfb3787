using System.Globalization;

namespace Synod.Grains;

/// <summary>
/// Describes a shard's leader or standby silo that is so far behind the shard's chain that payments would wait for it to catch up.
/// </summary>
/// <param name="Silo">The silo's address.</param>
/// <param name="Height">The height of the newest block that this silo has read; 0 if it reports none.</param>
/// <param name="Tip">The greatest height that any silo reports for the shard.</param>
/// <param name="Answers">False if the silo has sent no report.</param>
internal sealed record ShardLag(ShardKey Shard, string Silo, ulong Height, ulong Tip, bool Answers)
{
    private const ulong MaxBlocksBehind = 1_000;

    public UnavailableException Problem => new(
        UnavailableReason.Starting, string.Create(CultureInfo.InvariantCulture, $"{Silo} has read {Height} of {Tip} blocks of {Shard}."));

    /// <summary>Finds the leaders and standbys that lag behind their shard, from the reports of all silos.</summary>
    /// <param name="holdersOf">The addresses of a shard's leader and of its standby.</param>
    /// <remarks>
    /// A shard that was just reopened after being idle, or that needs an operator, is never reported as lagging. Otherwise a steady stream
    /// of reopened ledgers, or one damaged ledger, would hold up a rolling update forever.
    /// </remarks>
    public static ShardLag[] In(IReadOnlyList<ProcessStatus> reports, Func<ShardKey, IEnumerable<string>> holdersOf) =>
    [
        .. from report in reports
           from held in report.Followed.Select(one => (one.Key, one.Height, IsExempt: report.AwaitingRepair.Contains(one.Key)))
               .Concat(report.Led.Select(led => (led.Key, led.Height, IsExempt: led.HasJustWoken || IsStoppedLedger(led))))
           group (report.Name, held.Height, held.IsExempt) by held.Key into shard
           where !shard.Any(one => one.IsExempt)
           let tip = shard.Max(one => one.Height)
           from silo in holdersOf(shard.Key)
           let height = shard.FirstOrDefault(one => one.Name == silo).Height
           where tip - height > MaxBlocksBehind
           select new ShardLag(shard.Key, silo, height, tip, reports.Any(one => one.Name == silo && one.Version is not null)),
    ];

    private static bool IsStoppedLedger(LedShard led) =>
        led.Key != ShardKey.Directory && led.Unavailable?.Reason == UnavailableReason.Stopped;
}

/// <summary>Decides which lagging silos a silo's startup probe waits for. Do not call <see cref="Note"/> concurrently.</summary>
internal sealed class StartupLag(TimeProvider time)
{
    // The startup probe stops waiting for a lagging silo that makes no progress for this long. Otherwise one damaged index would fail the
    // probes of all restarted silos.
    private static readonly TimeSpan MaxStall = TimeSpan.FromMinutes(2);

    // When each lagging silo was first seen at its present height.
    private Dictionary<(ShardKey, string, ulong), long> _since = [];

    /// <summary>Becomes true at the first check that finds no lag to wait for, and then stays true.</summary>
    public bool HasPassed { get; private set; }

    /// <summary>Records the lagging silos, and returns one that the startup probe must wait for; null if there is none.</summary>
    public ShardLag? Note(ShardLag[] lags)
    {
        _since = lags.ToDictionary(PlaceOf, lag => _since.GetValueOrDefault(PlaceOf(lag), time.GetTimestamp()));
        var awaited = lags.FirstOrDefault(lag => !HasPassed && lag.Answers && time.GetElapsedTime(_since[PlaceOf(lag)]) < MaxStall);
        HasPassed = awaited is null;
        return awaited;

        static (ShardKey, string, ulong) PlaceOf(ShardLag lag) => (lag.Shard, lag.Silo, lag.Height);
    }
}
