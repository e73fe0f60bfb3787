namespace Synod.Server.Shared;

/// <summary>Finds the name that a mistyped word was meant to be.</summary>
public static class Spelling
{
    /// <summary>The name that is nearest to a word; null if none is near, since a far one would mislead.</summary>
    public static string? Nearest(string typed, IEnumerable<string> names)
    {
        var letters = typed.TrimStart('-').Length;
        return names.Select(name => (Name: name, Distance: Distance(typed, name)))
            .Where(one => one.Distance <= (letters + 1) / 3 || (letters >= 3 && one.Name.StartsWith(typed, StringComparison.Ordinal)))
            .OrderBy(one => one.Distance).Select(one => one.Name).FirstOrDefault();
    }

    // The fewest letters to insert, delete, replace, or swap with their neighbour.
    private static int Distance(string typed, string name)
    {
        var word = typed.ToLowerInvariant();
        var older = Array.Empty<int>();
        var last = Enumerable.Range(0, name.Length + 1).ToArray();
        for (var i = 0; i < word.Length; i++)
        {
            var row = new int[name.Length + 1];
            row[0] = i + 1;
            for (var j = 0; j < name.Length; j++)
            {
                var edited = Math.Min(last[j] + (word[i] == name[j] ? 0 : 1), Math.Min(last[j + 1], row[j]) + 1);
                var isSwapped = i > 0 && j > 0 && word[i] == name[j - 1] && word[i - 1] == name[j];
                row[j + 1] = isSwapped ? Math.Min(edited, older[j - 1] + 1) : edited;
            }

            older = last;
            last = row;
        }

        return last[^1];
    }
}
