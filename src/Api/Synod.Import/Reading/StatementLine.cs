namespace Synod.Import;

/// <summary>
/// A line of a statement whose format defines its fields: camt.053, MT940 and OFX. All three become tables with the same columns, on which
/// a mapping works as on any other.
/// </summary>
internal sealed record StatementLine
{
    /// <summary>The names of the columns.</summary>
    public static readonly string[] Columns =
        ["account", "currency", "date", "valueDate", "amount", "id", "name", "counterAccount", "text", "status"];

    /// <summary>Which balance it states; <see cref="Summary.None"/> for a booking. Balances are not rows of the table.</summary>
    public Summary Summary { get; init; }

    /// <summary>The account whose statement it is.</summary>
    public string Account { get; init; } = "";

    /// <summary>The currency's code.</summary>
    public string Currency { get; init; } = "";

    /// <summary>When it was booked, <c>yyyy-MM-dd</c>.</summary>
    public string Date { get; init; } = "";

    /// <summary>Its value date, <c>yyyy-MM-dd</c>.</summary>
    public string ValueDate { get; init; } = "";

    /// <summary>The amount as the file writes it, with its own sign if it has one.</summary>
    public string Amount { get; init; } = "";

    /// <summary>True if the file marks the amount as a debit.</summary>
    public bool IsDebit { get; init; }

    /// <summary>The amount with its sign, and a point before its decimals.</summary>
    public string SignedAmount => (IsDebit ? "-" : "") + Plain(Amount);

    /// <summary>True for a line that only repeats a balance, and for a balance of a later day than its statement's last.</summary>
    public bool IsOutsideSums { get; init; }

    /// <summary>The bank's id of the line.</summary>
    public string Id { get; init; } = "";

    /// <summary>The other side.</summary>
    public string Name { get; init; } = "";

    /// <summary>The other side's account.</summary>
    public string CounterAccount { get; init; } = "";

    /// <summary>The purpose of the payment.</summary>
    public string Text { get; init; } = "";

    /// <inheritdoc cref="TableRow.References"/>
    public string[] References { get; init; } = [];

    /// <inheritdoc cref="TableRow.Details"/>
    public string[] Details { get; init; } = [];

    /// <summary>For a closing balance, the first and the last day of its statement; empty where the file does not say it.</summary>
    public (string First, string Last) Period { get; init; } = ("", "");

    /// <summary>The format's own word for booked or pending, if it has one.</summary>
    public string Status { get; init; } = "";

    /// <summary>The id of the line that this one corrects; empty for none.</summary>
    public string Corrects { get; init; } = "";

    /// <summary>True if the correction deletes that line, and false if it replaces it.</summary>
    public bool Deletes { get; init; }

    /// <inheritdoc cref="TableRow.LeftOut"/>
    public string LeftOut { get; init; } = "";

    /// <inheritdoc cref="TableRow.IsWithdrawn"/>
    public bool IsWithdrawn { get; init; }

    /// <summary>Why the line is refused; empty if it is not.</summary>
    public string Problem { get; init; } = "";

    /// <summary>
    /// The header, and a row for each line. Rows are numbered from 1, since the file's own line numbers mean nothing to users.
    /// </summary>
    public static IEnumerable<TableRow> ToTable(IEnumerable<StatementLine> lines) => lines
        .Where(line => line.Summary == Summary.None)
        .Select((line, i) => line.ToRow(i + 1))
        .Prepend(new TableRow(0, string.Join('\t', Columns), Columns, ""));

    /// <summary>True for a bank's id so short that it may only count the lines, and equal an invoice's number by chance.</summary>
    public static bool IsCounter(string id) =>
        id.AsSpan().TrimStart('0') is { Length: < 6 } rest && !rest.ContainsAnyExceptInRange('0', '9');

    /// <summary>The line as a row with <see cref="Columns"/>.</summary>
    public TableRow ToRow(long number)
    {
        string[] fields =
        [
            Account, Currency, Date, ValueDate, SignedAmount, Id, Name, CounterAccount, Text, Status,
        ];
        fields = [.. fields.Select(f => string.Join(' ', f.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries)))];
        return new TableRow(number, string.Join('\t', fields), fields, Problem)
        {
            LeftOut = LeftOut,
            IsWithdrawn = IsWithdrawn,
            References = Array.FindAll(References, text => text is not ("" or "0" or "NONREF" or "NOTPROVIDED")),
            Details = Details,
        };
    }

    // The formats allow either decimal mark and any number of zeros, and no marks between thousands.
    private static string Plain(string amount)
    {
        var text = amount.Trim().Replace(',', '.');
        return text.Contains('.', StringComparison.Ordinal) ? text.TrimEnd('0').TrimEnd('.') : text;
    }
}
