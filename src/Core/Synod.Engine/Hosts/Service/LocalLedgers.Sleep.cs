using Microsoft.Extensions.Logging;
using Synod.Engine.Ports;
using Synod.Engine.Shards;

namespace Synod.Engine.Hosts;

/// <content>Ledgers that sleep. Such a ledger is not open, and the next call opens it as it would open a new one.</content>
public sealed partial class LocalLedgers
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1);

    /// <summary>
    /// True if idle ledgers may sleep. A starting process then opens only the list of ledgers and the ledgers that were awake.
    /// </summary>
    public bool LetsLedgersSleep => Alarms is not null;

    /// <inheritdoc/>
    protected override AlarmWatch? Alarms => _parts.Alarms;

    /// <inheritdoc/>
    protected override LedgerCensus Census => _ledgerList.Census;

    /// <inheritdoc/>
    protected override Shard? FindLed(ShardKey shard) =>
        _ledgers.GetValueOrDefault(shard.Ledger)?.Shards[shard.Number] is { IsInTransition: false } led ? led : null;

    /// <summary>
    /// Creates the <see cref="SleepLoop"/>, and reads the alarms (stored rows that say which ledgers must be woken). It retries until
    /// the alarms can be read.
    /// </summary>
    /// <returns>The keeper, which does not run yet; null if this process was started without the option for sleep.</returns>
    private async Task<SleepLoop?> PrepareSleepAsync(CancellationToken cancellationToken)
    {
        var log = _parts.Logs.CreateLogger<Shard>();
        if (CreateSleepKeeper(ulong.MaxValue, log) is not { } keeper)
        {
            return null;
        }

        Alarms!.IsStoreNew = Census.Count == 0;
        while (true)
        {
            try
            {
                await Alarms.PollAsync(cancellationToken);
                if (Alarms.IsStoreNew)
                {
                    await keeper.KeepChangesAsync(cancellationToken);
                }

                Alarms.PollWithin(TimeSpan.Zero);
                return keeper;
            }
            catch (Exception e) when (e is NoQuorumException or StoreException)
            {
                // Wait and retry. The alternative, opening all ledgers, could need more memory than the process has.
                LogAlarmsUnreadable(log, e.Message);
                await Task.Delay(RetryPause, _ports.Time, cancellationToken);
            }
        }
    }

    // Returns why no ledger accepts writes; null if one does. If ledgers sleep, a healthy ledger list is enough, because a sleeping ledger
    // may accept writes even when no awake ledger does.
    private UnavailableException? FindWhyNoWrites() =>
        LetsLedgersSleep && _ledgerList.Status.Unavailable is null ? null : LedShard.WhyNoWrites(Shards.Select(shard => shard.Status));

    private WakingShard WakeOnCall(Shard shard) => new(
        shard,
        async cancellationToken =>
        {
            await FindAsync(shard.Key.Ledger, cancellationToken);
            return _ledgers.GetValueOrDefault(shard.Key.Ledger)?.Shards[0] ?? shard;
        },
        _options.SubmitTimeout, _ports.Time);

    /// <summary>
    /// Waits for a shard's loop to end, because the shard fell asleep or another process took it over, and then removes the ledger from the
    /// open ones. A takeover does not prove that this process was replaced: an older process may have woken the ledger just before it was
    /// itself deposed. So the next call checks whether this process still leads the ledger list.
    /// </summary>
    private async Task ForgetAfterAsync(Task loop, Shard shard)
    {
        await loop;
        if (shard.IsDeposed)
        {
            shard.Sleep!.Close();
            Alarms!.PollWithin(RetryPause);
        }

        Forget(shard);
    }

    private void Forget(Shard shard)
    {
        if (shard.Sleep!.IsClosed && _ledgers.GetValueOrDefault(shard.Key.Ledger) is { } open && open.Shards[0] == shard)
        {
            // Several callers may be here at once, and the ledger may be reopened meanwhile. Remove only this shard's checkpoint keeper,
            // and not that of the reopened shard.
            var keeper = _keepers.GetValueOrDefault(shard.Key);
            if (_ledgers.TryRemove(KeyValuePair.Create(shard.Key.Ledger, open)))
            {
                _keepers.TryRemove(KeyValuePair.Create(shard.Key, keeper!));
                using var end = open.End;
                end.Cancel();
            }
        }
    }

    /// <seealso href="docs/operate/runbooks.md#a-start-waits"/>
    [LoggerMessage(EventId = 2610, Level = LogLevel.Warning, Message = "The alarms cannot be read, so the start waits: {Reason}")]
    private static partial void LogAlarmsUnreadable(ILogger log, string reason);
}
