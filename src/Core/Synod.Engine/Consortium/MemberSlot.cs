using Synod.Consensus;
using Synod.Proofs;

namespace Synod.Engine.Consortium;

/// <summary>
/// Runs one consortium member's voting on one block. <see cref="SlotMember"/> has the protocol's rules as a pure state machine, and this
/// class does the I/O for it. It verifies incoming messages, fetches and executes what a leader proposes, and signs, journals and
/// broadcasts this member's ballots.
/// </summary>
internal sealed class MemberSlot
{
    // How far a proposed block's time may be ahead of or behind the voter's clock. Each further round allows one second more, because with
    // fixed limits clock skew could halt the chain permanently.
    public static readonly TimeSpan MaxAhead = TimeSpan.FromSeconds(0.5);
    public static readonly TimeSpan MaxBehind = TimeSpan.FromSeconds(5);

    // The delay before the first request for a missing signed batch or block, which is usually on its way already, and the delay between
    // further requests.
    private static readonly TimeSpan FirstAsk = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan NextAsk = TimeSpan.FromMilliseconds(250);

    private readonly MemberContext _context;
    private readonly MemberChain _chain;
    private readonly SignedBatchPool _pool;
    private readonly RoundTimes _times;
    private readonly byte[]? _change;
    private readonly SlotMember _rules;
    private readonly Dictionary<BlockId, Candidate> _candidates = [];
    private readonly HashSet<BlockId> _inJournal = [];

    // The signed batches that this slot's proposals name. They are kept here as well as in the pool of waiting batches. Otherwise a faulty
    // member could push its own batch out of the pool before the others have fetched it, and so make every round fail.
    private readonly Dictionary<Hash256, Order> _proposed = [];
    private readonly List<(TimeSpan Due, MemberEffect.StartTimer Timer)> _timers = [];

    // A proposal that this member cannot vote on yet, because it lacks data: one of the proposal's signed batches, or the block that must
    // be proposed again according to the ballots that started the round (the round certificate).
    private MemberEffect.Judge? _pendingProposal;
    private Proposal? _own;
    private TimeSpan? _askAt;
    private int _asked;

    /// <summary>Begins the slot after the chain's newest block.</summary>
    /// <param name="context">The member.</param>
    /// <param name="pool">The signed batches that wait for a block.</param>
    /// <param name="times">Computes the timeouts of the rounds.</param>
    /// <param name="abstains">True if the member must not cast ballots in this slot.</param>
    /// <param name="journal">The records of its journal.</param>
    /// <param name="change">In the first slot of a new member list, the old members' signature on the change; otherwise null.</param>
    public MemberSlot(
        MemberContext context, MemberChain chain, SignedBatchPool pool, RoundTimes times, bool abstains,
        IReadOnlyList<MemberMessage> journal, byte[]? change)
    {
        _context = context;
        _chain = chain;
        _pool = pool;
        _times = times;
        _change = change;
        Number = chain.State.Height + 1;
        _rules = new SlotMember(context.Committee, context.Self, Number, abstains);
        foreach (var block in journal.OfType<MemberMessage.Offered>().Select(offered => offered.Block))
        {
            if (BlockCodec.FindHeader(block.Span)?.Height == Number && chain.Replay(block) is { } candidate)
            {
                _inJournal.Add(Keep(candidate));
            }
        }

        // In the first slot of a new member list, skip the records that were signed under the old list. If the old list had stalled in this
        // slot, the journal may still have its ballots.
        var records = journal.Where(record => record.Slot == Number && (change is null || IsOfThisList(record))).ToArray();
        _rules.Begin(
            records.OfType<MemberMessage.Certified>().LastOrDefault()?.Certificate ?? RoundCertificate.First,
            [.. records.OfType<MemberMessage.Cast>().Select(cast => new MemberEffect.Say(cast.Ballot, cast.Votes))]);
    }

    public ulong Number { get; }

    public bool HasVoted => _rules.HasVoted;

    /// <summary>The decided block and its signature; null until the slot is decided and this member has the block.</summary>
    public (Candidate Block, byte[] Signature)? Decided => _rules.Decision is { } decision && Find(decision[0].Block) is { } block
        ? (block, SignedBallots.SignatureOf(decision))
        : null;

    /// <summary>
    /// The id of a block that this member lacks and must fetch; null if there is none. Either the block was decided, or the ballots that
    /// started the round (the round certificate) demand that it is proposed again.
    /// </summary>
    private BlockId? Wanted =>
        (_rules.Decision?[0].Block ?? _pendingProposal?.Demanded) is { } id && id != BlockId.None && Find(id) is null ? id : null;

    public Candidate? Find(BlockId id) => _candidates.GetValueOrDefault(id);

    /// <summary>
    /// Returns the signed batch with this hash if a proposal in this slot has named it, and this member has it; otherwise null.
    /// </summary>
    public Order? FindOrder(Hash256 hash) => _proposed.GetValueOrDefault(hash);

    /// <summary>Keeps a received signed batch if the pending proposal is waiting for it.</summary>
    public void Receive(Order order)
    {
        if (MissingOrders().Contains(order.Hash))
        {
            _proposed[order.Hash] = order;
        }
    }

    /// <summary>Verifies a received proposal, ballot or certificate for this slot, and passes it to the protocol's rules.</summary>
    public void Receive(int sender, MemberMessage message)
    {
        switch (message)
        {
            case MemberMessage.Cast when _rules.Decision is not null:
                Witness(message);
                break;
            case MemberMessage.Cast { Ballot: var ballot } when ballot.Member == sender && _context.Ballots.Verify(ballot):
                _times.Heard(sender);
                _rules.Receive(ballot);
                break;
            case MemberMessage.Certified { Certificate: var certificate } when certificate.Round > _rules.Round && Verify(certificate):
                _rules.Receive(certificate);
                break;
            case MemberMessage.Proposed { Proposal: var proposal } when proposal.Round >= _rules.Round && Verify(proposal.Certificate):
                _times.Heard(sender);
                _rules.Receive(proposal, sender);
                break;
        }
    }

    /// <summary>Replays and keeps a received block, if it is the block that this member is missing.</summary>
    public void Receive(MemberMessage.Offered offered)
    {
        if (Wanted is { } id && BlockCodec.FindHeader(offered.Block.Span)?.Hash() == id.ToHash()
            && _chain.Replay(offered.Block) is { } block)
        {
            Keep(block);
        }
    }

    /// <summary>
    /// Checks a ballot that has arrived too late to count. If it contradicts a known ballot of the same member, records the two as evidence
    /// against that member. The late ballot's signature is verified only in that case.
    /// </summary>
    public void Witness(MemberMessage message)
    {
        if (message is MemberMessage.Cast { Ballot: var ballot } && _rules.FindContradicted(ballot) is { } known
            && _context.Ballots.Verify(ballot))
        {
            _context.Convict(known, ballot);
        }
    }

    /// <summary>Passes the ballots that decided this slot to the protocol's rules. The caller has verified their signatures.</summary>
    public void ReceiveDecision(IReadOnlyList<MemberVote> decision) => _rules.ReceiveDecision(decision);

    /// <summary>
    /// Carries out the actions that the protocol's rules request, executes a pending proposal and fires due timers, until nothing is left
    /// to do. It then requests any missing data.
    /// </summary>
    public async ValueTask WorkAsync(CancellationToken cancellationToken)
    {
        do
        {
            while (_rules.TryTake(out var effect))
            {
                await DoAsync(effect, cancellationToken);
            }
        }
        while (await TryJudgeAsync(cancellationToken) || TryTimeOut());

        AskForMissing();
    }

    /// <summary>
    /// Resends this member's round certificate, proposal and ballots for this slot, since the other members may have missed them.
    /// </summary>
    public void Remind()
    {
        if (_rules.Round > 0)
        {
            _context.Broadcast(new MemberMessage.Certified(_rules.Certificate));
        }

        if (_own?.Round == _rules.Round)
        {
            _context.Broadcast(new MemberMessage.Proposed(_own));
        }

        foreach (var ballot in _rules.Reminders)
        {
            _context.Broadcast(new MemberMessage.Cast(ballot, []));
        }
    }

    // Check the certificate's structure before its signatures, because that is cheaper.
    private bool Verify(RoundCertificate certificate) =>
        certificate.Demand(_context.Committee, Number) is not null && certificate.Ballots.All(_context.Ballots.Verify);

    private bool IsOfThisList(MemberMessage record) =>
        record is MemberMessage.Cast cast ? _context.Ballots.Verify(cast.Ballot) : Verify(((MemberMessage.Certified)record).Certificate);

    private NewBlock? ContentOf(Proposal proposal) =>
        MemberCodec.DecodeNewBlock(proposal.Content, _context.Committee.Members, isChange: _change is not null);

    private BlockId Keep(Candidate candidate)
    {
        var id = candidate.Draft.BlockHash.ToId();
        _candidates[id] = candidate;
        return id;
    }

    private async ValueTask DoAsync(MemberEffect effect, CancellationToken cancellationToken)
    {
        switch (effect)
        {
            case MemberEffect.Accuse(var one, var other):
                _context.Convict(one, other);
                break;
            case MemberEffect.Judge judge:
                _pendingProposal = judge;
                _askAt = null;
                MissingOrders().Select(_pool.Find).OfType<Order>().ToList().ForEach(Receive);
                break;
            case not null when _rules.Decision is not null:
                // The slot is already decided, so skip the remaining actions that the protocol has requested. That often saves flushing
                // this member's "final" ballot to the journal.
                break;
            case MemberEffect.Say say:
                await SayAsync(say, cancellationToken);
                break;
            case MemberEffect.Announce(var certificate):
                _context.Journal.Append([MemberCodec.Encode(new MemberMessage.Certified(certificate))]);
                _context.Broadcast(new MemberMessage.Certified(certificate));
                _times.Entered(certificate);
                break;
            case MemberEffect.StartTimer timer:
                _timers.Add((_context.Now + _times.Of(Number, timer), timer));
                break;
            case MemberEffect.Lead(var certificate, var demanded):
                var content = new NewBlock(_context.Clock, _change is null ? _pool.Choose() : []) { Change = _change };
                _own = new Proposal(Number, certificate, demanded == BlockId.None ? MemberCodec.Encode(content) : []);
                _context.Broadcast(new MemberMessage.Proposed(_own));
                _rules.Receive(_own, _context.Self);
                break;
        }
    }

    private async ValueTask SayAsync(MemberEffect.Say say, CancellationToken cancellationToken)
    {
        var block = say.Ballot.Kind == VoteKind.Skip ? null : _candidates[say.Ballot.Block];
        var ballot = await _context.Ballots.SignAsync(say.Ballot, block?.Draft.Block.Header, _context.Key, cancellationToken);
        var record = MemberCodec.Encode(new MemberMessage.Cast(ballot, say.Votes));

        // Save the block in the journal along with the ballot. A later round may have to propose that block again, and only the members
        // that voted for it have it.
        if (block is not null && _inJournal.Add(ballot.Block))
        {
            _context.Journal.Append([MemberCodec.Encode(new MemberMessage.Offered(block.Bytes)), record]);
        }
        else
        {
            _context.Journal.Append([record]);
        }

        _context.Broadcast(new MemberMessage.Cast(ballot, []));
        _rules.Receive(ballot);
        if (ballot.Kind == VoteKind.Vote)
        {
            _context.NoteVote(_context.Self);
        }
    }

    /// <summary>
    /// Executes the pending proposal, and tells the protocol's rules whether it is acceptable. Returns false if no proposal is pending, or
    /// if a signed batch or block that it needs is still missing.
    /// </summary>
    private async ValueTask<bool> TryJudgeAsync(CancellationToken cancellationToken)
    {
        if (_pendingProposal is not var (proposal, id) || (id != BlockId.None && Find(id) is null) || MissingOrders().Any())
        {
            return false;
        }

        _pendingProposal = null;
        var isGood = id != BlockId.None;
        if (!isGood && ContentOf(proposal) is { } content)
        {
            var ahead = content.Time.ToDateTimeOffset() - _context.Time.GetUtcNow();
            var leeway = TimeSpan.FromSeconds(proposal.Round);
            var maker = _context.Committee.LeaderOf(Number, proposal.Round);
            _context.NoteClock(maker, ahead);

            // Executes the block even if its time looks wrong: this member's clock may be the wrong one, and the others may decide it.
            var block = _change is null
                ? await _chain.ExecuteAsync(maker, content.Time, [.. content.Orders.Select(order => _proposed[order])], cancellationToken)
                : _chain.Change(maker, content.Time, _context.List, content.Change);
            if (block is not null)
            {
                id = Keep(block);
                isGood = ahead <= MaxAhead + leeway && -ahead <= MaxBehind + leeway;
            }
        }

        if (isGood)
        {
            _rules.Executed(proposal.Round, id);
        }
        else
        {
            _rules.TimeOut(proposal.Round, isForFinals: false);
        }

        return true;
    }

    private IEnumerable<Hash256> MissingOrders()
    {
        if (_pendingProposal is null || _pendingProposal.Demanded != BlockId.None || ContentOf(_pendingProposal.Proposal) is not { } block)
        {
            return [];
        }

        return block.Orders.Where(order => !_proposed.ContainsKey(order));
    }

    private bool TryTimeOut()
    {
        var now = _context.Now;
        var index = _timers.FindIndex(timer => timer.Due <= now);
        if (index < 0)
        {
            return false;
        }

        var (round, isForFinals) = _timers[index].Timer;
        _timers.RemoveAt(index);
        _rules.TimeOut(round, isForFinals);
        return true;
    }

    private void AskForMissing()
    {
        if (Wanted is null && _pendingProposal is null)
        {
            _askAt = null;
        }
        else
        {
            _askAt ??= _context.Now + FirstAsk;
        }

        var isDue = _askAt <= _context.Now;
        if (!isDue)
        {
            return;
        }

        _askAt = _context.Now + NextAsk;
        if (Wanted is { } id)
        {
            var member = _context.Others.ElementAt(_asked % (_context.Committee.Members - 1));
            _asked++;
            _context.Send(member, new MemberMessage.AskFor(id.ToHash()));
        }

        foreach (var order in MissingOrders())
        {
            _context.Send(_context.Committee.LeaderOf(Number, _pendingProposal!.Proposal.Round), new MemberMessage.AskFor(order));
        }
    }
}
