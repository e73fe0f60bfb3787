using System.ComponentModel;

namespace Synod.Gateway;

[Description("How a slot was voted, as its acceptors have stored it.")]
internal sealed record BlockVotesBody(
    [property: Description("How many acceptors must accept a block on one ballot to choose it.")] int Majority,
    [property: Description("True if the records that were read prove that the block is chosen.")] bool Chosen,
    [property: Description("The block's size; 0 if no acceptor shows it.")] int Bytes,
    [property: Description("One item for each acceptor, by number.")] IReadOnlyList<AcceptorVoteBody> Votes)
{
    /// <summary>The body of a slot's votes.</summary>
    /// <param name="slot">The votes.</param>
    /// <param name="withReasons">False for a caller who must not learn the names of the service's files and hosts.</param>
    public static BlockVotesBody From(BlockVotes slot, bool withReasons) => new(
        slot.Majority, slot.IsChosen, slot.Bytes,
        [.. slot.Votes.Select(vote => new AcceptorVoteBody(
            vote.Acceptor, NameOf(vote.State), vote.Ballot is var (round, proposer) ? new BallotBody(round, $"{proposer:x32}") : null,
            withReasons ? vote.Reason : null))]);

    private static string NameOf(VoteState state) => state switch
    {
        VoteState.Accepted => "accepted",
        VoteState.OtherBlock => "other-block",
        VoteState.Promised => "promised",
        VoteState.None => "none",
        _ => "unreachable",
    };
}

[Description("One acceptor's record of a slot.")]
internal sealed record AcceptorVoteBody(
    [property: Description("The acceptor's number.")] int Acceptor,
    [property: Description("accepted, other-block, promised, none or unreachable.")] string State,
    [property: Description("The ballot of its vote, or else of its promise; null without either.")] BallotBody? Ballot,
    [property: Description("Why it is unreachable, for a caller who may read all ledgers; otherwise null.")] string? Reason);

[Description("An attempt to have a block chosen. Ballots are ordered by round, then by proposer.")]
internal sealed record BallotBody(
    [property: Description("0 for a stable leader. A higher round began with a request for promises.")] long Round,
    [property: Description("The id of the proposer, 32 hex digits. Each new leader draws one.")] string Proposer);
