using System.Globalization;
using System.Text.RegularExpressions;

namespace Synod.Import;

/// <summary>
/// How lines get their ids. For lines without an id of their own, the template has the pseudo-column <see cref="Digest"/>: a digest of the
/// values that make two lines equal. Equal lines of a file are numbered.
/// </summary>
/// <param name="Template">The ids' template.</param>
/// <param name="Same">The columns that equal lines have in common, beside the amount; empty if the mapping names none.</param>
/// <param name="Texts">The columns that say what a line is about.</param>
/// <param name="Date">The column of the date, if the digest is made of date, amount and texts; else null.</param>
internal sealed partial record LineId(Template Template, IReadOnlyList<string> Same, IReadOnlyList<string> Texts, string? Date = null)
{
    /// <summary>The name of the digest in the template.</summary>
    public const string Digest = "#";

    // The two rules use different digest lengths, so that an id in a ledger shows which rule made it.
    private const int DigestOfSame = 16;
    private const int DigestOfTexts = 20;

    private const string Midnight = "T00:00:00";

    /// <summary>The columns that it needs.</summary>
    public IEnumerable<string> Columns => Template.Columns.Where(c => c != Digest).Concat(Same).Concat(Texts);

    /// <summary>True if the digest is made of date, amount and texts, whatever the columns' names and order.</summary>
    public bool IsByTexts => Date is not null;

    /// <summary>True if equal lines are separate transactions, whose ids are numbered.</summary>
    public bool NumbersEqualLines => IsByTexts || Same.Count > 0;

    /// <summary>Gives equal lines of a file ids of their own: the second has the id of the first and <c>-2</c>.</summary>
    public static TransactionId Numbered(TransactionId id, long number) => number == 1 ? id : IdText.Derive(id, $"-{number}");

    /// <summary>The texts of a line that are not empty.</summary>
    public string[] TextsOf(LineValues line)
    {
        var texts = new List<string>(Texts.Count);
        for (var i = 0; i < Texts.Count; i++)
        {
            if (!WrittenNumber.IsEmpty(line[Texts[i]]))
            {
                texts.Add(line[Texts[i]]);
            }
        }

        return [.. texts];
    }

    /// <summary>
    /// The digest of the values that equal lines share: letter case, spaces and the way numbers are written do not matter.
    /// </summary>
    public string DigestOf(ReadLine line)
    {
        var parts = new List<string>(Same.Count + line.Texts.Length + 3);
        parts.AddRange(IsByTexts ? line.Texts.Select(Plain) : Same.Select(column => Plain(line.Values[column])));
        if (Date is not null)
        {
            parts.Sort(StringComparer.Ordinal);
            parts.Add(line.Values[Date].Replace(Midnight, "", StringComparison.Ordinal));
        }

        parts.Add(line.Asset.Value.ToUpperInvariant());
        parts.Add(line.Move!.Change.ToString(CultureInfo.InvariantCulture));
        return IdText.Digest(string.Join('\n', parts))[..(IsByTexts ? DigestOfTexts : DigestOfSame)];
    }

    /// <summary>True if another id has the form of one that this rule made.</summary>
    public bool HasFormOf(TransactionId own, TransactionId other) => other.Value.StartsWith(Template.Beginning, StringComparison.Ordinal)
        && AnyDigest().Match(own.Value).Length == AnyDigest().Match(other.Value).Length;

    private static string Plain(string text)
    {
        var isSpacedOnce = !text.AsSpan().ContainsAnyExceptInRange(' ', '~') && text is not ([' ', ..] or [.., ' '])
            && !text.Contains("  ", StringComparison.Ordinal);
        return (isSpacedOnce ? text : string.Join(' ', text.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries)))
            .ToUpperInvariant();
    }

    [GeneratedRegex("(?<![0-9a-f])[0-9a-f]{16}([0-9a-f]{4})?(?![0-9a-f])", RegexOptions.RightToLeft)]
    private static partial Regex AnyDigest();
}
