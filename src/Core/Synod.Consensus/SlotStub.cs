namespace Synod.Consensus;

/// <summary>
/// The vote that replaces a block of a purged ledger: a fixed value on the highest ballot (docs/internals/deletion.md, "Stubs").
/// </summary>
/// <remarks>An empty slot would accept the proposal of a stale leader. A stub rejects every request but its own.</remarks>
public static class SlotStub
{
    /// <summary>The highest ballot. No attempt has it.</summary>
    public static Ballot Ballot { get; } = new(uint.MaxValue, new ProposerId(UInt128.MaxValue));

    /// <summary>An acceptor's state of a purged slot.</summary>
    public static SlotState State { get; } = new(Ballot, new Vote(Ballot, "purged"u8.ToArray()));

    /// <summary>The request that destroys a slot's value. It needs no phase 1: only a chosen tombstone allows it.</summary>
    public static AcceptRequest For(Slot slot) => new(slot, Ballot, State.Vote!.Value);

    /// <summary>True for a stub.</summary>
    public static bool Is(SlotState? state) => state?.Promised == Ballot;
}
