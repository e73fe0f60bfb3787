namespace Synod.Import;

/// <summary>The result of reading a whole file by its mapping, before any line is sent.</summary>
/// <param name="Findings">What the mapping does not account for.</param>
/// <param name="Gaps">The places where the lines do not add up, whether or not the mapping allows that.</param>
/// <param name="Coverage">The lines that the file's balances confirm.</param>
internal sealed record FileAudit(IReadOnlyList<Finding> Findings, IReadOnlyList<string> Gaps, Coverage Coverage)
{
    /// <summary>The audit of a file that is not checked.</summary>
    public static FileAudit None => new([], [], new Coverage());

    /// <summary>Audits a file.</summary>
    /// <param name="table">The table that has the mapping's columns.</param>
    /// <param name="open">Opens that table by a mapping.</param>
    public static async Task<FileAudit> RunAsync(ImportMap map, StatementFile file, FoundTable table, Func<ImportMap, MappedFile> open)
    {
        var unread = new UnreadRecords();
        var (gaps, coverage, isOpposite) = await FileProof.CheckAsync(map, file, table, unread, open);
        await using var lines = open(map);
        List<Finding> findings = [.. unread.FindAllBut(map.Skipped), .. await FindOtherTablesAsync(map, file, table)];

        // The rows of another table would be misread as lines of this one.
        if (findings.Count == 0)
        {
            findings.AddRange(await FindMisreadingsAsync(map, table.Header, lines, coverage));
            if (gaps.Length > 0 && !map.AllowsGaps)
            {
                findings.Add(isOpposite ? Finding.OfOppositeBalances(gaps[0], map.BalanceIsDebt) : Finding.OfGaps(gaps));
            }
        }

        return new FileAudit(findings, gaps, coverage);
    }

    private static async Task<IEnumerable<Finding>> FindOtherTablesAsync(ImportMap map, StatementFile file, FoundTable table)
    {
        if (map.File.Format is not ("csv" or "xlsx"))
        {
            return [];
        }

        var tables = await Tables.FindOthersAsync(table.Reading, map.File.Columns is null ? table.RowsAbove : 0);
        var findings = tables.Select(header => Finding.OfUnread(Tables.Describe(header), Tables.NameOf(header)));
        return table.Reading.Sheet is { } sheet ? findings.Concat(UnreadSheets.Find(map, file, sheet)) : findings;
    }

    // Balances that confirm every line also show that no column or word has an effect that the mapping lacks.
    private static async Task<IEnumerable<Finding>> FindMisreadingsAsync(
        ImportMap map, IReadOnlyList<string> header, MappedFile file, Coverage coverage)
    {
        if (map.Transfers is not StatementTransfers transfers)
        {
            return [];
        }

        var faults = new MapFaults(map, transfers, header);
        var kinds = map.File.Format is "csv" or "xlsx" ? new NewKinds(transfers, header, coverage) : null;
        ILineAudit[] audits = kinds is null
            ? [faults]
            : [faults, new UnusedColumns(map, transfers, header), kinds, new UnreadDirections(map, transfers, header)];
        var lines = new Dictionary<AccountId, long>();
        while (await file.ReadAsync() is { } row)
        {
            Array.ForEach(audits, audit => audit.Take(row));
            if (row.Transaction is not null)
            {
                lines[row.Account] = lines.GetValueOrDefault(row.Account) + 1;
            }
        }

        var isProved = lines.Count > 0 && lines.All(account => coverage.DoubtOf(account.Key, account.Value) is null);
        var findings = isProved ? kinds?.Unchecked ?? [] : audits.SelectMany(audit => audit.Findings);

        if (map.ChecksFirstLine && coverage.MayBeCarried is { } first)
        {
            findings = findings.Prepend(Finding.OfCarriedBalance(first.Line.Number, first.Texts.FirstOrDefault()));
        }

        // The statements of two accounts each fit their own balances.
        return findings.Append(faults.MergedAccounts).OfType<Finding>().DistinctBy(finding => finding.Answers[0]);
    }
}

/// <summary>Where a file has the columns of a mapping.</summary>
/// <param name="Reading">The way to read the file.</param>
/// <param name="Header">The names of the columns.</param>
/// <param name="RowsAbove">How many rows stand before the first line.</param>
internal sealed record FoundTable(TableReading Reading, IReadOnlyList<string> Header, int RowsAbove);

/// <summary>Looks at each line of a statement for something that its mapping does not account for.</summary>
internal interface ILineAudit
{
    /// <summary>The findings, once all lines are taken.</summary>
    IEnumerable<Finding> Findings { get; }

    void Take(MappedRow row);
}
