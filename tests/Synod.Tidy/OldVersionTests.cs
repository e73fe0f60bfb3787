using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace Synod.Tidy;

/// <summary>The manual describes the current version. Remarks on older ones belong in docs/reference/compatibility.md.</summary>
public partial class OldVersionTests
{
    private static readonly string[] PagesAboutVersions =
        ["docs/operate/upgrade.md", "docs/reference/compatibility.md", "docs/reference/formats.md"];

    // The version that was measured is part of a figure's method, so it stays with the figure.
    private static readonly string[] PagesWithMeasurements = ["docs/reference/benchmarks.md"];

    [Fact]
    public void Only_the_pages_about_versions_name_an_older_one()
    {
        var current = ReadCurrentVersion();
        var pages = Repository.Files
            .Where(file => file.StartsWith("docs/", StringComparison.Ordinal) && file.EndsWith(".md", StringComparison.Ordinal))
            .Except(PagesAboutVersions)
            .Except(PagesWithMeasurements)
            .ToArray();

        var remarks =
            from page in pages
            from version in VersionsIn(Repository.Read(page))
            where Version.Parse(version) < current
            select $"{page} names version {version}. Move the remark to docs/reference/compatibility.md.";

        Assert.NotEmpty(pages);
        Assert.Empty(remarks);
    }

    [Theory]
    [InlineData("Beside 1.8, stop them first.", "1.8")]
    [InlineData("Processes follow, except those of version\n1.7.", "1.7")]
    [InlineData("1.6 sends no alias.", "1.6")]
    [InlineData("| A silo of 1.5 | Stop it. |", "1.5")]
    [InlineData("An upgrade from 1.7 to 1.10 stops nothing.", "1.7 1.10")]
    [InlineData("<!-- generated: commands -->\n7 for 1.6\n<!-- end -->\nVersion 1.3 cannot.", "1.3")]
    [InlineData("```\n1.2\n```\nVersion 1.3 cannot.\n```\n1.4\n```", "1.3")]
    public void A_version_is_found_in_prose(string text, string expected) => Assert.Equal(expected, string.Join(' ', VersionsIn(text)));

    [Theory]
    [InlineData("It takes 1.3 GB and 1.5\nseconds, or 1.2 to 4.7 s.")]
    [InlineData("| A new read replica | 1.7 | 23 |")]
    [InlineData("HTTP/1.1 from 127.0.1.1, `1.0`, 11.5 and Standard Webhooks 1.0.0")]
    public void Other_numbers_are_not_versions(string text) => Assert.Empty(VersionsIn(text));

    private static Version ReadCurrentVersion()
    {
        var properties = XDocument.Parse(Repository.Read("Directory.Build.props"));
        var version = Version.Parse(properties.Descendants("Version").Single().Value);
        return new Version(version.Major, version.Minor);
    }

    private static IEnumerable<string> VersionsIn(string page)
    {
        var written = GeneratedPart().Replace(page, "");
        var prose = Code().Replace(written, "");
        var withoutFigures = Figure().Replace(prose, "");
        return VersionNumber().Matches(withoutFigures).Select(match => match.Value);
    }

    [GeneratedRegex("<!-- [^>]*generated[^>]*-->.*?<!-- end -->", RegexOptions.Singleline)]
    private static partial Regex GeneratedPart();

    [GeneratedRegex("```.*?```|`[^`\n]*`", RegexOptions.Singleline)]
    private static partial Regex Code();

    // A number or a range with its unit, or a number that fills a table's cell.
    [GeneratedRegex(@"\d+\.\d+(\sto\s[\d.]+)?\s(ms|s|seconds|minutes|hours|times|[KMGT]i?B)\b|\| \d+\.\d+ (?=\|)")]
    private static partial Regex Figure();

    // The manual writes Synod's versions with two parts.
    [GeneratedRegex(@"(?<![\w./])1\.(0|[1-9][0-9]?)(?!\w|\.\d)")]
    private static partial Regex VersionNumber();
}
