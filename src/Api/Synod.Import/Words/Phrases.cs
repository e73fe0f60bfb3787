using System.Text;

namespace Synod.Import;

/// <summary>
/// A list of phrases in many languages, the likeliest first. Letter case and punctuation do not matter. A phrase that ends in <c>*</c> is
/// the beginning of a word.
/// </summary>
internal sealed class Phrases
{
    // Shorter phrases, such as "in" and "id", occur in too many names to count as a part of one.
    private const int MinPart = 3;

    private readonly Dictionary<string, int> _ranks = [];
    private readonly string[] _parts;

    /// <summary>Reads phrases between commas.</summary>
    public Phrases(string list)
    {
        All = list.Split([',', '\n'], StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        _parts = new string[All.Count];
        for (var i = 0; i < All.Count; i++)
        {
            var words = WordsOf(All[i]);
            _ranks.TryAdd(words, i);
            _parts[i] = HasNoSpaces(words[^1]) ? words : All[i][^1] == '*' ? $" {words}" : $" {words} ";
        }
    }

    /// <summary>The phrases as they are written.</summary>
    public IReadOnlyList<string> All { get; }

    /// <summary>The words of a text in lower case, with one space between them. <c>NetAmount</c> has two.</summary>
    public static string WordsOf(string text)
    {
        var words = new StringBuilder(text.Length);
        var before = ' ';
        foreach (var c in text)
        {
            if (char.IsLetterOrDigit(c))
            {
                var isNew = !char.IsLetterOrDigit(before) || (char.IsUpper(c) && char.IsLower(before));
                words.Append(isNew && words.Length > 0 ? " " : "").Append(c == 'İ' ? 'i' : char.ToLowerInvariant(c));
            }

            before = c;
        }

        return words.ToString();
    }

    /// <summary>True if the words are one of the phrases.</summary>
    public bool Has(string words) => _ranks.ContainsKey(words);

    /// <summary>How well the words fit: 0 is best, null is no match. An exact match ranks before a phrase among other words.</summary>
    public int? RankOf(string words) => _ranks.TryGetValue(words, out var rank) ? rank : All.Count + PartsOf(words).FirstOrDefault();

    /// <summary>The length of the longest phrase among the words; 0 for none.</summary>
    public int LongestIn(string words) => Has(words) ? words.Length : PartsOf(words).Max(i => _parts[i!.Value].Trim().Length as int?) ?? 0;

    /// <summary>True for Chinese, Japanese and Korean, whose names are written without spaces between their words.</summary>
    public static bool HasNoSpaces(char c) => c >= '\u3040';

    private IEnumerable<int?> PartsOf(string words)
    {
        var text = $" {words} ";
        for (var i = 0; i < _parts.Length; i++)
        {
            var isLongEnough = _parts[i][0] == ' ' ? All[i].Length >= MinPart : _parts[i].Length > 1;
            if (isLongEnough && text.Contains(_parts[i], StringComparison.Ordinal))
            {
                yield return i;
            }
        }
    }
}
