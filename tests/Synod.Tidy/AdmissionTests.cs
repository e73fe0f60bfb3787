using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Synod.Tidy;

/// <summary>
/// HTTP, its fast path, the grains and the embedded client must all submit through the <c>OperationRunner</c>. The compiler lets only the
/// engine send a <c>SubmitCommands</c>, so the one way around the runner is to call <c>ILedgerService.SubmitAsync</c>.
/// </summary>
public class AdmissionTests
{
    // The receivers of the other methods that have this name and four arguments.
    private static readonly string[] OtherReceivers = ["call", "RepeatedBatch"];

    [Fact]
    public void No_way_in_submits_commands_past_the_runner()
    {
        var callers =
            from file in Repository.Files
            where file.StartsWith("src/", StringComparison.Ordinal) && file.EndsWith(".cs", StringComparison.Ordinal)
            where Repository.Parse(file).GetRoot().DescendantNodes().OfType<InvocationExpressionSyntax>().Any(SubmitsToService)
            select Path.GetFileNameWithoutExtension(file);

        // The advice only previews, and StartingLedgers is itself a service.
        Assert.Equal(["RefundAdvice", "StartingLedgers", "SubmitCommands"], callers.Order());
    }

    private static bool SubmitsToService(InvocationExpressionSyntax call) =>
        call is { ArgumentList.Arguments.Count: 4, Expression: MemberAccessExpressionSyntax { Name.Identifier.Text: "SubmitAsync" } member }
        && !OtherReceivers.Contains(member.Expression.ToString());
}
