using static Synod.SeededBugs.Checkers;

namespace Synod.SeededBugs;

/// <summary>Synod.Engine: sums of one instant over several shards.</summary>
internal static class SumBugs
{
    private const string Reader = "Synod.Engine.SumAccounts";
    private const string AccountSums = "Synod.Engine.AccountSums";
    private const string Pauses = "Synod.Engine.ShardPauses";

    public static IReadOnlyList<SeededBug> All { get; } =
    [
        new()
        {
            Name = "sizes-not-compared",
            Checker = Linearizable,
            MaxSeeds = 200,
            Harm = "A shard that has grown since step 1 is added up all the same, and a payment counts without the one before it.",
            Edits =
            [
                new(AccountSums, "cut.Moment.Size == size.Entries", "cut.Moment.Size >= size.Entries"),
                new(AccountSums, "expected.Entries == s.TreeSize", "expected.Entries <= s.TreeSize"),
            ],
        },
        new()
        {
            Name = "second-step-not-confirmed",
            Checker = Linearizable,
            MaxSeeds = 500,
            Harm = "A deposed leader finds its size unchanged, though its successor has made blocks.",
            Edits =
            [
                new(
                    AccountSums,
                    "await shard.ReadyAsync(ReadConsistency.Strong, cancellationToken);\n        var cut",
                    "await shard.ReadyAsync(ReadConsistency.Local, cancellationToken);\n        var cut"),
            ],
        },
        new()
        {
            Name = "holds-not-resolved-for-sums",
            Checker = Linearizable,
            MaxSeeds = 200,
            Harm = "A decided transaction counts at its home, and not on the shard that still holds its leg.",
            Edits = [new(Reader, "await ledger.ResolveAsync(shard, cancellationToken);", "await Task.CompletedTask;")],
        },
        new()
        {
            Name = "pause-never-ends",
            Checker = Progress,
            MaxSeeds = 500,
            Harm = "A reader fails between its two steps, and the shards that it has paused never make a block again.",
            Edits = [new(Pauses, "pause.Length - time.GetElapsedTime(pause.Start)", "pause.Length")],
        },
    ];
}
