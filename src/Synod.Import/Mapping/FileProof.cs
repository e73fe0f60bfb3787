namespace Synod.Import;

/// <summary>Checks a file against its own balances before it is imported. Only a file that has balances to check is read twice.</summary>
internal static class FileProof
{
    // A table that has opening and closing balances begins with one of them.
    private const int FirstRows = 5;

    /// <summary>
    /// Warnings of the places where the file's lines do not add up and of records that are not lines, and the lines that do add up.
    /// Without a reading there is no coverage.
    /// </summary>
    /// <param name="map">The mapping.</param>
    /// <param name="header">The names of the columns.</param>
    /// <param name="above">How many rows stand before the first line.</param>
    /// <param name="open">Opens the table by a mapping.</param>
    public static async Task<(IEnumerable<string> Warnings, Coverage? Coverage)> CheckAsync(
        ImportMap map, StatementFile file, TableReading table, IReadOnlyList<string> header, int above, Func<ImportMap, MappedFile> open)
    {
        try
        {
            if (map.File.Format is not ("csv" or "xlsx"))
            {
                await using var mapped = open(map);
                var unread = new UnreadRecords();
                var (gaps, coverage) = StatementSums.Check(file.Lines(map.File, unread), mapped.Read);
                return (gaps.Concat(unread.Warnings), coverage);
            }

            if (map.Balance is null && TableColumns.Names(header).Except(map.Transfers.Columns).FirstOrDefault(IsBalance) is { } column)
            {
                map = map with { Balance = column, AllowsGaps = true };
            }

            var first = await table.Read().Take(above + FirstRows).ToArrayAsync(file.Cancel);
            if (map.Journal is not null || (!map.AllowsGaps && first.All(row => SummaryWords.Of(row.Fields) == Summary.None)))
            {
                return ([], null);
            }

            await using var lines = open(map);
            var check = await lines.CheckAsync(first.Take(above));
            return (check.Warnings, check.Coverage);
        }
        catch (FormatException)
        {
            // The import reports the fault when it gets there, after the lines before it.
            return ([], null);
        }
    }

    private static bool IsBalance(string name) => new ColumnName(name).IsBalanceAfter;
}
