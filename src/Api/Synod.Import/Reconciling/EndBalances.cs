using System.Numerics;

namespace Synod.Import;

/// <summary>Finds the balance that a statement gives each account at its end, while its lines pass in order of time.</summary>
internal sealed class EndBalances(ImportMap map, MappedFile file)
{
    private readonly LineReader _reader = new(map, file);
    private readonly Dictionary<AccountId, (TableBalances Table, MappedRow First, MappedRow Last, Timestamp Latest)> _accounts = [];
    private readonly List<MappedRow> _summaries = [.. file.Titles.Where(BankStatement.IsSummary)];

    /// <summary>An instance for a file; null if its mapping makes no dated lines of an account.</summary>
    public static EndBalances? Of(ImportMap map, MappedFile file) => BankStatement.IsMadeBy(map) ? new(map, file) : null;

    /// <summary>Takes the next line, or a row that is left out.</summary>
    public void Take(MappedRow row)
    {
        if (row.Transaction is not { EffectiveAt: { } date })
        {
            if (row.IsIgnored && BankStatement.IsSummary(row))
            {
                _summaries.Add(row);
            }

            return;
        }

        if (!_accounts.TryGetValue(row.Account, out var seen))
        {
            seen = (new TableBalances(map, _reader, row.Account, row.Asset), row, row, date);
        }

        seen.Table.Take(row);
        _accounts[row.Account] = seen with { Last = row, Latest = date > seen.Latest ? date : seen.Latest };
    }

    /// <summary>The balance of each account after all its lines, with its day. An account is missing if the file states none.</summary>
    public Dictionary<AccountId, (DateOnly Day, BigInteger Balance)> Conclude()
    {
        var closings = file.ClosingBalances().ToLookup(closing => closing.Account);
        var ends = new Dictionary<AccountId, (DateOnly, BigInteger)>();
        foreach (var (account, (table, first, last, latest)) in _accounts)
        {
            var day = file.Calendar.DayOf(latest);
            var rows = _summaries.FindAll(row => _accounts.Count == 1 || _reader.AccountIn(row) == account.Value);
            var (_, end, closingRow) = table.Conclude(rows, [_reader.LineOf(first), _reader.LineOf(last)]);
            if (end is { } balance)
            {
                ends[account] = (day, balance);
            }
            else if ((closings[account].LastOrDefault() ?? closingRow) is { } closing && EndsLines(closing, day))
            {
                ends[account] = (closing.Date > day ? closing.Date : day, closing.Balance);
            }
        }

        return ends;
    }

    // A balance may be that of the later day of the download. A value date may follow the closing date.
    private bool EndsLines(ClosingBalance closing, DateOnly lastDay) => closing.Date.Year <= LedgerDays.LastYear
        && (closing.Date == lastDay || (closing.Date > lastDay ? closing.Until >= closing.Date : map.FindPostingDay() is not null));
}
