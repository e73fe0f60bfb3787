namespace Synod.Import;

/// <summary>The result of checking a file's lines against its own balances.</summary>
/// <param name="Gaps">The places where the lines do not add up.</param>
/// <param name="Coverage">The lines that do.</param>
/// <param name="IsOpposite">True if the balances move against the amounts.</param>
internal sealed record FileProof(string[] Gaps, Coverage Coverage, bool IsOpposite = false)
{
    // A table that has opening and closing balances begins with one of them.
    private const int FirstRows = 5;

    /// <summary>Checks a file. Only a table that has balances is read for that.</summary>
    /// <param name="unread">Gets the records that have an amount and are not lines.</param>
    /// <param name="open">Opens the table by a mapping.</param>
    public static async Task<FileProof> CheckAsync(
        ImportMap map, StatementFile file, FoundTable table, UnreadRecords unread, Func<ImportMap, MappedFile> open)
    {
        if (map.File.Format is not ("csv" or "xlsx"))
        {
            await using var mapped = open(map);
            var (gaps, coverage) = StatementSums.Check(file.Lines(map.File, unread), mapped.Read);
            return new([.. gaps], coverage);
        }

        var others = TableColumns.Names(table.Header).Except(map.Transfers.Columns).Except(map.Unrelated ?? []);
        if (map.Balance is null && others.FirstOrDefault(name => new ColumnName(name).IsBalanceAfter) is { } column)
        {
            // A balance that cannot be read then refuses no line.
            map = map with { Balance = column, AllowsGaps = true };
        }

        var first = await table.Reading.Read().Take(table.RowsAbove + FirstRows).ToArrayAsync(file.Cancel);
        var hasSummary = first.Any(row => SummaryWords.Of(row.Fields) != Summary.None)
            || first.Take(table.RowsAbove).Any(title => TitleRow.Split(title).Fields.Any(TitleRow.IsFigure));
        if (map.Journal is not null || (map.Balance is null && !hasSummary))
        {
            return new([], new Coverage());
        }

        await using var lines = open(map);
        var check = await lines.CheckAsync(first.Take(table.RowsAbove));
        return new([.. check.Warnings], check.Coverage, check.IsOpposite);
    }
}
