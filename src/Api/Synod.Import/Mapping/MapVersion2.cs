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
        var file = document.File ?? new FileFormatDocument();
        var transaction = document.Transaction;
        MapRules.CheckNulls(
            [
                .. document.Assets, .. document.Accounts, .. document.Rules ?? [], .. file.Columns ?? [], .. transaction.Same ?? [],
                .. (document.Dates ?? []).Values, .. (transaction.Metadata ?? []).Values,
                .. transaction.Amount.Direction?.In ?? [], .. transaction.Amount.Direction?.Out ?? [], .. transaction.Texts ?? [],
                .. file.Repeat ?? [], .. document.Status ?? [], .. document.Journal?.By ?? [], .. transaction.Fee?.More ?? [],
                .. transaction.Extras ?? [], .. (transaction.Extras ?? []).SelectMany(extra => extra?.More ?? []),
                .. document.Unrelated ?? [], .. document.Skip ?? [], .. document.Kinds ?? [],
                .. (document.Kinds ?? []).SelectMany(kinds => (kinds?.Booked ?? []).Concat(kinds?.In ?? []).Concat(kinds?.Out ?? [])),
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
            BalanceIsDebt = transaction.BalanceIsDebt,
            ChecksFirstLine = transaction.CheckFirstLine,
            ChecksEnd = transaction.CheckEnd,
            AmountCurrencies = AmountCurrenciesOf(document),
            AccountAssumedFor = document.AccountAssumedFor,
            AllowsGaps = transaction.AllowGaps,
            Unrelated = document.Unrelated,
            Skipped = document.Skip ?? [],
            IsConfirmed = document.Confirmed,
        };
    }

    private static void CheckAnswered(MapDocument2 document)
    {
        var again = Again("the option from the question at the top of the mapping");
        var transaction = document.Transaction;
        var amount = document.Transaction.Amount;
        Answered("transaction.account", transaction.Account, $"which account do the lines belong to? Enter the account, or {again}");
        Answered("transaction.amount.column", amount.Column, $"which column is the amount? Enter it, or {again}");
        Answered("transaction.effectiveAt", transaction.EffectiveAt, $"which column has the dates? Enter it, or {again}");
        Answered("transaction.amount.in", amount.In, $"which column is incoming money? Enter 'in' and 'out', or {again}");
        Answered("transaction.amount.direction", amount.Direction?.In, $"which words mean incoming money? Enter them, or {again}");
        Answered("transaction.fee.taken", transaction.Fee?.Taken, $"does the amount include the fee? To answer, {again}");
        Answered("transaction.extras", transaction.Extras?.Select(e => e.Taken ?? ""), $"does the column move money? To answer, {again}");
        Answered("status", document.Status?.SelectMany(s => s.Booked ?? []),
            $"which statuses mean that a line is booked? Enter them, or {again}");
        Answered("skip", document.Skip, $"the mapping does not account for the whole file. To answer, {again}");
        Answered("ignore", document.Ignore?.Select(item => item.ToString()),
            $"are the lines in the question booked? To answer, {again}");
    }

    private static string Again(string option) => Wording.Of(cli: $"run --suggest again with {option}", form: Wording.SuggestAgain);

    private static FileStyle StyleOf(FileFormatDocument file)
    {
        MapRules.CheckMarks(file.Delimiter.Length == 0 ? "\t" : file.Delimiter, file.Quote);
        if (file.Format is "camt.052" or "camt.054")
        {
            file = file with { Format = FileKind.Camt.Format! };
        }

        var formats = FileKind.Readable.Select(k => k.Format!).ToArray();
        if (!formats.Contains(file.Format))
        {
            throw new FormatException($"the format '{file.Format}' is unknown: use one of {string.Join(", ", formats)}");
        }

        return new FileStyle(
            file.Format,
            file.Encoding is null ? null : TextEncodings.Of(file.Encoding)
                ?? throw new FormatException($"the encoding '{file.Encoding}' is unknown: use a name such as utf-8 or windows-1252"),
            file.Delimiter.Length == 0 ? null : file.Delimiter[0],
            file.Quote[0],
            file.Columns,
            file.Order switch
            {
                FileFormatDocument.OldestFirst => false,
                FileFormatDocument.NewestFirst => true,
                _ => throw new FormatException($"the order '{file.Order}' is neither 'oldest-first' nor 'newest-first'"),
            })
        {
            Repeat = file.Repeat ?? [],
            JoinsExtraCells = file.JoinExtraCells,
        };
    }

    private static IReadOnlyList<Asset> AssetsOf(MapDocument2 document)
    {
        var question = $"which currency are the amounts in? Enter an asset such as EUR/2, or {Again("--asset")}";
        Answered("assets", document.Assets.Count > 0 ? document.Assets[0] : null, question);
        return document.Assets.Count == 0 || (document.Assets.Count > 1 && document.Currency is null)
            ? throw new FormatException("'assets' must have exactly one asset, unless a 'currency' column selects one for each line")
            : [.. document.Assets.Select(Asset.Parse)];
    }

    private static Dictionary<string, string> AmountCurrenciesOf(MapDocument2 document)
    {
        var amount = document.Transaction.Amount;
        var named = amount.Currencies ?? [];
        return named.Any(pair => pair.Value is null || !amount.Columns().Contains(pair.Key) || document.Currency is null)
            ? throw new FormatException(
                "an amount's 'currencies' needs the mapping's 'currency', and must pair its own columns with those of their currencies")
            : named;
    }

    private static DateText DateOf(string column, DateDocument date)
    {
        var question = $"in which order are day, month and year? Enter the format, or {Again("--dates")}";
        Answered($"dates.{column}.format", date.Format, question);
        return MapRules.DateOf(column, date);
    }

    private static LineId IdOf(TransactionDocument2 transaction)
    {
        var id = MapRules.IdOf(transaction.Id, IdText.Encode);
        var same = transaction.Same ?? [];
        var hasDigest = id.Columns.Contains(LineId.Digest);
        var date = hasDigest && same.Count == 0 && transaction.Texts is not null ? transaction.EffectiveAt : null;
        return hasDigest == (same.Count > 0 || date is not null)
            ? new LineId(id, same, transaction.Texts ?? [], date)
            : throw new FormatException(
                $"an 'id' with {{{LineId.Digest}}} needs either 'texts' and 'effectiveAt', or 'same', the columns that identify equal "
                + "lines; other ids cannot have 'same'");
    }

    private static NumberText NumbersOf(AmountDocument2 amount) => amount switch
    {
        { Decimal: not (null or "." or ",") } => throw new FormatException("the 'decimal' separator must be '.' or ','"),
        { Units: not (null or "major" or AmountDocument2.Minor) } => throw new FormatException("'units' must be 'major' or 'minor'"),
        _ => new NumberText(amount.Decimal?[0], amount.Decimals, isMinor: amount.Units == AmountDocument2.Minor),
    };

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
        return new StatementTransfers(account, AmountOf(transaction.Amount, numbers), numbers, fees, accounts, rules)
        {
            Kinds = [.. (document.Kinds ?? []).Select(kinds => new KindColumn(kinds))],
        };
    }

    private static LineFee FeeOf(FeeDocument fee, AmountDocument2 amount, NumberText numbers) => fee switch
    {
        { Currencies: { } named } when named.Any(pair => pair.Value is null || !fee.Columns().Contains(pair.Key)) =>
            throw new FormatException("a fee's 'currencies' must pair its own columns with the columns of their currencies"),
        { Outgoing: not (null or FeeDocument.Gross) } or { Outgoing: not null, Net: null } =>
            throw new FormatException($"a fee's 'outgoing' needs 'net', and must be '{FeeDocument.Gross}' or omitted"),
        { Column: not null, Net: null, Taken: null or FeeDocument.Unknown } => new LineFee(fee, null, AccountOf(fee.To)!),
        { Column: null, More: null, Net: { } net, Negative: false, Taken: null } when amount.Column is not null =>
            new LineFee(fee, AmountOf(amount with { Column = net }, numbers, isNet: true), AccountOf(fee.To)!),
        _ => throw new FormatException(
            $"a fee needs a 'column', or 'net' if the amount is a single column; 'taken' must be '{FeeDocument.Unknown}' or omitted"),
    };

    private static JournalTransfers JournalOf(MapDocument2 document, NumberText numbers, AccountPatterns accounts)
    {
        var journal = document.Journal!;
        var transaction = document.Transaction;
        if (journal.By is null == journal.Against is null || transaction is not { EffectiveAt: not null, Fee: null, Balance: null }
            || transaction.Extras is not null || document.Rules is not null || document.Kinds is not null
            || document.File?.Order == FileFormatDocument.NewestFirst)
        {
            throw new FormatException(
                "a 'journal' needs 'by' or 'against'; "
                + "its mapping needs 'effectiveAt', and cannot have 'rules', 'kinds', 'fee', 'extras', 'balance' or 'order'");
        }

        var against = journal.Against is null ? null : Template.Parse(journal.Against, IdText.OfAccount);
        return new JournalTransfers(
            Template.Parse(transaction.Account, IdText.OfAccount), against, AmountOf(transaction.Amount, numbers), accounts);
    }

    private static Template? AccountOf(string? text) => text is null ? null : Template.Parse(text, IdText.Encode);

    private static LineAmount AmountOf(AmountDocument2 amount, NumberText numbers, bool isNet = false)
    {
        Answered("transaction.amount.positive", amount.Positive, "is a positive amount incoming or outgoing money? Enter 'in' or 'out'");
        if (amount.Positive is not (null or "in" or "out") && (amount.Positive != Either || amount.In is null))
        {
            throw new FormatException($"'positive' must be 'in' or 'out', or '{Either}' if the amount has two columns");
        }

        return amount switch
        {
            { Column: { } column, Direction: null, In: null, Out: null } => new SignedAmount(column, amount.Positive == "out", numbers),
            { Column: { } column, Direction: { } direction, In: null, Out: null, Positive: null } =>
                new FlaggedAmount(column, direction.Column, direction.In, direction.Out, numbers) { IsNet = isNet },
            { Column: null, Direction: null, In: { } received, Out: { } spent } =>
                new TwoAmounts(received, spent, amount.Positive, numbers),
            _ => throw new FormatException(
                "an amount needs either a 'column', with an optional 'direction', or the columns 'in' and 'out'"),
        };
    }

    private static Ignorable KindOf(JsonElement ignored) =>
        ignored.ValueKind == JsonValueKind.String ? Ignorables.GetValueOrDefault(ignored.GetString()!) : Ignorable.None;

    private static IReadOnlyList<ColumnCondition> ConditionsOf(JsonElement ignored) => ignored.ValueKind == JsonValueKind.Object
        ? ColumnCondition.Of(ignored.Deserialize(MapJson.Default.DictionaryStringJsonElement))
        : throw new FormatException($"'ignore' accepts only '{string.Join("', '", Ignorables.Keys)}', and conditions like those of 'when'");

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
