namespace Synod.Import;

/// <summary>Finds the signs that a mapping, which may have been written for another file, misreads this one.</summary>
internal static class MapWarnings
{
    /// <summary>The warnings.</summary>
    public static async Task<List<string>> OfAsync(ImportMap map, IReadOnlyList<string> header, IAsyncEnumerable<TableRow> lines)
    {
        var warnings = new List<string>();
        if (map.Transfers is not StatementTransfers transfers)
        {
            return warnings;
        }

        var added = transfers.Fees.Where(fee => fee.Columns.Count > 1).SelectMany(fee => fee.Columns);
        if (added.Where(column => new ColumnName(column).IsTotal).ToArray() is [var total])
        {
            warnings.Add($"the mapping adds '{total}' to other fees: if it is their total, they are counted twice");
        }

        if (map.Currency is { } currency && new ColumnName(currency).IsOfCharge
            && !transfers.AmountColumns.Any(column => new ColumnName(column).IsOfCharge))
        {
            warnings.Add($"the mapping takes '{currency}' for the currency of the amounts: if it is not, suggest a new mapping");
        }
        else if (transfers.Fees.Any(fee => fee.Currencies.Count == 0 && new ColumnName(fee.Columns[0]).Is(ColumnRole.Fee))
            && header.FirstOrDefault(IsCurrencyOfFee) is { } unread && !transfers.Columns.Contains(unread))
        {
            warnings.Add($"the mapping does not read '{unread}': if a fee can be in another currency, suggest a new mapping");
        }

        foreach (var status in map.Status.Where(status => new ColumnName(status.Column).IsOtherStatus))
        {
            warnings.Add($"the mapping leaves out lines by '{status.Column}': if that is not their own status, suggest a new mapping");
        }

        var at = map.File.Format is not ("csv" or "xlsx") ? 0 : header.Select(name => new ColumnName(name)).ToList()
            .FindIndex(name => name.IsWholly(ColumnRole.OwnAccount) || name.MayBeOwnAccount);
        var filtered = map.Ignored.SelectMany(all => all.Select(condition => condition.Column));
        if (at >= 0 && transfers.Account.Columns.All(column => column == map.Currency)
            && !TableColumns.Find(header, filtered, out _).Values.Contains(at)
            && await TwoAccountsAsync(map, header, lines, at) is [var one, var other])
        {
            warnings.Add(
                $"the lines of '{one}' and '{other}' in '{header[at]}' go to one account: if both are yours, suggest a new mapping");
        }

        return warnings;
    }

    private static bool IsCurrencyOfFee(string column) =>
        new ColumnName(column) is var name && name.Is(ColumnRole.Fee) && name.Is(ColumnRole.Currency);

    // Accounts of different currencies stay apart anyway.
    private static async Task<string[]> TwoAccountsAsync(
        ImportMap map, IReadOnlyList<string> header, IAsyncEnumerable<TableRow> lines, int at)
    {
        var positions = TableColumns.Find(header, map.Columns, out _);
        var first = new Dictionary<string, string>();
        try
        {
            await foreach (var line in lines.Where(line => line.Fields.ElementAtOrDefault(at) is [_, ..]))
            {
                var currency = map.Currency is { } column ? new LineValues(positions, line.Fields)[column] : "";
                if (!first.TryAdd(currency, line.Fields[at]) && first[currency] != line.Fields[at] && !SummaryWords.IsTotal(line.Fields))
                {
                    return [first[currency], line.Fields[at]];
                }
            }
        }
        catch (FormatException)
        {
            // The import reports the fault when it gets there.
        }

        return [];
    }
}
