using System.Text.RegularExpressions;

namespace Synod.Cli.Tests;

/// <summary>The generated parts of docs/reference are current and complete. With UPDATE_DOCS=1 they are rewritten.</summary>
[Collection(nameof(ReferenceTests))]
public sealed partial class ReferenceTests
{
    private readonly string[] _pages =
        Directory.GetFiles(Checkout.PathOf("docs/reference"), "*.md", SearchOption.AllDirectories);

    private readonly ApiTables _api = new();
    private readonly CommandTables _cli = new();

    [Fact]
    public void The_generated_tables_are_current()
    {
        var stale = new List<string>();
        foreach (var file in _pages)
        {
            var page = Read(file);
            Assert.Equal((file, page.AsSpan().Count("<!-- generated")), (file, Generated().Count(page)));
            var current = Generated().Replace(page, part => $"{part.Groups["marker"]}{Generate(part, page)}<!-- end -->");
            if (current != page && Environment.GetEnvironmentVariable("UPDATE_DOCS") == "1")
            {
                File.WriteAllText(file, current);
            }
            else if (current != page)
            {
                stale.Add(Path.GetFileName(file));
            }
        }

        Assert.True(
            stale.Count == 0,
            $"Outdated: {string.Join(", ", stale)}. Run: dotnet test tests/Synod.Cli.Tests --filter ReferenceTests -e UPDATE_DOCS=1");
    }

    [Fact]
    public void Every_route_is_on_one_page() =>
        Assert.Equal(_api.OperationIds.Order(), _pages.SelectMany(file => Listed("routes", Read(file))).Order());

    [Fact]
    public void Every_command_is_in_one_section() =>
        Assert.Equal(_cli.Names.Order(), _pages.SelectMany(file => Listed("commands", Read(file))).Order());

    private static string Read(string file) => File.ReadAllText(file).ReplaceLineEndings("\n");

    private static string[] Words(Match part) => [.. part.Groups["word"].Captures.Select(word => word.Value)];

    private static IEnumerable<string> Listed(string kind, string page) =>
        Generated().Matches(page).Select(Words).Where(words => words[0] == kind).SelectMany(words => words.Skip(1));

    private string Generate(Match part, string page) => Words(part) switch
    {
        ["routes", .. var operations] => _api.Routes(operations),
        ["query", var operation] => _api.Query(operation),
        ["request", var schema, .. var nested] => _api.Fields(schema, nested, isRequest: true),
        ["fields", var schema, .. var nested] => _api.Fields(schema, nested, isRequest: false),
        ["errors"] => _api.Errors(Listed("routes", page)),
        ["common-errors"] => ApiTables.Common(),
        ["list-parameters"] => _api.ListParameters(),
        ["commands", .. var names] => _cli.Commands(names),
        ["common-options"] => _cli.Common(),
        ["shared-options"] => _cli.Shared(),
        _ => throw new FormatException($"Unknown marker: {part.Groups["marker"]}"),
    };

    [GeneratedRegex(@"(?<marker><!-- generated:(?:\s+(?<word>\w\S*))+ -->\n).*?<!-- end -->", RegexOptions.Singleline)]
    private static partial Regex Generated();
}
