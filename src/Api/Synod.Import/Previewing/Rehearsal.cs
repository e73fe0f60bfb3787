namespace Synod.Import;

/// <summary>A dry run of a whole file.</summary>
/// <param name="Tally">Its counts.</param>
/// <param name="Target">Its transactions and balances.</param>
/// <param name="Warning">A warning about the file; null for none.</param>
internal sealed record Rehearsal(ImportTally Tally, DryRun Target, string? Warning)
{
    private const int Batch = 256;

    /// <summary>The sums of its lines; null if a question kept it from running.</summary>
    public FileTotals? Totals { get; private init; }

    /// <summary>For each account, whether anything confirms its lines.</summary>
    public IReadOnlyList<AccountCheck> Checks => Totals?.Checks ?? [];

    /// <summary>The request to confirm a new mapping; null if it is confirmed already, or if this run proves it.</summary>
    public OpenQuestion? Confirmation { get; private init; }

    private Coverage Coverage { get; init; } = new();

    /// <summary>Reads a file by a mapping, and sends nothing.</summary>
    /// <exception cref="ChoiceException">A control total cannot be read, or differs.</exception>
    /// <exception cref="FormatException">The file does not fit the mapping.</exception>
    public static async Task<Rehearsal> RunAsync(
        ImportMap map, StatementFile file, ScratchFiles scratch, LedgerCalendar calendar, ImportTally tally, DryRun target,
        Func<MappedFile, ComparedRun?>? compare = null, ControlTotals? control = null)
    {
        await using var lines = await MappedFile.OpenAsync(map, file, scratch);
        lines.EnsureAccounted();
        lines.Calendar = calendar;
        var compared = compare?.Invoke(lines);
        var ends = compared is null ? null : EndBalances.Of(map, lines);
        var summary = map.IsConfirmed == false ? new Confirmation(map, lines) : null;
        var importer = new Importer(map, compared ?? (IImportTarget)target, tally, new LineIds(scratch), Batch)
        {
            Booked = summary is null ? null : summary.Take,
            Read = row => ends?.Take(row),
        };
        var totals = await importer.RunAsync(lines, () => { });
        if (control is not null)
        {
            await control.CheckAsync(map, lines, totals, target, tally, scratch);
        }

        if (compared is not null && ends is not null)
        {
            await compared.CompareBalancesAsync(totals, ends);
        }

        return new Rehearsal(tally, target, lines.Warning)
        {
            Totals = totals,
            Coverage = lines.Coverage,
            Confirmation = totals.ProvesMapping ? null : summary?.Ask(tally, totals),
        };
    }

    /// <summary>Finds a mapping for a file, and tries it on all of it unless a question is open.</summary>
    /// <exception cref="FormatException">It is not a table of transactions.</exception>
    public static async Task<(Suggestion Suggestion, Rehearsal? Rehearsal)> SuggestAsync(
        StatementFile file, SuggestAnswers answers, DateTimeOffset today, ScratchFiles scratch, Choices? figures = null)
    {
        var suggestion = await Suggester.SuggestAsync(file, answers, today, scratch, SuggestionProof.NetChangeIn(figures));
        return await TryAsync(suggestion, map => RunAsync(map, file, scratch, LedgerCalendar.OfUtc, new ImportTally(), new DryRun()));
    }

    /// <summary>Runs a suggestion, unless a question is open. What it does not account for in the whole file becomes a question.</summary>
    public static async Task<(Suggestion Suggestion, Rehearsal? Rehearsal)> TryAsync(
        Suggestion suggestion, Func<ImportMap, Task<Rehearsal>> run)
    {
        if (suggestion.Questions.Count > 0)
        {
            return (suggestion, null);
        }

        try
        {
            var rehearsal = await run(MapVersion2.Read(suggestion.Document));
            return (suggestion with { Document = rehearsal.WithPassedChecks(suggestion.Document) }, rehearsal);
        }
        catch (UnaccountedException exception)
        {
            return (suggestion.Asking(exception.Findings), null);
        }
    }

    // Later files must pass the checks that this one has passed.
    private MapDocument2 WithPassedChecks(MapDocument2 document) => document with
    {
        Transaction = document.Transaction with
        {
            CheckFirstLine = document.Transaction.Balance is not null && Coverage.MayBeCarried is null,
            CheckEnd = Coverage.ReachesTitle,
        },
    };
}
