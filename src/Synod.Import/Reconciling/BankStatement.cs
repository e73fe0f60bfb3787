using System.Numerics;

namespace Synod.Import;

/// <summary>The lines that a file has of one account, and the bank's balance.</summary>
internal sealed class BankStatement(AccountId account, Asset asset)
{
    private const int Batch = 256;

    // The balance after all lines; null if the file states none.
    private BigInteger? _end;
    private DateOnly? _closing;

    public AccountId Account => account;

    public Asset Asset => asset;

    public List<BankLine> Lines { get; } = [];

    /// <summary>The transactions of the lines that are to be booked, by their numbers.</summary>
    public Dictionary<long, SubmitTransaction> Transactions { get; } = [];

    public DateOnly First => Lines.Min(line => (DateOnly?)line.Day) ?? _closing!.Value;

    public DateOnly Last => Lines.Max(line => (DateOnly?)line.Day) ?? _closing!.Value;

    public DateOnly ClosingDate => (_closing ?? Last) is { Year: >= 1970 and <= LedgerDays.LastYear } day
        ? day
        : throw new FormatException($"it ends on {_closing ?? Last:O}: name the day of its balance with --closing-date");

    /// <summary>True if a mapping makes dated lines of an account.</summary>
    public static bool IsMadeBy(ImportMap map) => map is { IsExact: false, Journal: null, EffectiveAt: not null };

    /// <summary>Reads a file as an import does, and gives a statement for each account. Only a chosen account gets its lines.</summary>
    /// <exception cref="FormatException">The file does not fit the mapping.</exception>
    /// <exception cref="TooManyItemsException">It has more than <paramref name="most"/> lines.</exception>
    public static async Task<BankStatement[]> ReadAsync(
        ImportMap map, MappedFile file, ScratchFiles scratch, ImportTally tally, Choices choices, int most)
    {
        var (statements, count) = (new Dictionary<AccountId, BankStatement>(), 0);
        var chosen = choices.AccountOf(ReconcileOption.Account);
        var booked = choices.ListOf(ReconcileOption.Book).Select(Choices.NumberOf).ToHashSet();
        await new Importer(map, new DryRun(Take), tally, new LineIds(scratch), Batch).RunAsync(file, () => { });
        foreach (var closing in file.ClosingBalances())
        {
            var statement = Of(closing.Account, closing.Asset);
            (statement._closing, statement._end) = (closing.Date, closing.Balance + statement.SumAfter(closing.Date));
        }

        return [.. statements.Values];

        BankStatement Of(AccountId id, Asset counted) => statements.GetValueOrDefault(id) ?? (statements[id] = new(id, counted));

        void Take(MappedRow row)
        {
            var statement = Of(row.Account, row.Asset);
            if (row.Account == (chosen ?? row.Account))
            {
                TooManyItemsException.ThrowIfOver(++count, most, "The file has", "lines");
                statement.Lines.Add(BankLine.Of(row, file.Calendar));
                statement._end = row.Balance ?? statement._end + row.Change;
                if (booked.Contains(row.Line.Number))
                {
                    statement.Transactions[row.Line.Number] = row.Transaction!;
                }
            }
        }
    }

    /// <summary>The bank's balance at the end of a day; null if the file does not say it.</summary>
    public BigInteger? BalanceOn(DateOnly day) => day.DayNumber < First.DayNumber - 1 && day != _closing ? null : _end - SumAfter(day);

    private BigInteger SumAfter(DateOnly day) => Item.Sum(Lines.Where(line => line.Day > day));
}
