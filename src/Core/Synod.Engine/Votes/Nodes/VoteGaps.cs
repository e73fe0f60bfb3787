using Synod.Consensus;
using Synod.Engine.Ports;

namespace Synod.Engine.Votes;

/// <summary>Slots of a shard in which an acceptor may lack its vote.</summary>
/// <param name="First">The first slot.</param>
/// <param name="Last">The last slot.</param>
/// <param name="HasVotes">True if it has a vote in each, which may be for a block that was not chosen.</param>
internal readonly record struct VoteGap(ulong First, ulong Last, bool HasVotes);

/// <summary>
/// Tracks the ranges of slots in which this node's acceptor lacks votes. It infers them from the slots of local writes and from the other
/// acceptors' progress, so it never has to scan the disk. It is thread-safe.
/// </summary>
/// <param name="whole">For each shard, the slot up to which the acceptor is known to have every vote.</param>
internal sealed class VoteGaps(IReadOnlyDictionary<ShardKey, ulong> whole)
{
    // The most gaps (ranges of missing votes) that are tracked per shard. Beyond that, the last gap is extended to cover each new one.
    private const int MaxGaps = 64;

    private readonly Lock _lock = new();

    // Guarded by _lock.
    private readonly Dictionary<ShardKey, Chain> _chains = whole.ToDictionary(
        shard => shard.Key, shard => new Chain { Newest = shard.Value });

    /// <summary>For each shard, the slot up to which the acceptor has every vote.</summary>
    public IReadOnlyDictionary<ShardKey, ulong> Whole => Read(() => _chains.ToDictionary(
        shard => shard.Key, shard => shard.Value.Gaps is [var first, ..] ? first.First - 1 : shard.Value.Newest));

    /// <summary>The shards in which this node's acceptor may lack votes.</summary>
    public IReadOnlyList<ShardKey> Shards => Read(() => _chains.Where(shard => shard.Value.Gaps.Count > 0).Select(s => s.Key).ToArray());

    /// <summary>
    /// The number of slots in which this node's acceptor may lack its vote. Votes that only await a comparison do not count, since each
    /// start of a leader leaves one.
    /// </summary>
    public long Count => Read(() => _chains.Values.SelectMany(chain => chain.Gaps).Where(gap => !gap.HasVotes)
        .Sum(gap => (long)(gap.Last - gap.First + 1)));

    /// <summary>Records that the local acceptor has voted in a slot. Any slots that it skipped are recorded as missing.</summary>
    public void Voted(ShardKey shard, ulong slot, Ballot ballot)
    {
        var vote = new VoteMark(slot, ballot.Round, ballot.Proposer.Value, HasVoted: true);
        lock (_lock)
        {
            var chain = ChainOf(shard);

            // Round 0 belongs to the proposer of the block before. So if that proposer had round 0 there too, that vote was for its block.
            var confirmsNewest = ballot.Round == 0 && chain.Compared == vote with { Slot = slot - 1 };
            if (slot == chain.Newest + 1 && chain.Newest > 0 && !confirmsNewest)
            {
                chain.DoubtNewest();
            }

            chain.Reach(slot, missing: slot - 1, newest: slot);
            if (slot == chain.Newest)
            {
                chain.Compared = vote;
            }
        }
    }

    /// <summary>Records another acceptor's progress. Any slots by which the local acceptor is behind are recorded as missing.</summary>
    public void Heard(ShardKey shard, VoteMark mark)
    {
        var voted = mark.HasVoted ? mark.Slot : mark.Slot - 1;
        lock (_lock)
        {
            var chain = ChainOf(shard);
            if (voted > chain.Newest)
            {
                chain.Compared = null;
            }
            else if (chain.Compared?.IsBefore(mark) == true)
            {
                // A later attempt, in that slot or the next, may have chosen another block.
                chain.DoubtNewest();
                chain.Compared = mark;
            }

            chain.Reach(mark.Slot, missing: voted, newest: voted);
        }
    }

    /// <summary>The lowest range of a shard's slots in which the local acceptor may lack votes; null if there is none.</summary>
    public VoteGap? FirstOf(ShardKey shard) => Read(() => _chains[shard].Gaps is [var first, ..] ? first : default(VoteGap?));

    /// <summary>The highest slot in which an acceptor is known to have a record. All slots below it are decided.</summary>
    public ulong TipOf(ShardKey shard) => Read(() => _chains[shard].Touched);

    /// <summary>
    /// Removes the slots up to <paramref name="last"/> from the shard's lowest range of missing votes, because those votes are now stored.
    /// </summary>
    public void Mended(ShardKey shard, ulong last)
    {
        lock (_lock)
        {
            _chains[shard].Take(last);
        }
    }

    /// <summary>
    /// Stops listing a slot's vote as missing while the slot may still be undecided, so that fetching it is not retried for now. It is
    /// listed again when a vote in that slot or a later one is reported. Does nothing if the slot is known to be decided by now.
    /// </summary>
    public void Postpone(ShardKey shard, ulong slot)
    {
        lock (_lock)
        {
            if (_chains[shard] is var chain && slot == chain.Touched)
            {
                chain.Gaps.RemoveAll(gap => gap.First == slot);
                chain.Newest = slot - 1;
                chain.Compared = null;
            }
        }
    }

    private Chain ChainOf(ShardKey shard)
    {
        if (!_chains.TryGetValue(shard, out var chain))
        {
            _chains[shard] = chain = new Chain();
        }

        return chain;
    }

    private T Read<T>(Func<T> read)
    {
        lock (_lock)
        {
            return read();
        }
    }

    private sealed class Chain
    {
        public List<VoteGap> Gaps { get; } = [];

        /// <summary>Every slot up to this one either has a local vote, or is listed as missing.</summary>
        public ulong Newest { get; set; }

        /// <summary>The highest slot in which any acceptor is known to have a record.</summary>
        public ulong Touched { get; set; }

        /// <summary>
        /// The local vote in <see cref="Newest"/>, or the later progress of another acceptor for which that vote was doubted. Null if this
        /// process has not cast that vote.
        /// </summary>
        public VoteMark? Compared { get; set; }

        public void Reach(ulong touched, ulong missing, ulong newest)
        {
            if (missing > Newest)
            {
                // Start the range of missing votes at the last slot that has a local vote, because that vote may be for a block that was
                // not chosen.
                Add(new VoteGap(Math.Max(Newest, 1), missing, HasVotes: false));
            }

            Newest = Math.Max(Newest, newest);
            Touched = Math.Max(Touched, touched);
        }

        /// <summary>Has the vote in <see cref="Newest"/> compared with those of the other acceptors.</summary>
        public void DoubtNewest() => Add(new VoteGap(Newest, Newest, HasVotes: true));

        public void Take(ulong last)
        {
            Gaps[0] = Gaps[0] with { First = last + 1 };
            if (last == Gaps[0].Last)
            {
                Gaps.RemoveAt(0);
            }
        }

        private void Add(VoteGap gap)
        {
            if (Gaps.Count < MaxGaps)
            {
                Gaps.Add(gap);
                return;
            }

            Gaps[^1] = new VoteGap(Gaps[^1].First, gap.Last, Gaps[^1].HasVotes && gap.HasVotes);
        }
    }
}
