using Microsoft.Extensions.Logging;

namespace Synod.Engine.Ports;

/// <summary>
/// Tracks which background tasks failed in their latest run, for the status and the log. The caller chooses a key for each task. Any thread
/// may use it.
/// </summary>
/// <remarks>
/// Only the first of consecutive failures is logged: an outage (such as an unreachable store) as a warning, and any other exception as
/// critical, with its stack trace. A critical log entry fails a simulation test, even if the task's next run succeeds.
/// </remarks>
/// <param name="shard">The shard that all these tasks work for, to be named in the log; null if they belong to no single shard.</param>
internal sealed partial class BackgroundFailures(ILogger log, ShardKey? shard = null)
{
    private readonly Lock _lock = new();

    // Guarded by _lock.
    private readonly Dictionary<object, (Trouble Trouble, bool HadBug)> _failing = [];

    /// <summary>A health warning for each background task that is failing now, sorted by text.</summary>
    public Trouble[] Troubles
    {
        get
        {
            lock (_lock)
            {
                return [.. _failing.Values.Select(one => one.Trouble).OrderBy(trouble => trouble.Text, StringComparer.Ordinal)];
            }
        }
    }

    /// <summary>
    /// True for a failure that is not a bug: a store or another process is unreachable, slow or closed, or refuses a request.
    /// </summary>
    /// <remarks>Running out of memory counts as an outage too, since the host application may have filled the heap.</remarks>
    public static bool IsOutage(Exception failure) => MemoryShortage.HasCaused(failure) || failure
        is StoreException or NoQuorumException or SourceException or IOException or UnauthorizedAccessException
        or UnavailableException or OutcomeUnknownException or TimeoutException or OperationCanceledException or ObjectDisposedException
        or UpgradeIncompleteException or AcceptorChangeException or NodeRefusedException or RefusedException or LedgerNotFoundException;

    /// <summary>
    /// Records a task's failure until <see cref="Clear"/> is called. The first unexpected exception is logged even if the task was already
    /// failing because of an outage.
    /// </summary>
    /// <param name="key">Identifies the task. If it is a <see cref="LedgerName"/>, the log entry gets it as a property.</param>
    /// <param name="cause">The exception, if there was one.</param>
    public void Report(object key, Trouble trouble, Exception? cause = null)
    {
        var isBug = cause is not null && !IsOutage(cause);
        var ledger = key as LedgerName?;
        lock (_lock)
        {
            var isKnown = _failing.TryGetValue(key, out var known);
            _failing[key] = (trouble, isBug || known.HadBug);
            if (isBug && !known.HadBug)
            {
                LogBug(log, cause, trouble.Text, trouble.Work, ledger, shard);
            }
            else if (!isKnown)
            {
                LogFailure(log, trouble.Text, trouble.Work, ledger, shard);
            }
        }
    }

    /// <summary>Records that the task's latest run has succeeded.</summary>
    public void Clear(object key)
    {
        lock (_lock)
        {
            _failing.Remove(key);
        }
    }

    /// <summary>True if the task's latest run has failed.</summary>
    public bool Has(object key)
    {
        lock (_lock)
        {
            return _failing.ContainsKey(key);
        }
    }

    /// <summary>A background task has begun to fail, and retries.</summary>
    /// <seealso href="docs/operate/runbooks.md#a-background-task-fails"/>
    [LoggerMessage(EventId = 2600, Level = LogLevel.Warning, Message = "{Trouble}")]
    private static partial void LogFailure(ILogger log, string trouble, BackgroundWork Work, LedgerName? Ledger, ShardKey? Shard);

    /// <summary>A background task has met an unexpected error, and retries.</summary>
    /// <seealso href="docs/operate/runbooks.md#an-unexpected-error-is-logged"/>
    [LoggerMessage(EventId = 2601, Level = LogLevel.Critical, Message = "{Trouble}")]
    private static partial void LogBug(
        ILogger log, Exception? cause, string trouble, BackgroundWork Work, LedgerName? Ledger, ShardKey? Shard);
}
