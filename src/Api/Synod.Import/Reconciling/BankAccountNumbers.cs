using System.Text.RegularExpressions;

namespace Synod.Import;

/// <summary>
/// The bank's number of an account, which camt, MT940 and OFX files state. Suggested mappings copy it into each line's metadata, so a
/// ledger knows the bank account of its imports.
/// </summary>
internal static partial class BankAccountNumbers
{
    private const string Key = "account";

    /// <summary>The number in a line's metadata; null for none. A table's column of that name may have the counterparty.</summary>
    public static string? Of(ImportMap map, Metadata metadata) =>
        map.File.Format is not ("csv" or "xlsx") && metadata.ValueOf(Key) is [_, ..] number ? number : null;

    /// <summary>True if two numbers may name one account. An IBAN contains the bank's code and the account's, each with zeros.</summary>
    public static bool AreAlike(string one, string other)
    {
        // In one layout every digit counts: 1234567/00 and 1234567/01 are two sub-accounts.
        var own = GroupsOf(one);
        var others = GroupsOf(other);
        if (own.Length > 0 && own.Select(group => group.Length).SequenceEqual(others.Select(group => group.Length)))
        {
            return own.SequenceEqual(others);
        }

        return one.Equals(other, StringComparison.OrdinalIgnoreCase) || IsPartOf(one, other) || IsPartOf(other, one);
    }

    private static string[] GroupsOf(string number) => [.. Digits().Matches(number).Select(match => match.Value)];

    private static bool IsPartOf(string part, string whole)
    {
        var digits = string.Concat(whole.Where(char.IsAsciiDigit));
        var end = 0;
        foreach (var number in Number().Matches(part).Select(match => match.Value))
        {
            var start = digits.IndexOf(number, end, StringComparison.Ordinal);
            if (start < 0)
            {
                return false;
            }

            end = start + number.Length;
        }

        return end > 0;
    }

    [GeneratedRegex("[0-9]+")]
    private static partial Regex Digits();

    [GeneratedRegex("[1-9][0-9]*")]
    private static partial Regex Number();
}
