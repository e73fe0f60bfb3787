using System.Numerics;

namespace Synod.Import;

/// <summary>The lines that a file has of one account, and the bank's balance.</summary>
internal sealed class BankStatement(AccountId account, Asset asset, DateOnly? chosenDate)
{
    private const int Batch = 256;

    // The dated balances, in order.
    private readonly List<ClosingBalance> _closings = [];

    // A table's balance after all lines, and the day of its opening balance; null if it states none.
    private BigInteger? _end;
    private DateOnly? _begin;

    public AccountId Account => account;

    public Asset Asset => asset;

    public List<BankLine> Lines { get; } = [];

    /// <summary>The transactions of the lines that are to be booked, by their numbers.</summary>
    public Dictionary<long, SubmitTransaction> Transactions { get; } = [];

    /// <summary>The bank's numbers of the account, as the lines state them.</summary>
    public HashSet<string> BankAccounts { get; } = [];

    /// <summary>The day of the balance that is reconciled.</summary>
    /// <exception cref="FormatException">Neither the file nor the user gives a day that ledgers have.</exception>
    public DateOnly ClosingDate => (chosenDate ?? OwnClosingDate) switch
    {
        { Year: >= 1970 and <= LedgerDays.LastYear } day => day,
        { } day => throw new FormatException($"it ends on {day:O}: {DateAdvice}"),
        null => throw new FormatException($"it has no line and no dated balance: {DateAdvice}"),
    };

    public DateOnly First => Lines.Min(line => (DateOnly?)line.PostedOn) ?? ClosingDate;

    public DateOnly Last => LastLineDay ?? ClosingDate;

    /// <summary>The last day of which the file has all lines. A file without a dated balance is complete up to the closing date.</summary>
    public DateOnly End => _closings is [.., var last] ? new[] { last.Until, OwnClosingDate, LastLineDay }.Max()!.Value : ClosingDate;

    /// <summary>The day of the opening balance, or else that of the first line.</summary>
    public DateOnly Begin => _closings.Select(b => b.From ?? b.Date).Append(_begin ?? First).Append(First).Where(d => d.Year >= 1970).Min();

    /// <summary>A warning if lines may be missing before the last balance; else null.</summary>
    public string? Warning => _closings is [.., var last] && IsDetached(last) && (_end is null || ClosingDate > End)
        ? $"the file's lines end on {End:O}, and its balance is of {last.Date:O}: give the balance of {End:O} "
            + Wording.Of(cli: "with --closing-balance", form: "as the 'Closing balance'")
        : null;

    private static string DateAdvice =>
        Wording.Of(cli: "name the day of its balance with --closing-date", form: "give the day of its balance as the 'Closing date'");

    private DateOnly? LastLineDay => Lines.Max(line => (DateOnly?)line.PostedOn);

    private DateOnly? OwnClosingDate => _closings is not [.., var last] ? LastLineDay
        : IsDetached(last) ? new[] { last.Until, LastLineDay }.Max()
        : last.Date;

    /// <summary>True if a mapping makes dated lines of an account.</summary>
    public static bool IsMadeBy(ImportMap map) => map is { IsExact: false, Journal: null, EffectiveAt: not null };

    /// <summary>Reads a file as an import does, and gives a statement for each account. Only a chosen account gets its lines.</summary>
    /// <exception cref="FormatException">The file does not fit the mapping.</exception>
    /// <exception cref="TooManyItemsException">It has more than <paramref name="most"/> lines.</exception>
    public static async Task<BankStatement[]> ReadAsync(
        ImportMap map, MappedFile file, ScratchFiles scratch, ImportTally tally, Choices choices, int most)
    {
        var statements = new Dictionary<AccountId, BankStatement>();
        var count = 0;
        var chosen = choices.AccountOf(ReconcileOption.Account);
        var booked = choices.ListOf(ReconcileOption.Book).Select(Choices.NumberOf).ToHashSet();
        var reader = new LineReader(map, file);
        var tables = new Dictionary<AccountId, TableBalances>();
        var summaries = file.Titles.Where(IsSummary).ToList();
        var importer = new Importer(map, new DryRun(Take), tally, new LineIds(scratch), Batch)
        {
            LeftOut = row => summaries.AddRange(IsSummary(row) ? [row] : []),
        };
        await importer.RunAsync(file, () => { });
        foreach (var closing in file.ClosingBalances())
        {
            Of(closing.Account, closing.Asset)._closings.Add(closing);
        }

        var isAlone = statements.Count == 0 || (statements.Count == 1 && statements.ContainsKey(chosen ?? statements.Keys.First()));
        if (tally.Refused == 0 && IdleAccountOf(map, chosen) is var (idle, counts))
        {
            Of(idle, counts);
        }

        foreach (var (id, each) in statements.Where(pair => pair.Value._closings.Count == 0 && (isAlone || pair.Key == chosen)))
        {
            var rows = summaries.FindAll(row => isAlone || reader.AccountIn(row) == id.Value);
            (each._begin, each._end, var closing) = tables[id].Conclude(rows, each.Lines);
            each._closings.AddRange(closing is null ? [] : [closing]);
        }

        return [.. statements.Values];

        BankStatement Of(AccountId id, Asset counted)
        {
            if (!statements.TryGetValue(id, out var statement))
            {
                statements[id] = statement = new(id, counted, choices.DayOf(ReconcileOption.ClosingDate));
                tables[id] = new(map, reader, id, counted);
            }

            return statement;
        }

        void Take(MappedRow row)
        {
            var statement = Of(row.Account, row.Asset);
            if (row.Account == (chosen ?? row.Account))
            {
                TooManyItemsException.ThrowIfOver(++count, most, "The file has", "lines");
                statement.Lines.Add(reader.LineOf(row));
                tables[row.Account].Take(row);
                if (BankAccountNumbers.Of(map, row.Transaction!.Metadata) is { } number)
                {
                    statement.BankAccounts.Add(number);
                }

                if (booked.Contains(row.Line.Number))
                {
                    statement.Transactions[row.Line.Number] = row.Transaction;
                }
            }
        }
    }

    /// <summary>The bank's balance at the end of a day; null if the file lacks a balance, or the lines from it to that day.</summary>
    public BigInteger? BalanceOn(DateOnly day)
    {
        var before = _closings.FindLast(balance => balance.Date <= day);
        var next = _closings.Find(balance => balance.Date > day);
        var after = _closings.FindLast(balance => balance.Date == next?.Date);
        if (before is not null && (before.Date == day || day <= before.Until || (after is null && Lines.Exists(l => l.PostedOn >= day))))
        {
            return By(before);
        }

        // Two balances that disagree have a statement missing between them.
        return day.DayNumber < Begin.DayNumber - 1 ? null
            : after is null ? (before is null ? _end - SumAfter(day) : null)
            : before is not null && By(before) == By(after) ? By(after)
            : IsDetached(after) ? (day <= after.Until ? _end - SumAfter(day) : null)
            : before is not null && !(next!.From <= day) ? null
            : By(after);

        BigInteger By(ClosingBalance balance) => balance.Balance + SumAfter(balance.Date) - SumAfter(day);
    }

    /// <summary>The account that the mapping or the user names. It has a statement even in a month without lines.</summary>
    public static (AccountId, Asset)? IdleAccountOf(ImportMap map, AccountId? chosen)
    {
        var template = ((StatementTransfers)map.Transfers).Account;
        var name = template.Literal ?? chosen?.Value ?? "";
        return name.StartsWith(template.Beginning, StringComparison.Ordinal) && AccountId.TryParse(name, out var id)
            && map.Accounts.Of(id) is not null
            ? (id, map.Assets.FirstOrDefault(each => name.Split(':').Any(part => Currencies.IsWrittenAs(each, part)), map.Assets[0]))
            : null;
    }

    /// <summary>True for a row that states an opening or a closing balance.</summary>
    public static bool IsSummary(MappedRow row) => SummaryWords.Of(row.Line.Fields) is Summary.Opening or Summary.Closing;

    // An OFX file, and some tables, have the balance of the day of the download, whatever days the lines cover.
    private bool IsDetached(ClosingBalance balance) => balance.Until < balance.Date && !Lines.Exists(line => line.PostedOn == balance.Date);

    private BigInteger SumAfter(DateOnly day) => Item.Sum(Lines.Where(line => line.PostedOn > day));
}
