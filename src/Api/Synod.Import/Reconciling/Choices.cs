using System.Globalization;

namespace Synod.Import;

/// <summary>An option's value cannot be read, or does not fit the file and the books.</summary>
internal sealed class ChoiceException(AnswerOption option, string message) : Exception(message)
{
    public string Option => option.Name;
}

/// <summary>The options of a reconciliation, which the terminal and the route share.</summary>
internal static class ReconcileOption
{
    public static readonly AnswerOption Accept =
        new("accept", "RULE", "Accept all proposals of a rule, or the proposal for this line number", Repeats: true);

    public static readonly AnswerOption Match =
        new("match", "LINES=IDS", "Match lines with postings by hand: 4,6=payout-1,payout-2", Repeats: true);

    public static readonly AnswerOption FeeAccount = new(
        "fee-account", "[LINES=]ID",
        "Book the difference of accepted and manual matches to this account, or only that of some lines: 4,6=costs:card", Repeats: true);

    public static readonly AnswerOption Unmatch =
        new("unmatch", "LINE", "Undo the match of a line or a posting, and reverse the line's fee or import", Repeats: true);

    public static readonly AnswerOption Clear = new("clear", "ID", "Mark a posting as reconciled without a line", Repeats: true);
    public static readonly AnswerOption Book = new("book", "LINE", "Import an unmatched line", Repeats: true);
    public static readonly AnswerOption ClosingBalance =
        new("closing-balance", "AMOUNT", "The bank's closing balance, such as 35885.60. Default: the file's");

    public static readonly AnswerOption ClosingDate = new("closing-date", "DAY", "The day of that balance. Default: the file's");
    public static readonly AnswerOption Account = new("account", "ID", "The account, if the file has several");
    public static readonly AnswerOption Days =
        new("days", "N", $"How many days a line and its posting may be apart. Default: {Matcher.DefaultDays}");

    public static readonly AnswerOption Since =
        new("since", "DAY", "Count open postings from this day. Default: the start of the account's first statement");

    public static readonly AnswerOption Yes = new("yes", "true|false", "If true, book by a new mapping that nothing proves");
    public static readonly AnswerOption AllowSimilar =
        new("allow-similar", "true|false", "If true, book although the file states another number than the account's imports");

    /// <summary>The options with a value of the person's own. <see cref="Yes"/> and <see cref="AllowSimilar"/> are flags.</summary>
    public static readonly IReadOnlyList<AnswerOption> All =
        [Accept, Match, FeeAccount, Unmatch, Clear, Book, ClosingBalance, ClosingDate, Account, Days, Since];
}

/// <summary>The values of options, as a person typed them. Reading a bad one throws a <see cref="ChoiceException"/>.</summary>
internal sealed class Choices(IEnumerable<(AnswerOption Option, string Value)> given)
{
    /// <summary>The key of <see cref="FeeAccounts"/> for the lines without an account of their own.</summary>
    public const long OtherLines = -1;

    private readonly ILookup<AnswerOption, string> _given = given.ToLookup(choice => choice.Option, choice => choice.Value.Trim());

    public int Days => Of(ReconcileOption.Days) is not { } text ? Matcher.DefaultDays
        : NumberOf(text) is { } days and <= AccountPostings.DaysAfter ? (int)days
        : throw new ChoiceException(ReconcileOption.Days, $"Use a whole number from 0 to {AccountPostings.DaysAfter}.");

    public IEnumerable<(string[] Lines, string[] Postings)> Matches => _given[ReconcileOption.Match].Select(text =>
        text.Split('=').Select(Split).ToArray() is [{ Length: > 0 and <= Matcher.MaxLines } lines, [_, ..] postings]
            ? (lines, postings)
            : throw new ChoiceException(
                ReconcileOption.Match, $"Use LINES=IDS with up to {Matcher.MaxLines} lines, such as 4,6=payout-1,payout-2."));

    /// <summary>The accounts for differences, by line number.</summary>
    public ILookup<long, AccountId> FeeAccounts =>
        _given[ReconcileOption.FeeAccount].SelectMany(FeesOf).ToLookup(fee => fee.Line, fee => fee.Account);

    public static long? NumberOf(string text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;

    public string? Of(AnswerOption option) => _given[option].FirstOrDefault();

    public IEnumerable<string> AllOf(AnswerOption option) => _given[option];

    /// <summary>The values of a repeated option, each of which may be a list with commas.</summary>
    public IEnumerable<string> ListOf(AnswerOption option) => _given[option].SelectMany(Split).Distinct();

    public AccountId? AccountOf(AnswerOption option) => Of(option) is { } text ? ReadAccount(option, text) : null;

    public DateOnly? DayOf(AnswerOption option) => Of(option) is not { } text ? null
        : LedgerDays.FromIso(text) is { Year: >= 1970 and <= LedgerDays.LastYear } day ? day
        : throw new ChoiceException(option, $"Use a day such as 2026-11-30, from 1970 to {LedgerDays.LastYear}.");

    private static AccountId ReadAccount(AnswerOption option, string text) =>
        AccountId.TryParse(text, out var id) ? id : throw new ChoiceException(option, $"'{text}' is not a valid account id.");

    private static IEnumerable<(long Line, AccountId Account)> FeesOf(string text)
    {
        var parts = text.Split('=', 2, StringSplitOptions.TrimEntries);
        var account = ReadAccount(ReconcileOption.FeeAccount, parts[^1]);
        long?[] lines = parts.Length == 1 ? [OtherLines] : [.. Split(parts[0]).Select(NumberOf)];
        return lines.Length > 0 && !lines.Contains(null)
            ? lines.Select(line => (line!.Value, account))
            : throw new ChoiceException(ReconcileOption.FeeAccount, "Use ID or LINES=ID, such as 4,6=costs:card.");
    }

    private static string[] Split(string list) => list.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
}
