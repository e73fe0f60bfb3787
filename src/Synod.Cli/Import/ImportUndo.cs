using Synod.Client;
using Synod.Runtime;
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
/// <param name="sender">Sends the reversals.</param>
internal sealed class ImportUndo(
    SynodClient client, ImportLedger ledger, ImportFile input, StatementSender sender, CancellationToken cancellationToken)
{
    private const int Batch = 1_000;

    private readonly long[] _outcomes = new long[Enum.GetValues<Outcome>().Length];
    private readonly ImportTally _refused = new();

    // The file's transactions that were already found through its lines.
    private readonly LineIds _seen = new(input.Scratch);
    private bool _isMarked;

    private enum Outcome
    {
        Undone,
        AlreadyUndone,
        NotThere,
        OfOtherFile,
        Refused,
    }

    /// <summary>Undoes the file.</summary>
    /// <param name="map">The mapping of the import, which gives the lines of transactions; null to go by the file's id alone.</param>
    /// <param name="hasYes">True to go on although a later file may share lines with this one.</param>
    public async Task RunAsync(ImportMap? map, bool hasYes)
    {
        var query = new TransactionQuery { Metadata = Metadata.None.With(ImportedLine.FileKey, input.Content.Id) };
        _isMarked = await client.ListTransactionsAsync(ledger.Name, query, 1, cancellationToken).AnyAsync(cancellationToken);
        if (map is null && !_isMarked)
        {
            throw CliException.Usage(
                "No transaction was imported from this file. "
                + "If an older version of synod imported it, add --map with the mapping that it used.");
        }

        if (!hasYes)
        {
            await EnsureNoLaterImportAsync(map, query);
        }

        await foreach (var results in JudgeLinesAsync(map))
        {
            await SettleAsync(results);
        }

        // A changed mapping gives other ids, so the pass above may have counted these transactions as never imported.
        var before = Settled();
        var rest = client.ListTransactionsAsync(ledger.Name, query, cancellationToken: cancellationToken).Where(t => !_seen.Has(t.Id));
        await foreach (var some in rest.Chunk(Batch))
        {
            await SettleAsync([.. some.Select(known => known.IsUndone() ? new Result(Outcome.AlreadyUndone) : Result.Reversing(known))]);
        }

        _outcomes[(int)Outcome.NotThere] = Math.Max(_outcomes[(int)Outcome.NotThere] - (Settled() - before), 0);

        long Settled() => _outcomes[(int)Outcome.Undone] + _outcomes[(int)Outcome.AlreadyUndone] + _outcomes[(int)Outcome.Refused];
    }

    /// <summary>The outcomes of the lines.</summary>
    public UndoReport ReportOf(string file) => new(
        file, ledger.Name.Value, _outcomes[(int)Outcome.Undone], _outcomes[(int)Outcome.AlreadyUndone], _outcomes[(int)Outcome.NotThere],
        _outcomes[(int)Outcome.OfOtherFile], _refused.Refused, _refused.Shown);

    private async Task EnsureNoLaterImportAsync(ImportMap? map, TransactionQuery ofFile)
    {
        var later = new LaterImports(client, ledger.Name);
        var lines = _isMarked
            ? client.ListTransactionsAsync(ledger.Name, ofFile, cancellationToken: cancellationToken)
            : JudgeLinesAsync(map).SelectMany(results => results.Select(result => result.Original).OfType<TransactionDetails>());
        await foreach (var line in lines.Where(line => line.ReversedBy is null))
        {
            later.Add(line);
        }

        if (await later.FindAsync(cancellationToken) is { } found)
        {
            throw CliException.Usage(
                $"Nothing was undone, because a later file brought {found.Id} to the same account. Lines that both files have were booked "
                + "only once, so the later file would lose them. Undo it first. Or add --yes, and import it again if the files overlap.");
        }
    }

    private async IAsyncEnumerable<Result[]> JudgeLinesAsync(ImportMap? map)
    {
        // The entries of a journal cannot be read backwards.
        if (map is not { Journal: null })
        {
            yield break;
        }

        await foreach (var rows in LinesAsync(map).Chunk(Batch))
        {
            var found = await FindAsync(rows);
            var lines = rows.DistinctBy(row => row.Transaction!.Id);
            yield return [.. lines.Select(row => Judge(row, map, found) with { Line = row.Line.Number })];
        }
    }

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

    // The transactions of some lines, and those under which undone lines went in again.
    private async Task<Dictionary<TransactionId, TransactionDetails>> FindAsync(MappedRow[] rows)
    {
        var found = new Dictionary<TransactionId, TransactionDetails>();
        var ids = rows.Select(row => row.Transaction!.Id).Distinct().ToArray();
        for (var undos = 0; ids.Length > 0; undos++)
        {
            foreach (var some in ids.Select(id => ImportedLine.IdAfter(id, undos)).Chunk(TransactionFilter.MaxIds))
            {
                await foreach (var known in client.ListTransactionsAsync(ledger.Name, new() { Ids = some }, some.Length, cancellationToken))
                {
                    found[known.Id] = known;
                    _seen.Add(known.Id, 1);
                }
            }

            ids = Array.FindAll(ids, id => found.GetValueOrDefault(ImportedLine.IdAfter(id, undos))?.IsUndone() == true);
        }

        return found;
    }

    private Result Judge(MappedRow row, ImportMap map, Dictionary<TransactionId, TransactionDetails> found)
    {
        var line = row.Transaction!;
        var id = ImportedLine.CurrentId(line.Id, each => found.GetValueOrDefault(each)?.IsUndone() == true);
        if (!found.TryGetValue(id, out var known))
        {
            return new Result(id == line.Id ? Outcome.NotThere : Outcome.AlreadyUndone);
        }

        var file = map.MarksFile ? ImportedLine.FileOf(known.Metadata) : null;
        return file == input.Content.Id ? Result.Reversing(known)
            : _isMarked && known.Metadata is null
                ? new Result(Outcome.Refused, "metadata-erased",
                    $"the metadata of {id} was erased, so its source file is unknown: reverse it by hand")
            : file is not null || _isMarked ? new Result(Outcome.OfOtherFile)
            : ledger.IsLine(LedgerLines.Of(known), line) ? Result.Reversing(known)
            : new Result(
                Outcome.Refused, ProblemCodes.TransactionConflict,
                $"{id} differs from this line under this mapping: use the mapping of the original import");
    }

    // Sends the reversals among some results, and counts all. On several shards, a reversal may overtake the one that provides its funds.
    // So those that lack funds are sent again for as long as others succeed.
    private async Task SettleAsync(Result[] results)
    {
        var open = Enumerable.Range(0, results.Length).Where(i => results[i].Original is not null).ToArray();
        while (open.Length > 0)
        {
            var originals = Array.ConvertAll(open, i => results[i].Original!);
            foreach (var (i, answer) in open.Zip(await sender.ReverseAllAsync(Array.ConvertAll(originals, ReversalOf), originals)))
            {
                results[i] = Answered(results[i], answer);
            }

            open = open.Any(i => results[i].Outcome == Outcome.Undone)
                ? Array.FindAll(open, i => results[i].Problem == ProblemCodes.InsufficientFunds)
                : [];
        }

        Array.ForEach(results, Count);
    }

    private static Result Answered(Result result, ItemResult answer) => answer switch
    {
        { IsDone: true } => result with { Outcome = Outcome.Undone, Problem = "", Detail = "" },
        { Status: 409 or 422, Problem: { } problem } => result with
        {
            Outcome = Outcome.Refused,
            Problem = problem.Code,
            Detail = ImportLedger.Advise(problem.Code, problem.Detail ?? ""),
        },
        _ => throw LedgerTarget.Stop($"The reversal {answer.Id} was not recorded", answer),
    };

    private ReverseTransaction ReversalOf(TransactionDetails known) => new(ImportedLine.UndoOf(known.Id), known.Id)
    {
        EffectiveAt = known.EffectiveAt == known.Timestamp ? null : ledger.DateFor(known.EffectiveAt),
    };

    private void Count(Result result)
    {
        _outcomes[(int)result.Outcome]++;
        if (result.Outcome == Outcome.Refused)
        {
            _refused.Refuse(result.Line, "", result.Problem, ledger.Calendar.ShowIn(result.Detail));
        }
    }

    /// <param name="Original">The transaction to reverse; null for none.</param>
    /// <param name="Line">Its line in the file; 0 if that is unknown.</param>
    private readonly record struct Result(
        Outcome Outcome, string Problem = "", string Detail = "", TransactionDetails? Original = null, long Line = 0)
    {
        public static Result Reversing(TransactionDetails known) => new(Outcome.Undone, Original: known);
    }
}
