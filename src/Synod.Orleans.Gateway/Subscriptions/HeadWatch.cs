using Microsoft.Extensions.Logging;
using Synod.Client;
using Synod.Ledger;

namespace Synod.Orleans;

/// <summary>Finds the ledgers that have grown, without waking those that sleep.</summary>
/// <remarks>
/// If ledgers do not sleep, or their heads cannot be read, all count as grown. Their subscriptions then never rest, and wait for events.
/// </remarks>
internal sealed partial class HeadWatch(ISynodClient client, IReadOnlySet<LedgerName> ledgers, ILogger log)
{
    private const int TurnsInMinute = 30;
    private const int TurnsInHour = 60 * TurnsInMinute;

    // A block has its time before it is chosen. Wider reads find the blocks that a failover or an outage has delayed.
    private static readonly TimeSpan Overlap = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan OverlapEachMinute = TimeSpan.FromMinutes(10);

    private readonly Dictionary<(LedgerName Ledger, int Shard), ulong> _heights = [];
    private long _turn;
    private long _pausedUntil;
    private bool _hasFailed;

    // The service's time of the last read; null if that did not succeed.
    private Timestamp? _readAt;

    /// <summary>The ledgers that may have grown since the last call, which was one period ago.</summary>
    public async Task<IReadOnlySet<LedgerName>> FindGrownAsync(CancellationToken stop)
    {
        if (++_turn < _pausedUntil)
        {
            return ledgers;
        }

        try
        {
            if (_readAt is not null || (await client.ReadStatusAsync(stop)).Sleep is not null)
            {
                return Compare(await client.ReadHeadsAsync(Since(), stop));
            }
        }
        catch (Exception e) when (!stop.IsCancellationRequested)
        {
            LogNoHeads(log, _hasFailed ? LogLevel.Debug : LogLevel.Information, e.Message);
            _hasFailed = true;
        }

        (_readAt, _pausedUntil) = (null, _turn + TurnsInMinute);
        return ledgers;
    }

    private Timestamp? Since()
    {
        var overlap = _turn % TurnsInMinute == 0 ? OverlapEachMinute : Overlap;
        return _readAt is { } last && _turn % TurnsInHour != 0
            ? new Timestamp(Math.Max(0, last.Microseconds - (long)overlap.TotalMicroseconds))
            : null;
    }

    private HashSet<LedgerName> Compare(HeadList list)
    {
        (_readAt, _hasFailed) = (list.Now, false);
        var grown = new HashSet<LedgerName>();
        foreach (var head in list.Heads.Where(head => ledgers.Contains(head.Ledger)))
        {
            // Not only higher: a recovery with data loss lowers a height, and the subscription must report that.
            if (_heights.GetValueOrDefault((head.Ledger, head.Shard)) != head.Height)
            {
                _heights[(head.Ledger, head.Shard)] = head.Height;
                grown.Add(head.Ledger);
            }
        }

        return grown;
    }

    [LoggerMessage(Message = "Subscriptions keep their ledgers awake while they cannot read the status and the heads: {Problem}")]
    private static partial void LogNoHeads(ILogger log, LogLevel level, string problem);
}
