namespace Synod.Import;

/// <summary>
/// Finds the words of a table that contradict the direction in which a mapping books their lines, such as <c>CR</c> or <c>Buy</c> in a
/// column that the mapping does not read. That column may have been empty in the month for which the mapping was written.
/// </summary>
internal sealed class UnreadDirections : ILineAudit
{
    private const int MaxFindings = 5;

    private readonly StatementTransfers _transfers;
    private readonly Column[] _columns;

    // The first line of each word, for each column and direction.
    private readonly Dictionary<(int Column, string Word, bool IsIncoming), Mark> _marks = [];

    // The directions of the lines that leave a column empty.
    private readonly HashSet<(Column Column, bool IsIncoming)> _unmarked = [];

    // The incoming lines less the outgoing ones, without those that are called refunds.
    private long _incomingLead;
    private bool _isCreditNormal;

    public UnreadDirections(ImportMap map, StatementTransfers transfers, IReadOnlyList<string> header)
    {
        var amounts = TableColumns.Find(header, transfers.AmountColumns, out _).Values.ToHashSet();
        var statuses = TableColumns.Find(header, map.Status.Select(status => status.Column), out _).Values.ToHashSet();
        var mapped = TableColumns.Find(header, map.Columns, out _).ToLookup(column => column.Value, column => column.Key);
        _transfers = transfers;
        _columns =
        [
            .. TableColumns.Names(header)
                .Select((name, at) => new Column(at, mapped[at].FirstOrDefault(name), statuses.Contains(at)))
                .Where(column => !amounts.Contains(column.At)),
        ];
    }

    public IEnumerable<Finding> Findings => FindContradictions().OrderBy(mark => mark.Line).Take(MaxFindings).Select(Describe);

    public void Take(MappedRow row)
    {
        var booked = row.Withdrawn ?? row;
        var sign = booked.Change.Sign;
        if (sign == 0)
        {
            return;
        }

        _isCreditNormal |= booked.Transaction!.Transfers.DebitOf(booked.Account).Sign != sign;

        // A status decides whether a line is left out, and the other columns matter only if it is not.
        var isLeftOut = row.Withdrawn is not null;
        var isRefund = false;
        foreach (var column in _columns)
        {
            var cell = row.Line.Fields.ElementAtOrDefault(column.At) ?? "";
            if (WrittenNumber.IsEmpty(cell))
            {
                _unmarked.Add((column, sign > 0));
                continue;
            }

            if (column.IsStatus != isLeftOut || column.FindWord(cell) is not { } word)
            {
                continue;
            }

            isRefund |= DirectionWords.IsRefund(word);
            if (!_transfers.Explains(column.Name, cell))
            {
                _marks.TryAdd((column.At, word, sign > 0), new Mark(column, word, cell, row.Line.Number, IsIncoming: sign > 0));
            }
        }

        _incomingLead += isRefund || isLeftOut ? 0 : sign;
    }

    private static Finding Describe(Mark mark)
    {
        var place = $"line {mark.Line.Grouped()} has '{mark.Cell}' in '{mark.Column.Name}'";
        if (!mark.Column.IsStatus)
        {
            return Finding.OfKind($"{place}, but counts as {(mark.IsIncoming ? "incoming" : "outgoing")} money", mark.Cell);
        }

        return new Finding(
            $"{place}, and is left out as taken back",
            "add that word to 'booked' in the mapping's 'status' if the line is the refund itself, and else to 'notBooked'",
            "Is it the refund itself, and so booked?",
            (AnswerOption.Booked, mark.Cell), (AnswerOption.NotBooked, mark.Cell));
    }

    private IEnumerable<Mark> FindContradictions()
    {
        var words = _marks.Values.ToLookup(mark => mark.Column, mark => mark.Word);
        Mark[] Find(bool isDebt) => [.. _marks.Values.Where(mark => Contradicts(mark, [.. words[mark.Column]], isDebt))];

        // A credit-normal account is a customer's wallet, which a deposit raises, or a card's debt, which a purchase raises. All words of
        // the file must fit the same one. A card marks only its refunds, so such a mark on a line like the others is not a wallet's.
        var asDebt = _isCreditNormal ? Find(isDebt: true) : null;
        return asDebt is not null && asDebt.All(mark => _unmarked.Contains((mark.Column, mark.IsIncoming)))
            ? asDebt.Select(mark => mark with { IsIncoming = !mark.IsIncoming })
            : Find(isDebt: false);
    }

    private bool Contradicts(Mark mark, string[] wordsOfColumn, bool isDebt)
    {
        // A refund comes in for a buyer and leaves for a seller, so it goes the other way than most lines.
        var lead = mark.IsIncoming ? _incomingLead : -_incomingLead;
        if (mark.Column.IsStatus)
        {
            return DirectionWords.IsRefund(mark.Word) && lead < 0;
        }

        if (DirectionWords.IsRefund(mark.Word))
        {
            return lead > 0;
        }

        return DirectionWords.MeansIncoming(mark.Word, wordsOfColumn) != (isDebt ? !mark.IsIncoming : mark.IsIncoming);
    }

    /// <summary>A word of direction in a line.</summary>
    /// <param name="Cell">The whole text that has the word.</param>
    /// <param name="IsIncoming">The direction of the line by the mapping.</param>
    private sealed record Mark(Column Column, string Word, string Cell, long Line, bool IsIncoming);

    /// <param name="at">Its place in the table.</param>
    /// <param name="name">Its name, as the mapping writes it if it does.</param>
    /// <param name="isStatus">True if the mapping reads it as a status.</param>
    private sealed class Column(int at, string name, bool isStatus)
    {
        private readonly bool _isOfDirections = new ColumnName(name).Is(ColumnRole.Direction);
        private readonly bool _isOfTexts = new ColumnName(name).Is(ColumnRole.Text);

        public int At => at;

        public string Name => name;

        public bool IsStatus => isStatus;

        /// <summary>The word of direction in one of its cells; null for none.</summary>
        public string? FindWord(string cell)
        {
            // A single letter may mean anything, unless the column's name speaks of directions.
            if (DirectionWords.FindWhole(cell) is { } word)
            {
                return _isOfDirections || !DirectionWords.IsAmbiguous(word) ? word : null;
            }

            // Among texts, "Best Buy" is a shop.
            return _isOfTexts ? null : DirectionWords.FindAtEnd(cell);
        }
    }
}
