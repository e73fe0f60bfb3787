using System.Text.RegularExpressions;

namespace Synod.Tidy;

/// <summary>C# code names an error by a constant of <c>ProblemCodes</c>, so that the compiler finds a misspelling.</summary>
public partial class ProblemCodeTests
{
    private static readonly string[] Literals =
        [.. Constant().Matches(Repository.Read("src/Api/Synod.Client/ProblemCodes.cs")).Select(constant => constant.Groups[1].Value)];

    [Fact]
    public void Samples_and_templates_have_no_literal_code()
    {
        var found =
            from file in FilesOf(".cs")
            where file.Split('/')[0] is "samples" or "templates"
            from literal in LiteralsIn(Repository.Read(file))
            select $"{file}: {literal}";

        Assert.NotEmpty(Literals);
        Assert.Empty(found);
    }

    [Fact]
    public void The_manual_has_no_literal_code_in_its_CSharp()
    {
        var found =
            from file in FilesOf(".md")
            from block in CodeBlock().Matches(Repository.Read(file))
            from literal in LiteralsIn(block.Value)
            select $"{file}: {literal}";

        Assert.Empty(found);
    }

    [Fact]
    public void The_source_compares_no_problem_with_a_literal_code()
    {
        var found =
            from file in FilesOf(".cs")
            where file.StartsWith("src/", StringComparison.Ordinal)
            from use in RestOfLineAfterCode().Matches(Repository.Read(file))
            from literal in LiteralsIn(use.Value)
            select $"{file}: {literal}";

        Assert.Empty(found);
    }

    private static IEnumerable<string> FilesOf(string extension) =>
        Repository.Files.Where(file => file.EndsWith(extension, StringComparison.Ordinal));

    private static IEnumerable<string> LiteralsIn(string code) => Literals.Where(one => code.Contains(one, StringComparison.Ordinal));

    [GeneratedRegex("""const string \w+ = ("[^"]+");""")]
    private static partial Regex Constant();

    [GeneratedRegex("```csharp\n.*?```", RegexOptions.Singleline)]
    private static partial Regex CodeBlock();

    [GeneratedRegex(@"\.Code\b.*")]
    private static partial Regex RestOfLineAfterCode();
}
