namespace Synod.Consensus.Simulation;

/// <summary>A member's program: the real rules and timers, with a journal in memory. A block is a number.</summary>
internal sealed class Process(World world, int member, bool isFaulty, bool side, bool isTwin)
{
    // On disk.
    private readonly List<IReadOnlyList<MemberVote>> _chain = [];
    private readonly List<MemberEffect.Say> _said = [];
    private RoundCertificate _certificate = RoundCertificate.First;

    // In memory. There are no rules while the process is down, and after the last slot.
    private readonly HashSet<BlockId> _blocks = [];
    private RoundTimes _times = new(world.Committee, member);
    private SlotMember? _rules;
    private MemberEffect.Judge? _waiting;
    private Proposal? _own;
    private int _life;
    private bool _isUp;

    public int Member => member;

    public bool IsFaulty => isFaulty;

    public bool Side => side;

    public bool IsTwin => isTwin;

    public ulong Height => (ulong)_chain.Count;

    /// <summary>Its answer to a strong read, which survives a crash.</summary>
    public ulong NewestSlot => Height + ((_rules?.HasVoted ?? _said.Exists(say => say.Ballot.Kind == VoteKind.Vote)) ? 1ul : 0);

    public static BlockId BlockOf(ReadOnlyMemory<byte> content) => new(0, BitConverter.ToUInt64(content.Span));

    public void Start()
    {
        (_isUp, _times) = (true, new RoundTimes(world.Committee, member));
        Begin();
        Remind(_life);
    }

    public void Crash()
    {
        if (_isUp)
        {
            (_isUp, _rules, _life) = (false, null, _life + 1);
            world.After(world.Random.NextDouble(), Start);
        }
    }

    public void Receive(Process sender, object message)
    {
        foreach (var ballot in isFaulty ? [] : Forger.BallotsIn(message))
        {
            world.Referee.See(ballot);
        }

        switch (message)
        {
            case Behind(var height) when _isUp && height < Height:
                world.Send(this, sender, new Decided(_chain[(int)height]));
                break;
            case AskFor(var block) when _isUp && _blocks.Contains(block):
                world.Send(this, sender, new Offered(block));
                break;
            case Offered(var block):
                _blocks.Add(block);
                break;
            case Decided(var ballots) when ballots[0].Slot == Height + 1:
                _blocks.Add(ballots[0].Block);
                _rules?.ReceiveDecision(ballots);
                break;
            case MemberVote ballot:
                _times.Heard(sender.Member);
                _rules?.Receive(ballot);
                break;
            case RoundCertificate certificate:
                _rules?.Receive(certificate);
                break;
            case Proposal proposal:
                _times.Heard(sender.Member);
                _rules?.Receive(proposal, sender.Member);
                break;
        }

        Work();
    }

    private void Begin()
    {
        _blocks.Clear();
        _blocks.UnionWith(_said.Where(say => say.Ballot.Kind != VoteKind.Skip).Select(say => say.Ballot.Block));
        (_waiting, _own, _rules) = (null, null, Height < World.Slots ? new(world.Committee, member, Height + 1, abstains: false) : null);
        _rules?.Begin(_certificate, _said);
        Work();
    }

    private void Remind(int life)
    {
        if (life != _life || _rules is null)
        {
            return;
        }

        world.After(1, () => Remind(life));
        object?[] messages = [new Behind(Height), _rules.Certificate, _own, .. _rules.Reminders];
        foreach (var message in messages.OfType<object>())
        {
            world.Broadcast(this, message);
        }

        if ((_rules.Decision?[0].Block ?? _waiting?.Demanded) is { } wanted)
        {
            world.Broadcast(this, new AskFor(wanted));
        }
    }

    private void Work()
    {
        if (_waiting is var (proposal, demanded) && _blocks.Contains(demanded))
        {
            _waiting = null;
            _rules?.Executed(proposal.Round, demanded);
        }

        while (_rules is { } rules && rules.TryTake(out var effect))
        {
            Do(rules, effect);
        }

        if (_rules?.Decision is { } decision && _blocks.Contains(decision[0].Block))
        {
            if (!isFaulty)
            {
                world.Decided(this, decision);
            }

            _chain.Add(decision);
            _said.Clear();
            _certificate = RoundCertificate.First;
            Begin();
        }
    }

    private void Do(SlotMember rules, MemberEffect effect)
    {
        switch (effect)
        {
            case MemberEffect.Say say:
                Say(rules, say);
                break;
            case MemberEffect.Announce(var certificate):
                _certificate = certificate;
                _times.Entered(certificate);
                world.Broadcast(this, certificate);
                break;
            case MemberEffect.StartTimer timer:
                Later(rules, _times.Of(Height + 1, timer).TotalSeconds, () => rules.TimeOut(timer.Round, timer.IsForFinals));
                break;
            case MemberEffect.Lead(var certificate, var demanded):
                _own = new Proposal(Height + 1, certificate, demanded == BlockId.None ? world.NewContent() : []);
                world.Broadcast(this, _own);
                rules.Receive(_own, member);
                break;
            case MemberEffect.Judge(var proposal, var demanded) when demanded == BlockId.None:
                Later(rules, world.Random.NextDouble() / 100, () => Judge(rules, proposal));
                break;
            case MemberEffect.Judge judge:
                _waiting = judge;
                Later(rules, 0, () => { });
                break;
            case MemberEffect.Accuse accuse when !isFaulty:
                world.Referee.Accused(accuse.One.Member);
                break;
        }
    }

    // A member sometimes refuses a good block, as one with a false clock does. A faulty member sometimes votes for a false result.
    private void Judge(SlotMember rules, Proposal proposal)
    {
        var block = BlockOf(isFaulty && world.Chance(0.1) ? world.NewContent() : proposal.Content);
        _blocks.Add(block);
        if (world.Chance(0.03))
        {
            rules.TimeOut(proposal.Round, isForFinals: false);
        }
        else
        {
            rules.Executed(proposal.Round, block);
        }
    }

    // It may crash before the flush, and after it.
    private void Say(SlotMember rules, MemberEffect.Say say)
    {
        if (world.Crashes(this))
        {
            Crash();
            return;
        }

        _said.Add(say);
        if (!isFaulty)
        {
            world.Referee.See(say.Ballot);
        }

        if (world.Crashes(this))
        {
            Crash();
            return;
        }

        world.Broadcast(this, say.Ballot);
        rules.Receive(say.Ballot);
    }

    private void Later(SlotMember rules, double seconds, Action action) => world.After(seconds, () =>
    {
        if (_rules == rules)
        {
            action();
            Work();
        }
    });
}

internal sealed record Behind(ulong Height);

internal sealed record Decided(IReadOnlyList<MemberVote> Ballots);

internal sealed record AskFor(BlockId Block);

internal sealed record Offered(BlockId Block);
