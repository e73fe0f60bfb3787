using Microsoft.EntityFrameworkCore;

namespace Synod.EntityFrameworkCore;

/// <summary>The queries and updates of the table. They track nothing, so they can run on the application's own context.</summary>
internal sealed class PaymentTable(DbContext db, CancellationToken stop)
{
    /// <summary>The most rows of one statement. SQL Server takes about 2,000 parameters.</summary>
    public const int BatchSize = 500;

    // A filter that the application gives to all its entities, as for tenants, would hide committed payments from the sweeper.
    private IQueryable<PaymentRow> Rows => db.Set<PaymentRow>().IgnoreQueryFilters().AsNoTracking();

    private IQueryable<PaymentRow> Due => Rows.Where(row => row.State == PaymentState.Due);

    private IQueryable<PaymentRow> Done => Rows.Where(row => row.State == PaymentState.Done);

    private IQueryable<PaymentRow> Refused => Rows.Where(row => row.State == PaymentState.Refused || row.State == PaymentState.Reported);

    /// <summary>The rows that have these ids, oldest first.</summary>
    public async Task<List<PaymentRow>> FindAsync(IEnumerable<string> ids)
    {
        var found = new List<PaymentRow>();
        foreach (var batch in BatchesOf(ids))
        {
            found.AddRange(await Rows.Where(row => batch.Contains(row.Id)).ToListAsync(stop));
        }

        return [.. found.OrderBy(row => row.CreatedAt)];
    }

    /// <summary>The commands of a ledger that refer to these transactions, or create them.</summary>
    public async Task<List<PaymentRow>> FindAboutAsync(LedgerName ledger, IEnumerable<string> subjects)
    {
        var name = ledger.Value;
        var found = new List<PaymentRow>();
        foreach (var batch in BatchesOf(subjects))
        {
            found.AddRange(await Rows.Where(row => row.Ledger == name && batch.Contains(row.Subject)).ToListAsync(stop));
        }

        return found.FindAll(row => row.Command is not null);
    }

    /// <summary>The state of the row that has decided an attempt; null if none has.</summary>
    public async Task<PaymentState?> FindStateAsync(TransactionId attempt)
    {
        var id = attempt.Value;
        return (await Rows.SingleOrDefaultAsync(row => row.Attempt == id, stop))?.State;
    }

    public Task<List<LedgerName>> ListLedgersWithDueAsync(long createdBefore) =>
        LedgersOfAsync(Due.Where(row => row.CreatedAt < createdBefore));

    /// <summary>The oldest batch of a ledger's due commands.</summary>
    public Task<List<PaymentRow>> ListDueAsync(LedgerName ledger, long createdBefore)
    {
        var name = ledger.Value;
        return Due.Where(row => row.Ledger == name && row.CreatedAt < createdBefore)
            .OrderBy(row => row.CreatedAt).Take(BatchSize).ToListAsync(stop);
    }

    public Task<List<PaymentRow>> ListRefusedAsync() => Refused.OrderBy(row => row.CreatedAt).ToListAsync(stop);

    public Task<List<PaymentRow>> ListUnreportedAsync() =>
        Rows.Where(row => row.State == PaymentState.Refused).OrderBy(row => row.CreatedAt).Take(BatchSize).ToListAsync(stop);

    public IAsyncEnumerable<PaymentRow> ReadDone(LedgerName ledger)
    {
        var name = ledger.Value;
        return Done.Where(row => row.Ledger == name).AsAsyncEnumerable();
    }

    /// <summary>The ledgers of the newest commands that are done.</summary>
    public Task<List<LedgerName>> ListLatestLedgersAsync(int commands) =>
        LedgersOfAsync(Done.OrderByDescending(row => row.CreatedAt).Take(commands));

    public Task<List<LedgerName>> ListWatchedLedgersAsync(string mark) => LedgersOfAsync(WatchesOf(mark));

    public async Task<Backlog> CountAsync(long overdueBefore) =>
        new(await Refused.CountAsync(stop), await Due.CountAsync(row => row.CreatedAt < overdueBefore, stop));

    /// <summary>Records that the ledger has these commands. That overrides a refusal which another instance has got meanwhile.</summary>
    public async Task MarkDoneAsync(IEnumerable<string> ids)
    {
        foreach (var batch in BatchesOf(ids))
        {
            await ChangeAsync(Rows.Where(row => batch.Contains(row.Id)), PaymentState.Done, metadata: null, refusal: null);
        }
    }

    /// <summary>Returns false if the row's state has changed since it was read.</summary>
    public async Task<bool> MarkRefusedAsync(PaymentRow row, Problem refusal) =>
        await ChangeAsync(AsRead(row), PaymentState.Refused, row.Metadata, PaymentRow.TextOf(refusal)) > 0;

    public Task MarkReportedAsync(PaymentRow row) => ChangeAsync(AsRead(row), PaymentState.Reported, row.Metadata, row.Refusal);

    /// <summary>Dismisses a refused row, unless the callback has repeated it.</summary>
    public Task MarkHandledAsync(PaymentRow row) => ChangeAsync(AsRead(row), PaymentState.Dismissed, metadata: null, refusal: null);

    public Task DismissAsync(PaymentRow row)
    {
        var id = row.Id;
        return ChangeAsync(Rows.Where(one => one.Id == id), PaymentState.Dismissed, metadata: null, refusal: null);
    }

    public Task DeleteWatchesAsync(LedgerName ledger, string mark, long createdBefore)
    {
        var name = ledger.Value;
        return WatchesOf(mark).Where(row => row.Ledger == name && row.CreatedAt < createdBefore).ExecuteDeleteAsync(stop);
    }

    /// <summary>Deletes the old rows that need no more work, in batches, so that no statement holds many locks.</summary>
    public async Task DeleteFinishedAsync(long createdBefore)
    {
        var oldest = Rows
            .Where(row => row.State == PaymentState.Done || row.State == PaymentState.Dismissed
                || row.State == PaymentState.Abandoned || row.State == PaymentState.Watch)
            .Where(row => row.CreatedAt < createdBefore)
            .OrderBy(row => row.CreatedAt).Select(row => row.Id).Take(BatchSize);
        while (await oldest.ToListAsync(stop) is { Count: > 0 } batch)
        {
            await Rows.Where(row => batch.Contains(row.Id)).ExecuteDeleteAsync(stop);
        }
    }

    private static IEnumerable<List<string>> BatchesOf(IEnumerable<string> ids) => ids.Chunk(BatchSize).Select(batch => batch.ToList());

    private IQueryable<PaymentRow> WatchesOf(string mark) => Rows.Where(row => row.State == PaymentState.Watch && row.Subject == mark);

    private IQueryable<PaymentRow> AsRead(PaymentRow read)
    {
        var id = read.Id;
        var state = read.State;
        return Rows.Where(row => row.Id == id && row.State == state);
    }

    private async Task<List<LedgerName>> LedgersOfAsync(IQueryable<PaymentRow> rows)
    {
        var names = await rows.Select(row => row.Ledger).Distinct().ToListAsync(stop);
        return names.ConvertAll(name => LedgerName.Parse(name));
    }

    private Task<int> ChangeAsync(IQueryable<PaymentRow> rows, PaymentState state, string? metadata, string? refusal) =>
        rows.ExecuteUpdateAsync(
            set => set.SetProperty(row => row.State, state)
                .SetProperty(row => row.Metadata, metadata)
                .SetProperty(row => row.Refusal, refusal),
            stop);
}

/// <summary>The committed commands that their ledgers lack.</summary>
/// <param name="Refused">Those that were refused, and are neither repeated nor dismissed.</param>
/// <param name="Overdue">Those that could not be sent for a long time.</param>
internal sealed record Backlog(int Refused, int Overdue);
