namespace Synod.Engine.Ports;

/// <summary>A page of ledger deletions, read from one process's state of the ledger list.</summary>
/// <param name="Origin">The name of the ledger list's log. Positions in logs with different names cannot be compared.</param>
/// <param name="Size">How many entries the ledger list's chain has.</param>
/// <param name="Page">
/// The deletions that have advanced since the requested position in the ledger list's chain, sorted by the position of their latest step.
/// </param>
public sealed record DeletionSteps(string Origin, ulong Size, IReadOnlyList<LedgerDeletion> Page)
{
    /// <summary>The maximum number of deletions in a page. A page with fewer is the last one.</summary>
    public const int MaxPerPage = 1_000;

    internal static DeletionSteps In(ShardState state, ulong after) =>
        new(state.Origin, state.TreeSize, [.. state.DeletionsAfter(after).Take(MaxPerPage)]);
}
