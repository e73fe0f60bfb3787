using System.Numerics;

namespace Synod.Import;

/// <summary>
/// Reads the parts of a row that only a comparison needs: its references, its day of posting and its balance. It finds their columns by
/// name, since a mapping may lack them, and since changing the mapping could change the ids of imported lines.
/// </summary>
internal sealed class LineReader
{
    /// <summary>Stands between the fields in the text of a line.</summary>
    public const string Separator = " · ";

    private const int MaxWordsOfDate = 4;

    private readonly ImportMap _map;
    private readonly LedgerCalendar _calendar;
    private readonly IReadOnlyDictionary<string, int> _positions;
    private readonly string? _postingDay;
    private readonly int[] _ids;
    private readonly int[] _references;
    private readonly int _balance;

    public LineReader(ImportMap map, MappedFile file)
    {
        _map = map;
        _calendar = file.Calendar;
        _postingDay = map.FindPostingDay();
        _positions = TableColumns.Find(file.Header, map.Columns, out _);
        var others = file.Header.Select(name => new ColumnName(name)).Index()
            .ExceptBy(PlacesOf(map.Transfers.AmountColumns.Concat(map.Dates.Keys)), column => column.Index).ToArray();
        var ofIds = PlacesOf(map.Id.Template.Columns.Except(map.Transfers.Columns).Where(column => column != LineId.Digest));
        _references = Where((_, name) => name.IsReference && !name.Is(ColumnRole.Id));
        _ids = Where((at, name) => name.Is(ColumnRole.Id) || ofIds.Contains(at));
        _balance = map.Balance is { } balance ? _positions[balance] : Where((_, name) => name.IsBalanceAfter).FirstOrDefault(-1);

        int[] Where(Func<int, ColumnName, bool> fits) => [.. others.Where(c => fits(c.Index, c.Item)).Select(c => c.Index)];

        int[] PlacesOf(IEnumerable<string> columns) => [.. columns.Select(column => _positions[column])];
    }

    public BankLine LineOf(MappedRow row)
    {
        var line = row.Transaction!;
        var fields = row.Line.Fields;
        var day = _calendar.DayOf(line.EffectiveAt!.Value);
        string[] texts = [.. row.Texts, line.Reference.Value, .. Marks.TextsOf(line.Metadata), .. row.Line.References];
        var details = _ids.Select(at => fields[at]).Where(id => !StatementLine.IsCounter(id))
            .Concat(_references.Select(at => fields[at])).Concat(row.Line.Details).Where(text => !texts.Contains(text));
        return new BankLine(line.Id, day, row.Change)
        {
            Number = row.Line.Number,
            PostedOn = _postingDay is null ? day : DayOf(_postingDay, fields[_positions[_postingDay]]) ?? day,
            Contra = row.Contra,
            Text = string.Join(Separator, texts.Where(text => text.Length > 0).Distinct()),
            Details = string.Join(Separator, details),
        };
    }

    /// <summary>A row's number in the column of balances, signed as the mapping reads it; null for none.</summary>
    public BigInteger? BalanceOf(MappedRow row, Asset asset) =>
        row.Balance ?? NumberOf(row.Line.Fields.ElementAtOrDefault(_balance), asset);

    /// <summary>The balance in a row such as "Closing balance", signed in the same way; null if it has no single number.</summary>
    public BigInteger? StatedIn(MappedRow row, Asset asset) => BalanceOf(row, asset) ?? row.Stated?.Balance
        ?? (row.Line.Fields.Where(cell => DayOf(_map.EffectiveAt!, cell) is null).Select(cell => NumberOf(cell, asset))
            .OfType<BigInteger>().ToArray() is [var only] ? only : null);

    /// <summary>The date in such a row, in a cell of its own or at the end of a text; null for none.</summary>
    public DateOnly? DayIn(MappedRow row) => row.Line.Fields
        .Where((cell, at) => at == _positions[_map.EffectiveAt!] || WrittenNumber.OfMoney(cell) is null)
        .Select(cell => cell.Split(' '))
        .SelectMany(words => Enumerable.Range(1, MaxWordsOfDate).Select(n => string.Join(' ', words.TakeLast(n)).Trim(':', '(', ')')))
        .Select(text => DayOf(_map.EffectiveAt!, text) ?? LedgerDays.FromIso(text)).FirstOrDefault(day => day is not null);

    /// <summary>The account that such a row names; null if it leaves the account's columns empty.</summary>
    public string? AccountIn(MappedRow row) =>
        ((StatementTransfers)_map.Transfers).Account.Expand(new(_positions, row.Line.Fields), out var empty) is var id && empty is null
            ? id
            : null;

    private BigInteger? NumberOf(string? cell, Asset asset) =>
        cell is [_, ..] && _map.Numbers.TryRead(cell, asset, out var number, out _) ? _map.SignedLikeLines(number, cell) : null;

    private DateOnly? DayOf(string column, string text) =>
        _map.Dates[column] is var format && format.TryParse(text, out var date) && format.TryFindMoment(date, _calendar, out var moment)
            ? _calendar.DayOf(moment)
            : null;
}
