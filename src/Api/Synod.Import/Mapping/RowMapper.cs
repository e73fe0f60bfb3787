using System.Globalization;
using System.Numerics;

namespace Synod.Import;

/// <summary>Turns lines into transactions by a mapping. Pure: the same line of a file gives the same transaction, at every run.</summary>
/// <param name="map">The mapping.</param>
/// <param name="positions">Where the columns of the mapping are.</param>
/// <param name="width">How many columns the table has.</param>
/// <param name="fileId">The id of the file.</param>
internal sealed class RowMapper(ImportMap map, IReadOnlyDictionary<string, int> positions, int width, string fileId)
{
    private const int MaxDateLetters = 24;

    private readonly (string Column, int At, DateText Reader)[] _dates = [.. map.Dates.Select(d => (d.Key, positions[d.Key], d.Value))];
    private readonly (string Text, string Iso, Timestamp? Moment)[] _lastDates = new (string, string, Timestamp?)[map.Dates.Count];
    private readonly KeyValuePair<string, Template>[] _metadata = [.. map.Metadata];
    private readonly bool _isValueDated = map.EffectiveAt is { } date && new ColumnName(date).IsWholly(ColumnRole.ValueDate);

    /// <summary>The ledger's calendar. It is set before the first line is read.</summary>
    public LedgerCalendar Calendar { get; set; } = LedgerCalendar.OfUtc;

    /// <summary>The values of a line as the file writes them.</summary>
    public LineValues ValuesOf(TableRow line) => new(positions, line.Fields);

    /// <summary>A line's status by the mapping's <c>status</c> columns. The worst word counts.</summary>
    public LineStatus StatusOf(TableRow line) => StatusOf(ValuesOf(line), out _);

    /// <summary>A line with its empty cells in the mapping's <c>repeat</c> filled from the line above.</summary>
    public TableRow Repeat(TableRow line, TableRow? above)
    {
        var fields = line.Fields.ToArray();
        foreach (var at in map.File.Repeat.Select(column => positions[column]).Where(at => at < fields.Length && fields[at].Length == 0))
        {
            fields[at] = above?.Fields.ElementAtOrDefault(at) ?? "";
        }

        return line with { Fields = fields };
    }

    /// <summary>A line with the currency of its amount in the mapping's <c>currency</c> column, if another column has it.</summary>
    public TableRow GatherCurrency(TableRow line)
    {
        var values = ValuesOf(line);
        var own = map.AmountCurrencies.FirstOrDefault(amount => values[amount.Key].AsSpan().ContainsAnyInRange('1', '9')).Value;
        if (own is null || line.Fields.Length < width)
        {
            return line;
        }

        var fields = line.Fields.ToArray();
        fields[positions[map.Currency!]] = values[own];
        return line with { Fields = fields };
    }

    /// <summary>A line whose cells beyond the header are joined to its last column.</summary>
    public TableRow JoinExtraCells(TableRow line) => line.Fields.Length <= width ? line : line with
    {
        Fields = [.. line.Fields[..(width - 1)], string.Join(' ', line.Fields[(width - 1)..].Where(cell => cell.Length > 0))],
    };

    /// <summary>Reads dates, currency, accounts and amounts of a line. A reversed line is read as if it were booked.</summary>
    /// <param name="first">The first line of the journal's entry that this one continues without a date; else null.</param>
    public ReadLine Read(TableRow line, ReadLine? first = null)
    {
        var values = line.Fields.ToArray();
        var named = new LineValues(positions, values);
        if (line.Problem.Length > 0)
        {
            return new ReadLine(line, named, null, line.Problem);
        }

        var effective = first?.EffectiveAt;
        var problem = first is null ? ReadDates(values, out effective) : "";
        var status = StatusOf(named, out var column);
        if (ReasonLeftOut(line, named, first is not null, status == LineStatus.NotBooked ? column : null) is { } why)
        {
            return new ReadLine(line, named, null, why) { IsIgnored = true };
        }

        problem = WidthProblem(line.Fields) ?? (status != LineStatus.Unknown ? problem
            : $"{column}: '{named[column]}' is an unknown status: add it to 'booked' or 'notBooked' in the mapping's 'status'");
        var asset = first?.Asset ?? map.Assets[0];
        var move = problem.Length == 0 && TryAsset(named, first is not null, ref asset, out problem)
            ? map.Transfers.Of(named, asset, out problem)
            : null;
        return new ReadLine(line, named, move, problem) { Asset = asset, EffectiveAt = effective, Texts = map.Id.TextsOf(named) };
    }

    /// <summary>Makes the transaction of a line.</summary>
    public MappedRow Build(ReadLine read)
    {
        var (line, values, move, problem) = read;
        if (move is null)
        {
            return read.IsIgnored ? LeaveOut(line, problem) : Refuse(line, problem);
        }

        if (move.Transfers.Count == 0)
        {
            return map.Ignores.HasFlag(Ignorable.Zero)
                ? LeaveOut(line, "its amount is zero") with
                {
                    IsZero = true,
                    Asset = read.Asset,
                    Account = move.Account,
                    Balance = TryBalance(values, read.Asset, out var stated, out _) ? stated : null,
                }
                : Refuse(line, "its amount is zero, but must be greater than zero");
        }

        if (!TryId(read, out var id, out problem))
        {
            return Refuse(line, "id: " + problem);
        }

        foreach (var transfer in move.Transfers)
        {
            if (transfer.Debit == transfer.Credit)
            {
                return Refuse(line, $"it would debit and credit the same account, {transfer.Debit}");
            }
        }

        if (!Reference.TryParse(map.Reference.Expand(values, out _), out var reference))
        {
            return Refuse(line, "the reference has over 256 bytes or a control character");
        }

        var pairs = MetadataOf(values);
        if (!(Metadata.TryCreate(pairs, out var metadata, out problem)
                || (!map.IsExact && Metadata.TryCreate(LineTexts.Shorten(pairs), out metadata, out problem)))
            || !TryBalance(values, read.Asset, out var balance, out problem))
        {
            return Refuse(line, problem);
        }

        var transaction = new SubmitTransaction(id, move.Transfers, null, metadata, reference) { EffectiveAt = read.EffectiveAt };
        return new MappedRow(line, transaction, "")
        {
            Asset = read.Asset,
            Account = move.Account,
            Change = move.Change,
            Balance = balance,
            Texts = read.Texts,
        };
    }

    /// <summary>Leaves out a row, and keeps the balance that it states.</summary>
    public MappedRow LeaveOut(TableRow line, string why) => new(line, null, why) { IsIgnored = true, Stated = StatedIn(line) };

    /// <summary>Reads a row above the header, which may state a balance.</summary>
    public MappedRow ReadTitle(TableRow title)
    {
        var row = LeaveOut(TitleRow.Split(title), "");
        var isInText = !row.Line.Fields.SequenceEqual(title.Fields);
        return isInText && row.Stated is { } stated ? row with { Stated = stated with { MayLackSign = true } } : row;
    }

    /// <summary>The figures in such a row, in minor units.</summary>
    public IEnumerable<BigInteger> FiguresIn(MappedRow title) => title.Line.Fields.Where(TitleRow.IsFigure)
        .Select(cell => map.Numbers.TryRead(cell, map.Assets[0], out var figure, out _) ? figure : (BigInteger?)null).OfType<BigInteger>();

    /// <summary>Leaves out a line that the bank took back, and keeps its former transaction.</summary>
    public MappedRow Withdraw(TableRow line)
    {
        var before = Build(Read(line with { LeftOut = "" }));
        StatusOf(ValuesOf(line), out var column);
        return new MappedRow(line, null, line.LeftOut.Length > 0 ? line.LeftOut : $"{column} is '{ValuesOf(line)[column]}'")
        {
            IsIgnored = true,
            Withdrawn = before.Transaction is null ? null : before,
        };
    }

    /// <summary>Maps a statement's closing balance; null if it is malformed, or the mapping has no account for it.</summary>
    public ClosingBalance? ClosingOf(StatementLine balance)
    {
        var values = ValuesOf(balance.ToRow(0));
        var asset = map.Assets[0];
        return map.Transfers is StatementTransfers transfers && TryAsset(values, isContinued: false, ref asset, out _)
            && transfers.TryOwnSide(values, asset, out var account, out var amount, out _)
            && DayOf(balance.Date) is { } date
            ? new(account, asset, date, amount) { From = DayOf(balance.Period.First), Until = DayOf(balance.Period.Last) ?? date }
            : null;

        static DateOnly? DayOf(string text) => DateOnly.TryParse(text, CultureInfo.InvariantCulture, out var day) ? day : null;
    }

    private static MappedRow Refuse(TableRow line, string problem) => new(line, null, problem);

    // The balance is the row's only amount. Without a sign of its own, a column or a word for debits makes it negative.
    private StatedBalance? StatedIn(TableRow line)
    {
        var kind = SummaryWords.Of(line.Fields);
        if (kind is not (Summary.Opening or Summary.Closing) || map is not { Assets: [var asset], Transfers: StatementTransfers transfers })
        {
            return null;
        }

        // Some banks mark such a row's figure, as in "4.100,00|".
        line = line with { Fields = [.. line.Fields.Select(cell => cell.Trim('|', '*', ' '))] };
        var cells = line.Fields.Where(TitleRow.IsFigure).Distinct().ToArray();
        if (cells is not [var text] || !map.Numbers.TryRead(text, asset, out var balance, out _))
        {
            return null;
        }

        var isDebit = line.Fields.Length >= width && transfers.AmountColumns.Count() > 1
            && transfers.TryOwnSide(ValuesOf(line), asset, out _, out var amount, out _) && amount.Sign < 0;
        return new StatedBalance(kind, isDebit ? -BigInteger.Abs(balance) : map.SignedLikeLines(balance, text));
    }

    private LineStatus StatusOf(LineValues values, out string column)
    {
        var worst = LineStatus.Booked;
        column = "";
        for (var i = 0; i < map.Status.Count && worst != LineStatus.NotBooked; i++)
        {
            if (map.Status[i].Of(values[map.Status[i].Column]) is not LineStatus.Booked and var status)
            {
                worst = status;
                column = map.Status[i].Column;
            }
        }

        return worst;
    }

    private string? ReasonLeftOut(TableRow line, LineValues values, bool isContinued, string? notBookedBy)
    {
        for (var i = 0; i < map.Ignored.Count; i++)
        {
            if (map.Ignored[i].Match(values))
            {
                return string.Join(", ", map.Ignored[i].Select(c => $"{c.Column} is '{values[c.Column]}'"));
            }
        }

        return line.LeftOut.Length > 0 ? line.LeftOut
            : notBookedBy is not null ? $"{notBookedBy} is '{values[notBookedBy]}'"
            : map.Ignores.HasFlag(Ignorable.Headings) && IsHeading(line, values, isContinued) ? "it is a heading or a total"
            : map.Ignores.HasFlag(Ignorable.Balances) && SummaryWords.Of(line.Fields) != Summary.None ? "it states a balance"
            : null;
    }

    private bool IsHeading(TableRow line, LineValues values, bool isContinued)
    {
        if (map.EffectiveAt is not { } date)
        {
            return false;
        }

        var text = values[date];
        var isUndated = text.Length == 0 || (char.IsLetter(text[0]) && SummaryWords.IsTotal([text]))
            || (WrittenNumber.IsEmpty(text) && !_dates.Any(other => HasDigit(values[other.Column])));
        if (!isUndated)
        {
            // A remark or a disclaimer. A date that is cut off has digits and few letters.
            return (text.Count(char.IsLetter) > MaxDateLetters || (!HasDigit(text) && LacksAmount(values)))
                && !line.Fields.Any(cell => HasDigit(cell) && WrittenNumber.OfMoney(cell) is { LastMark: not null })
                && !map.Transfers.AmountColumns.Any(column => WrittenNumber.OfMoney(values[column]) is not null);
        }

        // In a journal, a line without a date usually continues an entry. A line of totals differs in that it names no account.
        return LacksAmount(values) || (isContinued
            ? map.Transfers.Columns.Count(column => values[column].Length > 0) == 2
                && map.Transfers.AmountColumns.Count(column => values[column].Length > 0) == 2
            : SummaryWords.IsTotal(line.Fields));
    }

    private bool LacksAmount(LineValues values) => map.Transfers.AmountColumns.All(column => WrittenNumber.IsEmpty(values[column]));

    private static bool HasDigit(string text) => text.AsSpan().ContainsAnyInRange('0', '9');

    // Dates become ISO 8601 in their places; one that cannot be read stays as it is.
    private string ReadDates(string[] values, out Timestamp? effective)
    {
        effective = null;
        var problem = "";
        for (var d = 0; d < _dates.Length; d++)
        {
            // In version 2, all dates but the effective date may be empty: a payment under way has no value date yet.
            var (column, i, _) = _dates[d];
            var isEffective = column == map.EffectiveAt;
            if (i >= values.Length || (WrittenNumber.IsEmpty(values[i]) && !map.IsExact && !isEffective))
            {
                continue;
            }

            // Most lines have the date of the line before.
            if (values[i] != _lastDates[d].Text && ReadDate(d, values[i], isEffective) is { } wrong)
            {
                if (problem.Length == 0)
                {
                    problem = wrong;
                }

                continue;
            }

            values[i] = _lastDates[d].Iso;
            if (isEffective)
            {
                effective = _lastDates[d].Moment;
            }
        }

        return problem;
    }

    private string? ReadDate(int d, string text, bool isEffective)
    {
        var (column, _, reader) = _dates[d];
        var moment = default(Timestamp);
        var mayBeValueDate = !map.IsExact && (!isEffective || _isValueDated);
        if (!reader.TryParse(text, out var date) && !(mayBeValueDate && reader.TryParseEndOfFebruary(text, out date)))
        {
            return $"{column}: '{text}' is not a date written as {reader.Format}";
        }

        if (isEffective && !reader.TryFindMoment(text, date, Calendar, out moment))
        {
            return $"{column}: {reader.ToIso(date)} is before 1970, the earliest date that a ledger accepts";
        }

        _lastDates[d] = (text, reader.ToIso(date), moment);
        return null;
    }

    // Extra empty columns are allowed, since spreadsheets add them. Missing columns mean that the row was cut off.
    private string? WidthProblem(string[] fields) =>
        fields.Length == width || (fields.Length > width && !map.IsExact && fields.Skip(width).All(f => f.Length == 0))
            ? null
            : $"it has {fields.Length} columns, and the file has {width}: the line is cut off or malformed";

    private bool TryAsset(LineValues values, bool isContinued, ref Asset asset, out string problem)
    {
        problem = "";
        if (map.Currency is not { } column || (isContinued && values[column].Length == 0))
        {
            return true;
        }

        for (var i = 0; i < map.Assets.Count; i++)
        {
            if (Currencies.IsWrittenAs(map.Assets[i], values[column]))
            {
                asset = map.Assets[i];
                return true;
            }
        }

        problem = $"{column}: '{values[column]}' is not among the mapping's assets, {string.Join(", ", map.Assets)}";
        return false;
    }

    private bool TryId(ReadLine read, out TransactionId id, out string problem)
    {
        var line = map.Id.NumbersEqualLines ? read.Values.With(map.Id.DigestOf(read)) : read.Values;
        var text = map.Id.Template.Expand(line, out var empty);
        if (!map.IsExact)
        {
            text = IdText.Shorten(text);
        }

        var isId = TransactionId.TryParse(text, out id) && empty is null;
        problem = isId ? ""
            : empty is not null ? $"the column {empty} is empty"
            : $"'{text}' is not a valid id: use 1 to 128 characters of A-Z a-z 0-9 : _ - . /";
        return isId;
    }

    private bool TryBalance(LineValues values, Asset asset, out BigInteger? balance, out string problem)
    {
        balance = null;
        problem = "";
        if (map.Balance is not { } column || WrittenNumber.IsEmpty(values[column]))
        {
            return true;
        }

        var isRead = map.Numbers.TryRead(values, column, asset, out var given, out problem);
        balance = isRead ? map.SignedLikeLines(given, values[column]) : null;
        return isRead || map.AllowsGaps;
    }

    // Empty columns give no metadata.
    private List<KeyValuePair<string, string>> MetadataOf(LineValues values)
    {
        var pairs = new List<KeyValuePair<string, string>>(_metadata.Length + 1);
        foreach (var (key, template) in _metadata)
        {
            if (template.Expand(values, out _) is { Length: > 0 } text)
            {
                pairs.Add(new(key, text));
            }
        }

        if (map.MarksFile)
        {
            pairs.Add(new(ImportedLine.FileKey, fileId));
        }

        return pairs;
    }
}
