using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Ledger;

namespace Synod.Simulation;

/// <summary>An acceptor whose answers are checked before they are sent.</summary>
internal sealed class CheckedAcceptor(int number, ShardKey shard, IAcceptor acceptor, SlotChecker checker, World world) : IAcceptor
{
    public async ValueTask<SlotAnswer> HandleAsync(SlotRequest request, CancellationToken cancellationToken)
    {
        world.Check(() => checker.Asking(shard, request));
        var answer = await acceptor.HandleAsync(request, cancellationToken);
        world.Check(() => checker.Answering(number, shard, request, answer));
        return answer;
    }

    public async ValueTask<int> AcceptRangeAsync(Slot first, IReadOnlyList<Vote> votes, CancellationToken cancellationToken)
    {
        var requests = votes.Select((vote, i) => new AcceptRequest(new Slot(first.Number + (ulong)i), vote.Ballot, vote.Value)).ToList();
        world.Check(() => requests.ForEach(request => checker.Asking(shard, request)));
        var count = await acceptor.AcceptRangeAsync(first, votes, cancellationToken);
        world.Check(() => requests[..count].ForEach(request => checker.Answering(number, shard, request, new Accepted(request.Ballot))));
        return count;
    }

    public async ValueTask<IReadOnlyList<SlotState>> ReadAsync(Slot first, int limit, CancellationToken cancellationToken)
    {
        var states = await acceptor.ReadAsync(first, limit, cancellationToken);
        world.Check(() => checker.Reporting(number, shard, first, states));
        return states;
    }
}
