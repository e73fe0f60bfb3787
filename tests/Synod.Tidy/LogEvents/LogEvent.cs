using System.Text.RegularExpressions;
using System.Xml.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Synod.Tidy;

/// <summary>A method with <c>[LoggerMessage]</c>, as the source declares it.</summary>
/// <param name="Place">Its file and name.</param>
/// <param name="Id">Its number; null if it has none.</param>
/// <param name="Level">Its level; null if the caller passes one.</param>
/// <param name="Template">Its message, with placeholders.</param>
/// <param name="ExtraProperties">The parameters that the template does not name.</param>
/// <param name="Summary">Its <c>summary</c> as Markdown; null if it has none.</param>
/// <param name="Remedy">The <c>href</c> of its <c>seealso</c>, such as <c>docs/operate/repair.md#after-an-outage</c>; or null.</param>
internal sealed record LogEvent(
    string Place, int? Id, string? Level, string Template, IReadOnlyList<string> ExtraProperties, string? Summary, string? Remedy)
{
    private static readonly string[] SpecialParameterTypes = ["ILogger", "LogLevel", "Exception", "Exception?"];

    /// <summary>The events of <c>src</c>, by number.</summary>
    public static IReadOnlyList<LogEvent> All { get; } = [.. Sources.SelectMany(DeclaredIn).OrderBy(one => one.Id)];

    private static IEnumerable<string> Sources => Repository.Files.Where(
        file => file.StartsWith("src/", StringComparison.Ordinal) && file.EndsWith(".cs", StringComparison.Ordinal));

    private static IEnumerable<LogEvent> DeclaredIn(string file)
    {
        if (!Repository.Read(file).Contains("LoggerMessage", StringComparison.Ordinal))
        {
            return [];
        }

        return
            from method in Repository.Parse(file).GetRoot().DescendantNodes().OfType<MethodDeclarationSyntax>()
            from attribute in method.AttributeLists.SelectMany(list => list.Attributes)
            where attribute.Name.ToString() == "LoggerMessage"
            select Read(file, method, attribute);
    }

    private static LogEvent Read(string file, MethodDeclarationSyntax method, AttributeSyntax attribute)
    {
        var place = $"{file}: {method.Identifier.Text}";
        var template = TextOf(Argument("Message") ?? throw new FormatException($"{place} must name its arguments, such as Message."));
        var extraProperties = method.ParameterList.Parameters
            .Where(parameter => !SpecialParameterTypes.Contains(parameter.Type!.ToString()))
            .Select(parameter => parameter.Identifier.Text)
            .Where(name => !Regex.IsMatch(template, $@"\{{{name}\b", RegexOptions.IgnoreCase));
        var comment = CommentOf(method);
        return new LogEvent(
            place,
            (Argument("EventId") as LiteralExpressionSyntax)?.Token.Value as int?,
            (Argument("Level") as MemberAccessExpressionSyntax)?.Name.Identifier.Text,
            template,
            [.. extraProperties],
            comment.Element("summary") is { } summary ? ToMarkdown(summary) : null,
            comment.Element("seealso")?.Attribute("href")?.Value);

        ExpressionSyntax? Argument(string name) =>
            attribute.ArgumentList?.Arguments.FirstOrDefault(argument => argument.NameEquals?.Name.Identifier.Text == name)?.Expression;
    }

    private static string TextOf(ExpressionSyntax expression) => expression switch
    {
        LiteralExpressionSyntax literal => literal.Token.ValueText,
        BinaryExpressionSyntax sum => TextOf(sum.Left) + TextOf(sum.Right),
        IdentifierNameSyntax name => TextOfConstant(expression.SyntaxTree, name),
        MemberAccessExpressionSyntax member => TextOfConstant(
            Repository.Parse(Sources.Single(file => Path.GetFileName(file) == $"{member.Expression}.cs")), member.Name),
        _ => throw new FormatException($"The message {expression} is not made of literals and constants."),
    };

    private static string TextOfConstant(SyntaxTree file, SimpleNameSyntax name) => TextOf(
        file.GetRoot().DescendantNodes().OfType<VariableDeclaratorSyntax>()
            .Single(constant => constant.Identifier.Text == name.Identifier.Text).Initializer!.Value);

    private static XElement CommentOf(MethodDeclarationSyntax method)
    {
        var lines = Regex.Matches(method.GetLeadingTrivia().ToFullString(), "///(.*)").Select(line => line.Groups[1].Value.Trim());
        return XElement.Parse($"<comment>{string.Join(' ', lines)}</comment>");
    }

    private static string ToMarkdown(XElement summary) =>
        string.Concat(summary.Nodes().Select(node => node is XElement code ? $"`{code.Value}`" : ((XText)node).Value)).Trim();
}
