namespace Synod.Import;

/// <summary>A file whose table has the columns of its mapping, read line by line.</summary>
internal sealed class MappedFile : IAsyncDisposable
{
    // How far down a header may stand, under titles and the details of an export.
    private const int MaxRowsAbove = 100;

    private readonly ImportMap _map;
    private readonly RowMapper _mapper;
    private readonly Func<IAsyncEnumerable<TableRow>> _lines;
    private readonly IAsyncEnumerator<TableRow> _rows;
    private readonly JournalEntries? _entries;
    private Reversals? _reversals;
    private UnreadAmounts? _unread;

    private MappedFile(ImportMap map, RowMapper mapper, Func<IAsyncEnumerable<TableRow>> lines, Ordering? order)
    {
        _map = map;
        _mapper = mapper;
        _lines = lines;
        _rows = (order?.Invoke(Rows()) ?? Rows()).GetAsyncEnumerator();
        _entries = map.Journal?.By is { } by ? new JournalEntries(by, map, mapper) : null;
    }

    private delegate IAsyncEnumerable<TableRow> Ordering(IAsyncEnumerable<TableRow> rows);

    /// <summary>The places where the lines do not add up to the file's balances, one a line; null for none.</summary>
    public string? Warning => Audit.Gaps.Count > 0 ? string.Join('\n', Audit.Gaps) : null;

    /// <summary>The lines that the file's balances confirm.</summary>
    public Coverage Coverage => Audit.Coverage;

    /// <summary>The calendar of the ledger that the lines are for. It is set before the first line is read.</summary>
    public LedgerCalendar Calendar
    {
        get => _mapper.Calendar;
        set => _mapper.Calendar = value;
    }

    /// <inheritdoc cref="StatementFile.Id"/>
    public string Id { get; private init; } = "";

    /// <summary>The names of all columns, if the mapping has version 2.</summary>
    public IReadOnlyList<string> Header { get; private init; } = [];

    /// <summary>The rows above the first line.</summary>
    public IReadOnlyList<MappedRow> Titles { get; private init; } = [];

    private FileAudit Audit { get; init; } = FileAudit.None;

    private Func<IEnumerable<StatementLine>> Closings { get; init; } = () => [];

    /// <summary>Finds the table.</summary>
    /// <param name="map">The mapping.</param>
    /// <param name="scratch">Room for rows that are read in another order.</param>
    /// <param name="isBackwards">True to read the newest line first.</param>
    /// <exception cref="FormatException">The file and the mapping do not fit together.</exception>
    public static Task<MappedFile> OpenAsync(ImportMap map, StatementFile file, ScratchFiles scratch, bool isBackwards = false)
    {
        Ordering? order = map.File.IsNewestFirst == isBackwards ? null : rows => ReversedRows.ReadAsync(rows, scratch.Create());
        return map.IsExact ? OpenExactAsync(map, file, order) : FindAsync(map, file, order, isChecked: !isBackwards);
    }

    /// <summary>Some rows of a table as a file of their own.</summary>
    public static MappedFile Of(ImportMap map, IReadOnlyList<string> header, IReadOnlyList<TableRow> rows) => new(
        map, MapperOf(map, header), rows.ToAsyncEnumerable, map.File.IsNewestFirst ? all => all.Reverse() : null);

    /// <summary>Makes sure that the mapping accounts for the whole file.</summary>
    /// <param name="allowsGaps">True if the caller deals with missing lines itself.</param>
    /// <exception cref="UnaccountedException">It does not.</exception>
    public void EnsureAccounted(bool allowsGaps = false)
    {
        if (Audit.Findings.Where(finding => !(allowsGaps && finding.IsGap)).ToArray() is [_, ..] findings)
        {
            throw new UnaccountedException(findings);
        }
    }

    /// <summary>The closing balances of a camt, MT940 or OFX file, by date. Other formats have none.</summary>
    public IEnumerable<ClosingBalance> ClosingBalances() =>
        Closings().Select(_mapper.ClosingOf).OfType<ClosingBalance>().OrderBy(b => b.Date);

    /// <summary>Reads one line of a camt, MT940 or OFX file by the mapping.</summary>
    public ReadLine Read(StatementLine line) => _mapper.Read(line.ToRow(0));

    /// <summary>The money that a line would move if it were booked; null if its amount cannot be read.</summary>
    public LineMove? MoveOf(TableRow line, Asset asset) => _map.Transfers.Of(_mapper.ValuesOf(line), asset, out _);

    /// <summary>Begins a second reading, in the order of the file.</summary>
    public MappedFile Again() => new(_map, _mapper, _lines, null) { Header = Header, _reversals = _reversals, _unread = _unread };

    /// <summary>Maps the next line, or the next entry of a journal; null at the end of the file.</summary>
    /// <exception cref="FormatException">The line is longer than any line of data.</exception>
    public async ValueTask<MappedRow?> ReadAsync()
    {
        if (_entries is not null)
        {
            return await ReadEntryAsync(_entries);
        }

        if (!await _rows.MoveNextAsync())
        {
            return null;
        }

        var row = _rows.Current;
        var isWithdrawn = row.IsWithdrawn || (row.Problem.Length == 0 && _mapper.StatusOf(row) == LineStatus.Reversed
            && !(_reversals ??= await Reversals.FindAsync(Rows, _mapper)).HasOpposite(row));
        if (isWithdrawn)
        {
            return _mapper.Withdraw(row);
        }

        var read = _mapper.Read(row);
        if (read.Move is { LacksAmount: true })
        {
            _unread ??= await UnreadAmounts.FindAsync(_map, Header, Rows(), _mapper);
            if (_unread.Problem(row) is { } problem)
            {
                return new MappedRow(row, null, problem);
            }
        }

        return _mapper.Build(read);
    }

    /// <summary>Reads the lines, and checks them against the table's balances.</summary>
    /// <param name="titles">The rows above the header, which may state balances.</param>
    /// <param name="patience">Ends the reading when the misfits outnumber the fits by this many.</param>
    public async Task<BalanceCheck> CheckAsync(IEnumerable<TableRow> titles, long patience = long.MaxValue)
    {
        var check = new BalanceCheck(_map.BalanceIsDebt, _map.ChecksEnd);
        foreach (var title in titles.Select(_mapper.ReadTitle))
        {
            check.TakeTitle(title, _mapper.FiguresIn(title));
        }

        while (check.Misfits - check.Fits < patience && await ReadAsync() is { } row)
        {
            check.Take(row);
        }

        check.End();
        return check;
    }

    public ValueTask DisposeAsync() => _rows.DisposeAsync();

    private async ValueTask<MappedRow?> ReadEntryAsync(JournalEntries entries)
    {
        MappedRow? entry;
        while ((entry = entries.Next()) is null)
        {
            if (!await _rows.MoveNextAsync())
            {
                entries.End();
                return entries.Next();
            }

            entries.Take(_rows.Current);
        }

        return entry;
    }

    private IAsyncEnumerable<TableRow> Rows()
    {
        TableRow? above = null;
        var lines = _map.File.JoinsExtraCells ? _lines().Select(_mapper.JoinExtraCells) : _lines();
        if (_map.AmountCurrencies.Count > 0)
        {
            lines = lines.Select(_mapper.GatherCurrency);
        }

        return _map.File.Repeat.Count == 0 ? lines : lines.Select(row => above = _mapper.Repeat(row, above));
    }

    // The names of the columns are in the first line, unless the mapping has them.
    private static async Task<MappedFile> OpenExactAsync(ImportMap map, StatementFile file, Ordering? order)
    {
        var style = new CsvStyle(map.File.Delimiter!.Value, map.File.Quote, HasBreaksInCells: false);
        IAsyncEnumerable<TableRow> Lines() => new CsvLines(style).ReadAsync(file.Text(map.File));
        var header = map.File.Columns ?? HeaderOf(await Lines().FirstOrDefaultAsync());
        var mapper = new RowMapper(map, PositionsOf(map, header), header.Count, file.Id);
        return new MappedFile(map, mapper, () => Lines().Skip(map.File.Columns is null ? 1 : 0), order);
    }

    private static string[] HeaderOf(TableRow? first) => first switch
    {
        null => throw new FormatException("the file is empty, but the mapping expects column names in the first line"),
        { Problem.Length: > 0 } => throw new FormatException($"line {first.Number}, the header: {first.Problem}"),
        _ => first.Fields,
    };

    private static RowMapper MapperOf(ImportMap map, IReadOnlyList<string> header) =>
        MapperOf(map, header, TableColumns.Find(header, map.Columns, out _), "");

    // Spreadsheets add separators to a header. A last column without a name counts if the mapping uses it.
    private static RowMapper MapperOf(ImportMap map, IReadOnlyList<string> header, IReadOnlyDictionary<string, int> positions, string id)
    {
        var named = header.Count - header.Reverse().TakeWhile(string.IsNullOrWhiteSpace).Count();
        return new RowMapper(map, positions, Math.Max(named, positions.Values.Max() + 1), id);
    }

    private static Dictionary<string, int> PositionsOf(ImportMap map, IReadOnlyList<string> header)
    {
        var positions = new Dictionary<string, int>();
        for (var i = 0; i < header.Count; i++)
        {
            if (!positions.TryAdd(header[i], i))
            {
                throw new FormatException($"the file has the column '{header[i]}' twice");
            }
        }

        var missing = map.Columns.Where(c => !positions.ContainsKey(c)).ToArray();
        return missing.Length == 0 ? positions : throw Missing(missing, header);
    }

    // Tries each way to read the file as a table, and in each the first lines, until one of them has all columns of the mapping.
    private static async Task<MappedFile> FindAsync(ImportMap map, StatementFile file, Ordering? order, bool isChecked)
    {
        (IReadOnlyList<string> Missing, TableRow Row)? nearest = null;
        foreach (var reading in await ReadingsAsync(map, file))
        {
            var above = new List<TableRow>();
            await foreach (var row in reading.Read().Take(MaxRowsAbove))
            {
                above.Add(row);
                var header = map.File.Columns ?? row.Fields[..Math.Min(row.Fields.Length, TableColumns.MaxColumns)];
                var positions = TableColumns.Find(header, map.Columns, out var missing);
                if (missing.Count == 0 && row.Fields.Length >= header.Count)
                {
                    var skipped = map.File.Columns is null ? above.Count : above.Count - 1;
                    var mapper = MapperOf(map, header, positions, file.Id);
                    IAsyncEnumerable<TableRow> Lines() => reading.Read().Skip(skipped).Where(IsData(row, map));
                    MappedFile By(ImportMap other) => new(other, MapperOf(other, header), Lines, order);
                    return new MappedFile(map, mapper, Lines, order)
                    {
                        Audit = isChecked ? await FileAudit.RunAsync(map, file, new(reading, header, skipped), By) : FileAudit.None,
                        Id = file.Id,
                        Header = header,
                        Titles = [.. above.Take(skipped).Select(mapper.ReadTitle)],
                        Closings = () => file.Lines(map.File).Where(line => line.Summary == Summary.Closing),
                    };
                }

                if (nearest is null || missing.Count < nearest.Value.Missing.Count)
                {
                    nearest = (missing, row);
                }
            }
        }

        throw nearest is var (lost, best) ? Missing(lost, best.Fields) : new FormatException("the file is empty");
    }

    // Without a header, the delimiter that gives most rows their columns comes first: one text may have enough commas by chance.
    private static async Task<IEnumerable<TableReading>> ReadingsAsync(ImportMap map, StatementFile file) =>
        map.File is { Format: "csv", Columns.Count: var width }
            ? await file.Readings(map.File).Without(map.Skipped).ToAsyncEnumerable()
                .OrderByDescending((way, cancel) => way.Read().Take(MaxRowsAbove).CountAsync(row => row.Fields.Length >= width, cancel))
                .ToArrayAsync()
            : file.Readings(map.File).Without(map.Skipped);

    // Exports of several pages have the header on each of them.
    private static Func<TableRow, bool> IsData(TableRow header, ImportMap map) =>
        row => !row.IsBlank && (map.File.Columns is not null || !row.Fields.AsSpan().SequenceEqual(header.Fields));

    private static FormatException Missing(IEnumerable<string> missing, IEnumerable<string> header) =>
        new($"the mapping uses {Quoted(missing)}, but the file's columns are {Quoted(header)}");

    private static string Quoted(IEnumerable<string> names) => string.Join(", ", names.Select(n => $"'{n}'"));
}
