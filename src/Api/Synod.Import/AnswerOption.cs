namespace Synod.Import;

/// <summary>An option of <c>--suggest</c> that answers a question.</summary>
/// <param name="Name">Its name, without dashes.</param>
/// <param name="Value">Its values: the words between bars, or the kind of text in capitals.</param>
/// <param name="Description">Its help text.</param>
/// <param name="Repeats">True if it may be given several times.</param>
internal sealed record AnswerOption(string Name, string Value, string Description, bool Repeats = false)
{
    public const string DefaultAccount = "bank";

    public static readonly AnswerOption Account =
        new("account", "NAME", $"the account that the statement belongs to. Default: {DefaultAccount}");

    public static readonly AnswerOption Asset = new("asset", "CODE[/SCALE]",
        "the currency, such as EUR or BTC/8, if the file does not state it, or several between commas", Repeats: true);

    public static readonly AnswerOption DateColumn = new("date-column", "COLUMN", "the column of the dates on which lines are booked");
    public static readonly AnswerOption Dates = new("dates", "dmy|mdy|ymd", "the order of day, month and year, if that is ambiguous");
    public static readonly AnswerOption Encoding =
        new("encoding", "NAME", "The file's encoding, such as windows-1252. Default: the mapping's, or UTF-8");

    public static readonly AnswerOption Amount = new("amount", "COLUMN", "the column of the amounts");
    public static readonly AnswerOption Units =
        new("units", "major|minor", "whether amounts are in major units, such as dollars, or in minor units, such as cents");

    public static readonly AnswerOption Positive = new("positive", "in|out", "whether a positive amount is incoming or outgoing money");
    public static readonly AnswerOption In = new("in", "WORD", "a word or column that means incoming money", Repeats: true);
    public static readonly AnswerOption Out = new("out", "WORD", "a word that means outgoing money", Repeats: true);
    public static readonly AnswerOption Fee = new("fee", "extra|included",
        "whether the fee is charged on top of the amount, or included in it");
    public static readonly AnswerOption Booked = new("booked", "WORD", "a status of lines that are booked", Repeats: true);
    public static readonly AnswerOption NotBooked = new("not-booked", "WORD", "a status of lines that are not booked", Repeats: true);
    public static readonly AnswerOption Accounts =
        new("accounts", "COLUMN", "the column that names your account for each line, or none");

    public static readonly AnswerOption Deduct = new("deduct", "COLUMN", "a column of additional outgoing money", Repeats: true);
    public static readonly AnswerOption Add = new("add", "COLUMN", "a column of additional incoming money", Repeats: true);
    public static readonly AnswerOption Unrelated =
        new("unrelated", "COLUMN", "a column that moves no money, or is included in the amount", Repeats: true);

    public static readonly AnswerOption Outgoing =
        new("outgoing", "gross|net", "which amount an outgoing line takes from the account, if the file has both without signs");

    public static readonly AnswerOption Skip = new("skip", "NAME", "a table, sheet or kind of record to leave out", Repeats: true);
    public static readonly AnswerOption Balances =
        new("balances", "funds|debt", "whether the file's balances are money that you have, or money that you owe, as on a card");

    public static readonly AnswerOption Gaps = new("gaps", "allow|refuse", "whether to import files whose lines do not fit their balances");
    public static readonly AnswerOption Zone =
        new("zone", "NAME=OFFSET", "the meaning of an ambiguous time zone, such as IST=+05:30", Repeats: true);

    public static readonly AnswerOption Category =
        new("category", "TEXT=ACCOUNT", "a text and the account for lines that contain it, such as rent=costs:rent", Repeats: true);

    /// <summary>All options.</summary>
    public static readonly IReadOnlyList<AnswerOption> All =
    [
        Account, Asset, DateColumn, Dates, Encoding, Amount, Units, Positive, In, Out, Fee, Booked, NotBooked, Accounts, Deduct, Add,
        Unrelated, Outgoing, Skip, Balances, Gaps, Zone, Category,
    ];
}
