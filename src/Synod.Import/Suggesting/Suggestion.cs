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

    public static readonly AnswerOption Dates = new("dates", "dmy|mdy", "whether the day or the month comes first, if that is ambiguous");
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
    public static readonly AnswerOption Gaps = new("gaps", "allow|refuse", "whether to import files whose lines do not fit their balances");
    public static readonly AnswerOption Zone =
        new("zone", "NAME=OFFSET", "the meaning of an ambiguous time zone, such as IST=+05:30", Repeats: true);

    public static readonly AnswerOption Category =
        new("category", "TEXT=ACCOUNT", "a text and the account for lines that contain it, such as rent=costs:rent", Repeats: true);

    /// <summary>All options.</summary>
    public static readonly IReadOnlyList<AnswerOption> All =
    [
        Account, Asset, Dates, Encoding, Amount, Units, Positive, In, Out, Fee, Booked, NotBooked, Accounts, Deduct, Add, Unrelated,
        Outgoing, Skip, Gaps, Zone, Category,
    ];

    /// <summary>Returns a value if the option accepts it.</summary>
    /// <exception cref="FormatException">The option does not accept the value.</exception>
    public string Check(string text) =>
        this == Account ? AccountId.Parse(text).Value
        : this == Asset ? string.Join(
            ',', text.Split(',', StringSplitOptions.TrimEntries).Select(one => Currencies.AssetOf(one) ?? Ledger.Asset.Parse(one)))
        : this == Category && Import.Category.Parse(text) is var category ? $"{category.Text}={category.Account}"
        : this == Zone && !IsZone(text) ? throw new FormatException("Use NAME=OFFSET, such as IST=+05:30.")
        : this == Encoding && TextEncodings.Of(text) is null ? throw new FormatException(
            "Unknown encoding. Use a name such as utf-8, windows-1252 or big5.")
        : Value.Split('|') is [var one, var other] && text != one && text != other
            ? throw new FormatException(this == Dates ? "Use dmy or mdy." : $"Use {one} or {other}.")
        : text;

    private static bool IsZone(string text) => text.Split('=') is [[_, ..], var offset] && WrittenDate.FindOffset(offset) is not null;
}

/// <summary>A person's answers to questions that the file leaves open.</summary>
internal sealed class SuggestAnswers(IReadOnlyList<(AnswerOption Option, string Value)> given)
{
    private readonly HashSet<(AnswerOption, string)> _used = [];

    /// <summary>The account whose statement it is.</summary>
    public string Account => Of(AnswerOption.Account) ?? AnswerOption.DefaultAccount;

    /// <summary>The assets that were given.</summary>
    /// <exception cref="FormatException">One code has two scales.</exception>
    public IReadOnlyList<Asset> Assets =>
    [
        .. AllOf(AnswerOption.Asset).SelectMany(list => list.Split(',')).Distinct().Select(Asset.Parse).GroupBy(Currencies.CodeOf)
            .Select(same => same.Count() == 1
                ? same.First()
                : throw new FormatException($"--asset names both {string.Join(" and ", same)}: give one of them")),
    ];

    /// <summary>The options that were given and not needed, as they are typed.</summary>
    public IEnumerable<string> Unused => given.Where(answer => !_used.Contains(answer)).Select(a => Typed(a.Option, a.Value));

    /// <summary>An answer as it is typed in a shell.</summary>
    public static string Typed(AnswerOption option, string value) => value.All(c => char.IsLetterOrDigit(c) || c is '/' or '.' or '_')
        ? $"--{option.Name} {value}"
        : $"--{option.Name} '{value.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    /// <summary>The value of an option; null if it is not given.</summary>
    public string? Of(AnswerOption option) =>
        given.FirstOrDefault(answer => answer.Option == option).Value is { } value && Has(option, value) ? value : null;

    /// <summary>All values of an option, in their order.</summary>
    public IReadOnlyList<string> AllOf(AnswerOption option) =>
        [.. given.Where(answer => answer.Option == option && Has(option, answer.Value)).Select(answer => answer.Value)];

    /// <summary>True if an option is given with a value, in whatever letter case.</summary>
    public bool Has(AnswerOption option, string value)
    {
        var same = given.Where(a => a.Option == option && a.Value.Equals(value, StringComparison.OrdinalIgnoreCase)).ToArray();
        _used.UnionWith(same);
        return same.Length > 0;
    }
}

/// <summary>A question that the file leaves open.</summary>
/// <param name="Text">The question.</param>
/// <param name="Readings">The answers. One without a value takes a text that the person types.</param>
internal sealed record OpenQuestion(string Text, IReadOnlyList<OpenReading> Readings)
{
    /// <summary>For the request to confirm a mapping, the lines that say what it would book; else null.</summary>
    public IReadOnlyList<string>? Summary { get; init; }
}

/// <summary>One answer to a question.</summary>
/// <param name="Option">The option that gives it, without dashes.</param>
/// <param name="Value">The option's value; null for a text that the person types.</param>
/// <param name="Outcome">The result for the first line on which the answers differ; null if there is no such line.</param>
internal sealed record OpenReading(string Option, string? Value, string? Outcome);

/// <summary>A mapping that was found for a file.</summary>
/// <param name="Document">The mapping.</param>
/// <param name="Remarks">Remarks on its fields for a person, by their names: <c>transaction.id</c>.</param>
/// <param name="Questions">Questions that the file leaves open. The mapping cannot be used until they are answered.</param>
internal sealed record Suggestion(
    MapDocument2 Document, IReadOnlyDictionary<string, string> Remarks, IReadOnlyList<OpenQuestion> Questions)
{
    /// <summary>A copy with a remark on a field.</summary>
    public Suggestion With(string field, string remark) =>
        this with { Remarks = new Dictionary<string, string>(Remarks) { [field] = remark } };

    /// <summary>A copy that asks about the parts of the file that the mapping does not account for.</summary>
    public Suggestion Asking(IReadOnlyList<Finding> findings) => findings.Count == 0 ? this : this with
    {
        Document = Document with { Skip = [.. Document.Skip ?? [], MapVersion2.Open] },
        Questions = [.. findings.Select(finding => finding.ToQuestion()), .. Questions],
    };

    /// <summary>A copy that is confirmed if a dry run proves it or a person says yes, and that asks for one of these otherwise.</summary>
    /// <param name="run">The dry run; null if a question is open.</param>
    public Suggestion ConfirmedBy(Rehearsal? run, bool hasYes) => run switch
    {
        null => this,
        { Confirmation: { } question } when !hasYes => this with { Questions = [question] },
        _ => this with { Document = Document with { Confirmed = true } },
    };

    /// <summary>A copy without the column of balances, which most lines do not fit.</summary>
    public Suggestion WithoutBalance() =>
        (this with { Document = Document with { Transaction = Document.Transaction with { Balance = null } } })
        .With("transaction.account", $"The column '{Document.Transaction.Balance}' does not follow from the amounts.");
}
