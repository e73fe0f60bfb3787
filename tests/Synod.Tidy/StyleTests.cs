using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Synod.Tidy;

/// <summary>The style rules that can be checked automatically.</summary>
public partial class StyleTests
{
    private const int MaxLines = 70;
    private const int MaxColumns = 140;

    private static IEnumerable<string> CodeFiles => Repository.Files.Where(f => f.EndsWith(".cs", StringComparison.Ordinal));

    // Analyzer and style rules are errors of the build that ran before this test. What is left to the formatter is white
    // space, file ends and character sets, for which it need not load the solution; and the order of imports, below.
    // It follows every link in its folder, and Wine's prefix in artifacts/ has one to the root of the file system.
    [Theory]
    [Trait("Tier", "Thorough")]
    [InlineData("src")]
    [InlineData("tests")]
    [InlineData("samples")]
    [InlineData("templates")]
    public void The_formatter_has_nothing_to_change(string folder)
    {
        var (exitCode, output) = Repository.Run("dotnet", "format", "whitespace", "--folder", folder, "--verify-no-changes");

        Assert.True(exitCode == 0, output);
    }

    [Fact]
    public void Imports_are_in_order()
    {
        var disordered = CodeFiles.Where(file =>
        {
            var imports = Imports().Matches(Repository.Read(file)).Select(m => m.Groups[1].Value).ToArray();
            return !imports.SequenceEqual(imports.OrderBy(i => !IsOfSystem(i)).ThenBy(i => i, StringComparer.OrdinalIgnoreCase));
        });

        Assert.Empty(disordered);

        static bool IsOfSystem(string import) => import == "System" || import.StartsWith("System.", StringComparison.Ordinal);
    }

    [Fact]
    public void A_function_fits_on_a_screen()
    {
        var long_ =
            from file in CodeFiles
            from function in Repository.Parse(file).GetRoot().DescendantNodes(MayHoldLongFunction)
            where function is BaseMethodDeclarationSyntax or AccessorDeclarationSyntax or LocalFunctionStatementSyntax
            where !IsPlainSwitch(function) && !IsRouteTable(function)
            let lines = LinesOf(function)
            where lines.Last - lines.First >= MaxLines
            select $"{file}:{lines.First}-{lines.Last}";

        Assert.Empty(long_);
    }

    [Fact]
    public void The_source_has_one_statement_for_each_line()
    {
        var packed =
            from file in CodeFiles
            where file.StartsWith("src/", StringComparison.Ordinal)
            from node in Repository.Parse(file).GetRoot().DescendantNodes()
            let form = PackedForms.Of(node)
            where form is not null
            select $"{file}:{LinesOf(node).First} has {form}";

        Assert.Empty(packed);
    }

    [Theory]
    [InlineData("var (a, b) = (1, 2);", true)]
    [InlineData("(_a, _b) = (a, b);", true)]
    [InlineData("a = b > 0 ? b : a;", true)]
    [InlineData("a = b ? c ? a : 1 : 2;", true)]
    [InlineData("await (a ? WorkAsync() : Task.CompletedTask);", true)]
    [InlineData("await (a?.DisposeAsync() ?? default);", true)]
    [InlineData("var (a, b) = pair;", false)]
    [InlineData("(a, b) = (b, a);", false)]
    [InlineData("a = b > 0 ? b : c;", false)]
    [InlineData("await (a ? ReadAsync() : WriteAsync());", false)]
    public void Packed_statements_are_recognized(string statement, bool isPacked) => Assert.Equal(
        isPacked, CSharpSyntaxTree.ParseText(statement).GetRoot().DescendantNodes().Any(node => PackedForms.Of(node) is not null));

    [Fact]
    public void Lines_can_be_read_side_by_side()
    {
        var wide = CodeFiles
            .SelectMany(f => Repository.Read(f).Split('\n').Select((line, i) => (File: f, Line: i + 1, line.Length)))
            .Where(l => l.Length > MaxColumns);

        Assert.Empty(wide);
    }

    [Theory]
    [InlineData(@"\bTODO\b|\bFIXME\b|\bHACK\b|NotImplementedException")]
    [InlineData(@"Assert\.True\(true\)|\bSkip\s*=\s*""")]
    public void Nothing_is_left_for_later(string pattern)
    {
        var found = CodeFiles
            .Where(f => !f.EndsWith("Tidy/StyleTests.cs", StringComparison.Ordinal))
            .Where(f => Regex.IsMatch(Repository.Read(f), pattern));

        Assert.Empty(found);
    }

    // These calls of .NET return normally when the flush fails.
    [Fact]
    public void Files_are_flushed_only_by_the_function_that_checks_the_result()
    {
        var unchecked_ = CodeFiles
            .Where(f => f.StartsWith("src/", StringComparison.Ordinal))
            .Where(f => Regex.IsMatch(Repository.Read(f), @"\bFlushToDisk\b|\.Flush\([^)]"));

        Assert.Empty(unchecked_);
    }

    [Fact]
    public void Tests_do_not_sleep() => Assert.Empty(TestFilesWith(@"Thread\.Slee[p]|Task\.Dela[y]\("));

    // The simulator and the drill print a fresh seed and take it back. Addresses need only differ from those of other processes.
    [Fact]
    public void Tests_draw_from_a_seed()
    {
        string[] exempt =
        [
            "tests/Synod.Drill/Program.cs", "tests/Synod.EndToEnd/Kubernetes/Node.cs", "tests/Synod.SeededBugs/Bugs/AnswerBugs.cs",
            "tests/Synod.SeededBugs/Bugs/LeadershipBugs.cs", "tests/Synod.Simulation/Program.cs", "tests/Synod.TestKit/Loopback.cs",
        ];

        Assert.Equal(exempt, TestFilesWith(@"Random\.Share[d]|new Random\(\)"));
    }

    // Checkout.PathOf checks that tests/inputs.txt has the file. These use the top folder for other purposes than to read sources.
    [Fact]
    public void Tests_name_the_files_that_they_read()
    {
        string[] exempt =
        [
            "tests/Synod.Drill/FaultLog.cs", "tests/Synod.EndToEnd/RebuildTests.cs", "tests/Synod.TestKit/Basics/ThisMachine.cs",
            "tests/Synod.TestKit/CliRun.cs", "tests/Synod.Tidy/Repository.cs",
        ];

        Assert.Equal(exempt, TestFilesWith(@"Checkout\.Roo[t]"));
    }

    private static IEnumerable<string> TestFilesWith(string pattern) => CodeFiles
        .Where(file => file.StartsWith("tests/", StringComparison.Ordinal) && Regex.IsMatch(Repository.Read(file), pattern))
        .Order(StringComparer.Ordinal);

    private static bool MayHoldLongFunction(SyntaxNode node)
    {
        var lines = node.GetLocation().GetLineSpan();
        return lines.EndLinePosition.Line - lines.StartLinePosition.Line >= MaxLines;
    }

    // A function that is only a switch reads as a table, at any length.
    private static bool IsPlainSwitch(SyntaxNode function) => function.ChildNodes().Any(body =>
        body is BlockSyntax { Statements: [SwitchStatementSyntax] } or ArrowExpressionClauseSyntax { Expression: SwitchExpressionSyntax });

    // So does a function that maps routes, and has no variable, branch or loop.
    private static bool IsRouteTable(SyntaxNode function) =>
        function is MethodDeclarationSyntax { Body: { } body, ParameterList.Parameters: [{ Type: IdentifierNameSyntax type }] }
        && type.Identifier.Text == "IEndpointRouteBuilder"
        && body.Statements.All(statement => statement is ExpressionStatementSyntax);

    // From its first line after the attributes, such as a test's data, to its last.
    private static (int First, int Last) LinesOf(SyntaxNode function)
    {
        var attributes = function.ChildNodes().OfType<AttributeListSyntax>().LastOrDefault();
        var first = attributes?.GetLastToken().GetNextToken() ?? function.GetFirstToken();
        var (start, end) = (first.GetLocation().GetLineSpan().StartLinePosition, function.GetLocation().GetLineSpan().EndLinePosition);
        return (start.Line + 1, end.Line + 1);
    }

    // Aliases and static imports have an order of their own.
    [GeneratedRegex(@"^using ([\w.]+);", RegexOptions.Multiline)]
    private static partial Regex Imports();
}
