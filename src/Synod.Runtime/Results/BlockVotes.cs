namespace Synod.Runtime;

/// <summary>The acceptors' stored records of one slot.</summary>
/// <param name="Majority">How many acceptors choose a block.</param>
/// <param name="IsChosen">True if the records prove that the block is chosen. Otherwise it is the block of the highest ballot.</param>
/// <param name="Bytes">The size of that block; 0 if no record has it.</param>
/// <param name="Votes">One for each acceptor, in the order of their numbers.</param>
public sealed record BlockVotes(int Majority, bool IsChosen, int Bytes, IReadOnlyList<AcceptorVote> Votes);

/// <summary>One acceptor's record of a slot.</summary>
/// <param name="Acceptor">Its number.</param>
/// <param name="State">How the record relates to the slot's block.</param>
/// <param name="Ballot">The ballot of its vote, or else of its promise; null without either.</param>
/// <param name="Reason">Why the record cannot be read; null if it can.</param>
public sealed record AcceptorVote(int Acceptor, VoteState State, (uint Round, UInt128 Proposer)? Ballot, string? Reason);

/// <summary>How an acceptor's record relates to the block of its slot.</summary>
public enum VoteState
{
    /// <summary>There is no record.</summary>
    None,

    /// <summary>It has a promise and no vote.</summary>
    Promised,

    /// <summary>It has a vote for the block.</summary>
    Accepted,

    /// <summary>It has a vote for another block.</summary>
    OtherBlock,

    /// <summary>The acceptor does not answer, or the record is damaged.</summary>
    Unreachable,
}
