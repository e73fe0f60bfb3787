using System.Diagnostics.CodeAnalysis;

namespace Synod.Gateway;

/// <summary>
/// Limits the reads that may keep a processor busy, so that payments find a free one. Callers take turns: each has one request in the
/// common queue, and its others wait behind that one.
/// </summary>
[SuppressMessage("Reliability", "CA1001", Justification = "It lives as long as the process, and no wait handle of the semaphore is used.")]
internal sealed class ScanTurns(int turns)
{
    /// <summary>The most waiting scans of a caller. Each holds one of the places of reads, which other callers need too.</summary>
    public const int MaxWaiting = 512;

    private readonly SemaphoreSlim _free = new(turns);
    private readonly Lock _lock = new();

    // The callers with waiting scans. Guarded by _lock.
    private readonly Dictionary<string, (SemaphoreSlim Front, int Count)> _lines = [];

    /// <summary>True for searches, journals, statements and sums of the past.</summary>
    public static bool AreFor(object query) => query switch
    {
        ListAccounts { Match: not null } or ListAccounts { LimitUsedPercent: not null } => true,
        ListAccounts { Filter: var filter } => filter is not { Search: "", Text: "", Metadata.IsEmpty: true, Asset: null },
        SumAccounts { Filter: var filter } => (filter.At ?? filter.EffectiveBefore ?? filter.EffectiveFrom) is not null,
        ProveStatement or ProveBalance { From: not null } => true,
        _ => query is ListTransactions or ReadJournal or ReadStatement or ReadBalanceHistory,
    };

    /// <summary>Waits for a turn, which must be released.</summary>
    /// <exception cref="ProblemException">The caller has too many waiting.</exception>
    public async Task TakeAsync(string caller, CancellationToken aborted)
    {
        var front = Join(caller);
        try
        {
            await front.WaitAsync(aborted);
            try
            {
                await _free.WaitAsync(aborted);
            }
            finally
            {
                front.Release();
            }
        }
        finally
        {
            Leave(caller);
        }
    }

    public void Release() => _free.Release();

    private SemaphoreSlim Join(string caller)
    {
        lock (_lock)
        {
            var (front, count) = _lines.TryGetValue(caller, out var line) ? line : (new SemaphoreSlim(1), 0);
            _lines[caller] = count < MaxWaiting ? (front, count + 1) : throw new ProblemException(new Problem(
                ProblemType.Overloaded, $"At most {MaxWaiting} searches and reports of one caller may wait. Send fewer at a time."));
            return front;
        }
    }

    private void Leave(string caller)
    {
        lock (_lock)
        {
            if (_lines.Remove(caller, out var line) && line.Count > 1)
            {
                _lines.Add(caller, line with { Count = line.Count - 1 });
            }
        }
    }
}
