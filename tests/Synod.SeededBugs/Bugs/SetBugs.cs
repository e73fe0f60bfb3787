namespace Synod.SeededBugs;

/// <summary>Synod.Engine: changes of the acceptors.</summary>
internal static class SetBugs
{
    private const string Sets = "Synod.Engine.ShardAcceptors";
    private const string Change = "Synod.Engine.AcceptorChange";

    public static IReadOnlyList<SeededBug> All { get; } =
    [
        OfSets(
            "set-from-the-description", "A proposer asks the newest set of the store's description, not the one that its chain names.",
            new(Sets, "return sets.Base;", "return sets.Next ?? sets.Base;")),
        OfSets(
            "base-moves-before-settling", "The base moves when the change is chosen, before the last slots are settled.",
            new(
                Change, "slots += await SettleAsync(plan, group, cancellationToken);",
                "slots += plan.Stage == ChangeStage.Binding ? 0 : await SettleAsync(plan, group, cancellationToken);")),
        OfSets(
            "new-set-decides-its-change", "The new set decides the block that names it.",
            new(
                "Synod.Engine.ShardProposer", "await RunAsync(slot, request, cancellationToken, isOwnBlock: true);",
                """
                if (BlockCodec.FindChangeOfAcceptors(value) is { } change && acceptors.Of(change.Set.Number).Count == _set!.Count)
                {
                    _set = acceptors.Of(change.Set.Number);
                }

                await RunAsync(slot, request, cancellationToken, isOwnBlock: true);
                """)),
        OfSets(
            "new-ledger-in-the-base-set", "A ledger that is created during a change begins with the old set, and is never moved.",
            new(Sets, "FirstSet = ports.FirstSet;", "FirstSet = default;")),
        SettledIf("settled-by-any-block", "A slot counts as settled when all have some block.", "all.All(v => v != null)"),
        SettledIf("settled-on-any-ballot", "A slot counts as settled when a majority has the block, on any ballot.", "all.Any(Has)"),
        SettledIf("settled-when-all-have-it", "A slot counts as settled when all have the block, on any ballots.", "all.All(Has)"),
    ];

    private static SeededBug OfSets(string name, string harm, SourceEdit edit, int seeds = 1_000) =>
        new() { Name = name, Checker = Checkers.OneValueASlot, MaxSeeds = seeds, Kind = SimulationKind.Sets, Harm = harm, Edits = [edit] };

    // The new acceptor gets the chosen vote, and the rule then looks at the votes of those that stay. The first seeds are scripted.
    private static SeededBug SettledIf(string name, string harm, string rule) => OfSets(
        name, harm,
        new(
            "Synod.Engine.SlotSettler", "var slot = new Slot(first + (ulong)i);",
            $$"""
            var slot = new Slot(first + (ulong)i);
            var each = await Task.WhenAll(_old.Select(n => store.Open(n, chain)!.ReadAsync(slot, 1, cancellationToken).AsTask()));
            var best = each.Select(one => one.FirstOrDefault()?.Vote).OfType<Vote>().MaxBy(vote => vote.Ballot)!;
            await AcceptAsync(_next.Except(_old), new AcceptRequest(slot, best.Ballot, best.Value), cancellationToken);
            var all = each.Where((_, n) => _next.Contains(_old[n])).Select(one => one.FirstOrDefault()?.Vote).ToArray();
            bool Has(Vote? vote) => vote is not null && vote.Value.Span.SequenceEqual(best.Value.Span);
            if (Has(best) && {{rule}})
            {
                return;
            }
            """),
        seeds: 2);
}
