namespace Synod.Engine.Ports;

/// <summary>Each acceptor's stored record for one slot, which is one height of a shard's chain.</summary>
/// <param name="Majority">How many acceptors must vote for a block to choose it.</param>
/// <param name="IsChosen">
/// True if the votes prove that a block is chosen. If false, this record describes the block that has the highest ballot.
/// </param>
/// <param name="Bytes">The size of the described block in bytes; 0 if no acceptor's record contains the block.</param>
/// <param name="Votes">One for each acceptor, in the order of their numbers.</param>
public sealed record BlockVotes(int Majority, bool IsChosen, int Bytes, IReadOnlyList<AcceptorVote> Votes);

/// <summary>One acceptor's record of a slot.</summary>
/// <param name="Acceptor">Its number.</param>
/// <param name="State">How the record relates to the slot's block.</param>
/// <param name="Ballot">The ballot of the acceptor's vote, or of its promise if it has not voted; null if it has neither.</param>
/// <param name="Reason">Why the record cannot be read; null if it can.</param>
public sealed record AcceptorVote(int Acceptor, VoteState State, (uint Round, UInt128 Proposer)? Ballot, string? Reason);

/// <summary>How an acceptor's record relates to the block of its slot.</summary>
public enum VoteState
{
    /// <summary>There is no record.</summary>
    None,

    /// <summary>The acceptor has promised a ballot, and has not voted.</summary>
    Promised,

    /// <summary>The acceptor has voted for the block.</summary>
    Accepted,

    /// <summary>The acceptor has voted for a different block.</summary>
    OtherBlock,

    /// <summary>The acceptor does not answer, or the record is damaged.</summary>
    Unreachable,
}
