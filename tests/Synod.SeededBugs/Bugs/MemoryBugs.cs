using static Synod.SeededBugs.Checkers;

namespace Synod.SeededBugs;

/// <summary>A shard that runs out of memory (docs/internals/out-of-memory.md).</summary>
internal static class MemoryBugs
{
    private const string Chain = "Synod.Engine.ShardChain";

    public static IReadOnlyList<SeededBug> All { get; } =
    [
        Of(
            "state-kept-after-a-full-heap", NoCrash, "A shard goes on from a state that has half of a block, and stops at its replay.",
            new(Chain, "_state = _state.Outline();", ""),
            new(Chain, "_outline = dropped.Observe(state => state.Height > 0 ? state : null);", "_state = dropped._state;")),
        Of(
            "index-kept-after-a-full-heap", Progress, "A shard's index stays open with half of a block, and the shard never returns.",
            new SourceEdit("Synod.Engine.IndexHolders", "await index.CloseAsync(shard, CancellationToken.None);", "await Task.Yield();")),
    ];

    private static SeededBug Of(string name, string checker, string harm, params SourceEdit[] edits) =>
        new() { Name = name, Checker = checker, MaxSeeds = 50, Kind = SimulationKind.Memory, Harm = harm, Edits = edits };
}
