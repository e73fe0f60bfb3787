using static Synod.SeededBugs.Checkers;

namespace Synod.SeededBugs;

/// <summary>Single payments that share their steps (docs/internals/cross-shard.md, "Gathered payments").</summary>
internal static class GatheringBugs
{
    private const string Claim = "Synod.Engine.SharedClaim";

    public static IReadOnlyList<SeededBug> All { get; } =
    [
        Of(
            "group-answers-in-reverse", AcknowledgedOnce, "A caller gets the result of another payment of its group.",
            new("Synod.Engine.PaymentGroup", "payments[number].Result.TrySetResult", "payments[^(number + 1)].Result.TrySetResult")),
        Of(
            "group-waits-for-every-vote", Progress, "A silent participant delays the payments of its group that do not need it.",
            new("Synod.Engine.CrossShardBatch", "_ledger.Late.WaitAsync(votes)", "Task.WhenAll(votes)")),
        Of(
            "refusal-releases-its-group", ChainAudits, "A refusal frees the ids of payments in progress, and one reaches two shards.",
            new(Claim, "open is [] ? ids : await TryClaimAgainAsync(open)", "ids")),
        Of(
            "refused-id-stays-claimed", Progress, "A refused id cannot be used on another shard until its whole group has ended.",
            new(Claim, "|| result is not CommandResult.Done", "")),
    ];

    private static SeededBug Of(string name, string checker, string harm, SourceEdit edit) =>
        new() { Name = name, Checker = checker, MaxSeeds = 50, Kind = SimulationKind.Gathering, Harm = harm, Edits = [edit] };
}
