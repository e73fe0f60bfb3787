using System.Numerics;

namespace Synod.Import;

/// <summary>
/// Recognises the journal of a bookkeeping program: its lines name accounts, and those that belong together add up to zero.
/// </summary>
internal static class JournalGuess
{
    private const int MaxTried = 4;

    /// <summary>The mapping of a journal; null if the table is not one.</summary>
    public static async Task<Suggestion?> FindAsync(MapDraft draft, StatementColumns columns, MapTrial trial)
    {
        (MapDocument2 Document, MappedRow[] Rows, int Booked)? best = null;
        foreach (var candidates in columns.IsOfStatementFormat ? [] : Candidates(draft, columns))
        {
            foreach (var (document, least) in candidates)
            {
                var rows = await trial.ReadAsync(document).Where(row => !row.IsIgnored).ToArrayAsync();
                var booked = rows.Where(row => row.Transaction is not null).Sum(row => 1 + row.OtherLines.Count);
                if (booked >= least * rows.Sum(row => 1 + row.OtherLines.Count) && rows.Length > 0
                    && (best is null || booked > best.Value.Booked))
                {
                    best = (document, rows, booked);
                }
            }

            if (best is var (found, entries, _))
            {
                const string remark =
                    "Each account's normal side follows from its name, or else from its sum in the first lines: check them.";
                var accounts = new Dictionary<string, string> { ["accounts"] = remark };
                return new Suggestion(found with { Accounts = AccountsOf(entries) }, accounts, []);
            }
        }

        return null;
    }

    // The ways in which lines may belong together, the surest first, each with the share of lines that have to add up.
    private static IEnumerable<IEnumerable<(MapDocument2, double)>> Candidates(MapDraft draft, StatementColumns columns)
    {
        var table = columns.Table;
        if (Wholly(ColumnRole.DebitAccount) is { } debit && Wholly(ColumnRole.CreditAccount) is { } credit)
        {
            var amounts = new AmountGuess(columns).Find(draft.Answers.Of(AnswerOption.Amount));
            yield return amounts is [{ Out: null } only] ? [(draft.Journal(only, null, debit, new(Against: $"{{{credit.Name}}}")), 0)] : [];
        }

        var account = columns.Named(ColumnRole.Account).FirstOrDefault(
            c => c.Words?.Count is null or > 1 && c.Filled * 2 >= table.Lines && !c.HasDecimals && !c.IsDate) ?? columns.Sections;
        if (account is null)
        {
            yield break;
        }

        var sides = new AmountGuess(columns).Sides();
        var direction = AmountDoubts.DirectionAmong(columns, mustBeKnown: true);
        var sources = columns.All
            .Where(c => c.IsNumber && c != columns.Balance && !c.IsCode && !c.Says.Is(ColumnRole.Measure))
            .Where(c => c.Negative > 0 || (direction is not null && c.HasDecimals))
            .OrderBy(c => c.Says.Is(ColumnRole.Tax)).ThenBy(c => c.Says.RankAs(ColumnRole.Amount))
            .Take(MaxTried).Select(c => new AmountSource(c)).ToArray();
        IEnumerable<(MapDocument2, double)> By(IReadOnlyList<string> by, double least) => (sides is null ? sources : [sides])
            .Select(source => (draft.Journal(source, source.Column.Negative > 0 ? null : direction, account, new(by)), least));

        if (columns.Date.Filled * 4 <= table.Lines * 3)
        {
            yield return By([], 0.5);
        }

        // With an entry number beside debit and credit columns, the table is a journal even if its lines do not add up.
        yield return columns.Named(ColumnRole.Entry).Where(c => c != account && c.Filled > 0 && !c.IsDate && !c.HasDecimals).Take(MaxTried)
            .SelectMany(c => By([c.Name], sides is not null && IsEntryNumber(c) && c.Words?.Count < c.Filled ? 0 : 0.5));
        yield return columns.Named(ColumnRole.Text).Where(c => c != account).Take(MaxTried).SelectMany(c => By([c.Name], 0.6));
        yield return By([columns.Date.Name], 0.9);

        ColumnStudy? Wholly(ColumnRole role) => columns.All.FirstOrDefault(c => c.Says.IsWholly(role) && table.IsFull(c));
    }

    private static bool IsEntryNumber(ColumnStudy column) => column.Says.Words.Any(word => word is "journal" or "txnidx" or "voucher");

    // Accounts are of the debit side unless they are named here.
    private static List<AccountDocument> AccountsOf(MappedRow[] rows)
    {
        var sums = new Dictionary<string, BigInteger>();
        foreach (var transfer in rows.SelectMany(row => row.Transaction?.Transfers ?? []))
        {
            sums[transfer.Debit.Value] = sums.GetValueOrDefault(transfer.Debit.Value) + transfer.Amount.Value;
            sums[transfer.Credit.Value] = sums.GetValueOrDefault(transfer.Credit.Value) - transfer.Amount.Value;
        }

        var credits =
            from sum in sums
            let side = AccountWords.SideOf(Uri.UnescapeDataString(sum.Key.Replace('_', '%')))
            where side == NormalSide.Credit || (side is null && sum.Value.Sign < 0)
            select side is not null && sum.Key.Split(':') is [var first, _, ..] ? first + ":*" : sum.Key;
        return
        [
            .. credits.Distinct().Order(StringComparer.Ordinal).Select(match => new AccountDocument(match, "credit", "unlimited")),
            new("*", "debit", "unlimited"),
        ];
    }
}
