using System.Text;

namespace Synod.Import;

/// <summary>Fits the texts of lines into metadata, and compares them although banks shorten and add to them.</summary>
internal static class LineTexts
{
    // A text of at least this length may have been cut off within a word. A shorter one must match whole words.
    private const int MinCut = 12;

    // Leaves room for the marks of a reconciliation.
    private const int ShortenedBytes = Metadata.MaxBytes * 3 / 4;
    private const int MinValue = 32;

    /// <summary>Cuts the longest values until the pairs fit into metadata. A value that was cut ends in an ellipsis.</summary>
    public static List<KeyValuePair<string, string>> Shorten(List<KeyValuePair<string, string>> pairs)
    {
        for (var most = ShortenedBytes; most > MinValue && pairs.Sum(SizeOf) > ShortenedBytes; most -= most / 8)
        {
            pairs = pairs.ConvertAll(pair => pair.Value.Length <= most
                ? pair
                : new(pair.Key, pair.Value[..(char.IsLowSurrogate(pair.Value[most]) ? most - 1 : most)] + "…"));
        }

        return pairs;

        static int SizeOf(KeyValuePair<string, string> pair) => Encoding.UTF8.GetByteCount(pair.Key + pair.Value);
    }

    /// <summary>True if one text contains the words of the other, in sequence.</summary>
    public static bool AreAlike(string one, string other)
    {
        var shorter = Phrases.WordsOf(one.ToUpperInvariant());
        var longer = Phrases.WordsOf(other.ToUpperInvariant());
        if (shorter.Length > longer.Length)
        {
            (shorter, longer) = (longer, shorter);
        }

        return shorter.Length == 0
            ? one == other
            : $" {longer} ".Contains(shorter.Length < MinCut ? $" {shorter} " : $" {shorter}", StringComparison.Ordinal);
    }
}
