using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Synod.Tidy;

/// <summary>Mistakes that work on Linux in bash, and fail on Windows or macOS.</summary>
public partial class PortabilityTests
{
    private static IEnumerable<string> Source =>
        Repository.Files.Where(f => f.StartsWith("src/", StringComparison.Ordinal) && f.EndsWith(".cs", StringComparison.Ordinal));

    // At the prompt of zsh, the default shell of macOS, # begins no comment.
    [Fact]
    public void Shell_blocks_have_no_comments()
    {
        var commented =
            from page in Repository.Files.Where(f => f.EndsWith(".md", StringComparison.Ordinal))
            from Match block in ShellBlock().Matches(Repository.Read(page))
            from line in block.Groups[1].Value.Split('\n')
            where Comment().IsMatch(line)
            select $"{page}: {line}";

        Assert.Empty(commented);
    }

    // On Windows these calls fail while another process replaces or reads the file.
    [Fact]
    public void Files_are_read_and_moved_only_through_SharedFile() => Assert.Equal(
        ["src/Storage/Synod.Hosting/Files/SharedFile.cs"],
        Source.Where(f => Regex.IsMatch(Repository.Read(f), @"\bFile\.(ReadAll|ReadLines|OpenRead|OpenText|Move|Replace\b)")));

    // Libraries run in their host's culture. The CLI sets its own.
    [Fact]
    public void Libraries_format_numbers_invariantly()
    {
        var formatted =
            from file in Source.Where(f => !f.StartsWith("src/Synod.Cli/", StringComparison.Ordinal))
            from hole in Repository.Parse(file).GetRoot().DescendantNodes().OfType<InterpolationSyntax>()
            where hole.FormatClause is { } format && FormatWithSeparators().IsMatch(format.FormatStringToken.Text)
            where hole.Ancestors().OfType<InvocationExpressionSyntax>().FirstOrDefault()?.ToString().Contains("Invariant") != true
            select $"{file}: {hole}";

        Assert.Empty(formatted);
    }

    [GeneratedRegex("```(?:sh|bash|shell|zsh)\n(.*?)```", RegexOptions.Singleline)]
    private static partial Regex ShellBlock();

    // A word that begins with #, outside of quotes.
    [GeneratedRegex("""^(?:(?:[^'"]|'[^']*'|"[^"]*")*\s)?#""")]
    private static partial Regex Comment();

    [GeneratedRegex(@"^([NFP]\d+$|[0#]+[.,])")]
    private static partial Regex FormatWithSeparators();
}
