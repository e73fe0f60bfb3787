using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Ledger;

namespace Synod.Simulation;

/// <summary>A process that holds one acceptor of every shard, as a silo holds grains.</summary>
internal sealed class AcceptorHost(Func<ShardKey, IAcceptor> newAcceptor)
{
    private readonly Dictionary<ShardKey, IAcceptor> _acceptors = [];

    public IAcceptor Of(ShardKey shard) =>
        _acceptors.TryGetValue(shard, out var acceptor) ? acceptor : _acceptors[shard] = newAcceptor(shard);
}

/// <summary>An acceptor behind the network. An answer may never come: the caller's limit ends the waiting.</summary>
internal sealed class RemoteAcceptor(Network network, SimProcess caller, Group<AcceptorHost> host, ShardKey shard) : IAcceptor
{
    public ValueTask<SlotAnswer> HandleAsync(SlotRequest request, CancellationToken cancellationToken) => new(network.CallAsync(
        caller, host.Name, host.Find, $"{shard} {Describe(request)}",
        process => host.ContentOf(process).Of(shard).HandleAsync(request, CancellationToken.None).AsTask(), mayRepeat: true));

    public ValueTask<int> AcceptRangeAsync(Slot first, IReadOnlyList<Vote> votes, CancellationToken cancellationToken) =>
        new(network.CallAsync(
            caller, host.Name, host.Find, $"{shard} accept {votes.Count} from {first}",
            process => host.ContentOf(process).Of(shard).AcceptRangeAsync(first, votes, CancellationToken.None).AsTask(), mayRepeat: true));

    public ValueTask<IReadOnlyList<SlotState>> ReadAsync(Slot first, int limit, CancellationToken cancellationToken) =>
        new(network.CallAsync(
            caller, host.Name, host.Find, $"{shard} read {limit} from {first}",
            process => host.ContentOf(process).Of(shard).ReadAsync(first, limit, CancellationToken.None).AsTask(), mayRepeat: true));

    private static string Describe(SlotRequest request) => request switch
    {
        PrepareRequest prepare => $"prepare {prepare.Slot} {prepare.Ballot}",
        _ => $"accept {request.Slot} {request.Ballot}",
    };
}

/// <summary>Announces each proposed block to the other silos, as a leader does to its shard's follower.</summary>
internal sealed class FeedingAcceptor(IAcceptor acceptor, Action<ulong, ReadOnlyMemory<byte>> tell) : IAcceptor
{
    public ValueTask<SlotAnswer> HandleAsync(SlotRequest request, CancellationToken cancellationToken)
    {
        if (request is AcceptRequest accept)
        {
            tell(accept.Slot.Number, accept.Value);
        }

        return acceptor.HandleAsync(request, cancellationToken);
    }

    public ValueTask<IReadOnlyList<SlotState>> ReadAsync(Slot first, int limit, CancellationToken cancellationToken) =>
        acceptor.ReadAsync(first, limit, cancellationToken);
}
