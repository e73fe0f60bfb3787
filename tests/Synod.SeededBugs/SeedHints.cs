using System.Globalization;

namespace Synod.SeededBugs;

/// <summary>The seed that last caught each bug, which is tried first. A stale or missing hint costs only time.</summary>
public static class SeedHints
{
    private const string Header = "# Written by the simulator: --bug all --write-hints";

    private static readonly string Path = Checkout.PathOf("tests/Synod.SeededBugs/seed-hints.txt");

    /// <summary>The seeds, by the names of their bugs.</summary>
    public static Dictionary<string, int> Read() => File.ReadLines(Path).Skip(1).Select(line => line.Split(' '))
        .ToDictionary(words => words[0], words => int.Parse(words[1], CultureInfo.InvariantCulture));

    /// <summary>Replaces the hints of some bugs, and drops those of bugs that no longer exist.</summary>
    public static void Update(IReadOnlyDictionary<string, int> seeds)
    {
        var lines = seeds.UnionBy(Read(), hint => hint.Key)
            .Where(hint => hint.Value > 1 && BugCatalog.All.Any(bug => bug.Name == hint.Key))
            .Select(hint => $"{hint.Key} {hint.Value}\n");
        File.WriteAllText(Path, $"{Header}\n{string.Concat(lines.Order(StringComparer.Ordinal))}");
    }
}
