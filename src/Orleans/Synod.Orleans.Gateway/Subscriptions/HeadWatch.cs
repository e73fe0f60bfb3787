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
    public const int TurnsInMinute = 30;

    // A block has its time before it is chosen. The list of changes, each minute, finds the blocks that took longer.
    public static readonly TimeSpan Overlap = TimeSpan.FromSeconds(15);
    public static readonly TimeSpan OverlapOfChanges = TimeSpan.FromMinutes(1);

    // A store without change rows shows a delayed block only among all heads.
    public static readonly TimeSpan MaxIncomplete = TimeSpan.FromHours(1);

    private readonly Dictionary<(LedgerName Ledger, int Shard), ulong> _heights = [];
    private long _turn;
    private long _pausedUntil;
    private bool _hasFailed;

    // The service's time of the last read; null if that did not succeed.
    private Timestamp? _readAt;

    // The service's time of the last read that has missed no block.
    private Timestamp _completeAt;

    /// <summary>The ledgers that may have grown since the last call, which was one period ago.</summary>
    public async Task<IReadOnlySet<LedgerName>> FindGrownAsync(CancellationToken stop)
    {
        if (++_turn < _pausedUntil)
        {
            return ledgers;
        }

        try
        {
            if (_readAt is { } last)
            {
                var list = _turn % TurnsInMinute == 0
                    ? await ReadChangesAsync(last, stop)
                    : await client.ReadHeadsAsync(Before(last, Overlap), stop);
                return Compare(list);
            }

            if ((await client.ReadStatusAsync(stop)).Sleep is not null)
            {
                // This list has only the service's time. The subscriptions read what happened before it.
                _completeAt = (await client.ReadHeadsAsync(Timestamp.Max, stop)).Now;
                _readAt = _completeAt;
                return ledgers;
            }
        }
        catch (Exception e) when (!stop.IsCancellationRequested)
        {
            LogNoHeads(log, _hasFailed ? LogLevel.Debug : LogLevel.Information, e.Message);
            _hasFailed = true;
        }

        _readAt = null;
        _pausedUntil = _turn + TurnsInMinute;
        return ledgers;
    }

    public static Timestamp Before(Timestamp time, TimeSpan span) => new(Math.Max(0, time.Microseconds - (long)span.TotalMicroseconds));

    private async Task<HeadList> ReadChangesAsync(Timestamp last, CancellationToken stop)
    {
        if (_completeAt < Before(last, MaxIncomplete))
        {
            var all = await client.ReadHeadsAsync(null, stop);
            _completeAt = all.Now;
            return all;
        }

        var changes = await client.ReadChangedHeadsAsync(Before(_completeAt, OverlapOfChanges), stop);
        if (changes.Complete == true)
        {
            _completeAt = changes.Now;
        }

        return changes;
    }

    private HashSet<LedgerName> Compare(HeadList list)
    {
        _readAt = list.Now;
        _hasFailed = false;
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

    /// <summary>It is information the first time, and then debug.</summary>
    /// <seealso href="docs/reference/orleans.md#subscriptions"/>
    [LoggerMessage(
        EventId = 2517,
        Message = "Subscriptions keep their ledgers awake while they cannot read the status and the heads: {Problem}")]
    private static partial void LogNoHeads(ILogger log, LogLevel level, string problem);
}
