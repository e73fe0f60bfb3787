using Synod.Consensus;
using Synod.Engine.Ports;

namespace Synod.Engine.Votes;

/// <summary>Runs further Paxos rounds in slots that are already decided. Erasure and repair use this to rewrite votes safely.</summary>
internal static class DecidedSlots
{
    /// <summary>
    /// Runs one more Paxos round in a decided slot. It learns the chosen value, passes it through <paramref name="copy"/>, and proposes the
    /// result to every acceptor.
    /// </summary>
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
