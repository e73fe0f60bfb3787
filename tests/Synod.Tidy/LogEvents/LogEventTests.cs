using System.Globalization;
using System.Text.RegularExpressions;

namespace Synod.Tidy;

/// <summary>Each log event has its own number, and docs/reference/log-events.md lists it. UPDATE_DOCS=1 rewrites that page.</summary>
public partial class LogEventTests
{
    private const string Page = "docs/reference/log-events.md";

    [Fact]
    public void Each_event_has_its_own_number()
    {
        var shared = LogEvent.All.GroupBy(one => one.Id).Where(sameId => sameId.Count() > 1).SelectMany(sameId => sameId);

        Assert.NotEmpty(LogEvent.All);
        Assert.Empty(LogEvent.All.Where(one => one.Id is null).Select(one => one.Place));
        Assert.Empty(shared.Select(one => $"{one.Id} in {one.Place}"));
    }

    [Fact]
    public void Each_event_is_in_one_range_of_the_page()
    {
        var listed = Tables().Matches(Repository.Read(Page)).SelectMany(EventsOf);

        Assert.Equal(LogEvent.All.Select(one => one.Place), listed.Select(one => one.Place));
    }

    [Fact]
    public void Each_event_that_can_be_a_warning_or_worse_links_to_its_remedy()
    {
        var withoutRemedy = LogEvent.All.Where(one => one.Level is not ("Trace" or "Debug" or "Information") && TitleOfRemedy(one) is null);

        Assert.Empty(withoutRemedy.Select(one => one.Place));
    }

    [Fact]
    public void An_event_has_a_summary_if_its_template_has_no_words_or_its_level_varies()
    {
        var unclear = LogEvent.All.Where(one => one.Level is null || !Placeholders().Replace(one.Template, "").Any(char.IsLetter));

        Assert.Empty(unclear.Where(one => one.Summary is null).Select(one => one.Place));
    }

    // The generator spells such a property as its parameter. A filter on "Shard" would miss "shard".
    [Fact]
    public void Properties_outside_the_template_are_capitalized_like_the_others()
    {
        var misspelled = LogEvent.All.Where(one => one.ExtraProperties.Any(name => char.IsLower(name[0])));

        Assert.Empty(misspelled.Select(one => one.Place));
    }

    [Fact]
    public void The_page_is_current()
    {
        var page = Repository.Read(Page).ReplaceLineEndings("\n");
        var current = Tables().Replace(page, table => $"{table.Groups["marker"]}{TableOf(EventsOf(table))}<!-- end -->");
        if (Environment.GetEnvironmentVariable("UPDATE_DOCS") == "1")
        {
            File.WriteAllText(Path.Combine(Repository.Root, Page), current);
            return;
        }

        Assert.True(current == page, $"{Page} is outdated. Run: dotnet test tests/Synod.Tidy --filter LogEventTests -e UPDATE_DOCS=1");
    }

    private static IEnumerable<LogEvent> EventsOf(Match table)
    {
        var first = int.Parse(table.Groups["first"].Value, CultureInfo.InvariantCulture);
        var last = int.Parse(table.Groups["last"].Value, CultureInfo.InvariantCulture);
        return LogEvent.All.Where(one => one.Id >= first && one.Id <= last);
    }

    private static string TableOf(IEnumerable<LogEvent> events) =>
        "| Event | Level | Message | More properties | Remedy |\n|---|---|---|---|---|\n" + string.Concat(events.Select(RowOf));

    private static string RowOf(LogEvent one)
    {
        var message = one.Summary is null ? $"`{one.Template}`" : $"`{one.Template}`<br>{one.Summary}";
        var properties = string.Join(", ", one.ExtraProperties.Select(name => $"`{name}`"));
        var remedy = one.Remedy is null ? "" : $"[{TitleOfRemedy(one)}]({FromPage(one.Remedy)})";
        return $"| {one.Id} | {one.Level ?? "Varies"} | {message} | {properties} | {remedy} |\n";
    }

    private static string FromPage(string link) => Path.GetRelativePath(Path.GetDirectoryName(Page)!, link).Replace('\\', '/');

    private static string? TitleOfRemedy(LogEvent one) =>
        one.Remedy?.Split('#') is [var file, var anchor] ? Headings.Find(Path.Combine(Repository.Root, file), "#" + anchor) : null;

    [GeneratedRegex(@"(?<marker><!-- events (?<first>\d+) to (?<last>\d+), generated -->\r?\n).*?<!-- end -->", RegexOptions.Singleline)]
    private static partial Regex Tables();

    [GeneratedRegex(@"\{.*?\}")]
    private static partial Regex Placeholders();
}
