namespace Synod.Import;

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
                : throw new FormatException(
                    $"{Wording.Of(cli: "--asset", form: "the currency")} names both {string.Join(" and ", same)}: give one of them")),
    ];

    /// <summary>The answers that were given and not needed, as the person gave them.</summary>
    public IEnumerable<string> Unused => given.Where(answer => !_used.Contains(answer))
        .Select(a => Wording.Of(cli: Typed(a.Option.Name, a.Value), form: $"the answer '{a.Option.Name}: {a.Value}'"));

    /// <summary>An answer as it is typed in a shell.</summary>
    public static string Typed(string option, string value) => value.All(c => char.IsLetterOrDigit(c) || c is '/' or '.' or '_')
        ? $"--{option} {value}"
        : $"--{option} '{value.Replace("'", @"'\''", StringComparison.Ordinal)}'";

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

    /// <summary>Asks about a part of a file that its mapping does not account for.</summary>
    public static OpenQuestion Of(Finding finding) => Choosing(
        $"{char.ToUpperInvariant(finding.Fact[0])}{finding.Fact[1..]}. {finding.Question}",
        [.. finding.Answers.Select(answer => new OpenReading(answer.Option.Name, answer.Value, null))]);

    /// <summary>A question with a choice of answers. For the CLI its text lists them, and a form shows them as fields.</summary>
    public static OpenQuestion Choosing(string question, IReadOnlyList<OpenReading> readings)
    {
        var ways = readings.Select(way => (Typed: SuggestAnswers.Typed(way.Option, way.Value!), way.Outcome));
        var answers = readings.All(way => way.Outcome is not null)
            ? "With " + string.Join("; with ", ways.Select(way => $"{way.Typed}, {way.Outcome}"))
            : "Say " + string.Join(" or ", ways.Select(way => way.Typed));
        return new(Wording.Of(cli: $"{question} {answers}.", form: question), readings);
    }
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
        Questions = [.. findings.Select(OpenQuestion.Of), .. Questions],
    };

    /// <summary>A copy without the column of balances, which most lines do not fit.</summary>
    public Suggestion WithoutBalance() =>
        (this with { Document = Document with { Transaction = Document.Transaction with { Balance = null } } })
        .With("transaction.account", $"The column '{Document.Transaction.Balance}' does not follow from the amounts.");
}
