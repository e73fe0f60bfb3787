using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Synod.Tidy;

/// <summary>Recognizes three ways to pack several statements into one.</summary>
internal static class PackedForms
{
    /// <summary>Names the form of a node; null if it has none of them.</summary>
    public static string? Of(SyntaxNode node) => node switch
    {
        AssignmentExpressionSyntax assignment when PacksTuple(assignment) => "a tuple of separate declarations or assignments",
        AssignmentExpressionSyntax assignment when AssignsItself(assignment) => "a conditional that assigns a variable to itself",
        AwaitExpressionSyntax awaited when HidesIf(awaited) => "an await that hides an if",
        _ => null,
    };

    // var (a, b) = (1, 2). A swap, such as (a, b) = (b, a), is one step.
    private static bool PacksTuple(AssignmentExpressionSyntax assignment) => (assignment.Left, assignment.Right) switch
    {
        (DeclarationExpressionSyntax, TupleExpressionSyntax) => true,
        (TupleExpressionSyntax targets, TupleExpressionSyntax values) =>
            !values.Arguments.All(value => targets.Arguments.Any(target => AreSame(target.Expression, value.Expression))),
        _ => false,
    };

    // x = condition ? y : x. In an object initializer, the same name on both sides means two objects.
    private static bool AssignsItself(AssignmentExpressionSyntax assignment) =>
        assignment.IsKind(SyntaxKind.SimpleAssignmentExpression)
        && assignment.Parent is not InitializerExpressionSyntax
        && assignment.Right is ConditionalExpressionSyntax
        && BranchesOf(assignment.Right).Any(branch => AreSame(branch, assignment.Left));

    // await (condition ? work : Task.CompletedTask), or await (worker?.RunAsync() ?? default).
    private static bool HidesIf(AwaitExpressionSyntax awaited) =>
        awaited.Expression is ParenthesizedExpressionSyntax && BranchesOf(awaited.Expression).Any(IsCompletedTask);

    private static bool IsCompletedTask(ExpressionSyntax task) =>
        task is MemberAccessExpressionSyntax { Name.Identifier.Text: "CompletedTask" } || task.IsKind(SyntaxKind.DefaultLiteralExpression);

    private static IEnumerable<ExpressionSyntax> BranchesOf(ExpressionSyntax value) => value switch
    {
        ParenthesizedExpressionSyntax inner => BranchesOf(inner.Expression),
        ConditionalExpressionSyntax choice => [.. BranchesOf(choice.WhenTrue), .. BranchesOf(choice.WhenFalse)],
        BinaryExpressionSyntax fallback when fallback.IsKind(SyntaxKind.CoalesceExpression) => BranchesOf(fallback.Right),
        _ => [value],
    };

    private static bool AreSame(ExpressionSyntax one, ExpressionSyntax other) => SyntaxFactory.AreEquivalent(one, other);
}
