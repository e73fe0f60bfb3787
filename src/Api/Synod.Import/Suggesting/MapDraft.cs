using System.Text;
using System.Text.Json;
using static Synod.Import.MapChanges;

namespace Synod.Import;

/// <summary>Writes the mappings that a table may have, leaving the doubts open.</summary>
/// <param name="answers">The user's answers.</param>
/// <param name="file">How the file is written.</param>
internal sealed class MapDraft(SuggestAnswers answers, StatementColumns columns, FileFormatDocument file)
{
    private const string Income = "income";
    private const string Expenses = "expenses";
    private const string Fees = "fees";

    // Leaves room for the file's id, and for metadata that people add later.
    private const int MaxMetadata = Metadata.MaxPairs - 16;

    private readonly string _account = answers.Account;

    public SuggestAnswers Answers => answers;

    /// <summary>A draft for each column that may be the amount of a statement.</summary>
    /// <exception cref="FormatException">No column can be the amount.</exception>
    public IReadOnlyList<Draft> Statements() => [.. new AmountGuess(columns).Find(answers.Of(AnswerOption.Amount)).Select(Statement)];

    /// <summary>Drafts for all columns of money, unless the user or the file's format names the amount.</summary>
    public IEnumerable<Draft> OtherStatements()
    {
        var isNamed = answers.Of(AnswerOption.Amount) is not null || columns.IsOfStatementFormat;
        foreach (var source in isNamed ? [] : new AmountGuess(columns).Any())
        {
            yield return Statement(source);
        }
    }

    /// <summary>The mapping of a journal.</summary>
    /// <param name="source">The amount. Of two columns the second is the debit.</param>
    /// <param name="direction">The column that says debit or credit; null for none.</param>
    /// <param name="account">The column of the accounts.</param>
    /// <param name="journal">How lines make entries.</param>
    public MapDocument2 Journal(AmountSource source, ColumnStudy? direction, ColumnStudy account, JournalDocument journal)
    {
        var (credits, debits) = DirectionWords.Of(direction?.Words ?? []);
        var words = direction is null ? null : new DirectionDocument(direction.Name, debits, credits);
        var amount = source.Out is { } debit
            ? Written(source) with { In = debit.Name, Out = source.Column.Name }
            : Written(source) with { Column = source.Column.Name, Direction = words };

        // These columns describe a single line, not its whole entry.
        var others = columns.All.Where(c => c == direction || c.HasDecimals || c.Says.Is(ColumnRole.Account) || c == account);
        var document = Common(source, amount, null, [.. others], out var perCurrency);
        var voided = columns.Statuses
            .Select(c => (c.Name, Words: c.Words?.Where(w => StatusWords.Of(w) == LineStatus.NotBooked || IsVoid(w)).ToArray() ?? []))
            .Where(status => status.Words.Length > 0);
        return document with
        {
            File = file with { Repeat = account == columns.Sections ? [account.Name] : null },
            Transaction = document.Transaction with { Account = $"{{{account.Name}}}{perCurrency}" },
            Journal = journal with { Against = journal.Against is null ? null : journal.Against + perCurrency },
            Ignore = [.. document.Ignore!, .. voided.Select(status => Condition(status.Name, status.Words))],
            Accounts = [new("*", "debit", "unlimited")],
        };

        static bool IsVoid(string word) => word.StartsWith("void", StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>Adds the parts that do not depend on doubts: the questions that balances cannot settle, and remarks.</summary>
    /// <exception cref="FormatException">Several assets are given, and no column chooses between them.</exception>
    public Suggestion Finish(Suggestion suggestion)
    {
        var document = suggestion.Document;
        if (document.Currency is null && answers.Assets.Count > 1)
        {
            throw columns.Lacks("currency", $". Give only one {Wording.Of(cli: "--asset", form: "currency")}");
        }

        // A column of currencies divides the lines among accounts. While it is in doubt, questions about their balances may be false.
        var later = document is { Assets: [MapVersion2.Open], Currency: not null } ? [] : suggestion.Questions;
        var questions = new List<OpenQuestion>();
        foreach (var (question, open) in Assumptions(document))
        {
            if (question is not null)
            {
                questions.Add(question);
                document = open(document);
            }
        }

        var transaction = document.Transaction;
        var metadata = transaction.Metadata!.Where(pair => pair.Value != $"{{{transaction.Balance}}}").ToDictionary();
        suggestion = suggestion with
        {
            Document = document with
            {
                Transaction = transaction with { Metadata = metadata, AllowGaps = answers.Of(AnswerOption.Gaps) == "allow" },
                Unrelated = document.Journal is null ? UnrelatedIn(document) : null,
                Skip = answers.AllOf(AnswerOption.Skip) is [_, ..] skipped ? [.. skipped, .. document.Skip ?? []] : document.Skip,
                Confirmed = false,
                Accounts = [.. document.Accounts.Where(a => transaction.Fee is not null || document.Journal is not null || !IsOfFees(a))],
            },
            Questions = [.. questions, .. later],
        };

        return AddRemarks(suggestion, document);

        bool IsOfFees(AccountDocument account) => account != document.Accounts[0] && account.Match is Fees or Fees + ":*";
    }

    // The assumptions that no balance proves. Each has a question, unless the file or the user settles it, and a place in the mapping that
    // stays open until then.
    private (OpenQuestion? Question, MapChange Open)[] Assumptions(MapDocument2 document)
    {
        var unordered = columns.All.FirstOrDefault(c => document.Dates!.GetValueOrDefault(c.Name)?.Format == MapVersion2.Open);
        MapChange unaccounted = map => map with { Skip = [MapVersion2.Open] };
        return
        [
            (columns.Currency.Ask(document), map => map with { Assets = [MapVersion2.Open] }),
            (columns.Dates.ColumnQuestion, Transaction(t => t with { EffectiveAt = MapVersion2.Open })),
            (unordered is null ? null : columns.Dates.AskForOrder(unordered), same => same),
            (columns.Dates.AskForZone(), unaccounted),
            (AskForUnits(document), unaccounted),
        ];
    }

    // A file's own figures are in the unit of its amounts. They would prove the mapping, and nobody would see the sums.
    private OpenQuestion? AskForUnits(MapDocument2 document) =>
        (document.Transaction.Balance is not null || columns.Table.HasSum) && MayBeInMinorUnits(document)
            ? OpenQuestion.Choosing(
                "No amount has decimals. Are they in major units, such as dollars, or in minor units, such as cents?",
                [new(AnswerOption.Units.Name, "major", null), new(AnswerOption.Units.Name, AmountDocument2.Minor, null)])
            : null;

    private Suggestion AddRemarks(Suggestion suggestion, MapDocument2 document)
    {
        var transaction = document.Transaction;
        if (RemarkOnNumbers(document) is { } remark)
        {
            suggestion = suggestion.With("transaction.amount", remark);
        }

        if (columns.All.FirstOrDefault(c => c.Name == document.Currency && c.Filled > 0 && !CurrencyColumns.IsCurrency(c))
            is { Name: var codes })
        {
            suggestion = suggestion.With("currency", $"'{codes}' is read as each line's currency: " + Wording.Of(
                cli: "give --asset for each of its codes. "
                    + $"If it is something else, add {SuggestAnswers.Typed(AnswerOption.Unrelated.Name, codes)}.",
                form: "list each of its codes in the mapping's 'assets'. If it is something else, remove the mapping's 'currency'."));
        }

        var fees = columns.Named(ColumnRole.Fee).Count(c => c.IsMoney && !c.Says.Is(ColumnRole.Net) && c.Name != transaction.Amount.Column);
        if (fees > 1 && transaction.Fee is { Column: { } total, More: null })
        {
            suggestion = suggestion.With(
                "transaction.fee", $"'{total}' is treated as the total of the other fees. List any additional fees in \"more\".");
        }

        return !transaction.Id.EndsWith($"{{{LineId.Digest}}}", StringComparison.Ordinal) ? suggestion : suggestion.With(
            "transaction.id",
            "The lines have no id, so equal lines are numbered: "
            + "two equal payments both count, and a line that is imported again counts once.");
    }

    // Renames a column whose name is too long for a metadata key (64 bytes), or is the key of the file's id.
    private static string KeyOf(ColumnStudy column) =>
        column.Name == ImportedLine.FileKey || Encoding.UTF8.GetByteCount(column.Name) > Metadata.MaxKeyBytes
            ? $"{string.Concat(column.Name.EnumerateRunes().Take(12))} ({column.Index + 1})"
            : column.Name;

    // The numbers that the doubts have left unused, and empty columns whose names say that they only describe an amount.
    private string[] UnrelatedIn(MapDocument2 document)
    {
        var transaction = document.Transaction;
        var fees = (transaction.Extras ?? []).Append(transaction.Fee).SelectMany(fee => fee?.Columns() ?? []);
        string?[] used = [.. transaction.Amount.Columns(), transaction.Balance, .. fees];

        // A net amount includes whatever the other columns will have.
        var hasNet = transaction.Fee?.Net is not null || new ColumnName(transaction.Amount.Column ?? "").Is(ColumnRole.Net);
        bool IsUnused(ColumnStudy c) => hasNet ? c.IsNumber || (c.Filled == 0 && c.Says.IsOfCharge) : c.IsNumber && c.NonZero > 0;
        bool IsUnrelated(ColumnStudy c) => answers.Has(AnswerOption.Unrelated, c.Name) || (!columns.IsOfStatementFormat
            && !c.Says.IsBalanceAfter && (IsUnused(c) || c.Says.Is(ColumnRole.Foreign) || c.Says.Is(ColumnRole.Measure)));
        return [.. columns.All.Where(c => !used.Contains(c.Name) && IsUnrelated(c)).Select(c => c.Name).Union(document.Unrelated ?? [])];
    }

    // In a currency without decimals, a mark can only separate thousands, and there is only one unit.
    private static bool IsScaleClear(MapDocument2 document) =>
        document.Transaction.Amount.Decimal is not null
        || document.Assets.All(text => Asset.TryParse(text, out var asset) && asset.Scale == 0);

    private ColumnStudy[] ColumnsOf(AmountDocument2 amount) => [.. columns.All.IntersectBy(amount.Columns(), c => c.Name)];

    private bool MayBeInMinorUnits(MapDocument2 document)
    {
        var amount = document.Transaction.Amount;
        if (IsScaleClear(document) || columns.IsOfStatementFormat || amount.Units is not null || answers.Of(AnswerOption.Units) is not null)
        {
            return false;
        }

        var money = ColumnsOf(amount);
        return money.Length > 0 && !money.Any(c => c.HasDecimals);
    }

    private string? RemarkOnNumbers(MapDocument2 document)
    {
        var amount = document.Transaction.Amount;
        if (IsScaleClear(document))
        {
            return null;
        }

        if (amount.Units == AmountDocument2.Minor)
        {
            return "The amounts are read as minor units, such as cents.";
        }

        if (ColumnsOf(amount).FirstOrDefault(c => c.Ambiguous is not null)?.Ambiguous is { } ambiguous)
        {
            return $"'{ambiguous}' can be read in two ways, with a decimal or a thousands separator. "
                + "Such lines are refused until you set \"decimal\" to \",\" or \".\" here.";
        }

        return MayBeInMinorUnits(document)
            ? "No amount has decimals, and all are read as major units. If they are minor units, such as cents, "
                + Wording.Of(cli: "add --units minor.", form: "set \"units\": \"minor\" in the mapping's amount.")
            : null;
    }

    private Draft Statement(AmountSource source)
    {
        var amounts = new AmountDoubts(columns, source, answers);
        var lines = new LineDoubts(columns, _account);
        var id = columns.IdOf(file.Format);
        var document = Common(source, amounts.Document(Written(source)), id, [amounts.Direction, id], out var perCurrency);
        string All(string name) => perCurrency.Length == 0 ? name : name + ":*";
        document = document with
        {
            File = file with
            {
                Order = columns.Dates.IsNewestFirst == true ? FileFormatDocument.NewestFirst : FileFormatDocument.OldestFirst,

                // Without decimals, the extra cell may come from a decimal comma that is not in quotes.
                JoinExtraCells = columns.Table.HasExtraCells && source.Columns.Any(c => c.HasDecimals),
            },
            Transaction = document.Transaction with { Account = _account + perCurrency, Balance = columns.Balance?.Name },
            Status = columns.Statuses.Count == 0 ? null : [.. columns.Statuses.Select(c => new StatusDocument(c.Name))],
            Accounts =
            [
                new(All(_account), "debit", "unlimited"), new(All(Income), "credit", "unlimited"),
                new(All(Expenses), "debit", "unlimited"), new(All(Fees), "debit", "unlimited"),
            ],
            Rules = [new RuleDocument2(null, Income + perCurrency, Expenses + perCurrency)],
        };
        var extras = new ExtraDoubts(columns, source, answers).All(Income + perCurrency, Expenses + perCurrency);
        Doubt[] doubts = [.. amounts.All(Fees + perCurrency), .. lines.All(source), .. extras];
        var kinds = new KindDoubts(columns, source, document, answers).All()
            .Where(kind => kind.Question.Length == 0 || doubts.All(doubt => doubt.Question != kind.Question));
        return new Draft(source.Column.Name, document, [.. doubts, .. kinds]);
    }

    // The parts that statements and journals have in common.
    private MapDocument2 Common(AmountSource source, AmountDocument2 amount, ColumnStudy? id, ColumnStudy?[] used, out string perCurrency)
    {
        var date = columns.Date;
        var currencies = columns.Currency.Of(source);
        var currency = currencies.FirstOrDefault();
        var assets = columns.Currency.AssetsOf(source, currencies);
        perCurrency = assets.Length > 1 ? $":{{{currency!.Name}}}" : "";
        if (currencies is [_, var ofOut])
        {
            amount = amount with { Currencies = new() { [source.Out!.Name] = ofOut.Name } };
        }

        // A column that only --asset identifies still describes the line, so that the answer does not change the line's texts.
        var evident = currencies.Where(CurrencyColumns.IsCurrency);
        var described = columns.All
            .Except([date, .. evident, columns.Balance, .. columns.Statuses, .. source.Columns, .. used]).OfType<ColumnStudy>()
            .Where(c => (c.Filled > 0 || c.Says.Is(ColumnRole.Text)) && !c.IsRowNumber)
            .Where(c => !c.Name.AsSpan().ContainsAny('{', '}') && c.Name != "#")
            .Take(MaxMetadata).ToArray();
        List<JsonElement> ignored = [Word("zero"), Word("headings")];

        // Totals and remarks stand in rows without a date.
        ignored.AddRange(date.NotDates.Count > 0 ? [Condition(date.Name, date.NotDates)] : []);

        // A column of another name that has a few dates among its texts must not refuse the other lines.
        var dates = columns.All.Where(
            c => c.IsDate && (c == date || c.Dates.Count >= c.Filled || c.Says.Is(ColumnRole.Date) || c.Says.Is(ColumnRole.ValueDate)));
        return new MapDocument2(
            2, file, assets, currency?.Name, dates.ToDictionary(c => c.Name, columns.Dates.DocumentOf),
            new TransactionDocument2(
                $"{_account}:{{{id?.Name ?? LineId.Digest}}}", _account, amount,
                Texts: [.. StatementColumns.TextsAmong(described).Select(c => c.Name).Distinct()],
                EffectiveAt: date.Name,
                Metadata: described.ToDictionary(KeyOf, c => $"{{{c.Name}}}")),
            null, null, ignored, [], null);
    }

    private AmountDocument2 Written(AmountSource source)
    {
        var money = source.Columns.Append(columns.Balance).OfType<ColumnStudy>().ToArray();
        var isMinor = answers.Of(AnswerOption.Units) is { } units
            ? units == AmountDocument2.Minor
            : source.Column.Says.IsInMinorUnits && !source.Columns.Any(c => c.HasDecimals);
        return new AmountDocument2(
            Decimal: money.SelectMany(c => c.DecimalMarks).Distinct().ToArray() is [var mark] ? mark.ToString() : null,
            Decimals: money.Any(c => c.HasThreeDecimals) ? 3 : 0,
            Units: isMinor ? AmountDocument2.Minor : null);
    }
}
