using Synod.Client;
using Synod.Server.Previews;

namespace Synod.Cli;

/// <summary>The result of undoing an import, by lines of its file.</summary>
/// <param name="Undone">Lines whose transactions were reversed now.</param>
/// <param name="AlreadyUndone">Lines that were undone before.</param>
/// <param name="NotThere">Lines that no import has brought.</param>
/// <param name="OfOtherFiles">Lines that another file brought, and that stay.</param>
/// <param name="Refused">Lines whose transactions cannot be reversed.</param>
/// <param name="RefusedLines">The first of these, and why.</param>
internal sealed record UndoReport(
    string File, string Ledger, long Undone, long AlreadyUndone, long NotThere, long OfOtherFiles, long Refused,
    IReadOnlyList<RefusedLine> RefusedLines);

/// <summary>
/// Reverses the transactions that a file brought, the last one first: those with the file's id in their metadata. An import that is older
/// than these ids is undone by its mapping, and a transaction is reversed only if it matches its mapped line.
/// </summary>
/// <param name="client">The service.</param>
/// <param name="input">The file.</param>
internal sealed class ImportUndo(SynodClient client, ImportLedger ledger, ImportFile input, CancellationToken cancellationToken)
{
    private const int Batch = 256;

    private readonly long[] _outcomes = new long[Enum.GetValues<Outcome>().Length];
    private readonly ImportTally _refused = new();

    // The file's transactions that were already found through its lines.
    private readonly LineIds _seen = new(input.Scratch);
    private readonly StatementSender _sender = new(client, ledger, countsLimits: false, cancellationToken);
    private readonly LaterImports _later = new(client, ledger.Name);
    private string? _sharing;
    private bool _isMarked;

    private enum Outcome
    {
        Undone,
        AlreadyUndone,
        NotThere,
        OfOtherFile,
        Refused,
    }

    /// <summary>A warning about the reversals; null for none.</summary>
    public string? Warning => Warnings.Join(_sender.Warning, _sharing);

    /// <summary>Undoes the file.</summary>
    /// <param name="map">The mapping of the import, which gives the lines of transactions; null to go by the file's id alone.</param>
    public async Task RunAsync(ImportMap? map)
    {
        var query = new TransactionQuery { Metadata = Metadata.None.With(ImportedLine.FileKey, input.Content.Id) };
        _isMarked = await client.ListTransactionsAsync(ledger.Name, query, 1, cancellationToken).AnyAsync(cancellationToken);
        if (map is null && !_isMarked)
        {
            throw CliException.Usage(
                "No transaction was imported from this file. "
                + "If an older version of synod imported it, add --map with the mapping that it used.");
        }

        if (await new LedgerLines(client, ledger.Name, cancellationToken).AllowsMarkerAsync())
        {
            await client.OpenAccountAsync(ledger.Name, ImportedLine.Marker, cancellationToken);
        }

        // The entries of a journal cannot be read backwards.
        if (map is { Journal: null })
        {
            await ReverseAsync(LinesAsync(map), row => ReverseAsync(row, map), row => row.Line.Number);
        }

        // A changed mapping gives other ids, so the pass above may have counted these transactions as never imported.
        var before = Settled();
        var rest = client.ListTransactionsAsync(ledger.Name, query, cancellationToken: cancellationToken).Where(t => !_seen.Has(t.Id));
        await ReverseAsync(rest, async known => known.IsUndone() ? new Result(Outcome.AlreadyUndone) : await ReverseAsync(known), _ => 0);
        _outcomes[(int)Outcome.NotThere] = Math.Max(_outcomes[(int)Outcome.NotThere] - (Settled() - before), 0);
        _sharing = await _later.FindWarningAsync(input.Content.Id, cancellationToken);

        long Settled() => _outcomes[(int)Outcome.Undone] + _outcomes[(int)Outcome.AlreadyUndone] + _outcomes[(int)Outcome.Refused];
    }

    /// <summary>The outcomes of the lines.</summary>
    public UndoReport ReportOf(string file) => new(
        file, ledger.Name.Value, _outcomes[(int)Outcome.Undone], _outcomes[(int)Outcome.AlreadyUndone], _outcomes[(int)Outcome.NotThere],
        _outcomes[(int)Outcome.OfOtherFile], _refused.Refused, _refused.Shown);

    // Returns the lines last to first. Equal lines keep the numbers of the import, which counted from the first line.
    private async IAsyncEnumerable<MappedRow> LinesAsync(ImportMap map)
    {
        var all = new LineIds(input.Scratch);
        var read = new LineIds(input.Scratch);
        await using var file = await input.ReadAsync(map, isBackwards: true);
        file.Calendar = ledger.Calendar;
        await using var forwards = file.Again();
        while (map.Id.NumbersEqualLines && await forwards.ReadAsync() is { } row)
        {
            if (row.Transaction is { } transaction)
            {
                all.Count(transaction.Id);
            }
        }

        while (await file.ReadAsync() is { } row)
        {
            if (row.Transaction is { Id: var id })
            {
                yield return map.Id.NumbersEqualLines ? row.Under(LineId.Numbered(id, all.Add(id, 1) - read.Count(id) + 1)) : row;
            }
        }
    }

    // Reversals run concurrently, and so not quite in order. One that lacks funds may have overtaken the one that provides them, so it is
    // retried alone.
    private async Task ReverseAsync<T>(IAsyncEnumerable<T> items, Func<T, Task<Result>> reverse, Func<T, long> lineOf)
    {
        await foreach (var batch in items.Chunk(Batch))
        {
            var results = new Result[batch.Length];
            await Parallel.ForAsync(0, batch.Length, BookedLines.Reads, async (i, _) => results[i] = await reverse(batch[i]));
            for (var i = 0; i < batch.Length; i++)
            {
                var lacksFunds = results[i].Problem == ProblemCodes.InsufficientFunds;
                var (outcome, problem, detail) = lacksFunds ? await reverse(batch[i]) : results[i];
                _outcomes[(int)outcome]++;
                if (outcome == Outcome.Refused)
                {
                    _refused.Refuse(lineOf(batch[i]), "", problem, ledger.Calendar.ShowIn(detail));
                }
            }
        }
    }

    private async Task<Result> ReverseAsync(MappedRow row, ImportMap map)
    {
        var line = row.Transaction!;
        var outcome = Outcome.NotThere;
        for (var undos = 0; ; undos++)
        {
            var id = ImportedLine.IdAfter(line.Id, undos);
            if (await client.FindTransactionAsync(ledger.Name, id, local: true, cancellationToken) is not { } known)
            {
                return new Result(outcome);
            }

            var file = map.MarksFile ? ImportedLine.FileOf(known.Metadata) : null;
            See(id);
            if (known.IsUndone())
            {
                outcome = Outcome.AlreadyUndone;
                continue;
            }

            return file == input.Content.Id ? await ReverseAsync(known)
                : _isMarked && known.Metadata is null
                    ? new Result(Outcome.Refused, "metadata-erased",
                        $"the metadata of {id} was erased, so its source file is unknown: reverse it by hand")
                : file is not null || _isMarked ? new Result(Outcome.OfOtherFile)
                : ledger.IsLine(LedgerLines.Of(known), line) ? await ReverseAsync(known)
                : new Result(
                    Outcome.Refused, ProblemCodes.TransactionConflict,
                    $"{id} differs from this line under this mapping: use the mapping of the original import");
        }
    }

    private async Task<Result> ReverseAsync(TransactionDetails known)
    {
        var reversal = new ReverseTransaction(ImportedLine.UndoOf(known.Id), known.Id)
        {
            EffectiveAt = known.EffectiveAt == known.Timestamp ? null : ledger.DateFor(known.EffectiveAt),
        };
        try
        {
            await _sender.ReverseAsync(reversal, known);
            _later.Add(known);
            return new Result(Outcome.Undone);
        }
        catch (SynodProblemException problem) when (problem.Status is 409 or 422)
        {
            return new Result(Outcome.Refused, problem.Problem.Code, ImportLedger.Advise(problem.Problem.Code, problem.Detail));
        }
    }

    private void See(TransactionId id)
    {
        lock (_seen)
        {
            _seen.Add(id, 1);
        }
    }

    private readonly record struct Result(Outcome Outcome, string Problem = "", string Detail = "");
}
