using Synod.Consensus;
using Synod.Ledger;

namespace Synod.Engine.Tests;

/// <summary>Which of a node's own votes are compared with those of the others, because they may be for a block that lost.</summary>
public class VoteGapsTests
{
    private static readonly ShardKey Shard = Machine.BankShard;
    private static readonly VoteGap FirstSlot = new(1, 1, HasVotes: true);

    private readonly VoteGaps _gaps = new(new Dictionary<ShardKey, ulong>());

    [Fact]
    public void The_votes_for_a_stable_leader_are_not_compared()
    {
        _gaps.Voted(Shard, 1, BallotOf(round: 0, proposer: 7));
        _gaps.Voted(Shard, 2, BallotOf(round: 0, proposer: 7));
        _gaps.Heard(Shard, new VoteMark(1, 0, 7, HasVoted: true));
        _gaps.Heard(Shard, new VoteMark(2, 0, 7, HasVoted: true));

        Assert.Empty(_gaps.Shards);
    }

    [Theory]
    [InlineData(0, 0, 8)]
    [InlineData(0, 1, 7)]
    [InlineData(1, 0, 7)]
    [InlineData(1, 1, 7)]
    public void A_vote_is_compared_if_the_next_one_does_not_confirm_it(uint round, uint nextRound, ulong nextProposer)
    {
        _gaps.Voted(Shard, 1, BallotOf(round, proposer: 7));
        _gaps.Voted(Shard, 2, BallotOf(nextRound, nextProposer));

        Assert.Equal(FirstSlot, _gaps.FirstOf(Shard));
        Assert.Equal(0UL, _gaps.Whole[Shard]);
        Assert.Equal(0, _gaps.Count);
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(2, false)]
    public void The_newest_vote_is_compared_once_for_a_later_attempt(ulong slot, bool hasVoted)
    {
        var attempt = new VoteMark(slot, 1, 8, hasVoted);
        _gaps.Voted(Shard, 1, BallotOf(round: 0, proposer: 7));

        _gaps.Heard(Shard, attempt);
        Assert.Equal(FirstSlot, _gaps.FirstOf(Shard));

        _gaps.Mended(Shard, 1);
        _gaps.Heard(Shard, attempt);
        Assert.Empty(_gaps.Shards);
    }

    [Fact]
    public void A_slot_that_is_postponed_is_not_listed_however_often_it_was_doubted()
    {
        _gaps.Voted(Shard, 1, BallotOf(round: 0, proposer: 7));
        _gaps.Heard(Shard, new VoteMark(1, 1, 8, HasVoted: false));
        _gaps.Heard(Shard, new VoteMark(1, 1, 8, HasVoted: true));

        _gaps.Postpone(Shard, 1);

        Assert.Empty(_gaps.Shards);
    }

    private static Ballot BallotOf(uint round, ulong proposer) => new(round, new ProposerId(proposer));
}
