namespace Synod.Import;

/// <summary>
/// The transactions that the same file brought by another mapping. They may have other accounts, signs or fees, so that neither their ids
/// nor the account's postings reveal them.
/// </summary>
internal sealed class EarlierReading(MappedFile file, ILedgerLines ledger, Overlap overlap)
{
    private Dictionary<(DateOnly, Amount), Queue<TransactionId>>? _strangers;

    /// <summary>Claims such a transaction with a new line's day and amount; null for none. Call it before a new line is sent.</summary>
    public async ValueTask<TransactionId?> ClaimAsync(MappedRow row)
    {
        var line = row.Transaction!;
        return (_strangers ??= await ReadAsync()).Count > 0
            && _strangers.TryGetValue((file.Calendar.DayOf(line.EffectiveAt!.Value), line.Transfers[0].Amount), out var alike)
            && alike.TryDequeue(out var id) ? id : null;
    }

    private async Task<Dictionary<(DateOnly, Amount), Queue<TransactionId>>> ReadAsync()
    {
        var strangers = new Dictionary<(DateOnly, Amount), Queue<TransactionId>>();
        await foreach (var known in ledger.FindMarkedAsync(ImportedLine.FileKey, file.Id))
        {
            if (known is { IsUndone: false, EffectiveAt: { } date, Transfers: [var first, ..] } && !Has(await overlap.IdsAsync(), known.Id))
            {
                var key = (LedgerDays.FromIso(known.Metadata.ValueOf(ImportedLine.DayKey)) ?? file.Calendar.DayOf(date), first.Amount);
                strangers.TryAdd(key, []);
                strangers[key].Enqueue(known.Id);
            }
        }

        return strangers;
    }

    // After an undo, a line goes in as ID/2.
    private static bool Has(LineIds ids, TransactionId id) => ids.Has(id)
        || (id.Value.LastIndexOf('/') is > 0 and var end && TransactionId.TryParse(id.Value[..end], out var first) && ids.Has(first));
}
