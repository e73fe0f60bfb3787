using static Synod.SeededBugs.Checkers;

namespace Synod.SeededBugs;

/// <summary>Synod.Engine: timelines and fencing.</summary>
internal static class SetbackBugs
{
    public static IReadOnlyList<SeededBug> All { get; } =
    [
        OfSetbacks(
            "shard-writes-before-its-timeline", OneHistory, "A restored shard goes on under the old origin.",
            [new("Synod.Engine.PaxosRole", "while (IsTimelineDue || IsSignerDue)", "while (IsSignerDue)")]),
        OfSetbacks(
            "service-writes-before-it-asks", Fences, "A service takes commands before its first round of asking.",
            [new("Synod.Engine.LocalLedgers", "await _fencing.AskAsync(cancellationToken);", "await Task.CompletedTask;")]),
        OfSetbacks(
            "cursor-compares-only-sizes", OneHistory, "A cursor of a lost history is taken once the chain is long enough.",
            [new(
                "Synod.Engine.ShardReads", "signers.TimelineOf(known.Entries) == known.Timeline",
                "known.Entries <= size")]),
        OfSetbacks(
            "own-change-of-key-fences", Fences, "A service is fenced by its own change of key, which its follower has copied.",
            [
                new("Synod.Engine.Fencing", "held is not null && ", "held is null && "),
                new("Synod.Engine.ConfirmKey", "state.Signers.Newest!", "state.Signers.First(one => one.Origin == state.Origin)"),
            ]),
        OfSetbacks(
            "follower-ignores-the-hash-of-a-link", ChainAudits, "A follower takes shards of two histories.",
            [new("Synod.Engine.ReplicaChain", "LeafAsync(position) != leaf", "LeafAsync(position) == default")]),
        OfSetbacks(
            "backup-copies-half-a-closing", ChainAudits, "A backup has the last step of a closing, and lacks a shard's first step.",
            [new("Synod.Engine.ChainCopy", "Join(dependency.Needed)", "Join(new(dependency.Needed.TreeSize, default))")]),
        OfSetbacks(
            "timeline-begins-with-a-newer-key", ReceiptsVerify, "Lost receipts of a key that is newer than the backup still verify.",
            [new("Synod.Engine.PaxosRole", "IsTimelineDue && signer is not null ?", "!IsSignerDue ?")]),
        OfSetbacks(
            "key-changes-after-an-unsigned-block", ReceiptsVerify, "The last blocks of a forgotten key have no receipt of that key.",
            [new("Synod.Engine.ShardChain", "previous is not null &&", "previous is { Height: 0 } &&")]),
    ];

    private static SeededBug OfSetbacks(string name, string checker, string harm, SourceEdit[] edits) =>
        new() { Name = name, Checker = checker, MaxSeeds = 500, Kind = SimulationKind.Setbacks, Harm = harm, Edits = edits };
}
