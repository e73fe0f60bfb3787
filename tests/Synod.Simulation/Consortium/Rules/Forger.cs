namespace Synod.Consensus.Simulation;

/// <summary>
/// All faulty members together. They read the whole network, and send whatever their keys and the ballots of others allow.
/// </summary>
internal sealed class Forger(World world, int[] faulty)
{
    private readonly HashSet<MemberVote> _seen = [];
    private readonly List<Proposal> _proposals = [];
    private object? _last;

    public static IEnumerable<MemberVote> BallotsIn(object message) => message switch
    {
        MemberVote ballot => [ballot],
        RoundCertificate certificate => certificate.Ballots,
        Proposal proposal => proposal.Certificate.Ballots,
        Decided decided => decided.Ballots,
        _ => [],
    };

    public void Overhear(object message)
    {
        if (message != _last)
        {
            _last = message;
            _seen.UnionWith(message is MemberVote ballot && !faulty.Contains(ballot.Member) ? [ballot] : []);
            _proposals.AddRange(
                message is Proposal { Content.IsEmpty: false } proposal && !_proposals.Contains(proposal) ? [proposal] : []);
        }
    }

    public void Forge(ulong slot)
    {
        var seen = _seen.Where(ballot => ballot.Slot == slot).ToList();
        var top = seen.Count == 0 ? 0 : seen.Max(ballot => ballot.Round) + 1;
        for (var round = Math.Max(0, top - 2); round <= top; round++)
        {
            var (forger, block) = (world.Pick<int>(faulty), SomeBlock(slot));
            world.Inject(forger, new MemberVote(world.Pick(VoteKind.Vote, VoteKind.Final, VoteKind.Skip), slot, round, block, forger));
            foreach (var kind in new[] { VoteKind.Vote, VoteKind.Final })
            {
                // Also too few ballots: they must not decide.
                if (Gather(seen, kind, slot, round, kind == VoteKind.Vote ? world.Committee.Members : world.Committee.Quorum)
                    is [_, ..] all)
                {
                    world.Inject(forger, new Decided(all));
                }
            }

            var certificate = PutTogether(seen, slot, round);
            var leader = world.Committee.LeaderOf(slot, certificate.Round);
            world.Inject(forger, certificate);
            world.Inject(faulty.Contains(leader) ? leader : forger, new Proposal(slot, certificate, world.NewContent()));
            world.Inject(faulty.Contains(leader) ? leader : forger, new Proposal(slot, certificate, world.NewContent()));
        }
    }

    private BlockId SomeBlock(ulong slot) => _proposals.FindAll(proposal => proposal.Slot == slot) is [_, ..] known
        ? Process.BlockOf(known[^Math.Min(known.Count, world.Pick(1, 1, 2, 3))].Content)
        : Process.BlockOf(world.NewContent());

    /// <summary>Some ballots of honest members, filled up with those of the faulty ones.</summary>
    private MemberVote[] Gather(List<MemberVote> seen, VoteKind kind, ulong slot, int round, int count)
    {
        var honest = seen.Where(ballot => (ballot.Kind, ballot.Round) == (kind, round)).OrderBy(_ => world.Random.Next()).ToList();
        var block = kind == VoteKind.Skip && world.Chance(0.7) ? BlockId.None : honest.FirstOrDefault()?.Block ?? BlockId.None;
        return honest.Count == 0 ? [] :
        [
            .. faulty.Select(forger => new MemberVote(kind, slot, round, block, forger))
                .Concat(honest.Where(ballot => kind == VoteKind.Skip || ballot.Block == block)).Take(count),
        ];
    }

    // Builds a round certificate. Sometimes it stops too early or skips a round, to hide a block that an earlier round requires.
    private RoundCertificate PutTogether(List<MemberVote> seen, ulong slot, int round)
    {
        var quorums = new List<IReadOnlyList<MemberVote>>();
        for (var before = round - 1; before >= 0 && (quorums.Count == 0 || world.Chance(0.8)); before -= world.Chance(0.9) ? 1 : 2)
        {
            var skips = Gather(seen, VoteKind.Skip, slot, before, world.Committee.Quorum);
            var isSkipped = skips.Length == world.Committee.Quorum && world.Chance(0.9);
            quorums.Insert(0, isSkipped ? skips : Gather(seen, VoteKind.Vote, slot, before, world.Committee.Quorum));
            if (!isSkipped)
            {
                break;
            }
        }

        return new RoundCertificate(quorums);
    }
}
