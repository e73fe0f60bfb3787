using Synod.Consensus;

namespace Synod.Engine.Shards;

/// <summary>
/// Finds a slot's chosen block when the responding acceptors show no majority for it, for example because one acceptor is down. Each block
/// contains the hash of its predecessor, and is proposed only after that predecessor is chosen. So any single vote in the next slot
/// identifies the chosen block.
/// </summary>
internal static class NamedBlock
{
    /// <summary>
    /// Finds a slot's chosen block by the predecessor hash in the next slot's block. Returns a vote for the block with that hash; null if
    /// there is none.
    /// </summary>
    /// <param name="states">Each acceptor's state of the slot; null where that state is unknown.</param>
    /// <param name="above">Each acceptor's state of the next slot.</param>
    public static Vote? Find(SlotState?[] states, SlotState?[] above)
    {
        if (VotesOf(above).FirstOrDefault() is not { } naming || !BlockCodec.TryReadPrevious(naming.Value, out var named))
        {
            return null;
        }

        // Prefer the highest ballot: a vote for the same block at a lower ballot may still contain metadata that was erased.
        return VotesOf(states).Where(vote => BlockCodec.TryReadHash(vote.Value, out var hash) && hash == named).MaxBy(vote => vote.Ballot);
    }

    private static IEnumerable<Vote> VotesOf(SlotState?[] states) => states.Select(state => state?.Vote).OfType<Vote>();
}
