using System.Buffers.Binary;
using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Engine.Shards;

namespace Synod.Engine.Consortium;

/// <summary>
/// This member's part in the consortium protocol under one member list. During a change of the members, a server has a seat for the old
/// list and one for the new. A seat always exchanges heights and decided blocks with the others. It submits signed batches, votes and
/// confirms strong reads only while its list decides the next slot.
/// </summary>
internal sealed class MemberSeat(
    MemberContext context, MemberChain chain, ListChange change, Mailbox mailbox, OwnBatches orders, MemberProbes probes)
{
    private const ulong SlotsAhead = 8;
    private const int EarlyBytes = 8 << 20;

    // The longest time that the loop spends on received messages before it turns to the voting on the next block. The limit is needed
    // because a faulty member can send requests that cause much work.
    private static readonly TimeSpan ReadingTime = TimeSpan.FromMilliseconds(5);

    // The shortest interval between empty signed batches, which serve only to force a new block. A read as of a future time waits for a
    // block of that time. Without this interval, a reader whose clock is far ahead would cause a flood of blocks.
    private static readonly TimeSpan EmptyOrderPeriod = TimeSpan.FromMilliseconds(100);

    private readonly MemberCatchUp _catchUp = new(context, chain, change);
    private readonly SignedBatchPool _pool = new(context.List, chain);
    private readonly RoundTimes _times = new(context.Committee, context.Self);

    // Messages of slots that this member has not reached yet.
    private MemberInbox _early = new(context.Committee.Members, EarlyBytes);

    // _slot is the voting on the next block, once it has begun. _before is the previous slot, which is kept because a late ballot for it
    // may prove that a member has cast contradicting ballots.
    private MemberSlot? _slot;
    private MemberSlot? _before;

    // The first slot in which this member may cast ballots. It is null in two cases: while this seat's member list does not decide the next
    // slot, and while the member's journal is new and too few other members have said how far they have voted.
    private ulong? _firstSlot;
    private bool _decides;
    private (Candidate, byte[])? _fetched;
    private TimeSpan _emptyOrderAt;

    public MemberContext Context => context;

    /// <summary>The block after the newest one, with its signature; null until it is decided here, or fetched.</summary>
    public (Candidate Block, byte[] Signature)? Decided => _fetched ?? _slot?.Decided;

    private ulong Height => chain.State.Height;

    private bool IsBeforeChange => chain.State.Signers.Members!.Hash != context.List.Hash;

    // True if this member may vote at once, even with a new journal: the next slot is the first that this member list decides, and this
    // member's key was not in the previous list. A member with a key from the previous list may already have voted in that slot, and lost
    // its journal since.
    private bool IsFounder => IsBeforeChange ? !chain.State.Signers.Members!.HasKeyOf(context.List.Members[context.Self]) : Height == 1;

    /// <summary>Starts voting if this seat's member list now decides the next slot, and stops voting if it no longer does.</summary>
    public void FollowChange()
    {
        if (_decides == (change.Deciding == context))
        {
            return;
        }

        if (_decides)
        {
            Leave();
        }
        else
        {
            Recover();
        }

        Remind();
    }

    /// <summary>Stops voting, and returns the strong reads that are not confirmed yet to the mailbox.</summary>
    public void Leave()
    {
        _decides = false;
        _firstSlot = null;
        _slot = null;
        mailbox.PutBack(probes.TakeWaiting());
    }

    /// <summary>
    /// Handles received messages for at most <see cref="ReadingTime"/>, or until a block is decided. Returns false if messages may be left.
    /// </summary>
    public async ValueTask<bool> ReadAsync(CancellationToken cancellationToken)
    {
        var end = context.Now + ReadingTime;
        while (context.Now < end && Decided is null)
        {
            if (context.Inbox.Take() is not var (sender, message))
            {
                return true;
            }

            await ReceiveAsync(sender, message, cancellationToken);
            FollowChange();
        }

        return false;
    }

    /// <summary>
    /// Does the work that is due: fetches missed blocks, confirms strong reads, signs a batch of waiting commands, and advances the voting
    /// on the next block.
    /// </summary>
    /// <param name="lacksCheckpoint">True if this member has no signature for its newest block. That is always so for block 1.</param>
    /// <param name="cancellationToken">Stops the work.</param>
    /// <returns>True if a timer may be due soon.</returns>
    public async ValueTask<bool> WorkAsync(bool lacksCheckpoint, CancellationToken cancellationToken)
    {
        _catchUp.Ask();
        if (!_decides || _fetched is not null)
        {
            return _catchUp.IsActive;
        }

        await FindFirstSlotAsync(cancellationToken);
        if (mailbox.TakeConfirmations() is { Count: > 0 } reads)
        {
            probes.Begin(reads, StatusFor(0));
        }

        // A member that must abstain for some slots requests empty blocks to get past them quickly, since its vote is needed as soon as
        // another member fails.
        var needsBlock = probes.Confirm(chain.State) || lacksCheckpoint || Height + 1 < _firstSlot;
        if (orders.IsFree && !IsBeforeChange && !_catchUp.IsFarBehind)
        {
            var request = change.FindRequest();
            if (request is not null || mailbox.HasMore || (needsBlock && _emptyOrderAt <= context.Now))
            {
                _emptyOrderAt = context.Now + EmptyOrderPeriod;
                await orders.PlaceAsync(context, request, cancellationToken);
                SendOrder();
            }
        }

        if (_firstSlot is not null && _slot is null && (IsBeforeChange || _pool.HasNext || chain.State.NextExpiry <= context.Clock))
        {
            _slot = NewSlot([]);

            // Other members may have begun voting on the new list's first slot before this member had collected the signatures of the
            // change. Handle their buffered messages now.
            if (IsBeforeChange)
            {
                await ReceiveEarlyAsync(cancellationToken);
            }
        }

        if (_slot is not null)
        {
            await _slot.WorkAsync(cancellationToken);
        }

        return _slot is not null || needsBlock || _catchUp.IsActive;
    }

    /// <summary>Moves on to the slot after the chain's new block.</summary>
    public async ValueTask AdvanceAsync(CancellationToken cancellationToken)
    {
        _before = _slot;
        _slot = null;
        _fetched = null;
        _pool.DropVoid();
        FollowChange();
        context.NoteStatus(context.Self, StatusFor(0), null);
        context.Broadcast(StatusFor(0));
        await ReceiveEarlyAsync(cancellationToken);
    }

    /// <summary>
    /// Asks the other members for their status, and resends the messages that they may have missed: this member's signed batch, its
    /// messages for the current slot, and any evidence of a member's misbehavior.
    /// </summary>
    public void Remind()
    {
        probes.Send();
        SendOrder();
        _slot?.Remind();
        context.RemindOfConvictions();
        context.NoteStatus(context.Self, StatusFor(0), null);
    }

    private void Recover()
    {
        var journal = context.Journal.Recover().Select(MemberCodec.DecodeRecord).ToArray();
        _decides = true;
        _firstSlot = context.Journal.Read(IMemberJournal.FirstSlot) is { Length: sizeof(ulong) } first
            ? BinaryPrimitives.ReadUInt64BigEndian(first) : null;

        // A member with a new key need not abstain. The ballots that it has forgotten were signed with its old key, so it cannot contradict
        // them.
        if (IsBeforeChange && IsFounder && _firstSlot > Height + 1)
        {
            _firstSlot = null;
        }

        _slot = _firstSlot is not null && journal.Any(record => record.Slot == Height + 1) ? NewSlot(journal) : null;
    }

    private async ValueTask FindFirstSlotAsync(CancellationToken cancellationToken)
    {
        if (_firstSlot is null && probes.FirstSlot(chain.State, IsFounder) is { } first)
        {
            var bytes = new byte[sizeof(ulong)];
            BinaryPrimitives.WriteUInt64BigEndian(bytes, first);
            context.Journal.Write(IMemberJournal.FirstSlot, bytes);
            _firstSlot = first;
            await ReceiveEarlyAsync(cancellationToken);
        }
    }

    private MemberSlot NewSlot(IReadOnlyList<MemberMessage> journal) =>
        new(context, chain, _pool, _times, Height + 1 < _firstSlot, journal, change.Signature);

    private MemberMessage.Status StatusFor(ulong probe) =>
        new(probe, Height, chain.State.HeadHash, NewestSlot(), TakesPart: Height + 1 >= _firstSlot);

    /// <summary>The newest slot that this member has decided, or may have voted in.</summary>
    private ulong NewestSlot()
    {
        if (_firstSlot is not { } first)
        {
            return ulong.MaxValue;
        }

        var newest = _slot is { HasVoted: true } ? Height + 1 : Height;
        return Math.Max(first - 1, newest);
    }

    private void SendOrder()
    {
        if (_decides && orders.Under(context.List) is { } order)
        {
            _pool.Add(order);
            context.Broadcast(new MemberMessage.Ordered(order.Bytes));
        }
    }

    private async ValueTask ReceiveAsync(int sender, byte[] bytes, CancellationToken cancellationToken)
    {
        MemberMessage message;
        try
        {
            message = MemberCodec.Decode(bytes, context.Committee.Members);
            if (message is MemberMessage.Ordered ordered)
            {
                var order = _pool.Read(ordered.Order);
                _pool.Add(order);
                _slot?.Receive(order);
            }
        }
        catch (FormatException)
        {
            // Only a faulty member sends a malformed message. It is not evidence for others, since it is not signed.
            return;
        }

        if (message is MemberMessage.Cast { Ballot.Kind: VoteKind.Vote })
        {
            context.NoteVote(sender);
        }

        if (message.Slot is not { } slot)
        {
            await AnswerAsync(sender, message, cancellationToken);
        }
        else if (slot == Height + 1 && _firstSlot is not null)
        {
            _slot ??= NewSlot([]);
            _slot.Receive(sender, message);
        }
        else if (slot > Height && slot - Height <= SlotsAhead)
        {
            _early.Add(sender, bytes);
        }
        else if (slot == _before?.Number)
        {
            // A late message still shows that its sender is alive, so that a slow leader is not treated as absent.
            _times.Heard(sender);
            _before.Witness(message);
        }
    }

    private async ValueTask AnswerAsync(int sender, MemberMessage message, CancellationToken cancellationToken)
    {
        switch (message)
        {
            case MemberMessage.Probe(var number):
                context.Send(sender, StatusFor(number));
                break;
            case MemberMessage.Status status:
                probes.Receive(sender, status);
                if (status.Height == Height && status.Head != chain.State.HeadHash)
                {
                    // The sender claims a different block at this height, so fetch that block. If it is validly signed, the consortium has
                    // forked.
                    context.Send(sender, new MemberMessage.AskFrom(Height));
                }

                break;
            case MemberMessage.AskFor(var hash) when _slot?.FindOrder(hash) is { } order:
                context.Send(sender, new MemberMessage.Ordered(order.Bytes));
                break;
            case MemberMessage.AskFor(var hash) when _slot?.Find(hash.ToId()) is { } block:
                context.Send(sender, new MemberMessage.Offered(block.Bytes));
                break;
            case MemberMessage.AskFrom(var height):
                await _catchUp.ServeAsync(sender, height, cancellationToken);
                break;
            case MemberMessage.Offered offered:
                _slot?.Receive(offered);
                break;
            case MemberMessage.Decided decided when await _catchUp.VerifyAsync(sender, decided, cancellationToken) is var (list, decision):
                if (_slot is not null)
                {
                    // A block that changes the members is decided by the new list. Its ballots use the new list's member numbers, so they
                    // are not passed to a slot of the old list.
                    _slot.ReceiveDecision(list == context.List.Hash ? decision : []);
                    await _slot.WorkAsync(cancellationToken);
                }

                var candidate = _slot?.Find(decision[0].Block) ?? chain.Replay(decided.Block);
                _fetched = candidate is null ? null : (candidate, decided.Signature.ToArray());
                break;
            case MemberMessage.Change signatures:
                change.Receive(signatures);
                break;
            case MemberMessage.Report report:
                change.Receive(context, sender, report);
                break;
            case MemberMessage.Accusation accusation:
                context.Convict(accusation);
                break;
        }
    }

    private async ValueTask ReceiveEarlyAsync(CancellationToken cancellationToken)
    {
        var early = _early;
        _early = new(context.Committee.Members, EarlyBytes);
        while (early.Take() is var (sender, message))
        {
            await ReceiveAsync(sender, message, cancellationToken);
        }
    }
}
