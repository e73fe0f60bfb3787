using System.Collections.Concurrent;
using System.Transactions;
using Microsoft.Extensions.Logging;

namespace Synod.EntityFrameworkCore;

/// <summary>
/// Finds the reservations of saves that never committed. Before a process reserves in a ledger, it commits a watch, a row that names the
/// ledger. Only watched ledgers are searched, so idle ones can sleep.
/// </summary>
internal sealed partial class LedgerWatch(PaymentRuntime runtime)
{
    // A new process watches the ledgers of so many of the latest commands. Its predecessor may have died before it could write a watch.
    private const int LatestCommands = 100;

    private readonly ConcurrentDictionary<LedgerName, long> _writtenAt = new();
    private readonly ConcurrentDictionary<LedgerName, bool> _unwritten = new();
    private readonly ConcurrentDictionary<LedgerName, long> _searchedAt = new();
    private volatile bool _hasStarted;

    /// <summary>Watches a ledger in which a save is about to reserve. If the watch cannot be written now, the sweeper writes it.</summary>
    public async Task BeginAsync(LedgerName ledger, bool canWrite, CancellationToken stop)
    {
        if (_writtenAt.TryGetValue(ledger, out var time) && time > runtime.Ago(Timing.WatchRenewal))
        {
            return;
        }

        _unwritten[ledger] = true;
        if (!canWrite)
        {
            return;
        }

        try
        {
            using var outside = new TransactionScope(TransactionScopeOption.Suppress, TransactionScopeAsyncFlowOption.Enabled);
            await using var session = runtime.Open(stop);
            await WriteAsync(session, ledger);
        }
        catch (Exception e) when (!stop.IsCancellationRequested)
        {
            runtime.NoteDeferred(e);
        }
    }

    /// <summary>Has the sweeper search a ledger for old reservations too.</summary>
    public void SearchAgain(LedgerName ledger)
    {
        _searchedAt.TryRemove(ledger, out _);
        _unwritten[ledger] = true;
    }

    /// <summary>Writes the watches that are only in memory.</summary>
    public async Task CatchUpAsync(PaymentSession session)
    {
        if (!_hasStarted)
        {
            foreach (var ledger in await session.Table.ListLatestLedgersAsync(LatestCommands))
            {
                _unwritten[ledger] = true;
            }

            _hasStarted = true;
        }

        foreach (var ledger in _unwritten.Keys)
        {
            await WriteAsync(session, ledger);
        }
    }

    /// <summary>Lists the ledgers that any instance watches, and forgets the others.</summary>
    public async Task<List<LedgerName>> ListAsync(PaymentSession session)
    {
        var watched = await session.Table.ListWatchedLedgersAsync(session.Mark);
        foreach (var ledger in _writtenAt.Keys.Union(_searchedAt.Keys).Except(watched))
        {
            _writtenAt.TryRemove(ledger, out _);
            _searchedAt.TryRemove(ledger, out _);
        }

        return watched;
    }

    /// <summary>Releases this database's old reservations in a ledger that no save has committed, and ends the expired watches.</summary>
    public async Task SearchAsync(PaymentSession session, LedgerName ledger, CancellationToken stop)
    {
        var started = runtime.Now;
        var expired = runtime.Ago(Timing.WatchLife);
        foreach (var attempt in await ListOldAttemptsAsync(session, ledger, stop))
        {
            if (await session.ReleaseAsync(ledger, attempt))
            {
                LogReleased(runtime.Log, attempt, ledger);
            }
        }

        _searchedAt[ledger] = started;
        await session.Table.DeleteWatchesAsync(ledger, session.Mark, expired);
    }

    [LoggerMessage(
        EventId = 2953, Level = LogLevel.Information, Message = "No save has committed '{Attempt}' in '{Ledger}', so it is released.")]
    private static partial void LogReleased(ILogger log, TransactionId attempt, LedgerName ledger);

    // The list is newest first, and is read only back to the previous search: the application may have many pending transactions.
    private async Task<List<TransactionId>> ListOldAttemptsAsync(PaymentSession session, LedgerName ledger, CancellationToken stop)
    {
        var earliest = _searchedAt.TryGetValue(ledger, out var previous)
            ? previous - (long)Timing.WatchLife.TotalMicroseconds
            : runtime.Ago(Timing.ReservationTimeout);
        var latest = runtime.Ago(Timing.Grace);
        try
        {
            var query = new TransactionQuery { Status = Client.TransactionStatus.Pending };
            return await session.Client.ListTransactionsAsync(ledger, query, cancellationToken: stop)
                .TakeWhile(pending => pending.Timestamp.Microseconds >= earliest)
                .Where(pending => pending.Timestamp.Microseconds <= latest && PaymentIds.IsAttemptOf(session.Mark, pending.Id))
                .Select(pending => pending.Id)
                .ToListAsync(stop);
        }
        catch (SynodProblemException e) when (PaymentRules.IsLedgerGone(e.Problem))
        {
            return [];
        }
    }

    private async Task WriteAsync(PaymentSession session, LedgerName ledger)
    {
        var now = runtime.Now;
        await session.InsertAsync(PaymentRow.OfWatch(ledger, session.Mark, now));
        _writtenAt[ledger] = now;
        _unwritten.TryRemove(ledger, out _);
    }
}
