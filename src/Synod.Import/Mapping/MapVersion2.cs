using System.Text.Json;

namespace Synod.Import;

/// <summary>Interprets a mapping of version 2.</summary>
internal static class MapVersion2
{
    /// <summary><c>--suggest</c> writes this where the file leaves a question open that a person must answer.</summary>
    public const string Open = "?";

    /// <summary>The value of <c>positive</c> for two columns whose signs do not count.</summary>
    public const string Either = "either";

    /// <summary>The words of <c>ignore</c>.</summary>
    public static readonly IReadOnlyDictionary<string, Ignorable> Ignorables = new Dictionary<string, Ignorable>
    {
        ["zero"] = Ignorable.Zero,
        ["headings"] = Ignorable.Headings,
        ["balances"] = Ignorable.Balances,
    };

    /// <summary>Reads a mapping.</summary>
    /// <exception cref="FormatException">The mapping is invalid, or leaves a question open.</exception>
    public static ImportMap Read(MapDocument2 document)
    {
        var (file, transaction) = (document.File ?? new FileDocument(), document.Transaction);
        MapRules.CheckNulls(
            [
                .. document.Assets, .. document.Accounts, .. document.Rules ?? [], .. file.Columns ?? [], .. transaction.Same ?? [],
                .. (document.Dates ?? []).Values, .. (transaction.Metadata ?? []).Values,
                .. transaction.Amount.Direction?.In ?? [], .. transaction.Amount.Direction?.Out ?? [], .. transaction.Texts ?? [],
                .. file.Repeat ?? [], .. document.Status ?? [], .. document.Journal?.By ?? [], .. transaction.Fee?.More ?? [],
                .. transaction.Extras ?? [], .. (transaction.Extras ?? []).SelectMany(extra => extra?.More ?? []),
            ]);
        CheckAnswered(document);
        var accounts = new AccountPatterns([.. document.Accounts.Select(AccountPattern.From)]);
        var numbers = NumbersOf(transaction.Amount);
        var dates = (document.Dates ?? []).ToDictionary(d => d.Key, d => DateOf(d.Key, d.Value));
        if (transaction.EffectiveAt is { } effective && !dates.ContainsKey(effective))
        {
            throw new FormatException($"'effectiveAt' names the column '{effective}', whose format is missing among the 'dates'");
        }

        var ignored = document.Ignore ?? [];
        return new ImportMap(
            StyleOf(file),
            IsExact: false,
            AssetsOf(document),
            document.Currency,
            dates,
            IdOf(transaction),
            document.Journal is null ? TransfersOf(document, numbers, accounts) : JournalOf(document, numbers, accounts),
            transaction.Balance,
            transaction.EffectiveAt,
            Template.Parse(transaction.Reference),
            (transaction.Metadata ?? []).ToDictionary(m => m.Key, m => Template.Parse(m.Value)),
            [.. ignored.Where(i => KindOf(i) == Ignorable.None).Select(ConditionsOf)],
            ignored.Aggregate(Ignorable.None, (kinds, item) => kinds | KindOf(item)),
            accounts)
        {
            Status = [.. (document.Status ?? []).Select(status => new StatusColumn(status))],
            Journal = document.Journal,
            Numbers = numbers,
            AllowsGaps = transaction.AllowGaps,
        };
    }

    private static void CheckAnswered(MapDocument2 document)
    {
        const string again = "suggest again with the option that the question at the top of the mapping names";
        var (transaction, amount) = (document.Transaction, document.Transaction.Amount);
        Answered("transaction.account", transaction.Account, $"whose lines are they? Write the account, or {again}");
        Answered("transaction.amount.column", amount.Column, $"which column is the amount? Write it, or {again}");
        Answered("transaction.amount.in", amount.In, $"which column is money that came in? Write 'in' and 'out', or {again}");
        Answered("transaction.amount.direction", amount.Direction?.In, $"which words mean money that came in? Write them, or {again}");
        Answered("transaction.fee.taken", transaction.Fee?.Taken, $"is the fee in the amount already? To say it, {again}");
        Answered("transaction.extras", transaction.Extras?.Select(e => e.Taken ?? ""), $"does the column move money? To say it, {again}");
        Answered("status", document.Status?.SelectMany(s => s.Booked ?? []), $"which lines happened? Write their words, or {again}");
        Answered("ignore", document.Ignore?.Select(item => item.ToString()),
            $"are the lines booked that the question names? To say it, {again}");
    }

    private static FileStyle StyleOf(FileDocument file)
    {
        MapRules.CheckMarks(file.Delimiter.Length == 0 ? "\t" : file.Delimiter, file.Quote);
        file = file.Format is "camt.052" or "camt.054" ? file with { Format = FileKind.Camt.Format! } : file;
        var formats = FileKind.Readable.Select(k => k.Format!).ToArray();
        if (!formats.Contains(file.Format))
        {
            throw new FormatException($"the format '{file.Format}' is none of {string.Join(", ", formats)}");
        }

        return new FileStyle(
            file.Format,
            TextEncodings.Of(file.Encoding)
                ?? throw new FormatException($"the encoding '{file.Encoding}' is not known: utf-8, windows-1252, …"),
            file.Delimiter.Length == 0 ? null : file.Delimiter[0],
            file.Quote[0],
            file.Columns,
            file.Order switch
            {
                FileDocument.OldestFirst => false,
                FileDocument.NewestFirst => true,
                _ => throw new FormatException($"the order '{file.Order}' is neither 'oldest-first' nor 'newest-first'"),
            })
        {
            Repeat = file.Repeat ?? [],
            JoinsExtraCells = file.JoinExtraCells,
        };
    }

    private static IReadOnlyList<Asset> AssetsOf(MapDocument2 document)
    {
        const string question = "which currency do the amounts have? Write it as EUR/2, or suggest again with --asset";
        Answered("assets", document.Assets.Count > 0 ? document.Assets[0] : null, question);
        return document.Assets.Count == 0 || (document.Assets.Count > 1 && document.Currency is null)
            ? throw new FormatException("'assets' has one asset, or there is a column 'currency' that says which of them a line is of")
            : [.. document.Assets.Select(Asset.Parse)];
    }

    private static DateText DateOf(string column, DateDocument date)
    {
        const string question = "does the day stand first, or the month? Write the format, or suggest again with --dates";
        Answered($"dates.{column}.format", date.Format, question);
        return MapRules.DateOf(column, date);
    }

    private static LineId IdOf(TransactionDocument2 transaction)
    {
        var id = MapRules.IdOf(transaction.Id, IdText.Encode);
        var (same, hasDigest) = (transaction.Same ?? [], id.Columns.Contains(LineId.Digest));
        var date = hasDigest && same.Count == 0 && transaction.Texts is not null ? transaction.EffectiveAt : null;
        return hasDigest == (same.Count > 0 || date is not null)
            ? new LineId(id, same, transaction.Texts ?? [], date)
            : throw new FormatException(
                $"an 'id' with {{{LineId.Digest}}} needs 'texts' and 'effectiveAt', or 'same', the columns that equal lines have in "
                + "common; no other id has 'same'");
    }

    private static NumberText NumbersOf(AmountDocument2 amount) => amount.Decimal is null or "." or ","
        ? new NumberText(amount.Decimal?[0], amount.Decimals)
        : throw new FormatException("the 'decimal' mark is '.' or ','");

    private static StatementTransfers TransfersOf(MapDocument2 document, NumberText numbers, AccountPatterns accounts)
    {
        var transaction = document.Transaction;
        var rules = (document.Rules ?? [])
            .Select(r => r.From is null && r.To is null
                ? throw new FormatException("a rule has neither 'from' nor 'to'")
                : new OtherSide(ColumnCondition.Of(r.When), AccountOf(r.From), AccountOf(r.To)))
            .ToArray();
        MapRules.CheckRules(rules.Length);
        var account = AccountOf(transaction.Account)!;
        var fees = (transaction.Extras ?? []).Prepend(transaction.Fee).OfType<FeeDocument>()
            .Select(fee => FeeOf(fee, transaction.Amount, numbers)).ToArray();
        accounts.Check(rules.SelectMany(r => new[] { r.From, r.To }).Append(account).Concat(fees.Select(f => f.To)).OfType<Template>());
        return new StatementTransfers(account, AmountOf(transaction.Amount, numbers), numbers, fees, accounts, rules);
    }

    private static LineFee FeeOf(FeeDocument fee, AmountDocument2 amount, NumberText numbers) => fee switch
    {
        { Column: not null, Net: null, Taken: null or FeeDocument.Unknown } => new LineFee(fee, null, AccountOf(fee.To)!),
        { Column: null, More: null, Net: { } net, Negative: false, Taken: null } when amount.Column is not null =>
            new LineFee(fee, AmountOf(amount with { Column = net }, numbers), AccountOf(fee.To)!),
        _ => throw new FormatException(
            $"a fee has a 'column', or 'net' beside an amount of one column; and 'taken' is '{FeeDocument.Unknown}' or is left out"),
    };

    private static JournalTransfers JournalOf(MapDocument2 document, NumberText numbers, AccountPatterns accounts)
    {
        var (journal, transaction) = (document.Journal!, document.Transaction);
        if (journal.By is null == journal.Against is null || transaction is not { EffectiveAt: not null, Fee: null, Balance: null }
            || transaction.Extras is not null || document.Rules is not null || document.File?.Order == FileDocument.NewestFirst)
        {
            throw new FormatException(
                "a 'journal' has 'by' or 'against'; its mapping has 'effectiveAt', and no 'rules', 'fee', 'extras', 'balance' or 'order'");
        }

        var against = journal.Against is null ? null : Template.Parse(journal.Against, IdText.OfAccount);
        return new JournalTransfers(
            Template.Parse(transaction.Account, IdText.OfAccount), against, AmountOf(transaction.Amount, numbers), accounts);
    }

    private static Template? AccountOf(string? text) => text is null ? null : Template.Parse(text, IdText.Encode);

    private static LineAmount AmountOf(AmountDocument2 amount, NumberText numbers)
    {
        Answered("transaction.amount.positive", amount.Positive, "does a number above zero come 'in', or go 'out'? Write one of the two");
        if (amount.Positive is not (null or "in" or "out") && (amount.Positive != Either || amount.In is null))
        {
            throw new FormatException($"'positive' is 'in' or 'out', and for two columns also '{Either}'");
        }

        return amount switch
        {
            { Column: { } column, Direction: null, In: null, Out: null } => new SignedAmount(column, amount.Positive == "out", numbers),
            { Column: { } column, Direction: { } direction, In: null, Out: null, Positive: null } =>
                new FlaggedAmount(column, direction.Column, direction.In, direction.Out, numbers),
            { Column: null, Direction: null, In: { } received, Out: { } spent } =>
                new TwoAmounts(received, spent, amount.Positive, numbers),
            _ => throw new FormatException("an amount has a 'column', perhaps with a 'direction', or it has the columns 'in' and 'out'"),
        };
    }

    private static Ignorable KindOf(JsonElement ignored) =>
        ignored.ValueKind == JsonValueKind.String ? Ignorables.GetValueOrDefault(ignored.GetString()!) : Ignorable.None;

    private static IReadOnlyList<ColumnCondition> ConditionsOf(JsonElement ignored) => ignored.ValueKind == JsonValueKind.Object
        ? ColumnCondition.Of(ignored.Deserialize(MapJson.Default.DictionaryStringJsonElement))
        : throw new FormatException($"'ignore' has '{string.Join("', '", Ignorables.Keys)}', and conditions as 'when' has them");

    private static void Answered(string field, IEnumerable<string>? values, string question) =>
        Answered(field, values?.FirstOrDefault(value => value == Open), question);

    private static void Answered(string field, string? value, string question)
    {
        if (value == Open)
        {
            throw new FormatException($"'{field}' is an open question: {question}");
        }
    }
}
