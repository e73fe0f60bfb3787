namespace Synod.Consensus;

/// <summary>
/// One acceptor of one slot: single-decree Paxos (Lamport, <em>Paxos Made Simple</em>, 2001). Pure: it takes the durable state,
/// and returns the state that must be durable before the answer is sent.
/// </summary>
public static class SlotAcceptor
{
    /// <summary>Phase 1a: asks for a promise.</summary>
    public static AcceptorStep Prepare(SlotState state, Ballot ballot)
    {
        Check(state, ballot);

        // An equal ballot is a repeated request (see Ballot's remarks), and gets the same promise again.
        return ballot < state.Promised
            ? Unchanged(state, new Rejected(ballot, state.Promised))
            : Moved(state, state with { Promised = ballot }, new Promise(ballot, state.Vote));
    }

    /// <summary>Phase 2a: asks for a vote.</summary>
    /// <exception cref="InvalidOperationException">The ballot had another value before. No correct proposer does that.</exception>
    public static AcceptorStep Accept(SlotState state, Ballot ballot, ReadOnlyMemory<byte> value)
    {
        Check(state, ballot);
        if (ballot < state.Promised)
        {
            return Unchanged(state, new Rejected(ballot, state.Promised));
        }

        var vote = new Vote(ballot, value);
        if (state.Vote?.Ballot == ballot)
        {
            return state.Vote == vote
                ? Unchanged(state, new Accepted(ballot))
                : throw new InvalidOperationException($"Ballot {ballot} was used for two values.");
        }

        // A vote is a promise too. Otherwise a lower ballot could gather promises that do not mention this vote.
        return Moved(state, new SlotState(ballot, vote), new Accepted(ballot));
    }

    private static void Check(SlotState state, Ballot ballot)
    {
        if (ballot.Proposer == ProposerId.Nobody)
        {
            throw new ArgumentException("The ballot has no proposer.", nameof(ballot));
        }
    }

    private static AcceptorStep Unchanged(SlotState state, SlotAnswer answer) => new(state, MustPersist: false, answer);

    private static AcceptorStep Moved(SlotState before, SlotState after, SlotAnswer answer) =>
        new(after, MustPersist: after != before, answer);
}

/// <summary>The result of a request to an acceptor.</summary>
/// <param name="State">The acceptor's new state.</param>
/// <param name="MustPersist">True if the state changed, and must be durable before the answer is sent.</param>
public readonly record struct AcceptorStep(SlotState State, bool MustPersist, SlotAnswer Answer);
