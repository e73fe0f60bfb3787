using System.Text;

namespace Synod.Import.Tests;

/// <summary>Suggests mappings for files in memory, and runs them dry.</summary>
internal static class Downloads
{
    private static readonly DateTimeOffset Today = new(2026, 12, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>Answers as they are typed, with <c>_</c> for a space in a value: <c>--asset EUR/2 --booked Opening_balance</c>.</summary>
    public static SuggestAnswers Answers(string typed) => new(
    [
        .. typed.Split(' ', StringSplitOptions.RemoveEmptyEntries).Chunk(2)
            .Select(pair => (Option: AnswerOption.All.Single(option => "--" + option.Name == pair[0]), Value: pair[1].Replace('_', ' ')))
            .Select(answer => (answer.Option, answer.Option.Check(answer.Value))),
    ]);

    public static async Task<Suggestion> SuggestAsync(byte[] content, string answers)
    {
        using var scratch = new ScratchFiles(Path.GetTempPath(), "", CancellationToken.None);
        return await Suggester.SuggestAsync(
            new StatementFile(new MemoryStream(content), CancellationToken.None), Answers(answers), Today, scratch);
    }

    /// <summary>Suggests a mapping, and tries it on the whole file.</summary>
    public static async Task<(Suggestion Suggestion, Rehearsal? Run)> TryAsync(byte[] content, string answers, string? netChange = null)
    {
        using var scratch = new ScratchFiles(Path.GetTempPath(), "", CancellationToken.None);
        var figures = netChange is null ? null : new Choices([(ControlTotals.NetChange, netChange)]);
        return await Rehearsal.SuggestAsync(
            new StatementFile(new MemoryStream(content), CancellationToken.None), Answers(answers), Today, scratch, figures);
    }

    /// <summary>The mapping that is suggested for a file, as its text is read back.</summary>
    public static async Task<ImportMap> MapOfAsync(string text, string answers) =>
        ImportMap.Parse(MapText.Write(await SuggestAsync(Encoding.UTF8.GetBytes(text), answers)));

    /// <summary>The mapping that <c>--suggest</c> saves, after its dry run of the whole file.</summary>
    public static async Task<ImportMap> SavedMapOfAsync(string text, string answers) =>
        ImportMap.Parse(MapText.Write((await TryAsync(Encoding.UTF8.GetBytes(text), answers)).Suggestion));

    public static Task<string> OutcomeAsync(string text, string answers) => OutcomeAsync(Encoding.UTF8.GetBytes(text), answers);

    /// <summary>A file's result by its suggested mapping; or a question mark, and the answers that its questions take.</summary>
    public static async Task<string> OutcomeAsync(byte[] content, string answers)
    {
        var (suggestion, _) = await TryAsync(content, answers);
        if (suggestion.Questions.Count == 0)
        {
            return await OutcomeAsync(ImportMap.Parse(MapText.Write(suggestion)), content);
        }

        Assert.Contains("open question", Assert.Throws<FormatException>(() => ImportMap.Parse(MapText.Write(suggestion))).Message);
        return "? " + string.Join(
            "; ", suggestion.Questions.Select(q => string.Join(" | ", q.Readings.Select(r => $"{r.Option} {r.Value}".Trim()))));
    }

    /// <summary>
    /// The balances without those of income and expenses, the number of transactions, and the lines that are refused; or what stops the
    /// import.
    /// </summary>
    public static async Task<string> OutcomeAsync(ImportMap map, byte[] content)
    {
        if (await FindUnaccountedAsync(map, content) is [var finding, ..])
        {
            return $"stopped by {finding.Answers[0].Value}";
        }

        var (tally, target, _) = await RunAsync(map, content);
        var balances = target.Balances
            .Where(b => map.Journal is not null || b.Account.Split(':')[0] is not ("income" or "expenses"))
            .Select(b => $"{b.Account} {b.Balance}");
        var refused = tally.Refused == 0 ? "" : $", refused {string.Join(' ', tally.Shown.Select(line => line.Line))}";
        return $"{string.Join(", ", balances)} in {tally.New}{refused}";
    }

    /// <summary>The facts that stop the import of a file, one a line; null if none does.</summary>
    public static async Task<string?> ObjectionAsync(ImportMap map, string text) =>
        await FindUnaccountedAsync(map, Encoding.UTF8.GetBytes(text)) is [_, ..] findings
            ? string.Join('\n', findings.Select(finding => finding.Fact))
            : null;

    /// <summary>A dry run with control totals, each a net change or an option with its figure: <c>--money-in 5</c>.</summary>
    public static async Task<Rehearsal> RunAsync(ImportMap map, byte[] content, params string[] figures)
    {
        using var scratch = new ScratchFiles(Path.GetTempPath(), "", CancellationToken.None);
        var file = new StatementFile(new MemoryStream(content), CancellationToken.None);
        var ledger = new ImportLedger(default, Ledger.LedgerCalendar.OfUtc);
        var given = figures.Select(text => text.Split(' ', 2) is [['-', '-', .. var name], var figure]
            ? (ControlTotals.Options.Single(option => option.Name == name), figure)
            : (ControlTotals.NetChange, text));
        var control = new ControlTotals(new Choices(given), ledger, null);
        return await Rehearsal.RunAsync(map, file, scratch, ledger.Calendar, new ImportTally(), new DryRun(), control: control);
    }

    private static async Task<IReadOnlyList<Finding>> FindUnaccountedAsync(ImportMap map, byte[] content)
    {
        try
        {
            await RunAsync(map, content);
            return [];
        }
        catch (UnaccountedException exception)
        {
            return exception.Findings;
        }
    }
}
