namespace Synod.SeededBugs;

/// <summary>Synod.Engine: the deletion of a ledger.</summary>
internal static class DeletionBugs
{
    public static IReadOnlyList<SeededBug> All { get; } =
    [
        Of(
            "purge-removes-votes", "A purge empties the slots, so an old leader fills them again.",
            new(
                "Synod.Engine.StoredAcceptor", "store.WriteAsync(shard, request.Slot, step.State,",
                "store.WriteAsync(shard, request.Slot, SlotStub.Is(step.State) ? SlotState.Empty : step.State,")),
        Of(
            "stubs-not-copied", "New acceptors get no stubs, so an old leader finds empty slots there.",
            new("Synod.Engine.LedgerPurge", "TryEachAsync(plan.Next,", "TryEachAsync(plan.Next.Except(plan.Incoming),")),
        Of(
            "purged-by-a-majority", "A ledger counts as purged while an absent acceptor has its blocks.",
            new("Synod.Engine.LedgerPurge", "failures.Count > 0", "failures.Count > plan.All.Count / 2")),
        Of(
            "step-copied-before-the-directory", "A follower takes a shard's step of a deletion that its directory does not have.",
            new("Synod.Engine.ReplicaChain", "draft.Stage != Chain.State.Stage", "draft.Stage.Step < 0")),
    ];

    private static SeededBug Of(string name, string harm, SourceEdit edit) => new()
    {
        Name = name,
        Checker = Checkers.DeletionIsFinal,
        MaxSeeds = 300,
        Kind = SimulationKind.Deletion,
        Harm = harm,
        Edits = [edit],
    };
}
