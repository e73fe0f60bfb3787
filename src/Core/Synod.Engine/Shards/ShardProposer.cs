using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Engine.Votes;

namespace Synod.Engine.Shards;

/// <summary>
/// Runs Paxos for a shard's chain, in which each position (slot) is a separate Paxos instance that chooses one block. As a new leader, it
/// first learns or completes all blocks that earlier leaders may have got chosen. It then proposes one block after another. It keeps the
/// current <see cref="SlotProposer"/> across recoveries, since a round number must never be used twice in a slot.
/// </summary>
internal sealed class ShardProposer(ProposerId self, ShardAcceptors acceptors, ShardChain chain, ShardAlarm? alarm = null)
{
    // The Paxos proposer of the newest slot, and the acceptor set whose responses it counts.
    private SlotProposer? _slot;
    private AcceptorSet? _set;
    private bool _hasReachedTip;

    public ProposerId Self => self;

    /// <summary>
    /// Identifies the ballots and blocks that this shard made before it ran out of memory and reloaded, so that they are not mistaken for
    /// those of a newer leader; null if it was not a leader then.
    /// </summary>
    public EarlierLeadership? Earlier { get; init; }

    /// <summary>
    /// Stores a row on the acceptors with each Paxos prepare (an alarm), so that the ledger is opened again after a crash; null if the
    /// shard keeps no alarms.
    /// </summary>
    public ShardAlarm? Alarm => alarm;

    /// <summary>
    /// True if the next slot may hold a block that recovery did not see. Recovery reads only a majority, so another acceptor may have a
    /// vote there, and a later recovery could complete that block. Only getting a block chosen rules this out. So with several acceptors,
    /// this is true from a recovery until the next proposal.
    /// </summary>
    public bool MayHideBlock => CurrentSlot().Phase == ProposerPhase.Prepared && _set!.Count > 1;

    /// <summary>
    /// Completes and applies all blocks that may have been chosen after our last one. It stops at the first free slot: one for which Paxos
    /// phase 1 has succeeded, and in which a majority has accepted nothing.
    /// </summary>
    /// <param name="yields">
    /// True to give up on finding a newer leader's block or higher ballot. Otherwise, after a failure at the wrong moment, the older of two
    /// processes could take the leadership back.
    /// </param>
    /// <param name="cancellationToken">Stops the recovery wherever it is.</param>
    /// <exception cref="DeposedException">Another proposer has a higher ballot.</exception>
    /// <exception cref="NoQuorumException">Too few acceptors answer.</exception>
    public async ValueTask RecoverAsync(bool yields, CancellationToken cancellationToken)
    {
        var start = chain.State.Height;
        if (_slot?.Slot.Number > start)
        {
            acceptors.Verified.Doubt(_slot.Slot.Number);
        }

        if (Earlier is not null && !_hasReachedTip)
        {
            // This shard was the leader before it ran out of memory and reloaded. Look for another leader's blocks from the height that it
            // had then, since the snapshot that it has now loaded may already contain such blocks.
            start = Earlier.Height;
        }

        while (true)
        {
            // First apply the blocks that the stored votes already prove to be chosen. Only the remaining slots need both phases of Paxos.
            var seen = await chain.CatchUpAsync(cancellationToken);
            await RenewSetAsync(cancellationToken);
            var slot = CurrentSlot();
            if (yields && (IsAnothers(seen, slot) || (chain.State.Height > start && !IsOurs(chain.State.HeadProposer))))
            {
                throw new DeposedException(blockCannotBeChosen: false);
            }

            // If this prepare is rejected, only this attempt has failed. An earlier proposal with an unknown outcome may still be chosen.
            slot.Observe(seen);
            await PrepareAsync(slot, cancellationToken);
            if (slot.Adopted is null)
            {
                _hasReachedTip = true;
                alarm?.CleanUp(_set!, cancellationToken);
                return;
            }

            await RunAsync(slot, slot.ProposeAdopted(), cancellationToken);
            await chain.ApplyAsync(slot.Chosen, cancellationToken);
        }
    }

    /// <summary>Gets a block chosen in the next slot. The caller applies it to the state.</summary>
    /// <exception cref="DeposedException">Another proposer has a higher ballot, so a different block may be chosen in the slot.</exception>
    /// <exception cref="NoQuorumException">The outcome is unknown until the next recovery.</exception>
    public async ValueTask ProposeAsync(ReadOnlyMemory<byte> value, CancellationToken cancellationToken)
    {
        if (alarm is not null)
        {
            await alarm.FollowChangeAsync(cancellationToken);
        }

        var slot = CurrentSlot();
        SlotRequest request = slot.Phase == ProposerPhase.Prepared
            ? slot.ProposeOwn(value)
            : slot.ProposeInRoundZero(new ProposerId(chain.State.HeadProposer), value);
        await RunAsync(slot, request, cancellationToken, isOwnBlock: true);

        // Free the block's bytes: an idle shard keeps this slot's proposer until its next block.
        slot.ReleaseValue();
    }

    /// <summary>
    /// Confirms that our newest block is still the newest. If a majority of acceptors has seen no ballot above ours in the next slot,
    /// nothing was chosen there before this call.
    /// </summary>
    /// <exception cref="DeposedException">Another proposer has used the next slot.</exception>
    /// <exception cref="NoQuorumException">Too few acceptors answer.</exception>
    public async ValueTask ConfirmAsync(CancellationToken cancellationToken)
    {
        var slot = CurrentSlot();
        var answers = await _set!.ReadAsync(slot.Slot, 1, cancellationToken);
        if (answers.Any(a => a is [var state, ..] && IsAnothers(state.Promised, slot)))
        {
            throw new DeposedException(blockCannotBeChosen: false);
        }
    }

    // True if the ballot is another leader's and is higher than ours. Lower ballots are harmless leftovers of other proposers or of our own
    // failed attempts: a majority had not accepted them and has promised not to, so they cannot be chosen.
    private bool IsAnothers(Ballot seen, SlotProposer slot) => seen > slot.Ballot && !IsOurs(seen.Proposer.Value);

    private bool IsOurs(UInt128 maker) => maker >= (Earlier?.FirstProposer ?? self).Value && maker <= self.Value;

    private async ValueTask PrepareAsync(SlotProposer slot, CancellationToken cancellationToken)
    {
        var prepare = slot.Prepare();
        var preparing = RunAsync(slot, prepare, cancellationToken);
        if (alarm is null)
        {
            await preparing;
            return;
        }

        await Task.WhenAll(preparing.AsTask(), alarm.ArmAsync(prepare, _set!, cancellationToken));
    }

    private async ValueTask RunAsync(
        SlotProposer slot, SlotRequest request, CancellationToken cancellationToken, bool isOwnBlock = false)
    {
        if (await _set!.RunAsync(slot, request, cancellationToken) == ProposerPhase.Preempted)
        {
            throw new DeposedException(blockCannotBeChosen: isOwnBlock && slot.IsRejectedByAll);
        }
    }

    // Switches the current slot to a newer acceptor set, if a change of acceptors has moved the slot there meanwhile. Only a recovery may
    // do this, because it always runs Paxos phase 1 first. It never uses round 0, in which a leader proposes without that phase.
    private async ValueTask RenewSetAsync(CancellationToken cancellationToken)
    {
        var set = await acceptors.FindAsync(chain.State, cancellationToken);
        var before = CurrentSlot();
        if (_set!.Number < set.Number)
        {
            _slot = new SlotProposer(before.Slot, self, set.Count);
            _set = set;
            _slot.Observe(before.Ballot);
        }
    }

    private SlotProposer CurrentSlot()
    {
        var next = new Slot(chain.State.Height + 1);
        if (_slot?.Slot != next)
        {
            _set = acceptors.After(chain.State);
            _slot = new SlotProposer(next, self, _set.Count);
        }

        return _slot;
    }
}
