namespace Synod.Import;

/// <summary>A part of a file that its mapping does not account for.</summary>
/// <param name="Fact">What the file has, as a clause.</param>
/// <param name="Remedy">How to account for it in the mapping, as a clause.</param>
/// <param name="Question">What <c>--suggest</c> asks about it.</param>
/// <param name="Answers">The answers to that question.</param>
internal sealed record Finding(string Fact, string Remedy, string Question, params (AnswerOption Option, string Value)[] Answers)
{
    /// <summary>True for a place where the lines do not add up to the file's balances.</summary>
    public bool IsGap => Answers is [var (option, _)] && (option == AnswerOption.Gaps || option == AnswerOption.Balances);

    /// <param name="places">Where the lines do not add up.</param>
    public static Finding OfGaps(IEnumerable<string> places) => new(
        string.Join("; ", places),
        "download the whole statement, correct the mapping, or set \"allowGaps\": true in its 'transaction'",
        "Should files with gaps be imported all the same?",
        (AnswerOption.Gaps, "allow"));

    /// <summary>Balances that move against the amounts.</summary>
    /// <param name="fact">The way they move.</param>
    /// <param name="isDebt">True if the mapping reads them as a debt.</param>
    public static Finding OfOppositeBalances(string fact, bool isDebt) => new(
        fact,
        $"correct the direction, or set \"balanceIsDebt\": {(isDebt ? "false" : "true")} in the mapping's 'transaction'",
        $"If the direction is right, are the balances money that you {(isDebt ? "have" : "owe")}?",
        (AnswerOption.Balances, isDebt ? "funds" : "debt"));

    /// <summary>A table, a sheet or a kind of record that has amounts and is not read.</summary>
    /// <param name="name">Its name in the mapping's <c>skip</c>.</param>
    public static Finding OfUnread(string fact, string name) => new(
        fact, $"book that separately, and add \"{name}\" to the mapping's 'skip'", "Should that be skipped?", (AnswerOption.Skip, name));

    /// <summary>A first line whose amount is its balance.</summary>
    /// <param name="line">Its number.</param>
    /// <param name="description">Its first text; null if it has none.</param>
    public static Finding OfCarriedBalance(long line, string? description)
    {
        var place = $"line {line.Grouped()}";
        var text = description ?? place;
        return new(
            $"{place} only brings the balance to its amount, so it may carry the balance over",
            "leave it out with 'ignore', or if it is a payment, remove \"checkFirstLine\" from the mapping's 'transaction'",
            "Should it be booked?",
            (AnswerOption.Booked, text), (AnswerOption.NotBooked, text));
    }

    /// <summary>A value of a column whose effect the mapping does not state.</summary>
    public static Finding OfKind(string fact, string value) => new(
        fact,
        "list that value under 'booked', 'in' or 'out' in the mapping's 'kinds', or leave such lines out with 'ignore'",
        "Are such lines booked as they are read, always incoming, always outgoing, or left out?",
        (AnswerOption.Booked, value), (AnswerOption.In, value), (AnswerOption.Out, value), (AnswerOption.NotBooked, value));
}

/// <summary>A mapping does not account for the whole file.</summary>
internal sealed class UnaccountedException(IReadOnlyList<Finding> findings) : FormatException(
    "the mapping does not account for the whole file, so nothing was sent.\n"
    + string.Concat(findings.Select(finding => $"  - {finding.Fact}: {finding.Remedy}\n"))
    + $"Change the mapping, or {Wording.SuggestAgain} and answer its questions")
{
    public IReadOnlyList<Finding> Findings => findings;
}
