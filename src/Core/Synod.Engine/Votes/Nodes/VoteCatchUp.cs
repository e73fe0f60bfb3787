using Synod.Consensus;
using Synod.Engine.Ports;

namespace Synod.Engine.Votes;

/// <summary>
/// Fetches the votes that this node's acceptor missed while it was down or unreachable. Without this, the blocks from that time would
/// permanently have one replica fewer.
/// </summary>
/// <remarks>
/// Another acceptor's vote proves that a proposer sent the matching accept request. This class delivers that request to the local acceptor,
/// which to Paxos is only a delayed message. In a decided slot, the vote with the highest ballot among a majority is for the chosen block.
/// </remarks>
/// <param name="store">The acceptors.</param>
/// <param name="plan">The store's record of its acceptors. This node's acceptor must be among the current ones.</param>
/// <param name="number">The number of this node's acceptor.</param>
/// <param name="entropy">Randomness.</param>
/// <param name="time">The clock for timeouts.</param>
internal sealed class VoteCatchUp(IStoreAcceptors store, AcceptorPlan plan, int number, VoteGaps gaps, IEntropy entropy, TimeProvider time)
{
    // The most slots that are fetched together, so that their writes share one disk flush. A store returns fewer if the blocks are large.
    private const int SlotsAtOnce = 256;

    private readonly int[] _numbers = [.. plan.Acceptors.Select(place => place.Number)];
    private long _fetched;

    /// <summary>How many missed votes this instance has stored in the local acceptor.</summary>
    public long Fetched => Interlocked.Read(ref _fetched);

    /// <summary>
    /// Fills the gaps in the local acceptor's votes for one shard. It stops early at a slot that may be undecided, or where another
    /// proposer interferes.
    /// </summary>
    /// <exception cref="NoQuorumException">Too few acceptors answer.</exception>
    /// <exception cref="StoreException">This node's acceptor cannot be read or written.</exception>
    public async Task MendAsync(ShardKey shard, CancellationToken cancellationToken)
    {
        var acceptors = new AcceptorSet([.. _numbers.Select(one => store.Open(one, shard))], NodeCalls.Timeout, time)
        {
            Numbers = _numbers,
            YieldsAtOnce = true,
            IsInUse = token => store.HasDecidedAllAsync(plan.Set, token),
        };
        while (gaps.FirstOf(shard) is { } gap)
        {
            // With a single acceptor, no block was chosen without its vote, so there is nothing to fetch.
            if (acceptors.Count == 1)
            {
                gaps.Mended(shard, gap.Last);
                continue;
            }

            // The tip is the highest slot known to have a record, and all slots below it are decided. Take the tip before the read, because
            // a read is sure to show the chosen block only if the slot was decided before the read began. The tip itself may be undecided,
            // so it is read on its own.
            var tip = gaps.TipOf(shard);
            var isDecided = gap.First < tip;
            var limit = isDecided ? (int)Math.Min(Math.Min(gap.Last + 1, tip) - gap.First, SlotsAtOnce) : 1;
            var answers = await acceptors.ReadAsync(new Slot(gap.First), limit, cancellationToken);
            var others = answers.Where((_, i) => _numbers[i] != number).OfType<IReadOnlyList<SlotState>>().ToArray();

            // Each acceptor's answer ends at its first missing slot, so the answers differ in length. Handle the slots that are covered by
            // a majority, counting the local acceptor, but always at least one slot.
            var count = Math.Max(1, others.Select(states => states.Count).OrderDescending().ElementAt(Quorum.Majority(answers.Count) - 2));
            var mended = await Task.WhenAll(Enumerable.Range(0, count).Select(i => TryMendAsync(
                acceptors, shard, new Slot(gap.First + (ulong)i), isDecided,
                others.Select(states => states.ElementAtOrDefault(i)?.Vote).OfType<Vote>().MaxBy(vote => vote.Ballot), cancellationToken)));
            if (mended.Contains(false))
            {
                gaps.Postpone(shard, gap.First);
                return;
            }

            gaps.Mended(shard, gap.First + (ulong)count - 1);
        }
    }

    private async Task<bool> TryMendAsync(
        AcceptorSet acceptors, ShardKey shard, Slot slot, bool isDecided, Vote? highest, CancellationToken cancellationToken)
    {
        var own = store.Open(number, shard) ?? throw new StoreException($"Acceptor {number} is lost.");
        var state = await own.ReadAsync(slot, 1, cancellationToken) is [var kept, ..] ? kept : SlotState.Empty;
        if (highest is null || state.Vote?.Ballot >= highest.Ballot)
        {
            return state.Vote is not null;
        }

        if (state.Promised <= highest.Ballot)
        {
            var request = new AcceptRequest(slot, highest.Ballot, highest.Value);
            return Count(await own.HandleAsync(request, cancellationToken));
        }

        // The new Paxos round below is safe only in a decided slot, and with the current set of acceptors. In an undecided slot it would
        // depose the shard's leader, and with an outdated set it could change the slot's block.
        if (!isDecided || !await store.HasDecidedAllAsync(plan.Set, cancellationToken))
        {
            return false;
        }

        // The local acceptor has promised a higher ballot and would reject the copied vote, so run a new round above that promise. This
        // happens to a leader's own acceptor while its node is cut off from the others.
        var proposer = new SlotProposer(slot, ProposerIds.Draw(entropy), acceptors.Count);
        proposer.Observe(state.Promised);
        return Count((await acceptors.ProposeAgainAsync(proposer, value => value, cancellationToken))?.GetValueOrDefault(number));
    }

    private bool Count(SlotAnswer? answer)
    {
        Interlocked.Add(ref _fetched, answer is Accepted ? 1 : 0);
        return answer is Accepted;
    }
}
