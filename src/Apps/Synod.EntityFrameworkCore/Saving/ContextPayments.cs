using System.Data.Common;
using System.Transactions;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace Synod.EntityFrameworkCore;

/// <summary>Takes the payments of one context through its saves and transactions. Like the context, it is for one thread.</summary>
internal sealed class ContextPayments(DbContext db, PaymentRuntime runtime, LedgerWatch watch)
{
    // The change tracker says which of these still count, so clearing it or returning the context to its pool withdraws them.
    private readonly Dictionary<string, PaymentRow> _added = [];

    private UnitOfWork? _work;

    private bool HasAmbientTransaction => Transaction.Current is not null || db.Database.GetEnlistedTransaction() is not null;

    private bool IsInTransaction => db.Database.CurrentTransaction is not null || HasAmbientTransaction;

    public EntityEntry Add(LedgerName ledger, Command command, bool isReserved)
    {
        var row = PaymentRow.OfCommand(ledger, command, isReserved, runtime.NextTime());
        if (_added.TryGetValue(row.Id, out var earlier) && !ForgetUnlessUnsaved(earlier))
        {
            // An execution strategy runs the application's code again on the same context.
            return earlier.Command == row.Command && earlier.Metadata == row.Metadata
                ? db.Entry(earlier)
                : throw new InvalidOperationException(
                    $"This context has an unsaved command '{row.Effect.Id}' with other content. Use another id, or first detach the "
                    + "entry that was returned for that command.");
        }

        _added.Add(row.Id, row);
        return db.Add(row);
    }

    public List<PaymentRow> ListUnsaved()
    {
        var rows = _added.Values.OrderBy(row => row.CreatedAt).ToList();
        rows.RemoveAll(ForgetUnlessUnsaved);
        return rows;
    }

    /// <summary>Reserves the unsaved payments. If this throws, EF Core has saved nothing.</summary>
    public async Task BeginSaveAsync(CancellationToken stop)
    {
        var rows = ListUnsaved();
        if (rows.Count == 0)
        {
            return;
        }

        if (db.Database.AutoTransactionBehavior == AutoTransactionBehavior.Never && !IsInTransaction)
        {
            throw new InvalidOperationException("With AutoTransactionBehavior.Never, begin a transaction before you save a payment.");
        }

        var mark = await runtime.ReadMarkAsync(db);
        var work = BeginWork();
        try
        {
            foreach (var row in rows.Where(row => row.IsReserved))
            {
                await ReserveAsync(row, mark, work, stop);
            }

            var predecessors = await FindPredecessorsAsync(rows, stop);
            PaymentRules.OrderAfter(predecessors, rows);
            work.RowIds.UnionWith(predecessors.Concat(rows).Select(row => row.Id));
        }
        catch (Exception e)
        {
            await FailSaveAsync(e);
            throw;
        }
    }

    /// <summary>Finishes the work of a save that had its own transaction, whatever its outcome.</summary>
    public Task EndSaveAsync() => _work is { Transaction: null } && !IsInTransaction ? FinishAsync(committed: null) : Task.CompletedTask;

    /// <summary>Ends a failed save, and throws a clearer exception if there is one.</summary>
    public async Task FailSaveAsync(Exception failure)
    {
        var clearer = failure is (DbUpdateException or SynodProblemException) ? await ExplainAsync(failure) : null;
        await EndSaveAsync();
        if (clearer is not null)
        {
            throw clearer;
        }
    }

    /// <summary>EF Core reports no failed save after a concurrency conflict, so the work then ends with the connection.</summary>
    public void NoteConflict() => _work?.HasConflict = true;

    /// <summary>
    /// Reads which rows the application's transaction still has, since a rollback to a savepoint may have removed some. On PostgreSQL the
    /// read also fails if the transaction is aborted, whose commit would be a rollback.
    /// </summary>
    public async Task BeginCommitAsync(Guid id, DbTransaction transaction, CancellationToken stop)
    {
        // A dirty read could return the row of another transaction.
        if (_work is { } work && work.Transaction == id && transaction.IsolationLevel != System.Data.IsolationLevel.ReadUncommitted)
        {
            work.RowsAtCommit = await new PaymentTable(db, stop).FindAsync(work.RowIds);
        }
    }

    /// <summary>
    /// The context still has its connection here. So a commit uses the rows that it has read, since requests that each wait for a second
    /// connection could exhaust the pool.
    /// </summary>
    public Task EndTransactionAsync(Guid id, bool isCommitted) =>
        _work is { } work && work.Transaction == id ? FinishAsync(isCommitted ? work.RowsAtCommit : null) : Task.CompletedTask;

    /// <summary>The connection has closed. EF Core has no other event for a transaction that is disposed of.</summary>
    public Task CloseAsync() =>
        _work is { Transaction: not null } or { HasConflict: true } ? FinishAsync(committed: null) : Task.CompletedTask;

    /// <summary>A synchronous call has closed the connection. It cannot wait for the ledger, so the sweeper finishes the work.</summary>
    public void Close()
    {
        if (_work is { Transaction: not null })
        {
            _work = null;
        }
    }

    private bool ForgetUnlessUnsaved(PaymentRow row)
    {
        var entry = db.Entry(row);
        if (entry.State == EntityState.Added)
        {
            return false;
        }

        entry.State = EntityState.Detached;
        _added.Remove(row.Id);
        return true;
    }

    // Earlier work whose end was not seen is dropped. So is the work of an ambient transaction, whose end EF Core does not report.
    private UnitOfWork BeginWork()
    {
        var transaction = db.Database.CurrentTransaction?.TransactionId;
        var work = transaction is not null && _work is { } open && open.Transaction == transaction ? open : new UnitOfWork(transaction);
        _work = HasAmbientTransaction ? null : work;
        return work;
    }

    private async Task ReserveAsync(PaymentRow row, string mark, UnitOfWork work, CancellationToken stop)
    {
        await using var session = runtime.Open(stop);
        var ledger = row.LedgerName;
        var sender = session.SenderTo(ledger);
        var payment = (SubmitTransaction)row.ToCommand();
        if (await sender.FindAsync(payment.Id) is { } earlier)
        {
            // This retry moves no money, and is refused if the content differs. The primary key then decides whether the payment was saved
            // before, unless its row may have been deleted.
            await session.Client.SubmitAsync(ledger, payment, stop);
            var isRetained = earlier.Timestamp.Microseconds >= runtime.Ago(runtime.Options.Retention);
            row.Attempt = isRetained ? row.Id : throw new PaymentAlreadySavedException(ledger, payment.Id);
            return;
        }

        // SQLite has one writer at a time, so a second connection would wait for this context's transaction.
        await watch.BeginAsync(ledger, canWrite: !(IsInTransaction && DatabaseMark.IsSqlite(db)), stop);
        var attempt = await sender.ReserveAsync(row, mark);
        row.Attempt = attempt.Value;
        work.Attempts.Add((ledger, attempt));
    }

    // A void must not overtake a capture of the same reservation that an outage has held back.
    private async Task<List<PaymentRow>> FindPredecessorsAsync(List<PaymentRow> rows, CancellationToken stop)
    {
        var table = new PaymentTable(db, stop);
        var due = new List<PaymentRow>();
        foreach (var ofLedger in rows.Where(row => row.RefersToAnother).GroupBy(row => row.LedgerName))
        {
            // The row that creates a capture or a replacement has another subject, so only its key finds it.
            var subjects = ofLedger.Select(row => row.Subject).ToList();
            var related = await table.FindAboutAsync(ofLedger.Key, subjects);
            var creators = await table.FindAsync(subjects.Select(id => PaymentIds.OfRow(ofLedger.Key, TransactionId.Parse(id))));
            due.AddRange(related.Concat(creators).Where(row => row.State == PaymentState.Due));
        }

        return due;
    }

    private async Task<Exception?> ExplainAsync(Exception failure)
    {
        try
        {
            // The row of an abandoned attempt has that attempt as its id.
            var unsaved = ListUnsaved();
            var ids = unsaved.Select(row => row.Id).Union(unsaved.Select(row => row.Attempt).OfType<string>());
            var stored = await new PaymentTable(db, CancellationToken.None).FindAsync(ids);
            return PaymentRules.Explain(failure, unsaved, stored, IsInTransaction);
        }
        catch (Exception)
        {
            // The database has failed, which the first exception says.
            return null;
        }
    }

    private Task FinishAsync(List<PaymentRow>? committed)
    {
        var work = _work!;
        _work = null;
        return work.FinishAsync(runtime, committed);
    }
}
