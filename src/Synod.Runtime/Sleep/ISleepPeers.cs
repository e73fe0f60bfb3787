namespace Synod.Runtime;

/// <summary>
/// The calls that <see cref="SleepKeeper"/> makes to the other silos of a cluster. In a large cluster, the leader of the ledger directory
/// is the <i>poller</i>: it reads the alarms and timers for all silos (docs/internals/sleeping.md, "One poller").
/// </summary>
public interface ISleepPeers
{
    /// <summary>True if the cluster is large enough to use a single poller, and every silo's version supports that.</summary>
    bool HavePoller { get; }

    /// <summary>
    /// Returns a random pause to wait after the poller has failed to respond, so that the silos do not all read the alarms at the same
    /// moment.
    /// </summary>
    TimeSpan DrawPause();

    /// <summary>
    /// Calls <see cref="LedgerService.ShareAlarmsAsync"/> on the poller. Returns null if the poller declines, or does not respond.
    /// </summary>
    /// <remarks>Unless this silo is itself the poller, the response may lack ledgers that this silo neither leads nor follows.</remarks>
    Task<AlarmShare?> AskShareAsync(CancellationToken stop);

    /// <summary>Names the silo that is to lead a ledger, for an operator.</summary>
    string NameLeaderOf(LedgerName ledger);

    /// <summary>Calls <see cref="LedgerService.ServeTimerAsync"/> on the silo that is to lead the timer's ledger.</summary>
    Task<string?> ServeAsync(TimeKey timer, CancellationToken stop);
}

/// <summary>
/// The alarms that the poller has read on behalf of a silo. By sending them, the poller also promises to serve that silo's timers.
/// </summary>
/// <param name="Due">The earliest alarm of each ledger that has one due soon, from a read that began after the request.</param>
/// <param name="Overdue">How many ledgers of the service were late for timed work at the poller's last poll.</param>
public sealed record AlarmShare(IReadOnlyList<TimeKey> Due, int Overdue);
