namespace Synod.Ledger;

/// <summary>The names of the IANA database that this machine knows, in their exact spelling, and the other names of their zones.</summary>
/// <remarks>
/// <see cref="TimeZoneInfo"/> cannot provide them: it accepts any file of tzdata as a zone, and ignores letter case once it has cached a
/// zone, or if the file system does. Its list of zones lacks links such as <c>Asia/Calcutta</c>.
/// </remarks>
public static class TimeZoneNames
{
    private static readonly Lazy<Dictionary<string, string>> Known = new(
        () => (OperatingSystem.IsWindows() ? WindowsZones.Names() : InTzdata()).Append(LedgerCalendar.Utc)
            .Distinct(StringComparer.OrdinalIgnoreCase).ToDictionary(name => name, StringComparer.OrdinalIgnoreCase),
        LazyThreadSafetyMode.PublicationOnly);

    /// <summary>The current name of each zone that this machine has, sorted.</summary>
    public static IEnumerable<string> Installed => Known.Value.Values.Select(CurrentOf).Distinct().Order(StringComparer.Ordinal);

    /// <summary>A zone's current name, such as <c>Asia/Kolkata</c> for <c>Asia/Calcutta</c>. Most zones have no other.</summary>
    public static string CurrentOf(string name) => TimeZoneAliases.Of(Plain(name)) is [var current, ..] ? current : Plain(name);

    /// <summary>The name itself, and then the other names of its zone.</summary>
    public static IEnumerable<string> AllOf(string name) => TimeZoneAliases.Of(Plain(name)).Prepend(name).Distinct();

    /// <summary>True if two texts are names of one zone, in any spelling.</summary>
    public static bool AreSame(string one, string other) => CurrentOf(one).Equals(CurrentOf(other), StringComparison.OrdinalIgnoreCase);

    /// <summary>Finds a zone by any spelling of any of its names; null if this machine lacks it.</summary>
    /// <returns>The given name in its exact spelling, and the name under which the zone is installed.</returns>
    internal static (string Exact, string Installed)? Find(string text)
    {
        var plain = Plain(text);
        if (Known.Value.TryGetValue(plain, out var known))
        {
            return (known, known);
        }

        var aliases = TimeZoneAliases.Of(plain);
        if (aliases.FirstOrDefault(Known.Value.ContainsKey) is not { } installed)
        {
            return null;
        }

        return (aliases.First(alias => alias.Equals(plain, StringComparison.OrdinalIgnoreCase)), installed);
    }

    // Older versions stored any path that led to a file. The folders posix and right have copies of all zones.
    private static string Plain(string text) => string.Join(
        '/', text.Split('/', StringSplitOptions.RemoveEmptyEntries).SkipWhile(part => part is "posix" or "right"));

    // The folder is the one that .NET reads. IANA's names begin with a capital, and localtime, posixrules, posix and right do not.
    private static IEnumerable<string> InTzdata()
    {
        var root = new DirectoryInfo(Environment.GetEnvironmentVariable("TZDIR") is { Length: > 0 } set ? set : "/usr/share/zoneinfo");
        return (root.Exists ? root.EnumerateFileSystemInfos() : [])
            .Where(entry => char.IsAsciiLetterUpper(entry.Name[0]))
            .SelectMany(entry => entry is DirectoryInfo area
                ? Directory.GetFiles(area.FullName, "*", SearchOption.AllDirectories)
                : [entry.FullName])
            .Select(file => Path.GetRelativePath(root.FullName, file));
    }
}
