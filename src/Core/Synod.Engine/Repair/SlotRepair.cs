using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Engine.Votes;

namespace Synod.Engine.Repair;

/// <summary>The outcome of repairing one slot of one acceptor.</summary>
internal enum RepairOutcome
{
    /// <summary>The record needs no repair.</summary>
    Sound,

    /// <summary>The acceptor had no vote, and has the block now.</summary>
    Filled,

    /// <summary>
    /// The acceptor had an outdated value, which was overwritten. It was a block that was not chosen, or a block that still had metadata
    /// that was erased elsewhere.
    /// </summary>
    Replaced,

    /// <summary>The record was damaged, and has the block now.</summary>
    Rewritten,

    /// <summary>The slot may still be undecided, so it was not repaired. Only the shard's leader may run a Paxos round there.</summary>
    Open,

    /// <summary>
    /// The repair must be retried later: no majority of the other acceptors agrees on a block now, or another process wrote the record
    /// first.
    /// </summary>
    Postponed,
}

/// <summary>
/// Repairs one acceptor's record of a slot, by copying the vote that the <em>other</em> acceptors have there. Those that have the vote must
/// be a majority of all acceptors (docs/operate/repair.md).
/// </summary>
/// <remarks>
/// A damaged record has lost its promise and its vote, but Paxos does not allow an acceptor to forget either. The loss is harmless once a
/// majority that excludes this acceptor has voted on one ballot: that majority rejects all lower ballots, and reports its block to all
/// higher ones. Copying from a single acceptor would be unsafe. Its vote may be for a block that was not chosen, and a second such vote
/// would make that block look chosen.
/// </remarks>
/// <param name="acceptors">All acceptors of the store.</param>
/// <param name="own">The acceptor to repair. Its vote store must not be null.</param>
/// <param name="haveDecidedAll">
/// Returns true if these acceptors are still the store's current set, and false if a newer set may have decided a slot by now.
/// </param>
/// <param name="entropy">Randomness.</param>
/// <param name="time">The clock for timeouts.</param>
internal sealed class SlotRepair(
    IReadOnlyList<RepairedAcceptor> acceptors, RepairedAcceptor own, Func<CancellationToken, ValueTask<bool>> haveDecidedAll,
    IEntropy entropy, TimeProvider time)
{
    private readonly ISlotStore _votes = own.Votes!;

    /// <summary>Repairs a slot, if it needs that.</summary>
    /// <param name="isDecided">True if the caller knows that a block is chosen there.</param>
    /// <param name="cancellationToken">Cancels at any point.</param>
    /// <exception cref="StoreException">The acceptor cannot be read or written.</exception>
    public async Task<RepairOutcome> MendAsync(ShardKey shard, Slot slot, bool isDecided, CancellationToken cancellationToken)
    {
        // Read our record before the other acceptors'. If an erasure rewrites it after they were read, its version changes and our
        // conditional write fails.
        var (state, damaged) = await ReadOwnAsync(shard, slot, cancellationToken);
        if (acceptors.Count == 1)
        {
            return state.Vote is null ? RepairOutcome.Postponed : RepairOutcome.Sound;
        }

        var others = NodeCalls.AcceptorsOf(shard, [.. acceptors.Select(one => one == own ? null : one.Votes)], time);
        try
        {
            var states = await ValueSlots.StatesAsync(others, slot, cancellationToken);

            // A stub, the fixed value that replaces a deleted ledger's vote, may be copied from any single acceptor, since it proves that
            // the ledger is deleted. A Paxos round would fail anyway, because a stub has the highest ballot.
            if (!SlotStub.Is(state) && states.Any(SlotStub.Is))
            {
                return damaged is not null
                    ? await RewriteAsync(damaged, SlotStub.State.Vote!, cancellationToken)
                    : await DeliverAsync(shard, slot, state, SlotStub.State.Vote!, cancellationToken);
            }

            if (state.Vote is { } kept && !IsOutvoted(kept, states))
            {
                return RepairOutcome.Sound;
            }

            if (Quorum.FindChosen(states) is not { } chosen || chosen.Ballot < state.Promised)
            {
                // A record in the next slot shows that this one is decided.
                if (!isDecided && (await ValueSlots.StatesAsync(others, slot.Next, cancellationToken)).All(next => next is null))
                {
                    return RepairOutcome.Open;
                }

                if (!await haveDecidedAll(cancellationToken))
                {
                    return RepairOutcome.Postponed;
                }

                var proposer = new SlotProposer(slot, ProposerIds.Draw(entropy), others.Count);
                proposer.Observe(states.Append(state).Max(one => one?.Promised ?? Ballot.None));
                await others.ProposeAgainAsync(proposer, value => value, cancellationToken);
                states = await ValueSlots.StatesAsync(others, slot, cancellationToken);
            }

            return Quorum.FindChosen(states) is not { } vote || !await haveDecidedAll(cancellationToken) ? RepairOutcome.Postponed
                : damaged is not null ? await RewriteAsync(damaged, vote, cancellationToken)
                : await DeliverAsync(shard, slot, state, vote, cancellationToken);
        }
        catch (NoQuorumException)
        {
            return RepairOutcome.Postponed;
        }
    }

    // In a decided slot, take the vote with the highest ballot among a majority: it is for the chosen block, and lacks any erased metadata.
    private static bool IsOutvoted(Vote vote, SlotState?[] others) =>
        others.Select(other => other?.Vote).OfType<Vote>().Append(vote).MaxBy(one => one.Ballot) is { } highest
        && !highest.Value.Span.SequenceEqual(vote.Value.Span);

    private async Task<(SlotState State, DamagedRecord? Damaged)> ReadOwnAsync(
        ShardKey shard, Slot slot, CancellationToken cancellationToken)
    {
        try
        {
            return ((await _votes.ReadAsync(shard, slot, cancellationToken))?.State ?? SlotState.Empty, null);
        }
        catch (CorruptRecordException e) when (e.Record is not null)
        {
            return (SlotState.Empty, e.Record);
        }
    }

    private async Task<RepairOutcome> RewriteAsync(DamagedRecord damaged, Vote vote, CancellationToken cancellationToken)
    {
        var (shard, slot, version) = damaged;
        if (!(await _votes.WriteAsync(shard, slot, new SlotState(vote.Ballot, vote), version, cancellationToken)).Written)
        {
            return RepairOutcome.Postponed;
        }

        // Throws if the disk damages the new record too.
        await _votes.ReadAsync(shard, slot, cancellationToken);
        return RepairOutcome.Rewritten;
    }

    // Resends the accept request that the other acceptors accepted. To Paxos this is a delayed message, which is always safe.
    private async Task<RepairOutcome> DeliverAsync(
        ShardKey shard, Slot slot, SlotState before, Vote vote, CancellationToken cancellationToken) =>
        await new StoredAcceptor(shard, _votes).HandleAsync(new AcceptRequest(slot, vote.Ballot, vote.Value), cancellationToken) is Accepted
            ? before.Vote is null ? RepairOutcome.Filled : RepairOutcome.Replaced
            : RepairOutcome.Postponed;
}
