using System.Numerics;

namespace Synod.Import;

/// <summary>
/// Checks a table's amounts against its column of balances, and against its rows of opening and closing balances. That reveals missing or
/// misread lines.
/// </summary>
/// <param name="isDebt">True if the mapping reads the balances as a debt. Rows then have them with the opposite sign.</param>
/// <param name="checksEnd">True if the lines must reach a figure above the table, whatever its name.</param>
internal sealed class BalanceCheck(bool isDebt, bool checksEnd)
{
    private readonly Dictionary<AccountId, (BigInteger Balance, long Line, BigInteger Since, long Unproved)> _last = [];

    // For each account, the row after its last line that states a balance and has no amount.
    private readonly Dictionary<AccountId, MappedRow> _trailing = [];

    // The figures above the table.
    private readonly List<(long Line, BigInteger Figure)> _titles = [];
    private readonly Gaps _gaps = new();
    private BigInteger _missing;
    private long _opposite;
    private long _lines;
    private MappedRow? _first;
    private bool _isFirstPayment;
    private MappedRow? _opening;
    private (MappedRow Row, BigInteger? Sum, long Lines)? _closing;

    // Null after a refused line, or a line of a second account.
    private BigInteger? _sum = BigInteger.Zero;

    /// <summary>The lines that the balances confirm. The first line with a balance counts once the next balance fits.</summary>
    public Coverage Coverage { get; } = new();

    /// <summary>How many balances follow from the amounts.</summary>
    public long Fits { get; private set; }

    /// <summary>How many balances do not.</summary>
    public long Misfits => _gaps.Count;

    /// <summary>True if no balance follows from the amounts, and most would with the opposite sign.</summary>
    public bool IsOpposite => Fits == 0 && _opposite * 2 > Misfits;

    /// <summary>The places where the lines do not add up.</summary>
    public IEnumerable<string> Warnings =>
        IsOpposite && isDebt ? ["the balance rises when money comes in, so either it is no debt, or in and out are swapped"]
        : IsOpposite ? ["the balance falls when money comes in, so either it is a debt, as on a card, or in and out are swapped"]
        : Misfits > 1 && _missing.IsZero ? _gaps.Warnings.Append("these amounts cancel out: the lines may only be out of order")
        : _gaps.Warnings;

    /// <summary>Takes a row above the header, with the figures that it has.</summary>
    public void TakeTitle(MappedRow title, IEnumerable<BigInteger> figures)
    {
        TakeSummary(title);
        _titles.AddRange(figures.Select(figure => (title.Line.Number, figure)));
    }

    /// <summary>Checks a line against the one before it of the same account.</summary>
    public void Take(MappedRow row)
    {
        if (row.Transaction is not null)
        {
            _sum = (_first ??= row).Account == row.Account ? _sum + row.Change : null;
            _isFirstPayment |= row.Balance != row.Change && row.Texts.Length > 0 && row.Texts.SequenceEqual(_first.Texts);
            _lines++;
            _trailing.Remove(row.Account);
            Compare(row);
        }
        else if (row.IsIgnored)
        {
            if (row.Balance is not null)
            {
                _trailing[row.Account] = row;
            }

            // A row that is left out before the first line has carried the balance over, if any has.
            _isFirstPayment |= _first is null && row.Line.Fields.Any(TitleRow.IsFigure);
            TakeSummary(row);
        }
        else
        {
            // The amount of a refused line is unknown: start again from the next line's balance.
            _last.Clear();
            _sum = null;
        }
    }

    /// <summary>Completes the checks, once all rows are taken.</summary>
    public void End()
    {
        CompareLastBalances();
        Coverage.MayBeCarried = _first is not null && !_isFirstPayment && Coverage.MayCarryBalance(_first) ? _first : null;
    }

    // Checks the rows after the last lines, and if there is no gap, that the lines reach the file's closing balance.
    private void CompareLastBalances()
    {
        foreach (var row in _trailing.Values)
        {
            if (_last.TryGetValue(row.Account, out var last) && row.Balance != last.Balance && row.Balance != last.Balance + last.Since)
            {
                Compare(row);
            }
        }

        if (Misfits > 0 || _first is null || _sum is not { } sum)
        {
            return;
        }

        if (_opening is null || _closing is not var (closing, sumBefore, before))
        {
            CompareEnd(_first, sum);
            return;
        }

        // The last closing balance may be that of a day before the last lines.
        var change = closing.Stated!.Balance - _opening.Stated!.Balance;
        if (change.IsZero && sum.IsZero)
        {
            Coverage.NoteUnchanged(_first.Account);
            Fits++;
            return;
        }

        if (change == sum || (change == sumBefore && !change.IsZero))
        {
            // These are the same lines that a column of balances may have confirmed.
            Coverage.ConfirmAtLeast(_first.Account, change == sum ? _lines : before);
            Fits++;
            return;
        }

        if (change == -sum && closing.Stated.MayLackSign)
        {
            return;
        }

        Coverage.Contradict(_first.Account);
        _opposite += change == -sum ? 1 : 0;
        var where = $"between the balances in lines {_opening.Line.Number.Grouped()} and {closing.Line.Number.Grouped()}";
        _gaps.AddSum(where, sum, change, _first.Asset);
    }

    // A figure outside the table may lack its sign.
    private static bool IsAmong(BigInteger figure, BigInteger[] balances) => balances.Contains(figure) || balances.Contains(-figure);

    private static string Place(BigInteger figure, long line, Asset asset) => $"{Gaps.Text(figure, asset)} in line {line.Grouped()}";

    private void TakeSummary(MappedRow row)
    {
        _opening ??= row.Stated?.Kind == Summary.Opening ? row : null;
        if (row.Stated?.Kind == Summary.Closing)
        {
            _closing = (row, _sum, _lines);
        }
    }

    // A running balance fits a download that was cut off, too. Only a figure outside the table shows where the lines must end.
    private void CompareEnd(MappedRow first, BigInteger sum)
    {
        if (_last.TryGetValue(first.Account, out var last))
        {
            var end = last.Balance + last.Since;
            BigInteger[] ends = [end, last.Balance];
            BigInteger[] starts = [end - sum];
            var isNewestFirst = last.Line < first.Line.Number;
            CompareTitles(bottom: isNewestFirst ? starts : ends, top: isNewestFirst ? ends : starts, first.Asset);
            CompareClosing(end, [.. starts, .. ends], first);
        }
        else if (_titles is [_, .., var title] && !sum.IsZero)
        {
            var figures = _titles.Select(one => one.Figure).ToHashSet();
            Coverage.ReachesTitle = figures.Any(figure => figures.Contains(figure + sum));
            Coverage.UnreachedFigure = Coverage.ReachesTitle ? null : Place(title.Figure, title.Line, first.Asset);
        }

        if (checksEnd && Misfits == 0 && Coverage.UnreachedFigure is { } unreached)
        {
            Coverage.Contradict(first.Account);
            _gaps.Add($"the lines do not end at the {unreached} (if that is no closing balance, remove 'checkEnd' from the mapping)");
        }
    }

    // A cut takes rows from the bottom of a table, so the balance at its top shows nothing.
    private void CompareTitles(BigInteger[] bottom, BigInteger[] top, Asset asset)
    {
        Coverage.ReachesTitle = _titles.Exists(title => IsAmong(title.Figure, bottom));
        if (!Coverage.ReachesTitle && _titles.FindAll(title => !IsAmong(title.Figure, top)) is [.., var (line, figure)])
        {
            Coverage.UnreachedFigure = Place(figure, line, asset);
        }
    }

    // A row between two lines closes only a page or a day, and some banks call the opening balance "carried forward".
    private void CompareClosing(BigInteger end, BigInteger[] fitting, MappedRow first)
    {
        if (_closing is not ({ Stated.Balance: var stated } closing, _, var before) || (before > 0 && before < _lines)
            || IsAmong(stated, fitting))
        {
            return;
        }

        // A row with a date may have the balance of the later day of the download.
        Coverage.ReachesTitle = false;
        Coverage.UnreachedFigure = Place(isDebt ? -stated : stated, closing.Line.Number, first.Asset);
        if (!closing.Line.Fields.Any(cell => !TitleRow.IsFigure(cell) && cell.Any(char.IsAsciiDigit)))
        {
            Coverage.Contradict(first.Account);
            _gaps.Add(
                stated - end, first.Asset,
                $"at the end: the closing balance is {Coverage.UnreachedFigure}, and the lines lead to {AsWritten(end, first.Asset)}");
        }
    }

    private void Compare(MappedRow row)
    {
        var account = row.Account;
        var change = row.Change;
        var isFirst = !_last.TryGetValue(account, out var last);
        if (row.Balance is not { } balance)
        {
            if (!isFirst)
            {
                _last[account] = last with { Since = last.Since + change, Unproved = last.Unproved + 1 };
            }

            return;
        }

        if (isFirst && _opening?.Stated!.Balance + change != balance)
        {
            Coverage.NoteUnchecked(row);
        }

        // Lines without a balance may or may not count: some banks give the balance once a day, others omit it on pending lines.
        _last[account] = (balance, row.Line.Number, BigInteger.Zero, isFirst ? 1 : 0);
        var expected = last.Balance + last.Since + change;
        if (isFirst || expected == balance || last.Balance + change == balance)
        {
            Fits += isFirst ? 0 : 1;
            Coverage.Confirm(account, isFirst ? 0 : expected == balance ? last.Unproved + 1 : 1);
            return;
        }

        Coverage.Contradict(account);
        _missing += balance - expected;
        _opposite += last.Balance - last.Since - change == balance ? 1 : 0;
        _gaps.Add(
            balance - expected, row.Asset,
            $"{(last.Line < row.Line.Number ? "before" : "after")} line {row.Line.Number.Grouped()}: its balance is "
            + $"{AsWritten(balance, row.Asset)}, and the lines lead to {AsWritten(expected, row.Asset)}");
    }

    private string AsWritten(BigInteger balance, Asset asset) => Gaps.Text(isDebt ? -balance : balance, asset);
}
