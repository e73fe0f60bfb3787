using System.Text.RegularExpressions;

namespace Synod.Tidy;

/// <summary>Code for readers is quoted from programs that tests run, so that it cannot go stale.</summary>
public partial class QuoteTests
{
    private static IEnumerable<string> Samples =>
        Repository.Files.Where(f =>
            f.EndsWith(f.Split('/')[0] is "samples" or "templates" ? ".cs" : "/ExampleTests.cs", StringComparison.Ordinal));

    [Theory]
    [InlineData("README.md")]
    [InlineData("docs/quickstart.md")]
    [InlineData("docs/guides/billing.md")]
    [InlineData("docs/guides/more-billing.md")]
    [InlineData("docs/guides/chat-budget.md")]
    [InlineData("docs/guides/credits.md")]
    [InlineData("docs/guides/dotnet.md")]
    [InlineData("docs/guides/entity-framework.md")]
    [InlineData("docs/guides/host.md")]
    [InlineData("docs/guides/orleans-tutorial.md")]
    [InlineData("docs/reference/dotnet.md")]
    [InlineData("docs/reference/orleans.md")]
    [InlineData("templates/synod/AGENTS.md")]
    [InlineData("src/Api/Synod.AspNetCore/README.md")]
    [InlineData("src/Api/Synod.Client/README.md")]
    [InlineData("src/Apps/Synod.Aspire/README.md")]
    [InlineData("src/Apps/Synod.Embedded/README.md")]
    [InlineData("src/Apps/Synod.EntityFrameworkCore/README.md")]
    [InlineData("src/Apps/Synod.Testing/README.md")]
    [InlineData("src/Apps/Synod.Extensions.AI/README.md")]
    [InlineData("src/Orleans/Synod.Orleans/README.md")]
    [InlineData("src/Orleans/Synod.Orleans.Testing/README.md")]
    [InlineData("src/Orleans/Synod.Orleans.Client/README.md")]
    [InlineData("src/Orleans/Synod.Orleans.Host/README.md")]
    [InlineData("src/Orleans/Synod.Orleans.Gateway/README.md")]
    [InlineData("docs/guides/orleans.md")]
    [InlineData("docs/guides/orleans-client.md")]
    [InlineData("docs/operate/tenants.md")]
    [InlineData("docs/guides/logins.md")]
    public void Code_in_the_manual_is_in_a_sample(string page)
    {
        var samples = Samples.Select(f => Flat(Repository.Read(f))).ToArray();
        var quotes = Code().Matches(Repository.Read(page)).Select(match => Flat(match.Groups[1].Value)).ToArray();

        Assert.NotEmpty(quotes);
        Assert.All(quotes, quote => Assert.Contains(samples, sample => IsQuoted(quote, sample)));
    }

    [Fact]
    public void Code_in_the_guide_to_changes_is_in_the_source()
    {
        var source = Repository.Files
            .Where(f => f.EndsWith(".cs", StringComparison.Ordinal)).Select(f => Flat(Repository.Read(f))).ToArray();
        var quotes = Code().Matches(Repository.Read("src/CHANGING.md")).Select(match => Flat(match.Groups[1].Value)).ToArray();

        Assert.NotEmpty(quotes);
        Assert.All(quotes, quote => Assert.Contains(source, file => file.Contains(quote, StringComparison.Ordinal)));
    }

    [Fact]
    public void The_README_leaves_the_name_of_the_demo_ledger_to_the_console()
    {
        var name = Repository.Read("clients/console/demo.js").Split("DEMO = '")[1].Split('\'')[0];

        Assert.DoesNotContain($"/ledgers/{name}", Repository.Read("README.md"), StringComparison.Ordinal);
    }

    // A quote from the middle of a file may begin with some of the file's imports.
    private static bool IsQuoted(string quote, string file) => Imports().Matches(quote).Select(import => import.Value)
        .Append(Imports().Replace(quote, "").TrimStart('\n'))
        .All(part => file.Contains(part, StringComparison.Ordinal));

    // Ignores indentation.
    private static string Flat(string code) => string.Join('\n', code.Split('\n').Select(line => line.Trim())) + "\n";

    [GeneratedRegex("```csharp\n(.*?)\n *```", RegexOptions.Singleline)]
    private static partial Regex Code();

    [GeneratedRegex(@"^using [\w.]+;\n", RegexOptions.Multiline)]
    private static partial Regex Imports();
}
