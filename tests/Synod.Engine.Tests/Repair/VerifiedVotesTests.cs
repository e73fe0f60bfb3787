namespace Synod.Engine.Tests;

public sealed class VerifiedVotesTests
{
    private readonly VerifiedVotes _votes = new();

    [Fact]
    public void Votes_count_in_any_order_up_to_the_first_gap()
    {
        Accept(2, 1, 7, 5, 8, 4);
        Assert.Equal((2UL, 2L, 0UL), (_votes.HeightOf(1), _votes.CountUnverified(1, 7), _votes.HeightOf(2)));

        _votes.Add(1, 3, 6);
        Assert.Equal((8UL, 1L), (_votes.HeightOf(1), _votes.CountUnverified(1, 9)));
    }

    [Fact]
    public void Of_many_gaps_only_the_newest_are_told_apart()
    {
        Accept([.. Enumerable.Range(0, 500).Select(i => (2 * (ulong)i) + 1)]);

        Assert.Equal((1UL, 1000L - 16), (_votes.HeightOf(1), _votes.CountUnverified(1, 1000)));
    }

    [Fact]
    public void A_vote_for_a_block_in_doubt_is_not_stored_and_counts_only_once_it_is_read()
    {
        Accept(1, 2, 3);
        Assert.Equal(2UL, _votes.HeightsUpTo(decided: 2)[1]);

        _votes.Doubt(3);
        Accept(3, 4);
        Assert.Equal(2UL, _votes.HeightOf(1));

        _votes.Add(1, 3, 3);
        Assert.Equal(4UL, _votes.HeightOf(1));
    }

    private void Accept(params ulong[] slots) => Array.ForEach(slots, slot => _votes.AddAccepted(1, slot));
}
