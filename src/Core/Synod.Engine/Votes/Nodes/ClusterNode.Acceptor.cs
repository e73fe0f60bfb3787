using Synod.Consensus;
using Synod.Engine.Ports;

namespace Synod.Engine.Votes;

/// <content>This node's acceptor, and its part in a change of the acceptors.</content>
public sealed partial class ClusterNode
{
    private readonly SemaphoreSlim _creating = new(1);

    /// <summary>Called after this node's acceptor has stored a vote.</summary>
    public VoteListener? Voted { get; set; }

    /// <summary>
    /// Saves a decided plan, the store's record of its acceptors, in this node's <c>synod.json</c>. Also deletes the files of this node's
    /// earlier acceptors that the plan has removed from the store.
    /// </summary>
    /// <exception cref="StoreException">The request names another store, or the disk fails.</exception>
    public async Task KeepPlanAsync(string store, AcceptorPlan plan)
    {
        RequireStore(store);
        await Acceptors.LearnAsync(plan);
        await FollowPlanAsync();
    }

    /// <summary>
    /// Creates a new, empty acceptor on this node, for a requested change of the acceptors that is not decided yet. The node's previous
    /// acceptor, if it has one, stops voting.
    /// </summary>
    /// <exception cref="StoreException">
    /// The acceptor number was used before, the store would have no majority without this node's previous acceptor, or the disk fails.
    /// </exception>
    public async Task CreateAcceptorAsync(string store, int number, AcceptorPlan requested, CancellationToken cancellationToken)
    {
        RequireStore(store);
        await _creating.WaitAsync(CancellationToken.None);
        try
        {
            if (await FindObstacleAsync(number, requested, cancellationToken) is { } obstacle)
            {
                throw new StoreException(obstacle);
            }

            await disk.CreateVotesAsync(_description with { Place = number }, CancellationToken.None);

            // Reset and save the record of which votes this node has before switching acceptors. Otherwise a crash could leave the new,
            // empty acceptor credited with the old one's votes.
            var noGaps = new VoteGaps(new Dictionary<ShardKey, ulong>());
            _own = null;
            _gaps = noGaps;
            await WriteNotesAsync();
            await DescribeAsync(own => own with { Place = number, HasAcceptor = true });
            _lost = null;
            await OpenAcceptorAsync(CancellationToken.None);
        }
        finally
        {
            _creating.Release();
        }
    }

    private async Task<string?> FindObstacleAsync(int number, AcceptorPlan requested, CancellationToken cancellationToken)
    {
        if (!_hasStarted)
        {
            return "It is starting.";
        }

        if (!await TryRefreshAsync(cancellationToken))
        {
            return "It reaches no majority of the acceptors.";
        }

        var plan = Plan;
        var own = _description.Place;
        if (number <= plan.Highest || requested.Revision != plan.Revision + 1)
        {
            return "The acceptors were changed meanwhile.";
        }

        if (requested.Next.Any(place => place.Number == own) && own != number)
        {
            return $"It has acceptor {own} already.";
        }

        // Other nodes may be creating new acceptors for the same change right now, which stops their old acceptors too. A majority must
        // remain without any of the old acceptors of those nodes.
        var others = requested.Incoming.Where(place => place.Number != number).Select(place => place.At);
        AcceptorPlace[] ending = [.. plan.Acceptors.Where(place => place.Number == own || others.Contains(place.At))];
        var rest = await new QuorumCheck(Acceptors, [.. plan.Acceptors.Except(ending)], NodeCalls.Timeout, time)
            .FindProblemsAsync(cancellationToken);
        return rest.Count(problem => problem is null) >= Quorum.Majority(plan.Acceptors.Count) ? null
            : ending.Length > 1 ? $"Without the acceptors {AcceptorPlan.NumbersOf(ending)} no majority would be left. Replace one by one."
            : $"Without its acceptor {own} no majority would be left. Name another node with --at.";
    }

    private async Task<bool> TryRefreshAsync(CancellationToken cancellationToken)
    {
        try
        {
            await Acceptors.RefreshAsync(cancellationToken);
            return true;
        }
        catch (NoQuorumException)
        {
            return false;
        }
    }

    private async Task FollowPlanAsync()
    {
        await DescribeAsync(own => Plan.Revision > own.Acceptors.Revision ? own with { Plan = Plan } : null);

        // Delete this node's retired (replaced) acceptors. Other nodes can reach only this node's newest acceptor, so erasures of metadata
        // would never reach an older one.
        await _descriptionGate.WaitAsync(CancellationToken.None);
        try
        {
            foreach (var number in Plan.RetiredNumbers.Where(number => number != _description.Place))
            {
                await disk.DeleteVotesAsync(number);
            }
        }
        finally
        {
            _descriptionGate.Release();
        }
    }

    // Saves the store's record of its acceptors on this node. A failure is only reported, because a full disk must not stop a node that can
    // still serve. After a restart, the node learns the record again.
    private async Task TryFollowPlanAsync()
    {
        try
        {
            await FollowPlanAsync();
        }
        catch (StoreException e)
        {
            _notesFailure = e.Message;
        }
    }

    private async Task OpenAcceptorAsync(CancellationToken cancellationToken)
    {
        var heard = Heard(_description.Place);
        var gaps = _gaps!;
        try
        {
            var votes = _description.HasAcceptor
                ? await disk.OpenVotesAsync(_description)
                : throw new CorruptRecordException("This directory is new, and the other nodes are in use.");
            if (await heard.FindForgottenAsync(votes, cancellationToken) is { } forgotten)
            {
                // The file has lost records that the acceptor is known to have written. Save that evidence locally, so that the acceptor
                // still counts as lost if the other nodes forget it.
                await TryWriteNotesAsync();
                throw new CorruptRecordException(forgotten);
            }

            var watched = new WatchedVotes(() => votes, (shard, slot, state) =>
            {
                heard.Add(shard, VoteMark.Of(slot, state));
                if (state.Vote is not null && shard != NodeAcceptors.Plans)
                {
                    gaps.Voted(shard, slot.Number, state.Vote.Ballot);
                    Voted?.Invoke(shard, slot.Number, state.Vote.Value);
                }
            });
            _own = new OwnVotes(_description.Place, watched);
        }
        catch (CorruptRecordException e)
        {
            _lost = $"{Plan.NameOf(_description.Place)} is lost. {e.Message} Its node serves without it. "
                + $"Put its newest files back, or run 'synod acceptors replace {_description.Place} --data DIR'.";
        }
    }

    private ISlotStore? OwnOf(int number) => _own is { } own && own.Number == number ? own.Votes : null;

    // The number and the votes are swapped as one object, so that no thread sees a new acceptor's votes under the old acceptor's number.
    private sealed record OwnVotes(int Number, ISlotStore Votes);

    /// <summary>
    /// The store's acceptors as this node accesses them: its own acceptor directly, and the others over the network. It records each
    /// successful write to another acceptor, to track that acceptor's progress.
    /// </summary>
    private sealed class OwnAcceptors(ClusterNode node, INodePeers peers, IEntropy entropy, TimeProvider time)
        : NodeAcceptors(node._description, peers, entropy, time)
    {
        public override ISlotStore? VotesOf(int number) => number == node._description.Place ? node.OwnOf(number)
            : base.VotesOf(number) is { } votes
                ? new WatchedVotes(
                    () => base.VotesOf(number) ?? votes, (shard, slot, state) => node.Heard(number).Add(shard, VoteMark.Of(slot, state)))
            : null;

        public override string? LossProblem(int number) =>
            number == node._description.Place && Plan.Find(number) is not null ? node._lost : null;

        protected override async ValueTask AdoptedAsync()
        {
            await base.AdoptedAsync();
            await node.TryFollowPlanAsync();
        }
    }
}
