using System.Numerics;

namespace Synod.Import;

/// <summary>
/// The balances that a table states of one account, in a column or in rows such as "Closing balance". They are a debt if they fall when
/// money comes in, as on a card. The results are signed like the lines.
/// </summary>
internal sealed class TableBalances(ImportMap map, LineReader reader, AccountId account, Asset asset)
{
    private BigInteger _sum;

    // The last balance of the column, and the sum of the lines up to it.
    private (BigInteger Balance, BigInteger Sum)? _last;
    private (long Following, long Opposite, long Other) _steps;

    // A mapping that names its balances or calls them a debt has signed them. Without evidence, others have the sign of the amounts.
    private int Sign => map.Balance is not null || map.BalanceIsDebt || _steps.Following > _steps.Opposite ? 1
        : _steps.Opposite > 0 || map.Transfers is StatementTransfers { IsPositiveOut: true } ? -1
        : 1;

    /// <summary>Takes the account's next line.</summary>
    public void Take(MappedRow row)
    {
        _sum += row.Change;
        if (reader.BalanceOf(row, asset) is { } balance)
        {
            Count(balance - _last?.Balance, _sum - _last?.Sum);
            _last = (balance, _sum);
        }
    }

    /// <summary>The day of the opening row, the balance after all lines, and that of a dated closing row. Each may be null.</summary>
    /// <param name="rows">The rows that state a balance, in order of time.</param>
    /// <param name="lines">The lines that were taken.</param>
    public (DateOnly? Begin, BigInteger? End, ClosingBalance? Closing) Conclude(IReadOnlyList<MappedRow> rows, List<BankLine> lines)
    {
        // A row between two lines closes only a page or a day.
        var outer = rows.Where(row => lines is [] || (row.Line.Number < lines[0].Number) == (row.Line.Number < lines[^1].Number))
            .ToLookup(row => SummaryWords.Of(row.Line.Fields), row => (Day: reader.DayIn(row), Balance: reader.StatedIn(row, asset)));
        var opening = outer[Summary.Opening].FirstOrDefault();
        var closing = outer[Summary.Closing].Where(row => row.Balance is not null).OrderBy(row => row.Day).LastOrDefault();
        Count(closing.Balance - opening.Balance, _sum);
        var isRunning = map.Balance is not null || _steps.Other <= Math.Max(_steps.Following, _steps.Opposite);
        var end = isRunning ? (Sign * _last?.Balance) + _sum - _last?.Sum : null;
        return closing is not { Balance: { } stated } ? (opening.Day, end, null)
            : closing.Day is not { } day ? (opening.Day, end ?? Sign * stated, null)
            : lines.Exists(line => line.PostedOn > day) ? (opening.Day, end, null)
            : (opening.Day, end, new(account, asset, day, Sign * stated) { Until = LastDayOfLines(day, Sign * stated) });

        // A closing row may have the balance of the download. Unless the other balances tell, a row of a later month is taken as that.
        DateOnly LastDayOfLines(DateOnly dated, BigInteger balance)
        {
            var last = lines.Max(line => (DateOnly?)line.PostedOn) ?? dated;
            var isComplete = end is not null
                ? end == balance
                : (Sign * opening.Balance) + _sum == balance || (last.Year, last.Month) == (dated.Year, dated.Month);
            return isComplete ? dated : last;
        }
    }

    private void Count(BigInteger? step, BigInteger? change)
    {
        if (step is not null && change != 0)
        {
            _steps.Following += step == change ? 1 : 0;
            _steps.Opposite += step == -change ? 1 : 0;
            _steps.Other += step != change && step != -change ? 1 : 0;
        }
    }
}
