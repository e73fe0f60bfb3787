using Synod.Consensus;

namespace Synod.Runtime;

/// <summary>Gives this node's acceptor the votes that it missed, so that blocks from its absence do not stay on two disks.</summary>
/// <remarks>
/// A vote of another acceptor shows that a proposer sent that request. The mender delivers the request once more, which Paxos allows at any
/// time. In a decided slot, the vote on the highest ballot of a majority is for the chosen block.
/// </remarks>
/// <param name="store">The acceptors.</param>
/// <param name="plan">A plan whose base set has this node's acceptor.</param>
/// <param name="number">The number of that acceptor.</param>
/// <param name="entropy">Randomness.</param>
/// <param name="time">The clock for timeouts.</param>
internal sealed class VoteCatchUp(IStoreAcceptors store, AcceptorPlan plan, int number, VoteGaps gaps, IEntropy entropy, TimeProvider time)
{
    // Their votes share one flush. A store ends a range of large blocks early.
    private const int SlotsAtOnce = 256;

    private readonly int[] _numbers = [.. plan.Acceptors.Select(place => place.Number)];
    private long _fetched;

    /// <summary>How many votes it has given the acceptor.</summary>
    public long Fetched => Interlocked.Read(ref _fetched);

    /// <summary>Repairs the gaps of a shard, until none is left, or a slot is open, or another proposer is in the way.</summary>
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
            // An only acceptor has taken part in every decision.
            if (acceptors.Count == 1)
            {
                gaps.Mended(shard, gap.Last);
                continue;
            }

            // The tip is taken before the read, since the read shows chosen blocks only for slots that were decided before it. The slot at
            // the tip is read on its own.
            var tip = gaps.TipOf(shard);
            var isDecided = gap.First < tip;
            var limit = isDecided ? (int)Math.Min(Math.Min(gap.Last + 1, tip) - gap.First, SlotsAtOnce) : 1;
            var answers = await acceptors.ReadAsync(new Slot(gap.First), limit, cancellationToken);
            var others = answers.Where((_, i) => _numbers[i] != number).OfType<IReadOnlyList<SlotState>>().ToArray();

            // Each answer ends at its first missing slot. A slot needs enough answers to make a majority with this acceptor.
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
            return Count(await own.AskAsync(request, cancellationToken));
        }

        // An attempt in an open slot would depose the shard's leader. An attempt with the wrong set could change the slot's block.
        if (!isDecided || !await store.HasDecidedAllAsync(plan.Set, cancellationToken))
        {
            return false;
        }

        // The acceptor has promised a higher ballot. That happens to a leader's own acceptor while its node is cut off.
        var proposer = new SlotProposer(slot, Shard.DrawProposerId(entropy), acceptors.Count);
        proposer.Observe(state.Promised);
        return Count((await acceptors.ProposeAgainAsync(proposer, value => value, cancellationToken))?.GetValueOrDefault(number));
    }

    private bool Count(SlotAnswer? answer)
    {
        Interlocked.Add(ref _fetched, answer is Accepted ? 1 : 0);
        return answer is Accepted;
    }
}
