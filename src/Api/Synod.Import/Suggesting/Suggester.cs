using System.Numerics;

namespace Synod.Import;

/// <summary>
/// Reads a file that no mapping describes, and finds the mapping: formats from all lines, and how columns belong together from the first.
/// </summary>
/// <remarks>
/// Each assumption of the mapping is proved by the file, given by the user, or asked (docs/guides/import.md, "What a new mapping assumes").
/// Balances prove only the amounts and their direction, which <see cref="Inquiry"/> settles. <see cref="DateColumns"/>,
/// <see cref="CurrencyColumns"/> and <see cref="CarriedBalance"/> settle the dates, the currency and the first row, and
/// <see cref="BalanceCheck"/> checks the file's end.
/// </remarks>
internal static class Suggester
{
    /// <summary>Finds a mapping.</summary>
    /// <param name="answers">The user's answers.</param>
    /// <param name="today">Decides the century of years of two digits.</param>
    /// <param name="scratch">Room for the ids of a long file.</param>
    /// <param name="netChange">The sum of the lines in an asset, which can settle doubts; null if nobody gave it.</param>
    /// <exception cref="FormatException">It is not a table of transactions; the message says what it is.</exception>
    public static async Task<Suggestion> SuggestAsync(
        StatementFile file, SuggestAnswers answers, DateTimeOffset today, ScratchFiles scratch, Func<Asset, BigInteger>? netChange = null)
    {
        if (file.Kind.Format is not { } format)
        {
            throw new FormatException($"this is {file.Kind.Name}. Download the statement as CSV, xlsx, camt.053, MT940 or OFX");
        }

        // Each OFX file declares its own encoding, so the mapping names none.
        var encoding = answers.Of(AnswerOption.Encoding) ?? (file.Kind == FileKind.Ofx ? null : (file.Mark ?? TextEncodings.Utf8).WebName);
        var style = new FileStyle(format, encoding is null ? null : TextEncodings.Of(encoding), null, '"', null, IsNewestFirst: false);
        var dates = DateStudy.FormatsOn(today);
        var (guess, otherTables) = await FindTableAsync(file.Readings(style).Without(answers.AllOf(AnswerOption.Skip)), dates, file.Cancel);
        var table = await StudiedTable.ReadAsync(guess, dates, new LineIds(scratch));
        var columns = new StatementColumns(table, answers, isOfStatementFormat: format is not ("csv" or "xlsx"));
        var draft = new MapDraft(
            answers, columns, new FileFormatDocument(format, encoding, Columns: guess.HasHeader ? null : guess.Header));
        var trial = new MapTrial(columns, netChange, file.Cancel);
        var suggestion = await JournalGuess.FindAsync(draft, columns, trial)
            ?? await new Inquiry(answers, trial).ConcludeAsync(draft.Statements(), draft.OtherStatements());
        suggestion = draft.Finish(suggestion).Asking(otherTables);
        foreach (var category in suggestion.Document.Journal is null ? answers.AllOf(AnswerOption.Category) : [])
        {
            suggestion = suggestion with { Document = Category.Parse(category).AddTo(suggestion.Document, columns) };
        }

        if (answers.Of(AnswerOption.Account) is null && !NamesAccounts(suggestion.Document))
        {
            suggestion = suggestion with { Document = suggestion.Document with { AccountAssumedFor = file.Id } };
        }

        return answers.Unused.ToArray() is { Length: > 0 } unused
            ? suggestion.With("version", $"This file does not need {string.Join(" or ", unused)}.")
            : suggestion;
    }

    private static bool NamesAccounts(MapDocument2 document) => document.Journal is not null
        || Template.Parse(document.Transaction.Account).Columns.Any(column => column != document.Currency);

    // The rows of other tables would spoil the study of this one's columns.
    private static async Task<(TableGuess Guess, Finding[] Others)> FindTableAsync(
        IReadOnlyList<TableReading> readings, IReadOnlyList<DateText> dates, CancellationToken cancel)
    {
        var guess = await TableGuess.FindAsync(readings, dates, cancel)
            ?? throw new FormatException("no line of it has a date and an amount");
        var others = await Tables.FindOthersAsync(guess.Reading, guess.HasHeader ? guess.RowsAbove : 0);
        if (others.Count == 0)
        {
            return (guess, []);
        }

        var own = string.Join(", ", guess.Header.Where(name => name.Length > 0));
        Finding Choose(TableRow header) => Finding.OfUnread(Tables.Describe(header), Tables.NameOf(header)) is var other && guess.HasHeader
            ? other with { Question = "Which table should be skipped?", Answers = [.. other.Answers, (AnswerOption.Skip, own)] }
            : other;
        var alone = await TableGuess.FindAsync(Tables.Without([guess.Reading], [.. others.Select(Tables.NameOf)]), dates, cancel);
        return (alone ?? guess, [.. others.Select(Choose)]);
    }
}
