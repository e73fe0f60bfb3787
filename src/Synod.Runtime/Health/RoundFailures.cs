using Microsoft.Extensions.Logging;

namespace Synod.Runtime;

/// <summary>The background work that has failed in its last round, by keys of the caller's choice. Any thread may use it.</summary>
/// <remarks>
/// A failure is logged when it begins: an outage as a warning, and any other exception as critical, with its stack. That fails a
/// simulation, even if the next round succeeds.
/// </remarks>
/// <param name="shard">The shard that all of the work is for, which the log names; null if there is none.</param>
internal sealed partial class RoundFailures(ILogger log, ShardKey? shard = null)
{
    private readonly Lock _lock = new();

    // Guarded by _lock.
    private readonly Dictionary<object, (Trouble Trouble, bool HadBug)> _failing = [];

    /// <summary>The failures, sorted by their texts.</summary>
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

    /// <summary>True for a failure that a correct program can meet: a store or a process is away, slow, closed, or refuses.</summary>
    /// <remarks>So is a full heap, which the application's own memory may cause.</remarks>
    public static bool IsOutage(Exception failure) => MemoryShortage.HasCaused(failure) || failure
        is StoreException or NoQuorumException or SourceException or IOException or UnauthorizedAccessException
        or UnavailableException or OutcomeUnknownException or TimeoutException or OperationCanceledException or ObjectDisposedException
        or UpgradeIncompleteException or AcceptorChangeException or MachineRefusedException or RefusedException or LedgerNotFoundException;

    /// <summary>Keeps a failure until <see cref="Clear"/>. The first bug is logged even during an outage.</summary>
    /// <param name="key">Identifies the work. If it is the name of a ledger, the log has that as a property.</param>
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

    /// <summary>Notes that a round has succeeded.</summary>
    public void Clear(object key)
    {
        lock (_lock)
        {
            _failing.Remove(key);
        }
    }

    /// <summary>True if the last round has failed.</summary>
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
