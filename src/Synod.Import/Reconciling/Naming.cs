using System.Runtime.InteropServices;

namespace Synod.Import;

/// <summary>Finds the references, ids and values of postings in the texts of lines: whole words, in any case and punctuation.</summary>
internal sealed class Naming
{
    private const int ShortestName = 4;
    private const int MaxWords = 16;

    // The text that was read last, and the places of its words.
    private readonly List<char> _letters = [];
    private readonly List<(int Start, int End)> _words = [];

    /// <summary>Sets the <see cref="Item.Names"/> and <see cref="Item.Keys"/> of all items.</summary>
    public static void Link(IReadOnlyList<BankLine> lines, IReadOnlyList<Posting> postings)
    {
        var (naming, known, named) = (new Naming(), new HashSet<string>(), new HashSet<string>());
        foreach (var posting in postings)
        {
            posting.Names = naming.KeysOf([], [posting.Reference, posting.Id.Value]);
            posting.Keys = naming.KeysOf(posting.Names, posting.Texts);
            known.UnionWith(posting.Keys);
        }

        foreach (var line in lines)
        {
            named.UnionWith(line.Names = line.Keys = naming.Find(line.Text, known));
        }

        Predicate<string> isNamed = named.Contains;
        foreach (var posting in postings)
        {
            (posting.Names, posting.Keys) = (Array.FindAll(posting.Names, isNamed), Array.FindAll(posting.Keys, isNamed));
        }
    }

    private string[] KeysOf(string[] keys, string[] texts)
    {
        foreach (var text in texts)
        {
            Read(text);
            var length = _words.Sum(word => word.End - word.Start + 1) - 1;
            if (length >= ShortestName && _letters.Exists(char.IsDigit) && new string(CollectionsMarshal.AsSpan(_letters)) is var key
                && !keys.Contains(key))
            {
                keys = [.. keys, key];
            }
        }

        return keys;
    }

    private string[] Find(string text, HashSet<string> known)
    {
        Read(text);
        var (lookup, found) = (known.GetAlternateLookup<ReadOnlySpan<char>>(), new HashSet<string>());
        for (var first = 0; first < _words.Count; first++)
        {
            for (var last = first; last < Math.Min(first + MaxWords, _words.Count); last++)
            {
                if (lookup.TryGetValue(CollectionsMarshal.AsSpan(_letters)[_words[first].Start.._words[last].End], out var key))
                {
                    found.Add(key);
                }
            }
        }

        return [.. found];
    }

    // Only a gap between two digits is kept: ORD-1001 is ORD1001, but 10.01 is not 1001.
    private void Read(string text)
    {
        _letters.Clear();
        _words.Clear();
        for (var i = 0; i < text.Length; i++)
        {
            if (char.IsDigit(text[i]) && _letters is [.., var before] && char.IsDigit(before))
            {
                _letters.Add(' ');
            }

            var start = _letters.Count;
            for (; i < text.Length && char.IsLetterOrDigit(text[i]); i++)
            {
                _letters.Add(char.ToUpperInvariant(text[i]));
            }

            if (_letters.Count > start)
            {
                _words.Add((start, _letters.Count));
            }
        }
    }
}
