using Synod.Engine.Ports;

namespace Synod.Engine.Hosts;

/// <summary>
/// The calls that <see cref="SleepLoop"/> makes to the other silos of a cluster. In a large cluster, the leader of the ledger list is the
/// <i>poller</i>: it reads the stored wake-up times (alarms and timers) for all silos (docs/internals/sleeping.md, "One poller").
/// </summary>
public interface ISleepPeers
{
    /// <summary>
    /// True if one silo reads the ledgers' wake-up times for all silos. That needs a large cluster in which every silo's version supports
    /// it.
    /// </summary>
    bool HavePoller { get; }

    /// <summary>
    /// Returns a random pause. A silo waits that long after the poller (the silo that reads the ledgers' wake-up times for all) has failed
    /// to respond, so that the silos do not all read those times at the same moment.
    /// </summary>
    TimeSpan DrawPause();

    /// <summary>
    /// Calls <see cref="LedgerService.ShareAlarmsAsync"/> on the poller, the silo that reads the ledgers' wake-up times for the whole
    /// cluster. Returns null if the poller declines, or does not respond.
    /// </summary>
    /// <remarks>Unless this silo is itself the poller, the response may lack ledgers that this silo neither leads nor follows.</remarks>
    Task<AlarmShare?> AskShareAsync(CancellationToken stop);

    /// <summary>Names the silo that is to lead a ledger, for an operator.</summary>
    string NameLeaderOf(LedgerName ledger);

    /// <summary>
    /// Asks the silo that is to lead a sleeping ledger to wake it for its timed work, by calling
    /// <see cref="LedgerService.ServeTimerAsync"/>.
    /// </summary>
    Task<string?> ServeAsync(TimeKey timer, CancellationToken stop);
}

/// <summary>
/// The response of the poller, the silo that reads the stored wake-up times (alarms and timers) for the whole cluster. It has the alarms
/// for the silo that asked. By sending it, the poller also promises to watch that silo's timers, and have their ledgers woken.
/// </summary>
/// <param name="Due">The earliest alarm of each ledger that has one due soon, from a read that began after the request.</param>
/// <param name="Overdue">How many ledgers of the service were late for timed work at the poller's last poll.</param>
public sealed record AlarmShare(IReadOnlyList<TimeKey> Due, int Overdue);
