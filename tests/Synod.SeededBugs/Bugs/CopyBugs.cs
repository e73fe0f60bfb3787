using static Synod.SeededBugs.Checkers;

namespace Synod.SeededBugs;

/// <summary>Synod.Engine: a follower's copy of another service.</summary>
internal static class CopyBugs
{
    private const string Chain = "Synod.Engine.ReplicaChain";

    public static IReadOnlyList<SeededBug> All { get; } =
    [
        OfFollowers(
            "follower-takes-a-block-early", ChainAudits, "A follower takes a block before what it names in other shards.",
            new SourceEdit(Chain, "Covers(needed)", "Covers(needed with { TreeSize = named?.Position ?? 0 })"),
            new SourceEdit(Chain, "await ReplicaRole.Of(shards[shard]).LeafAsync(position) != leaf", "leaf == default")),
        OfFollowers(
            "follower-settles-books-early", BooksBalance, "A follower takes the last step of a closing before all shards have the first.",
            new SourceEdit(Chain, "Covers(needed)", "Covers(named is null ? new(1, default) : needed)")),
        OfFollowers(
            "follower-copies-half-a-capture", BooksBalance, "The leg of a captured part does not depend on its home's decision.",
            new SourceEdit("Synod.Ledger.Dependency", "case HoldEnded ended:", "case HoldEnded ended when ended.HoldId == ended.Id:")),
        OfFollowers(
            "follower-misses-an-erasure", VotesNeverGoBack, "A follower keeps metadata that the source has erased.",
            new SourceEdit(Chain, "await Copy.EraseAsync(erased);", "await Task.CompletedTask;")),
        OfFollowers(
            "follower-forgets-its-checkpoints", ReceiptsVerify, "After a crash a follower has no checkpoint to show as evidence.",
            new SourceEdit(
                Chain, "await _ports.Notes.KeepCheckpointsAsync(Key, [.. signed.Values.Select(note => note.ToString())]);", "")),
    ];

    private static SeededBug OfFollowers(string name, string checker, string harm, params SourceEdit[] edits) =>
        new() { Name = name, Checker = checker, MaxSeeds = 300, Kind = SimulationKind.Followers, Harm = harm, Edits = edits };
}
