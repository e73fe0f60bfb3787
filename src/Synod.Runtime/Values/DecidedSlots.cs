using Synod.Consensus;

namespace Synod.Runtime;

/// <summary>Paxos in slots that are decided already, for erasure and repair.</summary>
internal static class DecidedSlots
{
    /// <summary>Makes one more attempt in a decided slot, which finds the value and offers a copy of it to every acceptor.</summary>
    /// <returns>The acceptors' answers by their numbers; null if another proposer has a higher ballot.</returns>
    /// <exception cref="NoQuorumException">Too few acceptors answer.</exception>
    /// <exception cref="CorruptRecordException">A majority has no vote in the slot.</exception>
    public static async ValueTask<IReadOnlyDictionary<int, SlotAnswer>?> ProposeAgainAsync(
        this AcceptorSet acceptors, SlotProposer proposer, Func<ReadOnlyMemory<byte>, ReadOnlyMemory<byte>> copy,
        CancellationToken cancellationToken, ISet<int>? missing = null)
    {
        if (await acceptors.RunAsync(proposer, proposer.Prepare(), cancellationToken) != ProposerPhase.Prepared)
        {
            return null;
        }

        var value = proposer.Adopted ?? throw new CorruptRecordException($"Slot {proposer.Slot} is decided, and a majority has no vote.");
        var request = new AcceptRequest(proposer.Slot, proposer.Ballot, copy(value));
        return await acceptors.AcceptEverywhereAsync(proposer, request, missing ?? new HashSet<int>(), cancellationToken);
    }
}
