using Microsoft.Extensions.Logging;

namespace Synod.Runtime;

/// <summary>
/// Warns that this host does not know a ledger's time zone. Without the warning, the problem would first show at midnight, when the
/// ledger's debit limits cannot begin a new day.
/// </summary>
internal static partial class MissingTimeZone
{
    /// <summary>Logs the warning, and returns it for the status.</summary>
    public static Trouble Report(LedgerName ledger, string timeZone, ILogger log)
    {
        var warning = $"The host does not know the time zone {timeZone} of the ledger '{ledger}'. It cannot read that ledger's dates, "
            + $"or begin a new day for its debit limits. {LedgerCalendars.MissingZoneAdvice}";
        LogMissing(log, warning, ledger, timeZone);
        return new Trouble(BackgroundWork.TimeZones, warning) { Cause = timeZone };
    }

    /// <summary>The host lacks a ledger's time zone.</summary>
    /// <seealso href="docs/reference/api/ledgers.md#time-zones"/>
    [LoggerMessage(EventId = 2222, Level = LogLevel.Warning, Message = "{Warning}")]
    private static partial void LogMissing(ILogger log, string warning, LedgerName Ledger, string TimeZone);
}
