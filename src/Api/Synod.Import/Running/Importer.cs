namespace Synod.Import;

/// <summary>
/// Imports a file into a ledger in the file's order, with one batch in memory and one in flight. A second batch in flight could overtake
/// the first, and change the order of an account's statement.
/// </summary>
internal sealed class Importer(ImportMap map, IImportTarget target, ImportTally tally, LineIds ids, int batchSize)
{
    private readonly Dictionary<AccountId, Asset> _accounts = [];
    private readonly List<OpenAccount> _toOpen = [];
    private readonly List<MappedRow> _batch = new(batchSize);
    private readonly List<MappedRow> _withdrawn = [];
    private long _lastLine;

    /// <summary>Gets each row that the mapping leaves out.</summary>
    public Action<MappedRow>? LeftOut { get; init; }

    /// <summary>Gets each line that the mapping books.</summary>
    public Action<MappedRow>? Booked { get; init; }

    /// <summary>Gets every row, in order of time.</summary>
    public Action<MappedRow>? Read { get; init; }

    /// <summary>Imports a file to its end, and returns the sums of its lines.</summary>
    /// <param name="batchDone">Called after each batch.</param>
    public async Task<FileTotals> RunAsync(MappedFile file, Action batchDone)
    {
        var totals = new FileTotals(map, file.Coverage);
        while (await file.ReadAsync() is { } row)
        {
            Read?.Invoke(row);
            _lastLine = row.Line.Number;
            Take(row, totals);
            if (_batch.Count + _withdrawn.Count == batchSize)
            {
                await SubmitAsync(totals);
                batchDone();
            }
        }

        await SubmitAsync(totals);
        batchDone();
        totals.Refused = tally.Refused;

        // An empty file still creates the ledger. Refused lines do not: the mapping may be wrong, and the ledger's name too.
        if (tally.Refused == 0)
        {
            await target.CreateAsync();
        }

        return totals;
    }

    private void Take(MappedRow row, FileTotals totals)
    {
        if (row.Withdrawn is not null)
        {
            _withdrawn.Add(row);
        }
        else if (row.IsIgnored)
        {
            tally.Ignore(row);
            LeftOut?.Invoke(row);
        }
        else if (row.Transaction is null)
        {
            tally.Refuse(row, "malformed", row.Problem);
            totals.LacksLines = true;
        }
        else if (Identify(row) is { } identified && HasFittingAccounts(identified))
        {
            _batch.Add(identified);
            totals.Add(identified);
            Booked?.Invoke(identified);
        }
        else
        {
            totals.LacksLines = true;
        }
    }

    // Numbers or refuses a repeated id. Otherwise the ledger would treat an equal line as a repeat, and silently drop a payment.
    private MappedRow? Identify(MappedRow row)
    {
        var id = row.Transaction!.Id;
        var line = row.Line.Number;
        if (map.Id.NumbersEqualLines)
        {
            return ids.Count(id) is > 1 and var number ? row.Under(LineId.Numbered(id, number)) : row;
        }

        var first = ids.Add(id, line);
        if (first == line)
        {
            return row;
        }

        tally.Refuse(
            row,
            "transaction-conflict",
            $"it has the same id as line {first}, {id}: each imported line needs a unique id. "
            + Wording.Of(
                cli: "If both lines are real, run --suggest on this file for a mapping that tells them apart",
                form: "If both lines are real, read the file without a saved mapping"));
        return null;
    }

    private bool HasFittingAccounts(MappedRow row)
    {
        foreach (var transfer in row.Transaction!.Transfers)
        {
            foreach (var id in (ReadOnlySpan<AccountId>)[transfer.Debit, transfer.Credit])
            {
                if (!_accounts.TryGetValue(id, out var asset))
                {
                    var pattern = map.Accounts.Of(id)!;
                    _accounts.Add(id, row.Asset);
                    _toOpen.Add(new OpenAccount(id, row.Asset, pattern.NormalSide, pattern.Overdraft, Metadata.None));
                }
                else if (asset != row.Asset)
                {
                    tally.Refuse(
                        row,
                        "malformed",
                        $"the account {id} holds {asset}, but this line is in {row.Asset}: put the currency into the account's name");
                    return false;
                }
            }
        }

        return true;
    }

    private async Task SubmitAsync(FileTotals totals)
    {
        var refusedBefore = tally.Refused;
        if (_batch.Count > 0)
        {
            await target.CreateAsync();
            if (_toOpen.Count > 0)
            {
                await target.OpenAsync(_toOpen, tally);
                _toOpen.Clear();
            }

            await target.SubmitAsync(_batch, tally);
            _batch.Clear();
        }

        if (_withdrawn.Count > 0)
        {
            await target.LeaveOutAsync(_withdrawn, tally);
            _withdrawn.Clear();
        }

        totals.RefusedByLedger += tally.Refused - refusedBefore;
        tally.DoneUpTo(_lastLine);
    }
}

/// <summary>Where an import's transactions go, a batch at a time.</summary>
internal interface IImportTarget
{
    /// <summary>Creates the ledger if it is missing, and may be created.</summary>
    Task CreateAsync();

    /// <summary>Opens the accounts that are not open yet.</summary>
    Task OpenAsync(IReadOnlyList<OpenAccount> accounts, ImportTally tally);

    /// <summary>Submits the rows, in order, and adds each outcome to the tally.</summary>
    Task SubmitAsync(IReadOnlyList<MappedRow> rows, ImportTally tally);

    /// <summary>Counts lines that the bank took back as left out, or as refused if an earlier file brought them.</summary>
    Task LeaveOutAsync(IReadOnlyList<MappedRow> rows, ImportTally tally);
}
