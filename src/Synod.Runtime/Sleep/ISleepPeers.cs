namespace Synod.Runtime;

/// <summary>
/// The other silos of a cluster. Among many, the directory's leader is the <i>poller</i>: it reads the alarms and timers for all
/// (docs/internals/sleeping.md, "One poller").
/// </summary>
public interface ISleepPeers
{
    /// <summary>True while the silos are many, and all of them have the calls below.</summary>
    bool HavePoller { get; }

    /// <summary>A random pause after an unanswered request, so that the silos do not read all alarms at the same moment.</summary>
    TimeSpan DrawPause();

    /// <summary>Asks the poller's <see cref="LedgerService.ShareAlarmsAsync"/>; null if it declines, or does not answer.</summary>
    /// <remarks>The answer may lack ledgers that this silo does not hold, unless this silo is the poller.</remarks>
    Task<AlarmShare?> AskShareAsync(CancellationToken stop);

    /// <summary>Names the silo that is to lead a ledger, for an operator.</summary>
    string NameLeaderOf(LedgerName ledger);

    /// <summary>Calls <see cref="LedgerService.ServeTimerAsync"/> on the silo that is to lead the timer's ledger.</summary>
    Task<string?> ServeAsync(TimeKey timer, CancellationToken stop);
}

/// <summary>The poller's answer. It also promises that the poller serves the caller's timers.</summary>
/// <param name="Due">The earliest alarm of each ledger that has one due soon, from a read that began after the request.</param>
/// <param name="Overdue">How many ledgers of the service were late for timed work at the poller's last poll.</param>
public sealed record AlarmShare(IReadOnlyList<TimeKey> Due, int Overdue);
