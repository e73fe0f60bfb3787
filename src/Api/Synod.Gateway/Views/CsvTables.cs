using System.Buffers;
using System.Globalization;
using System.Numerics;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Synod.Gateway;

/// <summary>The lists of the API as tables (docs/reference/api/README.md, "CSV").</summary>
internal static class CsvTables
{
    public static CsvTable<LedgerInfo> Ledgers { get; } = new(
        ("name", (cells, ledger) => cells.Text(ledger.Name.Value)),
        ("shards", (cells, ledger) => cells.Number(ledger.Shards)),
        ("createdAt", (cells, ledger) => cells.Text(ledger.CreatedAt.ToString())));

    public static CsvTable<ListedAccount> Accounts { get; } = new(
        ("id", (cells, listed) => cells.Text(listed.Account.Id.Value)),
        ("asset", (cells, listed) => cells.Text(listed.Account.Asset.Value)),
        ("normalSide", (cells, listed) => cells.Text(WireNames.Of(listed.Account.NormalSide))),
        ("balance", (cells, listed) => cells.Amount(listed.Account.Totals.Balance(listed.Account.NormalSide), listed.Account.Asset)),
        ("debitsPosted", (cells, listed) => cells.Amount(listed.Account.Totals.DebitsPosted.Value, listed.Account.Asset)),
        ("creditsPosted", (cells, listed) => cells.Amount(listed.Account.Totals.CreditsPosted.Value, listed.Account.Asset)),
        ("debitsPending", (cells, listed) => cells.Amount(listed.Account.Totals.DebitsPending.Value, listed.Account.Asset)),
        ("creditsPending", (cells, listed) => cells.Amount(listed.Account.Totals.CreditsPending.Value, listed.Account.Asset)));

    public static CsvTable<ListedGrant> Grants { get; } = new(
        ("account", (cells, listed) => cells.Text(listed.Account.Value)),
        ("asset", (cells, listed) => cells.Text(listed.Asset.Value)),
        ("transaction", (cells, listed) => cells.Text(listed.Grant.Transaction.Value)),
        ("expiresAt", (cells, listed) => cells.Text(listed.Grant.ExpiresAt.ToString())),
        ("left", (cells, listed) => cells.Amount(listed.Grant.Left.Value, listed.Asset)),
        ("reserved", (cells, listed) => cells.Amount(listed.Grant.Reserved.Value, listed.Asset)),
        ("originalExpiresAt", (cells, listed) => cells.Text(listed.Grant.OriginalExpiresAt?.ToString())));

    public static CsvTable<AccountSum> Balances { get; } = new(
        ("group", (cells, sum) => cells.Text(sum.Group)),
        ("asset", (cells, sum) => cells.Text(sum.Asset.Value)),
        ("accounts", (cells, sum) => cells.Number(sum.Accounts)),
        ("debits", (cells, sum) => cells.Amount(sum.Debits, sum.Asset)),
        ("credits", (cells, sum) => cells.Amount(sum.Credits, sum.Asset)),
        ("balance", (cells, sum) => cells.Amount(sum.Balance, sum.Asset)));

    public static CsvTable<AccountSum> PeriodBalances { get; } = Balances.With(
        ("opening", (cells, sum) => cells.Amount(sum.Opening, sum.Asset)),
        ("closing", (cells, sum) => cells.Amount(sum.Closing, sum.Asset)));

    /// <summary>The days or months of an account.</summary>
    public static CsvTable<BalanceStep> History(Account account) => new(
        ("period", (cells, step) => cells.Text(step.Period)),
        ("asset", (cells, _) => cells.Text(account.Asset.Value)),
        ("debits", (cells, step) => cells.Amount(step.Totals.Debits, account.Asset)),
        ("credits", (cells, step) => cells.Amount(step.Totals.Credits, account.Asset)),
        ("balance", (cells, step) => cells.Amount(step.Totals.Closing.Balance(account.NormalSide), account.Asset)));

    /// <summary>A line for each transfer of each transaction. The amounts of the posted ones add up to the journal.</summary>
    public static CsvTable<(TransactionView View, int Transfer)> Transactions(LedgerCalendar calendar) => new(
        ("timestamp", (cells, row) => cells.Text(row.View.CreatedIn.Timestamp.ToString())),
        ("id", (cells, row) => cells.Text(row.View.Creation.Id.Value)),
        ("status", (cells, row) => cells.Text(WireNames.Of(row.View.Status))),
        ("debit", (cells, row) => cells.Text(row.View.Creation.Transfers[row.Transfer].Debit.Value)),
        ("credit", (cells, row) => cells.Text(row.View.Creation.Transfers[row.Transfer].Credit.Value)),
        ("asset", (cells, row) => cells.Text(row.View.Assets![row.Transfer].Value)),
        ("amount", (cells, row) => cells.Amount(row.View.PostedOrReserved()[row.Transfer].Amount.Value, row.View.Assets![row.Transfer])),
        ("reference", (cells, row) => cells.Text(row.View.Creation.Reference.Value)),
        ("metadata", (cells, row) => cells.Pairs(row.View.Metadata)),
        ("effectiveAt", (cells, row) => cells.Text(EffectiveDates.Find(row.View)?.ToString())),
        ("effectiveDay", (cells, row) => cells.Day(EffectiveDates.Find(row.View), calendar)),
        ("postAt", (cells, row) => cells.Text(row.View.Creation.Additions?.PostAt?.ToString())));

    /// <summary>The rows of <see cref="Transactions"/>.</summary>
    public static IEnumerable<(TransactionView View, int Transfer)> RowsOf(IEnumerable<TransactionView> transactions) =>
        transactions.SelectMany(view => Enumerable.Range(0, view.Creation.Transfers.Count), (view, transfer) => (view, transfer));

    /// <summary>The lines of an account's statement. Those of a period each end with its totals.</summary>
    public static CsvTable<StatementEntry?> Entries(StatementPage page, LedgerCalendar calendar)
    {
        var asset = page.Account.Asset;
        var side = page.Account.NormalSide;
        var table = new CsvTable<StatementEntry?>(
            ("timestamp", (cells, line) => cells.Text(line?.Place.Timestamp.ToString())),
            ("kind", (cells, line) => cells.Text(line is null ? "no-postings" : WireNames.StatementKind(line.Entry).Kind)),
            ("transaction", (cells, line) => cells.Text(line is null ? null : WireNames.StatementKind(line.Entry).Transaction.Value)),
            ("reference", (cells, line) => cells.Text(line?.Reference.Value)),
            ("otherSide", (cells, line) => cells.Text(string.Join(' ', line?.OtherSide ?? []))),
            ("asset", (cells, _) => cells.Text(asset.Value)),
            ("debitPosted", (cells, line) => cells.Amount(Change(line, totals => totals.DebitsPosted), asset)),
            ("creditPosted", (cells, line) => cells.Amount(Change(line, totals => totals.CreditsPosted), asset)),
            ("debitPending", (cells, line) => cells.Amount(Change(line, totals => totals.DebitsPending), asset)),
            ("creditPending", (cells, line) => cells.Amount(Change(line, totals => totals.CreditsPending), asset)),
            ("balance", (cells, line) => cells.Amount((line?.After ?? page.Period!.Closing).Balance(side), asset)),
            ("effectiveAt", (cells, line) => cells.Text(EffectiveDates.Find(line?.Entry)?.ToString())),
            ("effectiveDay", (cells, line) => cells.Day(EffectiveDates.Find(line?.Entry), calendar)));
        return page.Period is not { } period ? table : table.With(
            ("opening", (cells, _) => cells.Amount(period.Opening.Balance(side), asset)),
            ("debits", (cells, _) => cells.Amount(period.Debits, asset)),
            ("credits", (cells, _) => cells.Amount(period.Credits, asset)),
            ("closing", (cells, _) => cells.Amount(period.Closing.Balance(side), asset)));
    }

    /// <summary>The rows of <see cref="Entries"/>. A period without postings has one row, null, for its totals.</summary>
    public static IReadOnlyList<StatementEntry?> RowsOf(StatementPage page) =>
        page.Period is { Debits.IsZero: true, Credits.IsZero: true } ? [null] : (IReadOnlyList<StatementEntry?>)page.Lines;

    /// <summary>Two lines for each transfer.</summary>
    public static CsvTable<JournalRow> Journal(LedgerCalendar calendar) => new(
        ("date", (cells, row) => cells.Day(row.Entry.Place.Time, calendar)),
        ("transaction", (cells, row) => cells.Text(row.Entry.Id.Value)),
        ("account", (cells, row) => cells.Text(row.Account.Value)),
        ("debit", (cells, row) => cells.Amount(row.Debit.Value, row.Asset)),
        ("credit", (cells, row) => cells.Amount(row.Credit.Value, row.Asset)),
        ("currency", (cells, row) => cells.Text(row.Currency)),
        ("reference", (cells, row) => cells.Text(row.Entry.Reference.Value)),
        ("text", (cells, row) => cells.Text(row.Text)));

    private static BigInteger Change(StatementEntry? line, Func<Totals, Amount> total) =>
        line is null ? 0 : (BigInteger)total(line.After).Value - total(line.Before).Value;
}

/// <summary>How a list is written for a spreadsheet.</summary>
/// <param name="columns">The name of each column, and the function that writes its cell.</param>
internal sealed class CsvTable<T>(params (string Name, Action<CsvCells, T> Write)[] columns)
{
    /// <summary>The table with more columns at its end.</summary>
    public CsvTable<T> With(params (string Name, Action<CsvCells, T> Write)[] more) => new([.. columns, .. more]);

    /// <summary>A line with the names of the columns, and a line for each row.</summary>
    public ReadOnlyMemory<byte> Write(IEnumerable<T> rows)
    {
        using var bytes = new MemoryStream();
        using (var text = new StreamWriter(bytes, leaveOpen: true) { NewLine = "\r\n" })
        {
            var cells = new CsvCells(text);
            text.WriteLine(string.Join(',', columns.Select(column => column.Name)));
            foreach (var row in rows)
            {
                for (var i = 0; i < columns.Length; i++)
                {
                    text.Write(i == 0 ? "" : ",");
                    columns[i].Write(cells, row);
                }

                text.WriteLine();
            }
        }

        return bytes.GetBuffer().AsMemory(0, (int)bytes.Length);
    }
}

/// <summary>
/// The cells of a table (RFC 4180). Text that a spreadsheet would take for a formula gets a <c>'</c> before it; numbers and days, which
/// cannot be formulas, do not.
/// </summary>
internal sealed partial class CsvCells(TextWriter csv)
{
    private static readonly SearchValues<char> NeedQuotes = SearchValues.Create(",;\t\"\r\n");

    /// <summary>Writes text, maybe typed by a user.</summary>
    public void Text(string? text)
    {
        var prefix = text is ['=' or '+' or '-' or '@' or '\t' or '\r' or '\n', ..] ? "'" : "";
        if (prefix.Length == 0 && !text.AsSpan().ContainsAny(NeedQuotes))
        {
            csv.Write(text);
            return;
        }

        var guarded = SeparatorBeforeFormula().Replace(text!, "$0'");
        csv.Write($"\"{prefix}{guarded.Replace("\"", "\"\"", StringComparison.Ordinal)}\"");
    }

    /// <summary>Writes pairs as JSON. A semicolon before a formula is escaped, so the values need no <c>'</c> and stay exact.</summary>
    public void Pairs(Metadata? metadata)
    {
        var json = metadata is null or { IsEmpty: true } ? "" : JsonSerializer.Serialize(metadata, GatewayJson.Written);
        Text(SeparatorBeforeFormula().Replace(json, @"\u003B"));
    }

    public void Number(long number) => csv.Write(number.ToString(CultureInfo.InvariantCulture));

    /// <summary>Writes an amount in major units, with all of its digits.</summary>
    public void Amount(BigInteger minor, Asset asset) => csv.Write(asset.ToMajor(minor));

    /// <summary>Writes the day of a moment; an empty cell for null.</summary>
    public void Day(Timestamp? moment, LedgerCalendar calendar) =>
        csv.Write(moment is { } time ? calendar.DayOf(time).ToString("O", CultureInfo.InvariantCulture) : null);

    // A spreadsheet that splits only at semicolons or tabs takes the quotes after a comma for text. So it begins a cell at each of these
    // characters, even within a quoted text.
    [GeneratedRegex("""[;\t\r\n](?="*[=+\-@])""")]
    private static partial Regex SeparatorBeforeFormula();
}
