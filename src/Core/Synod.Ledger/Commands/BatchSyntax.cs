using System.ComponentModel;

namespace Synod.Ledger;

/// <summary>The rules for a batch of mixed commands that do not depend on the ledger's state.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class BatchSyntax
{
    /// <summary>The most items of an atomic batch, or of a preview.</summary>
    public const int MaxItemsTogether = 1_000;

    /// <summary>An error message if an item is malformed, or of another kind; otherwise null.</summary>
    public static string? Problem(IReadOnlyList<Command> items) => items
        .Select((item, number) => ProblemOf(item) is { } problem ? $"Item {number}: {problem}" : null)
        .FirstOrDefault(problem => problem is not null);

    private static string? ProblemOf(Command item) =>
        item is OpenAccount or SubmitTransaction or PostPending or CapturePending or VoidPending or ReverseTransaction
            ? CommandSyntax.Problem(item)
            : "An item of a batch must open an account, or submit, post, void or reverse a transaction.";
}
