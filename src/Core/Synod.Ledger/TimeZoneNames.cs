using System.ComponentModel;
using NodaTime.TimeZones;

namespace Synod.Ledger;

/// <summary>The names of the IANA database that this version of Synod contains.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class TimeZoneNames
{
    private static readonly TzdbDateTimeZoneSource Database = TzdbDateTimeZoneSource.Default;

    private static readonly Dictionary<string, string> Exact =
        Database.GetIds().ToDictionary(name => name, StringComparer.OrdinalIgnoreCase);

    private static readonly HashSet<string> Places = [.. Database.ZoneLocations!.Select(place => place.ZoneId)];

    // Early versions stored any name that the host resolved: two more files of tzdata, and on Windows the abbreviations of ICU.
    private static readonly Dictionary<string, string> OfHosts = """
        posixrules=America/New_York Factory=UTC ACT=Australia/Darwin AET=Australia/Sydney AGT=America/Argentina/Buenos_Aires
        ART=Africa/Cairo AST=America/Anchorage BET=America/Sao_Paulo BST=Asia/Dhaka CAT=Africa/Maputo CNT=America/St_Johns
        CST=America/Chicago CTT=Asia/Shanghai EAT=Africa/Nairobi ECT=Europe/Paris IET=America/Indiana/Indianapolis IST=Asia/Kolkata
        JST=Asia/Tokyo MIT=Pacific/Apia NET=Asia/Yerevan NST=Pacific/Auckland PLT=Asia/Karachi PNT=America/Phoenix
        PRT=America/Puerto_Rico PST=America/Los_Angeles SST=Pacific/Guadalcanal VST=Asia/Ho_Chi_Minh
        """.Split(default(char[]), StringSplitOptions.RemoveEmptyEntries)
        .Select(pair => pair.Split('='))
        .ToDictionary(pair => pair[0], pair => pair[1], StringComparer.OrdinalIgnoreCase);

    /// <summary>The name itself, and then the other names that have the same rules, beginning with the zone's current one.</summary>
    public static IEnumerable<string> AllOf(string name) => FindStored(name) is { } exact && Database.CanonicalIdMap[exact] is var current
        ? Database.Aliases[current].Prepend(current).Prepend(name).Distinct()
        : [name];

    /// <summary>
    /// True if two texts are names of one zone, in any spelling. Two places that share their rules, such as <c>Europe/Oslo</c> and
    /// <c>Europe/Berlin</c>, are not the same, since their rules may part.
    /// </summary>
    public static bool AreSame(string one, string other)
    {
        if (FindStored(one) is not { } first || FindStored(other) is not { } second)
        {
            return one.Equals(other, StringComparison.OrdinalIgnoreCase);
        }

        var areTwoPlaces = first != second && Places.Contains(first) && Places.Contains(second);
        return !areTwoPlaces && Database.CanonicalIdMap[first] == Database.CanonicalIdMap[second];
    }

    /// <summary>Returns a name of the database in its exact spelling; null if the database lacks it.</summary>
    internal static string? Find(string text) => Exact.GetValueOrDefault(Plain(text));

    /// <summary>Like <see cref="Find"/>, but also translates the names outside the database that early versions stored.</summary>
    internal static string? FindStored(string text) => Find(text) ?? (Translate(Plain(text)) is { } name ? Find(name) : null);

    private static string? Translate(string name) => name.Equals("localtime", StringComparison.OrdinalIgnoreCase)
        ? Database.GetSystemDefaultId()
        : OfHosts.GetValueOrDefault(name) ?? Database.WindowsToTzdbIds.GetValueOrDefault(name.ToUpperInvariant());

    // Early versions stored any path that led to a file. The folders posix and right have copies of all zones.
    private static string Plain(string text) => string.Join(
        '/', text.Split('/', StringSplitOptions.RemoveEmptyEntries).SkipWhile(part => part is "posix" or "right"));
}
