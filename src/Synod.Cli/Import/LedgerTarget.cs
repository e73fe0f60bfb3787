using System.Globalization;
using Synod.Client;
using Synod.Server.Previews;

namespace Synod.Cli;

/// <summary>A ledger behind a service. The client retries unanswered requests, under the same ids.</summary>
/// <param name="client">The service.</param>
/// <param name="isMissing">True if it is still to be created.</param>
/// <param name="map">The mapping.</param>
/// <param name="guard">Finds the lines that the ledger has under other ids.</param>
/// <param name="sender">Sends the lines.</param>
/// <param name="cancellationToken">Stops requests.</param>
internal sealed class LedgerTarget(
    SynodClient client, ImportLedger ledger, bool isMissing, ImportMap map, ImportGuard guard, StatementSender sender,
    CancellationToken cancellationToken) : IImportTarget
{
    private bool _isMissing = isMissing;

    // The file that brought the last line that was looked up; null for an import that is older than the ids of files.
    private string? _earlierFile;

    /// <summary>A warning about the lines that went in; null for none.</summary>
    public string? Warning => sender.Warning;

    /// <summary>Compares the balances after the import with those that the file states.</summary>
    public async Task CompareBalancesAsync(FileTotals totals, EndBalances ends)
    {
        if (!_isMissing)
        {
            await totals.CompareAsync(ends.Conclude(), new LedgerLines(client, ledger.Name, cancellationToken), ledger, _ => 0);
        }
    }

    public async Task CreateAsync()
    {
        if (_isMissing)
        {
            await client.CreateLedgerAsync(ledger.Name, 1, cancellationToken);
            _isMissing = false;
        }
    }

    public async Task OpenAsync(IReadOnlyList<OpenAccount> accounts, ImportTally tally)
    {
        foreach (var chunk in accounts.Chunk(SynodClient.MaxBatch))
        {
            var results = await client.OpenAccountsAsync(ledger.Name, chunk, cancellationToken).IncludingFailures();
            foreach (var (account, result) in chunk.Zip(results))
            {
                if (!result.IsDone && !(result.Status == 409 && await IsOfJournalAsync(account)))
                {
                    throw Stop($"The account {result.Id} cannot be opened", result);
                }

                tally.Opened(isNew: result.Status == 201);
                if (result.Status == 201)
                {
                    guard.Opened(account.Id);
                }
            }
        }
    }

    public async Task SubmitAsync(IReadOnlyList<MappedRow> rows, ImportTally tally)
    {
        rows = await guard.SiftAsync(rows, tally);

        // A line whose transaction was undone is imported again under the next id, until that id is new or not undone.
        for (var undos = 0; rows.Count > 0; undos++)
        {
            var sent = rows.Select(row => TransactionOf(row, undos)).ToArray();
            var results = await sender.SubmitAllAsync(sent);
            await RepeatAsEarlierFileAsync(sent, results);
            var isUndone = await LookUpAsync(rows, sent, results);
            Tell([.. rows.Zip(results).Where((_, i) => !isUndone[i])], tally);
            rows = [.. rows.Where((_, i) => isUndone[i])];
        }
    }

    public Task LeaveOutAsync(IReadOnlyList<MappedRow> rows, ImportTally tally) => guard.LeaveOutAsync(rows, tally);

    /// <summary>The error for an item that stops the command.</summary>
    public static CliException Stop(string what, ItemResult result) => new(
        IsRefusal(result.Status) ? ExitCode.Refused : ExitCode.Unavailable, $"{what}: {DetailOf(result)}");

    private static bool IsConflict(ItemResult result) => result.Problem?.Code == ProblemCodes.TransactionConflict;

    // A journal's debits and credits do not depend on the normal side, which each suggested mapping guesses anew.
    private async Task<bool> IsOfJournalAsync(OpenAccount account) => map.Journal is not null
        && (await client.FindAccountAsync(ledger.Name, account.Id, cancellationToken: cancellationToken))?.Asset == account.Asset;

    private SubmitTransaction TransactionOf(MappedRow row, int undos) =>
        ledger.Dated(undos == 0 ? row.Transaction! : row.Transaction! with { Id = ImportedLine.IdAfter(row.Transaction.Id, undos) });

    // Lines that an earlier file imported usually differ only in the file's id. Resubmitting them with the earlier id saves a lookup for
    // each line. The request cannot write anything, since the transaction ids are taken.
    private async Task RepeatAsEarlierFileAsync(SubmitTransaction[] sent, ItemResult[] results)
    {
        var taken = Enumerable.Range(0, sent.Length).Where(i => IsConflict(results[i])).ToArray();
        if (taken.Length > 1)
        {
            var again = taken.Select(i => sent[i] with { Metadata = sent[i].Metadata.With(ImportedLine.FileKey, _earlierFile) });
            var repeated = await client.SubmitBulkAsync(ledger.Name, [.. again], cancellationToken).IncludingFailures();
            foreach (var (i, result) in taken.Zip(repeated))
            {
                if (result.Status == 200)
                {
                    results[i] = result;
                }
            }
        }
    }

    // Turns a conflict in the metadata or the category into "already there", and says for each line whether its transaction was undone.
    private async Task<bool[]> LookUpAsync(IReadOnlyList<MappedRow> rows, SubmitTransaction[] sent, ItemResult[] results)
    {
        var isUndone = new bool[sent.Length];
        var repeats = sent.Where((line, i) => results[i].Status == 200 && guard.MayBeUndone(rows[i], line.Id));
        var undos = await new LedgerLines(client, ledger.Name, cancellationToken)
            .FindAsync(repeats.Select(line => ImportedLine.UndoOf(line.Id)));
        var asked = Enumerable.Range(0, sent.Length)
            .Where(i => IsConflict(results[i]) || (undos.Count > 0 && undos.ContainsKey(ImportedLine.UndoOf(sent[i].Id))));
        await Parallel.ForEachAsync(asked.ToArray(), BookedLines.Reads, async (i, _) =>
        {
            if (await client.FindTransactionAsync(ledger.Name, sent[i].Id, local: true, cancellationToken) is { } known)
            {
                isUndone[i] = known.IsUndone();
                if (IsConflict(results[i]))
                {
                    _earlierFile = ImportedLine.FileOf(known.Metadata);
                }

                if (guard.IsLine(LedgerLines.Of(known), rows[i]))
                {
                    results[i] = new ItemResult(results[i].Id, 200);
                }
            }
        });
        return isUndone;
    }

    private void Tell(IReadOnlyList<(MappedRow Row, ItemResult Result)> lines, ImportTally tally)
    {
        ItemResult? unsettled = null;
        foreach (var (row, result) in lines)
        {
            if (result.IsDone)
            {
                tally.Done(isNew: result.Status == 201);
            }
            else if (IsRefusal(result.Status))
            {
                tally.Refuse(row, ProblemOf(result), ImportLedger.Advise(ProblemOf(result), ledger.Calendar.ShowIn(DetailOf(result))));
            }
            else
            {
                unsettled ??= result;
            }
        }

        if (unsettled is not null)
        {
            throw Stop($"The transaction {unsettled.Id} was not recorded", unsettled);
        }
    }

    private static bool IsRefusal(int status) => status is >= 400 and < 500 and not 429;

    private static string ProblemOf(ItemResult result) => result.Problem?.Code is { Length: > 0 } code
        ? code
        : result.Status.ToString(CultureInfo.InvariantCulture);

    private static string DetailOf(ItemResult result) =>
        result.Problem?.Detail ?? result.Problem?.Title ?? $"status {result.Status}";
}
