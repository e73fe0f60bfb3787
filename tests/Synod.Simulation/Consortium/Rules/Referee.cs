namespace Synod.Consensus.Simulation;

/// <summary>The checkers. They see everything, and count and compare by themselves, without the code that they check.</summary>
public sealed class Referee(int members, IReadOnlySet<int> faulty)
{
    public const string OneBlockASlot = "one block a slot";
    public const string NoHonestMemberConvicted = "no honest member convicted";
    public const string DecisionsCountedAnew = "decisions counted anew";
    public const string LaterVotesAgree = "after a decision, honest votes are for its block";
    public const string FreshReads = "reads see what was decided";
    public const string ForksConvict = "a fork convicts more than f";
    public const string Progress = "progress";

    private readonly int _f = (members - 1) / 3;
    private readonly Dictionary<ulong, (BlockId Block, int Round)> _decided = [];

    // The ballots that honest members have sent or received, by member, slot and round.
    private readonly Dictionary<(int, ulong, int), List<MemberVote>> _known = [];
    private readonly HashSet<int> _convicted = [];

    public HashSet<string> Failed { get; } = [];

    public bool HasAccused { get; private set; }

    public int HighestRound { get; private set; }

    /// <summary>The newest slot that an honest member has decided.</summary>
    public ulong Height => (ulong)_decided.Count;

    public void See(MemberVote ballot)
    {
        var key = (ballot.Member, ballot.Slot, ballot.Round);
        var others = _known.TryGetValue(key, out var known) ? known : _known[key] = [];
        if (others.Exists(other => other.Kind == ballot.Kind && other.Block == ballot.Block))
        {
            return;
        }

        if (others.Exists(other => IsLie(other, ballot) || IsLie(ballot, other)))
        {
            _convicted.Add(ballot.Member);
            Require(faulty.Contains(ballot.Member), NoHonestMemberConvicted);
        }

        others.Add(ballot);
        RequireAgreement(ballot);
        HighestRound = Math.Max(HighestRound, ballot.Round);
    }

    public void Accused(int member)
    {
        HasAccused = true;
        Require(faulty.Contains(member), NoHonestMemberConvicted);
    }

    public void Decided(ulong slot, IReadOnlyList<MemberVote> ballots)
    {
        var (kind, _, round, block, _) = ballots[0];
        var signers = ballots.Where(one => (one.Kind, one.Slot, one.Round, one.Block) == (kind, slot, round, block))
            .Select(one => one.Member).Distinct().Count();
        Require(kind == VoteKind.Vote ? signers == members : kind == VoteKind.Final && signers > 2 * _f, DecisionsCountedAnew);
        if (_decided.TryAdd(slot, (block, round)))
        {
            _known.Values.SelectMany(known => known).ToList().ForEach(RequireAgreement);
        }
        else if (_decided[slot].Block != block)
        {
            Failed.Add(OneBlockASlot);
            Require(_convicted.Count > _f, ForksConvict);
        }
    }

    public void Require(bool condition, string checker)
    {
        if (!condition)
        {
            Failed.Add(checker);
        }
    }

    // Checks the induction step of the safety proof. This fails long before faulty members manage to get a second block decided.
    private void RequireAgreement(MemberVote ballot) => Require(
        ballot.Kind != VoteKind.Vote || faulty.Contains(ballot.Member) || !_decided.TryGetValue(ballot.Slot, out var decided)
            || ballot.Round <= decided.Round || ballot.Block == decided.Block,
        LaterVotesAgree);

    private static bool IsLie(MemberVote one, MemberVote other) =>
        (one.Kind == VoteKind.Final && other.Kind == VoteKind.Skip)
        || (one.Block != other.Block && (one.Kind == other.Kind || (one.Kind == VoteKind.Vote && other.Kind == VoteKind.Skip)));
}
