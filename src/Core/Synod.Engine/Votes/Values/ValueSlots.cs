using Synod.Consensus;
using Synod.Engine.Ports;

namespace Synod.Engine.Votes;

/// <summary>
/// Runs single-decree Paxos in individual slots. There is no leader, so any number of processes may propose values concurrently.
/// </summary>
/// <param name="entropy">Randomness.</param>
/// <param name="time">The clock for pauses.</param>
internal sealed class ValueSlots(IEntropy entropy, TimeProvider time)
{
    /// <summary>
    /// Reads each acceptor's state of a slot, and waits for at least a majority. An item is null if its acceptor has no record of the slot,
    /// or has not answered.
    /// </summary>
    public static async Task<SlotState?[]> StatesAsync(AcceptorSet acceptors, Slot slot, CancellationToken cancellationToken) =>
        [.. (await acceptors.ReadAsync(slot, 1, cancellationToken)).Select(states => states is [var first, ..] ? first : null)];

    /// <summary>
    /// Returns the value that is decided in a slot; null if none was decided when the call began. If the votes leave that open, it runs a
    /// Paxos round to finish the slot.
    /// </summary>
    /// <param name="readsOnly">
    /// True to write nothing, so an undecided slot is not finished. The result may then be a value that was proposed and not decided.
    /// </param>
    public async Task<ReadOnlyMemory<byte>?> FindAsync(
        AcceptorSet acceptors, Slot slot, bool readsOnly, CancellationToken cancellationToken)
    {
        var states = await StatesAsync(acceptors, slot, cancellationToken);
        if (states.All(state => state?.Vote is null))
        {
            return null;
        }

        if (readsOnly)
        {
            // If the slot is decided, then the vote with the highest ballot in any majority is for the chosen value.
            return states.MaxBy(state => state?.Vote?.Ballot)!.Vote!.Value;
        }

        return Quorum.FindChosen(states)?.Value ?? await DecideAsync(acceptors, slot, null, cancellationToken);
    }

    /// <summary>
    /// Runs Paxos until a value is chosen in the slot, and returns that value. It proposes <paramref name="own"/> unless it finds an
    /// earlier vote. If <paramref name="own"/> is null and a majority has no vote, it returns null.
    /// </summary>
    public async Task<ReadOnlyMemory<byte>?> DecideAsync(AcceptorSet acceptors, Slot slot, byte[]? own, CancellationToken cancellationToken)
    {
        var proposer = NewProposer(acceptors, slot);
        for (var attempt = 0; ; attempt++)
        {
            if (await acceptors.RunAsync(proposer, proposer.Prepare(), cancellationToken) == ProposerPhase.Prepared)
            {
                if (proposer.Adopted is null && own is null)
                {
                    return null;
                }

                var request = proposer.Adopted is null ? proposer.ProposeOwn(own) : proposer.ProposeAdopted();
                if (await acceptors.RunAsync(proposer, request, cancellationToken) == ProposerPhase.Chosen)
                {
                    return proposer.Chosen;
                }
            }

            await PauseAsync(attempt, cancellationToken);
        }
    }

    /// <summary>Replaces the value of a decided slot with an equivalent one, in all acceptors that answer.</summary>
    /// <param name="missing">Receives the numbers of the acceptors that did not answer.</param>
    /// <returns>The ballot of the new votes.</returns>
    public async ValueTask<Ballot> RewriteAsync(
        AcceptorSet acceptors, Slot slot, Func<ReadOnlyMemory<byte>, ReadOnlyMemory<byte>> rewrite, ISet<int> missing,
        CancellationToken cancellationToken)
    {
        var proposer = NewProposer(acceptors, slot);
        for (var attempt = 0; ; attempt++)
        {
            if (await acceptors.ProposeAgainAsync(proposer, rewrite, cancellationToken, missing) is { } answers
                && !answers.Values.Any(answer => answer is Rejected))
            {
                return proposer.Ballot;
            }

            await PauseAsync(attempt, cancellationToken);
        }
    }

    private SlotProposer NewProposer(AcceptorSet acceptors, Slot slot) => new(slot, ProposerIds.Draw(entropy), acceptors.Count);

    // Randomized exponential backoff, up to about a second, so that two proposers stop preempting each other.
    private Task PauseAsync(int attempt, CancellationToken cancellationToken)
    {
        Span<byte> random = stackalloc byte[1];
        entropy.Fill(random);
        var maxMs = 32 << Math.Min(attempt, 5);
        return Task.Delay(TimeSpan.FromMilliseconds(1 + (maxMs * random[0] / 256)), time, cancellationToken);
    }
}
