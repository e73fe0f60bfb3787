using System.Globalization;
using System.Numerics;

namespace Synod.Import;

/// <summary>Whether anything confirms the lines that a file has of one account.</summary>
/// <param name="NetChange">The sum of those lines in minor units, on the account's normal side.</param>
/// <param name="CheckedBy"><c>balances</c>, or the name of the control totals; null if nothing confirms them.</param>
/// <param name="Detail">The same for a person.</param>
internal sealed record AccountCheck(string Account, string Asset, string NetChange, string? CheckedBy, string Detail)
{
    /// <summary>The balance that the file states at its end; null if it states none, or was not compared with a ledger.</summary>
    public string? BankBalance { get; init; }

    /// <summary>The ledger's balance at the end of that day, after the import; null if there is no <see cref="BankBalance"/>.</summary>
    public string? LedgerBalance { get; init; }
}

/// <summary>An account's balance at the end of a file's last day, at the bank and in the ledger.</summary>
internal sealed record ComparedBalance(DateOnly Day, BigInteger Bank, BigInteger Ledger);

/// <summary>The meaning of the control totals that fit an account.</summary>
/// <param name="By">As <see cref="AccountCheck.CheckedBy"/>.</param>
/// <param name="Detail">The same for a person, or the reason why they confirm nothing.</param>
internal sealed record FigureVerdict(string? By, string Detail)
{
    /// <summary>True if the figure was compared with the lines that the ledger accepts, and not with all lines of the file.</summary>
    public bool IsOfLedger { get; init; }

    public static FigureVerdict CheckedBy(string name, string proviso = "") =>
        new(name, $"checked against your {name.Replace('-', ' ')}{proviso}");
}

/// <summary>The sum of one account's lines.</summary>
internal sealed class AccountTotal(AccountId account, Asset asset, NormalSide side)
{
    public AccountId Account => account;

    public Asset Asset => asset;

    /// <summary>1 if a debit raises the balance, and -1 if it lowers it.</summary>
    public int Sign => side == NormalSide.Debit ? 1 : -1;

    public BigInteger In { get; private set; }

    public BigInteger Out { get; private set; }

    public BigInteger Change => In - Out;

    public long Lines { get; private set; }

    public long LinesIn { get; private set; }

    /// <summary>Null if the account has no control total.</summary>
    public FigureVerdict? Verdict { get; set; }

    /// <summary>True if control totals show that the mapping reads the account's lines right.</summary>
    public bool IsProved { get; set; }

    /// <summary>Null if the file states no balance, or was not compared with a ledger.</summary>
    public ComparedBalance? End { get; set; }

    public void Add(BigInteger debit)
    {
        Lines++;
        if (debit.Sign == Sign)
        {
            In += BigInteger.Abs(debit);
            LinesIn++;
        }
        else
        {
            Out += BigInteger.Abs(debit);
        }
    }

    /// <summary>An amount for a message: <c>25,000.00 EUR</c>.</summary>
    public string Money(BigInteger amount) => $"{Gaps.Text(amount, asset)} {Currencies.CodeOf(asset)}";
}

/// <summary>
/// Adds up the lines that a mapping books, whether or not the ledger has them already. Of a statement it counts the own accounts, and of
/// other files all accounts.
/// </summary>
/// <param name="coverage">The result of checking the file's own balances.</param>
internal sealed class FileTotals(ImportMap map, Coverage coverage)
{
    private const string ByBalances = "balances";
    private const string SumsAgree = "the file's own sums agree";

    private readonly Dictionary<AccountId, AccountTotal> _accounts = [];

    /// <summary>True if a line cannot be booked as it is read, and is therefore in no sum.</summary>
    public bool LacksLines { get; set; }

    /// <summary>How many lines the ledger has refused, or would refuse. The sums do not show that.</summary>
    public long RefusedByLedger { get; set; }

    /// <summary>How many lines were refused, by the mapping or by the ledger.</summary>
    public long Refused { get; set; }

    /// <summary>The date of the latest line; null if the lines have no dates.</summary>
    public Timestamp? LastDate { get; private set; }

    public IEnumerable<AccountTotal> Accounts => _accounts.Values.OrderBy(total => total.Account.Value, StringComparer.Ordinal);

    public IReadOnlyList<AccountCheck> Checks => [.. Accounts.Select(CheckOf)];

    /// <summary>True if the file's balances or a control total show, for each account, that the mapping reads its lines right.</summary>
    public bool ProvesMapping => _accounts.Count > 0 && _accounts.Values.All(total => total.IsProved
        || (!LacksLines && coverage.UnreachedFigure is null && coverage.DoubtOf(total.Account, total.Lines) is null));

    public void Add(MappedRow row)
    {
        var line = row.Transaction!;
        if (LastDate is null || line.EffectiveAt is null || line.EffectiveAt > LastDate)
        {
            LastDate = line.EffectiveAt;
        }

        if (map.Transfers is StatementTransfers)
        {
            Of(row.Account, row.Asset).Add(line.Transfers.DebitOf(row.Account));
            return;
        }

        foreach (var transfer in line.Transfers)
        {
            Of(transfer.Debit, row.Asset).Add(transfer.Amount.Value);
            Of(transfer.Credit, row.Asset).Add(-(BigInteger)transfer.Amount.Value);
        }
    }

    /// <summary>An account's total, which starts at zero.</summary>
    public AccountTotal Of(AccountId account, Asset asset) =>
        _accounts.GetValueOrDefault(account) ?? (_accounts[account] = new(account, asset, map.Accounts.Of(account)!.NormalSide));

    /// <summary>Reads the ledger's balance of each account whose balance the file states.</summary>
    /// <param name="ends">The balances that the file states at its end.</param>
    /// <param name="unsent">An account's change by lines that the ledger does not have yet.</param>
    public Task CompareAsync(
        Dictionary<AccountId, (DateOnly Day, BigInteger Balance)> ends, ILedgerLines source, ImportLedger ledger,
        Func<AccountId, BigInteger> unsent) =>
        Parallel.ForEachAsync(_accounts.Values.Where(total => ends.ContainsKey(total.Account)), BookedLines.Reads, async (total, _) =>
        {
            var (stated, bank) = ends[total.Account];
            var day = ledger.Calendar.DayOf(ledger.DateFor(ledger.Calendar.BeginOf(stated))!.Value);
            var booked = (await source.FindAccountAsync(total.Account))?.Asset == total.Asset
                ? total.Sign * await source.ReadDebitAsync(total.Account, ledger.Calendar.BeginOf(day.AddDays(1)))
                : BigInteger.Zero;
            total.End = new(day, bank, booked + unsent(total.Account));
        });

    private static FigureVerdict WithDifference(FigureVerdict verdict, AccountTotal total, ComparedBalance end)
    {
        var difference = $"on {end.Day:O} the ledger has {total.Money(end.Ledger)} and the bank {total.Money(end.Bank)}. "
            + $"The difference is {total.Money(BigInteger.Abs(end.Bank - end.Ledger))}";
        if (verdict.By is null)
        {
            return new(null, $"{verdict.Detail}, and {difference}");
        }

        var agreement = verdict.By == ByBalances ? SumsAgree : $"the lines fit your {verdict.By.Replace('-', ' ')}";
        return new(null, $"{agreement}, but {difference}: look for a missing file, and for an opening balance dated before the lines");
    }

    private AccountCheck CheckOf(AccountTotal total)
    {
        var verdict = VerdictOf(total);
        var (by, detail) = total.End is { } end && end.Ledger != end.Bank ? WithDifference(verdict, total, end) : verdict;
        return new AccountCheck(total.Account.Value, total.Asset.Value, total.Change.ToString(CultureInfo.InvariantCulture), by, detail)
        {
            BankBalance = total.End?.Bank.ToString(CultureInfo.InvariantCulture),
            LedgerBalance = total.End?.Ledger.ToString(CultureInfo.InvariantCulture),
        };
    }

    private FigureVerdict VerdictOf(AccountTotal total)
    {
        if (RefusedByLedger > 0 && total.Verdict is not { IsOfLedger: true })
        {
            return new(null, $"not checked: {Refused.Grouped()} of the file's lines did not enter the ledger");
        }

        if (total.Verdict is { By: not null } verdict)
        {
            return verdict;
        }

        var doubt = LacksLines ? "the file has refused lines" : coverage.DoubtOf(total.Account, total.Lines);
        if (doubt is null)
        {
            var proviso = coverage.UnreachedFigure is { } figure ? $", but the lines do not end at the {figure}" : "";
            return new(ByBalances, (total.End is null ? SumsAgree : "checked against the file's balances") + proviso);
        }

        return new(null, total.Verdict is null ? $"not checked: {doubt}" : $"not checked: {doubt}, and {total.Verdict.Detail}");
    }
}
