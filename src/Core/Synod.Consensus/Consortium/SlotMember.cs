using System.Diagnostics.CodeAnalysis;

namespace Synod.Consensus;

/// <summary>
/// One member's rules for one slot of a consortium: Simplex (Chan and Pass, <em>Simplex Consensus</em>, 2023), with a decision by the votes
/// of all. Pure: events go in, and <see cref="TryTake"/> gives the effects.
/// </summary>
/// <remarks>
/// The host verifies all signatures first, and that members' numbers are in range. A host that fails to do an effect drops this object, and
/// begins again from its journal. The proof of safety is in docs/internals/consortium.md.
/// </remarks>
/// <param name="committee">The members.</param>
/// <param name="self">This member's number.</param>
/// <param name="abstains">True to give no ballots: the member may have given some in this slot, and lost its journal.</param>
public sealed class SlotMember(Committee committee, int self, ulong slot, bool abstains)
{
    // Ballots of rounds further ahead are dropped, so that a faulty member cannot fill the memory. A certificate brings this member to such
    // a round, and the other members then resend their ballots.
    private const int RoundsAhead = 2;

    private readonly Dictionary<int, RoundState> _rounds = [];
    private readonly HashSet<BlockId> _executed = [];
    private readonly Queue<MemberEffect> _effects = [];

    /// <summary>The certificate of the present round.</summary>
    public RoundCertificate Certificate { get; private set; } = RoundCertificate.First;

    /// <summary>The present round.</summary>
    public int Round => Certificate.Round;

    /// <summary>The ballots that have decided the slot; null until then.</summary>
    public IReadOnlyList<MemberVote>? Decision { get; private set; }

    /// <summary>True if this member has voted in any round.</summary>
    public bool HasVoted => _rounds.Values.Any(round => round.OwnVote != BlockId.None);

    /// <summary>This member's ballots that others may still need. The host sends them again and again, with the certificate.</summary>
    public IEnumerable<MemberVote> Reminders =>
        _rounds.Where(round => round.Key >= Round - 1).SelectMany(round => round.Value.Ballots).Where(ballot => ballot.Member == self);

    /// <summary>Takes the next effect; false if there is none.</summary>
    public bool TryTake([NotNullWhen(true)] out MemberEffect? effect) => _effects.TryDequeue(out effect);

    /// <summary>Begins the slot, with the contents of the journal. Call it once, before all else.</summary>
    /// <param name="certificate">The newest certificate; <see cref="RoundCertificate.First"/> for none.</param>
    /// <param name="said">The ballots that this member has given, signed.</param>
    public void Begin(RoundCertificate certificate, IReadOnlyList<MemberEffect.Say> said)
    {
        foreach (var (ballot, votes) in said)
        {
            var round = At(ballot.Round);
            round.Ballots.Add(ballot);
            round.NoteOwn(ballot);
            round.Votes ??= votes.Count > 0 ? votes : null;
        }

        Certificate = certificate;
        foreach (var (number, _) in _rounds.Where(round => round.Key >= Round && round.Value.Votes is not null))
        {
            _effects.Enqueue(new MemberEffect.StartTimer(number, IsForFinals: true));
        }

        Open();
    }

    /// <summary>Counts a ballot. Only the first of a member, kind and round counts.</summary>
    public void Receive(MemberVote ballot)
    {
        if (ballot.Slot != slot || ballot.Round > Round + RoundsAhead || !Witness(ballot) || Decision is not null)
        {
            return;
        }

        var round = At(ballot.Round);
        var alike = round.Ballots.FindAll(other => other.Kind == ballot.Kind && other.Block == ballot.Block);
        if (ballot.Kind == VoteKind.Skip)
        {
            TryLeave(ballot.Round);
        }
        else if (alike.Count >= (ballot.Kind == VoteKind.Vote ? committee.Members : committee.Quorum))
        {
            Decision = alike;
        }
        else if (ballot.Kind == VoteKind.Vote && alike.Count == committee.Quorum)
        {
            NoteVotes(alike);
        }
    }

    /// <summary>Enters a later round, if the certificate is valid.</summary>
    public void Receive(RoundCertificate certificate)
    {
        if (certificate.Demand(committee, slot) is null)
        {
            return;
        }

        Enter(certificate);
        foreach (var ballot in certificate.Ballots)
        {
            Receive(ballot);
        }
    }

    /// <summary>Takes the first valid proposal of a round's leader.</summary>
    public void Receive(Proposal proposal, int sender)
    {
        if (proposal.Slot != slot || sender != committee.LeaderOf(slot, proposal.Round)
            || proposal.Certificate.Demand(committee, slot) is not { } demanded)
        {
            return;
        }

        Receive(proposal.Certificate);

        // Also after a decision or a skip: the member needs the block, and executing it is cheaper than fetching it.
        if (proposal.Round == Round && At(Round) is { Demanded: null } round)
        {
            round.Demanded = demanded;
            _effects.Enqueue(new MemberEffect.Judge(proposal, demanded));
        }
    }

    /// <summary>Takes a decision as a whole: a faulty member in its quorum may have sent this member a different ballot.</summary>
    public void ReceiveDecision(IReadOnlyList<MemberVote> ballots)
    {
        if (committee.IsDecision(ballots) && ballots[0].Slot == slot)
        {
            Decision ??= ballots;
            foreach (var ballot in ballots)
            {
                Witness(ballot);
            }
        }
    }

    /// <summary>The proposal of a round is good, and its block is executed.</summary>
    public void Executed(int round, BlockId block)
    {
        var state = At(round);
        _executed.Add(block);
        if (round == Round && state is { HasSkipped: false, Demanded: { } demanded } && state.OwnVote == BlockId.None
            && (demanded == BlockId.None || demanded == block))
        {
            Say(VoteKind.Vote, round, block, []);
        }

        foreach (var number in _rounds.Keys)
        {
            TryFinal(number);
        }
    }

    /// <summary>A timer is over. It is safe to call this early, for example when the round's proposal is bad.</summary>
    public void TimeOut(int round, bool isForFinals)
    {
        var state = At(round);
        if (isForFinals && state.Votes is { } votes)
        {
            Enter(new RoundCertificate([votes]));
        }
        else if (!isForFinals && round == Round && state is { Votes: null, HasFinal: false, HasSkipped: false })
        {
            Say(VoteKind.Skip, round, state.OwnVote, []);
        }
    }

    /// <summary>A known ballot that this one contradicts; null for none.</summary>
    public MemberVote? FindContradicted(MemberVote ballot)
    {
        return _rounds.GetValueOrDefault(ballot.Round)?.Ballots.Find(ballot.Contradicts);
    }

    private RoundState At(int round) => _rounds.TryGetValue(round, out var state) ? state : _rounds[round] = new RoundState();

    /// <summary>Keeps a ballot; false if its member has given one of this kind in the round before.</summary>
    private bool Witness(MemberVote ballot)
    {
        if (FindContradicted(ballot) is { } earlier)
        {
            _effects.Enqueue(new MemberEffect.Accuse(earlier, ballot));
        }

        var known = At(ballot.Round).Ballots;
        if (known.Exists(other => (other.Member, other.Kind) == (ballot.Member, ballot.Kind)))
        {
            return false;
        }

        known.Add(ballot);
        return true;
    }

    private void Say(VoteKind kind, int round, BlockId block, IReadOnlyList<MemberVote> votes)
    {
        if (Decision is null && !abstains)
        {
            var ballot = new MemberVote(kind, slot, round, block, self);
            At(round).NoteOwn(ballot);
            _effects.Enqueue(new MemberEffect.Say(ballot, votes));
        }
    }

    private void NoteVotes(IReadOnlyList<MemberVote> votes)
    {
        var round = votes[0].Round;
        if (At(round).Votes is not null)
        {
            return;
        }

        At(round).Votes = votes;
        TryFinal(round);
        if (round >= Round)
        {
            _effects.Enqueue(new MemberEffect.StartTimer(round, IsForFinals: true));
        }
    }

    private void TryFinal(int round)
    {
        if (_rounds[round] is { Votes: { } votes, HasFinal: false, HasSkipped: false } && _executed.Contains(votes[0].Block))
        {
            Say(VoteKind.Final, round, votes[0].Block, votes);
        }
    }

    private void TryLeave(int round)
    {
        MemberVote[] skips = [.. At(round).Ballots.Where(ballot => ballot.Kind == VoteKind.Skip).Take(committee.Quorum)];
        if (skips.Length < committee.Quorum)
        {
            return;
        }

        if (RoundCertificate.DemandOf(skips, committee) != BlockId.None)
        {
            Enter(new RoundCertificate([skips]));
        }
        else if (round == Round)
        {
            Enter(new RoundCertificate([.. Certificate.Quorums, skips]));
        }
    }

    private void Enter(RoundCertificate certificate)
    {
        if (certificate.Round > Round && Decision is null)
        {
            Certificate = certificate;
            _effects.Enqueue(new MemberEffect.Announce(certificate));
            Open();
        }
    }

    private void Open()
    {
        if (Certificate.Quorums is [[{ Kind: VoteKind.Vote }, ..] votes, ..])
        {
            NoteVotes(votes);
        }

        _effects.Enqueue(new MemberEffect.StartTimer(Round, IsForFinals: false));
        if (committee.LeaderOf(slot, Round) == self && At(Round).OwnVote == BlockId.None)
        {
            _effects.Enqueue(new MemberEffect.Lead(Certificate, Certificate.Demand(committee, slot) ?? BlockId.None));
        }

        // The round's skips may have come before its certificate.
        TryLeave(Round);
    }

    private sealed class RoundState
    {
        public List<MemberVote> Ballots { get; } = [];

        /// <summary>The only block that this round may vote for; <see cref="BlockId.None"/> for any; null before its proposal.</summary>
        public BlockId? Demanded { get; set; }

        /// <summary>A quorum of votes for one block; null if none is known.</summary>
        public IReadOnlyList<MemberVote>? Votes { get; set; }

        public BlockId OwnVote { get; private set; }

        public bool HasFinal { get; private set; }

        public bool HasSkipped { get; private set; }

        public void NoteOwn(MemberVote ballot)
        {
            if (ballot.Kind == VoteKind.Vote)
            {
                OwnVote = ballot.Block;
            }

            HasFinal |= ballot.Kind == VoteKind.Final;
            HasSkipped |= ballot.Kind == VoteKind.Skip;
        }
    }
}
