using System.Runtime.InteropServices;
using System.Text.RegularExpressions;

namespace Synod.Import;

/// <summary>Finds the references, ids and values of postings in the texts of lines: whole words, in any case and punctuation.</summary>
internal sealed partial class Naming
{
    private const int MinName = 4;
    private const int MaxWords = 16;

    // A name with this many digits is neither a date nor an amount, so its grouping does not matter.
    private const int MinGrouped = 9;

    // The narrowest field that banks break a text into. A shorter line ends with a word.
    private const int MinWrapped = 27;

    // The text that was read last, with and without the gaps between its digits, and its words.
    private readonly List<char> _letters = [];
    private readonly List<char> _joined = [];
    private readonly List<(Place Start, Place End)> _words = [];

    /// <summary>Sets the <see cref="Item.Names"/> and <see cref="Item.Keys"/> of all items.</summary>
    public static void Link(IReadOnlyList<BankLine> lines, IReadOnlyList<Posting> postings)
    {
        var naming = new Naming();
        var known = new HashSet<string>();
        var named = new HashSet<string>();
        foreach (var posting in postings)
        {
            posting.Names = naming.KeysOf([], [posting.Reference, posting.Id.Value]);
            posting.Keys = naming.KeysOf(posting.Names, posting.Texts);
            known.UnionWith(posting.Keys);
        }

        foreach (var line in lines)
        {
            named.UnionWith(line.Names = line.Keys = naming.Find(line, known));
        }

        Predicate<string> isNamed = named.Contains;
        foreach (var posting in postings)
        {
            posting.Names = Array.FindAll(posting.Names, isNamed);
            posting.Keys = Array.FindAll(posting.Keys, isNamed);
        }
    }

    private string[] KeysOf(string[] keys, string[] texts)
    {
        foreach (var text in texts)
        {
            Read(text);
            if (_words is [.., { End.Digits: > 0 }] && _joined.Count + _words.Count - 1 >= MinName
                && new string(KeyOf(_words[0].Start, _words[^1].End)) is var key && !keys.Contains(key))
            {
                keys = [.. keys, key];
            }
        }

        return keys;
    }

    private string[] Find(BankLine line, HashSet<string> known)
    {
        var text = line.Details.Length == 0 ? line.Text : line.Text + LineReader.Separator + line.Details;
        Read(text);
        var lookup = known.GetAlternateLookup<ReadOnlySpan<char>>();
        var found = new HashSet<string>();
        for (var first = 0; first < _words.Count; first++)
        {
            for (var last = first; last < Math.Min(first + MaxWords, _words.Count); last++)
            {
                var start = _words[first].Start;
                var end = _words[last].End;
                if (end.Digits > start.Digits && lookup.TryGetValue(KeyOf(start, end), out var key)
                    && (key.Any(char.IsLetter) || !IsOtherNumber(text, start.InText, end.InText, line.Day.Year)))
                {
                    found.Add(key);
                }
            }
        }

        return [.. found];
    }

    // True for a part of a date, an amount or a grouped code, and for a recent year, unless it ends a field as its number.
    private static bool IsOtherNumber(string text, int start, int end, int year)
    {
        const int around = 48;
        var from = Math.Max(0, start - around);
        foreach (var whole in Compound().EnumerateMatches(text.AsSpan(from..Math.Min(text.Length, end + around))))
        {
            if (from + whole.Index <= start && from + whole.Index + whole.Length >= end && whole.Length > end - start)
            {
                return true;
            }
        }

        return end - start == 4 && int.TryParse(text.AsSpan(start..end), out var number) && Math.Abs(number - year) <= 1
            && !(Label().IsMatch(text.AsSpan(from..start)) && (end == text.Length || text.AsSpan(end).StartsWith(LineReader.Separator)));
    }

    // Only a gap between two digits counts: ORD-1001 is ORD1001, but 10.01 is not 1001. Banks pad numbers with zeros.
    private ReadOnlySpan<char> KeyOf(Place start, Place end)
    {
        ReadOnlySpan<char> key = CollectionsMarshal.AsSpan(_joined)[start.InJoined..end.InJoined];
        var digits = end.Digits - start.Digits;
        if (digits < MinGrouped && key is not ['R', 'F', >= '0' and <= '9', ..])
        {
            key = CollectionsMarshal.AsSpan(_letters)[start.InLetters..end.InLetters];
        }

        return key.Length == digits && digits > MinName ? key[^Math.Max(MinName, key.TrimStart('0').Length)..] : key;
    }

    private void Read(string text)
    {
        _letters.Clear();
        _joined.Clear();
        _words.Clear();
        for (int i = 0, digits = 0; i < text.Length;)
        {
            if (!char.IsLetterOrDigit(text[i]))
            {
                i++;
                continue;
            }

            if (char.IsDigit(text[i]) && _letters is [.., var before] && char.IsDigit(before) && !IsWrap(text, _words[^1].End.InText, i))
            {
                _letters.Add(' ');
            }

            var start = new Place(i, _letters.Count, _joined.Count, digits);
            do
            {
                _letters.Add(char.ToUpperInvariant(text[i]));
                _joined.Add(_letters[^1]);
                digits += char.IsDigit(text[i++]) ? 1 : 0;
            }
            while (i < text.Length && char.IsLetterOrDigit(text[i]) && !IsSepaTag(text.AsSpan(i)));
            _words.Add((start, new Place(i, _letters.Count, _joined.Count, digits)));
        }
    }

    // A break at the end of a full line may be between two words or within one.
    private static bool IsWrap(string text, int start, int end) =>
        text.AsSpan(start..end) is "\n" or "\r\n" && start - text.LastIndexOf('\n', start - 1) > MinWrapped;

    // German banks write these tags without a space before them, in every format.
    private static bool IsSepaTag(ReadOnlySpan<char> rest) => rest is ['B', 'I', 'C', '+', ..] || (rest is [_, _, _, _, '+', ..]
        && rest[..4] is [_, 'R', 'E', 'F'] or "CRED" or "DEBT" or "COAM" or "OAMT" or "SVWZ" or "ABWA" or "ABWE" or "IBAN");

    [GeneratedRegex(
        @"(?<!\d)(?:\d\d?[./-] ?\d\d?[./-] ?(?:19|20)?\d\d|(?:19|20)\d\d[./-]\d\d?[./-]\d\d?|\d\d?:\d\d:\d\d|\d+[.,]\d\d(?![.,]\d)"
        + @"|\b[A-Z]{2}\d\d(?: [A-Z\d]{4}){3,})(?!\d)")]
    private static partial Regex Compound();

    // The start of a field, or a word that announces a number.
    [GeneratedRegex(@"(?:^|·|#|\b(?:cheque|check|chq|ref|no|nr))[.: ]*$", RegexOptions.IgnoreCase)]
    private static partial Regex Label();

    /// <summary>A position in each form of the text, and the number of digits before it.</summary>
    private readonly record struct Place(int InText, int InLetters, int InJoined, int Digits);
}
