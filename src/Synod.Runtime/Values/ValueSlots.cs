using Synod.Consensus;

namespace Synod.Runtime;

/// <summary>Slots in which any number of processes decide values, each by ordinary Paxos and without a leader.</summary>
/// <param name="entropy">Randomness.</param>
/// <param name="time">The clock for pauses.</param>
internal sealed class ValueSlots(IEntropy entropy, TimeProvider time)
{
    /// <summary>The states of a slot; null for an acceptor without a record, or without an answer. A majority has answered.</summary>
    public static async Task<SlotState?[]> StatesAsync(AcceptorSet acceptors, Slot slot, CancellationToken cancellationToken) =>
        [.. (await acceptors.ReadAsync(slot, 1, cancellationToken)).Select(states => states is [var first, ..] ? first : null)];

    /// <summary>The value that is decided in a slot; null if none was when the call began.</summary>
    /// <param name="readsOnly">True to write nothing. The value may then be only proposed.</param>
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
            // In a decided slot, the vote on the highest ballot of a majority is for the chosen value.
            return states.MaxBy(state => state?.Vote?.Ballot)!.Vote!.Value;
        }

        return Quorum.FindChosen(states)?.Value ?? await DecideAsync(acceptors, slot, null, cancellationToken);
    }

    /// <summary>Decides a slot, and returns its value. Without a value of its own, it returns null if a majority has not voted.</summary>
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
    /// <param name="missing">Gets the numbers of the other acceptors.</param>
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

    private SlotProposer NewProposer(AcceptorSet acceptors, Slot slot) => new(slot, Shard.DrawProposerId(entropy), acceptors.Count);

    // Random and growing, up to a second, so that two proposers stop preempting each other.
    private Task PauseAsync(int attempt, CancellationToken cancellationToken)
    {
        Span<byte> random = stackalloc byte[1];
        entropy.Fill(random);
        var maxMs = 32 << Math.Min(attempt, 5);
        return Task.Delay(TimeSpan.FromMilliseconds(1 + (maxMs * random[0] / 256)), time, cancellationToken);
    }
}
