using static Synod.SeededBugs.Checkers;

namespace Synod.SeededBugs;

/// <summary>Synod.Engine: machines, their replicated values, and the gaps that an absent machine has in its votes.</summary>
internal static class NodeBugs
{
    private const string Text = "Synod.Engine.ReplicatedValue";
    private const string Node = "Synod.Engine.ClusterNode";
    private const string Start = "Synod.Engine.FirstStart";

    public static IReadOnlyList<SeededBug> All { get; } =
    [
        OfMachines(
            "version-not-compared", AcknowledgedOnce, "A text replaces the newest version, not the one that its caller has read.",
            new(Text, "new Slot(read.Number + 1), own", "new Slot(Known.Number + 1), own")),
        OfMachines(
            "equal-texts-both-win", AcknowledgedOnce, "Two callers that write equal texts over one version are both told that they did.",
            new(Text, "decided!.Value.Span[..HeadBytes].SequenceEqual(own.AsSpan(..HeadBytes))",
                "decided!.Value.Span[HeadBytes..].SequenceEqual(own.AsSpan(HeadBytes..))")),
        OfMachines(
            "read-trusts-what-it-knows", Linearizable, "A process that has read a version never asks for a newer one.",
            new(Text, "var newest = Known;", "var newest = Known; if (newest.Number > 0) { return newest; }")),
        OfMachines(
            "store-name-lacks-an-id", VotesNeverGoBack, "The store's name leaves out an id, so that machine's empty disk votes again.",
            new(Start, "string.Concat(all.Select(", "string.Concat(all.Skip(1).Select(")),
        OfMachines(
            "older-copy-votes", VotesNeverGoBack, "A machine does not ask what the others heard of it, and votes with an older disk.",
            new(Node, "Heard(own.Place).Add(await peer.HeardAsync(own.Store!, own.Place, cancellationToken));", "")),
        OfMachines(
            "empty-file-made-again", VotesNeverGoBack, "A machine without its file makes an empty one while the others are complete.",
            new(Start, "FirstCount = inUse.FirstCount,", "FirstCount = inUse.FirstCount, HasAcceptor = place > 0,")),
        OfMachines(
            "mended-from-one-other", VotesNeverGoBack, "A damaged record is mended from one other acceptor instead of a majority.",
            new(
                "Synod.Engine.SlotRepair",
                "var states = await ValueSlots.StatesAsync(others, slot, cancellationToken);",
                """
                var states = await ValueSlots.StatesAsync(others, slot, cancellationToken);
                if (damaged is not null && states.Select(other => other?.Vote).OfType<Vote>().FirstOrDefault() is { } first)
                {
                    return await RewriteAsync(damaged, first, cancellationToken);
                }
                """)),
        OfMachines(
            "missed-votes-stay-missing", Progress, "A machine that comes back notices gaps only below its own votes.",
            new("Synod.Engine.ClusterNode", "gaps.Heard(shard, mark);", "")),
        new()
        {
            Name = "named-block-without-its-hash",
            Checker = IndexFollowsTheChain,
            MaxSeeds = 1_000,
            Harm = "Where a vote of the next slot shows that a slot is decided, any vote in it is taken for the chosen block.",
            Edits =
            [
                new(
                    "Synod.Engine.NamedBlock",
                    ".Where(vote => BlockCodec.TryReadHash(vote.Value, out var hash) && hash == named).MaxBy(vote => vote.Ballot);",
                    ".FirstOrDefault();"),
            ],
        },
        new()
        {
            Name = "newest-block-without-a-name",
            Checker = IndexFollowsTheChain,
            MaxSeeds = 100,
            Harm = "The newest vote counts as chosen although no majority shows it and no later vote names it.",
            Edits =
            [
                new(
                    "Synod.Engine.ShardChain",
                    "return HighestOf(open ?? []);",
                    """
                    await TryApplyAsync(open?.Select(s => s?.Vote).MaxBy(vote => vote?.Ballot), null, null);
                    return HighestOf(open ?? []);
                    """),
            ],
        },
    ];

    private static SeededBug OfMachines(string name, string checker, string harm, SourceEdit edit) =>
        new() { Name = name, Checker = checker, MaxSeeds = 1_000, Kind = SimulationKind.Machines, Harm = harm, Edits = [edit] };
}
