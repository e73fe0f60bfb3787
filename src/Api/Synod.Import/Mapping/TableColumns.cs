namespace Synod.Import;

/// <summary>
/// Finds the columns of a mapping among those of a table. Letter case, spaces and underscores do not matter. If a name occurs more than
/// once, <c>Currency (2)</c> is the second of them, and the name alone matches none. A column without a name is <c>column 3</c>, by its
/// place.
/// </summary>
internal static class TableColumns
{
    /// <summary>The most columns of a table: those of a spreadsheet.</summary>
    public const int MaxColumns = 16_384;

    /// <summary>The names of a header, with repeated names numbered.</summary>
    public static IReadOnlyList<string> Names(IReadOnlyList<string> header)
    {
        header = [.. header.Select((name, i) => Key(name).Length == 0 ? $"column {i + 1}" : name)];
        var total = header.CountBy(Key).ToDictionary();
        var seen = new Dictionary<string, int>();
        return
        [
            .. header.Select(name =>
            {
                var key = Key(name);
                seen[key] = seen.GetValueOrDefault(key) + 1;
                return total[key] == 1 ? name : $"{name.Trim()} ({seen[key]})";
            }),
        ];
    }

    /// <summary>Where the wanted columns are.</summary>
    /// <param name="header">The names in the file.</param>
    /// <param name="wanted">The names in the mapping.</param>
    /// <param name="missing">The columns that are absent or ambiguous.</param>
    public static IReadOnlyDictionary<string, int> Find(
        IReadOnlyList<string> header, IEnumerable<string> wanted, out IReadOnlyList<string> missing)
    {
        var keys = Names(header).Select(Key).ToArray();
        var positions = new Dictionary<string, int>();
        var lost = new List<string>();
        foreach (var name in wanted)
        {
            var at = Key(name).Length == 0 ? header.Select(Key).ToList().IndexOf("") : Array.IndexOf(keys, Key(name));
            if (at < 0)
            {
                lost.Add(name);
            }
            else
            {
                positions[name] = at;
            }
        }

        missing = lost;
        return positions;
    }

    private static string Key(string name)
    {
        var key = string.Concat(name.Where(c => !char.IsWhiteSpace(c) && c is not ('_' or '-' or '\uFEFF'))).ToUpperInvariant();
        return key.Length > 0 ? key : name.Trim();
    }
}
