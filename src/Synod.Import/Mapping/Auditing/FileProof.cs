namespace Synod.Import;

/// <summary>Checks a file's lines against its own balances. Only a table that has balances is read for that.</summary>
internal static class FileProof
{
    // A table that has opening and closing balances begins with one of them.
    private const int FirstRows = 5;

    /// <summary>The places where the file's lines do not add up, and the lines that do.</summary>
    /// <param name="unread">Gets the records that have an amount and are not lines.</param>
    /// <param name="open">Opens the table by a mapping.</param>
    public static async Task<(string[] Gaps, Coverage Coverage)> CheckAsync(
        ImportMap map, StatementFile file, FoundTable table, UnreadRecords unread, Func<ImportMap, MappedFile> open)
    {
        if (map.File.Format is not ("csv" or "xlsx"))
        {
            await using var mapped = open(map);
            var (gaps, coverage) = StatementSums.Check(file.Lines(map.File, unread), mapped.Read);
            return ([.. gaps], coverage);
        }

        var others = TableColumns.Names(table.Header).Except(map.Transfers.Columns).Except(map.Unrelated ?? []);
        if (map.Balance is null && others.FirstOrDefault(name => new ColumnName(name).IsBalanceAfter) is { } column)
        {
            // A balance that cannot be read then refuses no line.
            map = map with { Balance = column, AllowsGaps = true };
        }

        var first = await table.Reading.Read().Take(table.RowsAbove + FirstRows).ToArrayAsync(file.Cancel);
        if (map.Journal is not null || (map.Balance is null && first.All(row => SummaryWords.Of(row.Fields) == Summary.None)))
        {
            return ([], new Coverage());
        }

        await using var lines = open(map);
        var check = await lines.CheckAsync(first.Take(table.RowsAbove));
        return ([.. check.Warnings], check.Coverage);
    }
}
