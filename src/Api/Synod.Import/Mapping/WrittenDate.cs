using System.Globalization;
using System.Text.RegularExpressions;

namespace Synod.Import;

/// <summary>A written date, split into a text that a .NET format can read, and its time zone.</summary>
/// <param name="Local">The day and the time, with single spaces and the month's English abbreviation.</param>
/// <param name="Offset">The zone as <c>+02:00</c>; empty if there is none, and null for a name whose offset is not known.</param>
internal sealed partial record WrittenDate(string Local, string? Offset)
{
    /// <summary>The length of the longest text that can be a date.</summary>
    public const int MaxLength = 60;

    // The American names are those of RFC 5322. Other names with several meanings, such as IST and AST, are left out.
    private static readonly Dictionary<string, string> Offsets = """
        +00:00 Z UT UTC GMT WET, +01:00 CET MEZ BST WEST WAT, +02:00 CEST MESZ EET SAST CAT, +03:00 EEST MSK EAT TRT, +05:00 PKT
        +07:00 WIB ICT, +08:00 HKT SGT MYT PHT AWST, +09:00 JST KST, +09:30 ACST, +10:00 AEST, +10:30 ACDT, +11:00 AEDT, +12:00 NZST
        +13:00 NZDT, -03:00 BRT ART, -04:00 EDT, -05:00 EST CDT, -06:00 CST MDT, -07:00 MST PDT, -08:00 PST AKDT, -09:00 AKST, -10:00 HST
        """.Split([',', '\n'], StringSplitOptions.TrimEntries).Select(zone => zone.Split(' '))
        .SelectMany(words => words[1..], (words, name) => (name, words[0])).ToDictionary();

    /// <summary>The name of its time zone, if no offset stands beside it; else empty.</summary>
    public string Zone { get; private init; } = "";

    /// <summary>True if the zone is an abbreviation that is not known, or that is in wide use for several zones.</summary>
    public bool HasDoubtfulZone => Zone == "CST" || (Offset is null && Zone.All(char.IsAsciiLetterUpper));

    /// <summary>Reads an offset such as <c>+05:30</c>; null if the text is none.</summary>
    public static TimeSpan? FindOffset(string? text) =>
        DateTimeOffset.TryParseExact($"2000 {text}", "yyyy zzz", CultureInfo.InvariantCulture, DateTimeStyles.None, out var date)
            ? date.Offset
            : null;

    /// <summary>Splits a text, which need not be a date.</summary>
    public static WrittenDate Of(string text)
    {
        text = string.Join(' ', text.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));
        if (text.Length > MaxLength)
        {
            return new WrittenDate(text, "");
        }

        if (OfOfx().Match(text) is { Success: true, Groups: var ofx })
        {
            // OFX has decimal hours, and Indian banks write 5.30 for 5.5.
            var minutes = ofx["part"].Value switch { "5" or "50" or "30" => "30", "75" or "45" => "45", _ => "" };
            return new WrittenDate(ofx["local"].Value, OffsetOf(ofx, minutes));
        }

        text = MonthNames.Abbreviate(text);
        if (WithTime().Match(text) is not { Success: true, Groups: var parts })
        {
            return new WrittenDate(text, "");
        }

        var half = parts["half"].Success ? $" {parts["half"].Value}M" : "";
        return new WrittenDate(
            $"{parts["day"].Value} {parts["time"].Value}{half}",
            parts["hours"].Success ? OffsetOf(parts, parts["minutes"].Value)
            : parts["name"].Success ? Offsets.GetValueOrDefault(parts["name"].Value)
            : "")
        {
            Zone = parts["hours"].Success ? "" : parts["name"].Value,
        };
    }

    private static string OffsetOf(GroupCollection zone, string minutes) =>
        $"{(zone["sign"].Value == "-" ? '-' : '+')}{zone["hours"].Value.PadLeft(2, '0')}:{minutes.PadLeft(2, '0')}";

    [GeneratedRegex(@"^(?<local>\d{14}(\.\d+)?) ?\[(?<sign>[+-])?(?<hours>\d\d?)(\.(?<part>\d+))?(:\w*)?\]$")]
    private static partial Regex OfOfx();

    [GeneratedRegex(
        @"^(?<day>.{6,}?)(T|,? (at |- |/ )?)(?<time>\d\d?([:.]\d\d){1,2}(\.\d{1,7})?)( ?(?<half>[AaPp])\.? ?[Mm]\.?| Uhr)?"
        + @"( ?\(?(UTC|GMT)? ?(?<sign>[+-])(?<hours>\d\d?):?(?<minutes>\d\d)?\)?)?"
        + @"( ?[(\[]?(?<name>Z|[A-Z]{2,5}|[A-Z][a-z]+/[\w/-]+|[A-Z][A-Za-z ]+ Time)[)\]]?)?$")]
    private static partial Regex WithTime();
}
