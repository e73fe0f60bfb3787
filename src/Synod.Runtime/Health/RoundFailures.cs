using Microsoft.Extensions.Logging;

namespace Synod.Runtime;

/// <summary>The background work that has failed in its last round, by keys of the caller's choice. Any thread may use it.</summary>
/// <remarks>
/// A failure is logged when it begins: an outage as a warning, and any other exception as critical, with its stack. That fails a
/// simulation, even if the next round succeeds.
/// </remarks>
internal sealed class RoundFailures(ILogger log)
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
    /// <param name="cause">The exception, if there was one.</param>
    public void Report(object key, Trouble trouble, Exception? cause = null)
    {
        var isBug = cause is not null && !IsOutage(cause);
        lock (_lock)
        {
            var isKnown = _failing.TryGetValue(key, out var known);
            _failing[key] = (trouble, isBug || known.HadBug);
            if (isBug && !known.HadBug)
            {
                log.LogCritical(cause, "{Trouble}", trouble.Text);
            }
            else if (!isKnown)
            {
                log.LogWarning("{Trouble}", trouble.Text);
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
}
