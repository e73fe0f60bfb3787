using System.Globalization;
using System.Numerics;
using Synod.Client;

namespace Synod.Cli;

/// <summary>How values are shown to a person. Machines get minor units; a person gets the decimal point too.</summary>
internal static class Texts
{
    /// <summary>A count, with commas.</summary>
    public static string Number<T>(T value)
        where T : IBinaryInteger<T> => value.ToString("N0", CultureInfo.InvariantCulture);

    /// <summary>An amount in major units with its code: 123456 of USD/2 is <c>1234.56 USD</c>.</summary>
    public static string Money(BigInteger minor, Asset asset) =>
        $"{asset.ToMajor(minor)} {Currencies.CodeOf(asset)}";

    /// <summary>An amount as <see cref="Money(BigInteger, Asset)"/>.</summary>
    public static string Money(Amount amount, Asset asset) => Money((BigInteger)amount.Value, asset);

    /// <summary>Words as a choice: <c>a, b or c</c>.</summary>
    public static string Alternatives(string[] words) =>
        words is [var only] ? only : $"{string.Join(", ", words[..^1])} or {words[^1]}";

    /// <summary>A text as one word of an advised command. Double quotes work in every shell, but do not protect a dollar sign.</summary>
    public static string ShellWord(string text) =>
        text.All(c => char.IsLetterOrDigit(c) || "-_./:,".Contains(c, StringComparison.Ordinal) || c == Path.DirectorySeparatorChar) ? text
        : text.AsSpan().IndexOfAny("$`!\"") < 0 ? $"\"{text}\""
        : $"'{text.Replace("'", "'\\''", StringComparison.Ordinal)}'";

    /// <summary>A transaction's status, in a word.</summary>
    public static string Of(TransactionStatus status) => status.ToString().ToLowerInvariant();

    /// <summary>The word for a ledger's state.</summary>
    public static string Of(LedgerState state) => state.ToString().ToLowerInvariant();

    /// <summary>An account's status, as the API spells it.</summary>
    public static string Status(AccountStatus status) => status switch
    {
        AccountStatus.Frozen => "frozen",
        AccountStatus.Closed => "closed",
        _ => "open",
    };

    /// <summary><c>debit</c> or <c>credit</c>.</summary>
    public static string Side(NormalSide side) => side == NormalSide.Debit ? "debit" : "credit";

    /// <summary>Metadata in one line; null if there is none.</summary>
    public static string? Pairs(Metadata? metadata) => metadata switch
    {
        null => "(erased)",
        { IsEmpty: true } => null,
        _ => string.Join(", ", metadata.Pairs.Select(p => $"{p.Key}={p.Value}")),
    };

    /// <summary>A void by a replacement, with the accounts for which it is a cancellation.</summary>
    public static string ReplacedBy(TransactionId successor, IReadOnlyList<AccountId>? dropped) =>
        dropped is null or [] ? $"replaced by {successor}" : $"replaced by {successor} without {Few(dropped)}";

    /// <summary>Accounts in one cell of a table: the first ones, and how many more there are.</summary>
    public static string Few(IReadOnlyList<AccountId> accounts)
    {
        const int MaxShown = 2;
        var shown = string.Join(", ", accounts.Take(MaxShown));
        return accounts.Count > MaxShown ? $"{shown} and {Number(accounts.Count - MaxShown)} more" : shown;
    }

    /// <summary>A transfer in words. Without an asset, its amount is in minor units.</summary>
    public static string Of(Transfer transfer, Asset? asset = null)
    {
        var amount = asset is { } known ? Money(transfer.Amount, known) : transfer.Amount.ToString();
        return $"debit {transfer.Debit}, credit {transfer.Credit}, {amount}";
    }

    /// <summary>A change of a grant in words.</summary>
    public static string Of(GrantChangeDetails change, Asset? asset, LedgerCalendar calendar)
    {
        var amount = asset is { } known ? Money(change.Amount, known) : change.Amount.ToString();
        var effect = change switch
        {
            { Pending: true, Kind: GrantChangeKind.Given } => "scheduled",
            { Pending: true } => "reserved",
            _ => Of(change.Kind),
        };
        return $"{change.Transaction}, original expiry {calendar.Show(change.ExpiresAt)}: {amount} {effect}";
    }

    public static string Of(GrantChangeKind kind) => kind.ToString().ToLowerInvariant();

    /// <summary>A transaction's reference in a list. A capture or a refund without one shows that of the first transaction.</summary>
    public static string ReferenceOf(string own, string? original) => own.Length > 0 ? own : original ?? "";
}
