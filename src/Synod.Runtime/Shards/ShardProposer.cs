using Synod.Consensus;

namespace Synod.Runtime;

/// <summary>
/// Drives the slots of a shard for one incarnation: recovers the chain as a new leader, then fills one slot after another.
/// It keeps the slot's proposer across recoveries, since a round must never be used twice.
/// </summary>
internal sealed class ShardProposer(ProposerId self, ShardAcceptors acceptors, ShardChain chain, ShardAlarm? alarm = null)
{
    // The proposer of the newest slot, and the set that it counts.
    private SlotProposer? _slot;
    private AcceptorSet? _set;
    private bool _hasReachedTip;

    public ProposerId Self => self;

    /// <summary>The incarnations before this one, whose ballots and blocks are no sign of a newer leader; null if none has led.</summary>
    public EarlierLeadership? Earlier { get; init; }

    /// <summary>The alarm that goes with each prepare; null for a shard that needs none.</summary>
    public ShardAlarm? Alarm => alarm;

    /// <summary>
    /// True from a recovery until the next proposal, if there are several acceptors. An acceptor outside the recovery's majority may have a
    /// vote at the tip, and a later recovery would complete that block. Only a chosen block rules this out.
    /// </summary>
    public bool MayHideBlock => CurrentSlot().Phase == ProposerPhase.Prepared && _set!.Count > 1;

    /// <summary>
    /// Completes and applies all blocks that may have been chosen after our last one. It ends at the tip: a prepared slot in which a
    /// majority has accepted nothing.
    /// </summary>
    /// <param name="yields">
    /// True if traces of a newer leader end the recovery: a block of another maker, or a ballot above ours. Without it a failure
    /// at the wrong moment would let the older of two processes take the lead back.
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
            // The snapshot that this incarnation has loaded may be a newer leader's.
            start = Earlier.Height;
        }

        while (true)
        {
            // Blocks that a majority of votes shows as chosen need no ballot of ours. The others need a whole round.
            var seen = await chain.CatchUpAsync(cancellationToken);
            await RenewSetAsync(cancellationToken);
            var slot = CurrentSlot();
            if (yields && (IsAnothers(seen, slot) || (chain.State.Height > start && !IsOurs(chain.State.HeadProposer))))
            {
                throw new DeposedException(blockCannotBeChosen: false);
            }

            // A rejection here concerns only this attempt, and says nothing of a block that may be in doubt.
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
    /// <exception cref="DeposedException">Another block may be chosen there.</exception>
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

        // An idle shard keeps this proposer until its next block.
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

    // Ballots below our prepared one are harmless remains, of other proposers or of our failed attempts. A majority had not accepted them
    // and has promised not to, so only a higher ballot can be chosen in the slot.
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

    // The slot's set is replaced if a change has settled the slot meanwhile. Only a recovery may do that: it never proposes in round 0.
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
