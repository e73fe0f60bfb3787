using Synod.Engine.Votes;

namespace Synod.Engine.Repair;

/// <summary>
/// The state of <see cref="GapRepair"/> for one chain whose missed votes this process repairs. Only one task may use it at a time.
/// </summary>
internal sealed class TrackedChain(ShardKey key, VerifiedVotes votes, ulong last)
{
    private ulong _seen = last;

    public ShardKey Key => key;

    public VerifiedVotes Votes => votes;

    /// <summary>The decided slot up to which every acceptor should have voted by now.</summary>
    public ulong Last { get; set; } = last;

    /// <summary>
    /// The stored reminders that this chain may have votes missing, to be deleted once every acceptor has every vote. Only a sleeping
    /// ledger has any.
    /// </summary>
    public Queue<GapNote> Gaps { get; init; } = [];

    /// <summary>The timestamp at which repair last began to work on this chain; null if it never has.</summary>
    public long? TurnAt { get; set; }

    /// <summary>Why the last repair of this chain failed; null if it did not fail.</summary>
    public string? Failure { get; set; }

    /// <summary>The last slot that plain copying could not fill, and that was handed to <see cref="SlotRepair"/>; 0 for none.</summary>
    public ulong Escalated { get; set; }

    /// <summary>
    /// Records the leader's current height. It becomes <see cref="Last"/> only at the next call, so that votes still in flight to a slow
    /// acceptor are not mistaken for gaps.
    /// </summary>
    public void See(ulong height)
    {
        Last = _seen;
        _seen = height;
    }
}
