namespace Synod.EntityFrameworkCore;

/// <summary>
/// The payments of one database transaction. It only lets a process act sooner than the sweeper would: the table decides, so losing this
/// object is safe.
/// </summary>
/// <param name="transaction">The id of the application's own transaction; null if the save makes one itself.</param>
internal sealed class UnitOfWork(Guid? transaction)
{
    public Guid? Transaction => transaction;

    /// <summary>The rows that its saves have tried to insert, and the due commands that must go before them.</summary>
    public HashSet<string> RowIds { get; } = [];

    /// <summary>The reservations that it has made.</summary>
    public HashSet<(LedgerName Ledger, TransactionId Id)> Attempts { get; } = [];

    /// <summary>Those of its rows that the transaction had when its commit began; null before that.</summary>
    public List<PaymentRow>? RowsAtCommit { get; set; }

    /// <summary>True if a save has had a concurrency conflict.</summary>
    public bool HasConflict { get; set; }

    /// <summary>
    /// Sends the committed commands, and releases the other reservations. It never throws, because the application would take that for a
    /// failed commit.
    /// </summary>
    /// <param name="committed">The rows that are known to be committed; null to read them.</param>
    public async Task FinishAsync(PaymentRuntime runtime, List<PaymentRow>? committed)
    {
        try
        {
            await using var session = runtime.Open(CancellationToken.None);
            var rows = committed ?? await session.Table.FindAsync(RowIds);
            var needed = rows.Select(row => row.Reservation).ToHashSet();
            foreach (var (ledger, attempt) in Attempts.Where(one => !needed.Contains(one.Id)))
            {
                await session.ReleaseAsync(ledger, attempt);
            }

            foreach (var row in rows.Where(row => row.State == PaymentState.Due))
            {
                // Only the sweeper takes a refusal as final, because it has sent all earlier commands of the ledger.
                if (await session.SenderTo(row.LedgerName).SendAsync(row) is not null)
                {
                    return;
                }

                runtime.Delivered.Enqueue(row.Id);
            }
        }
        catch (Exception e)
        {
            runtime.NoteDeferred(e);
        }
    }
}
