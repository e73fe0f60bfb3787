using Orleans.Configuration;
using Synod.Consensus;
using Synod.Orleans;

namespace Synod.Silo;

/// <summary>Silos that are nodes: each has an acceptor on its disk, and they decide the list of silos.</summary>
internal sealed class NodeCluster(IndexedNode store) : IClusterKind
{
    // A flush of this node's votes blocks a thread. The pool adds one only after half a second, which is the time of a failover.
    private const int MinThreadsOfNode = 8;

    private static readonly TimeSpan AcceptorTimeout = TimeSpan.FromSeconds(1);

    // A node's acceptor is reached over the network, and is itself the only writer of its votes.
    public SiloStore SiloStore { get; } = new(store)
    {
        HasSlotGrains = false,
        HasSharedStorage = false,
        ListenToVotes = store.Node.ListenToVotes,
    };

    public string ServiceId => ServiceIds.Default;

    public string NodeId => store.Node.Description.Id;

    public static async Task<IClusterKind> OpenAsync(
        NodeLocation machine, GatewayHost host, TextWriter output, Action<string> onWait, CancellationToken cancellationToken)
    {
        ThreadPool.GetMinThreads(out var workers, out var completions);
        ThreadPool.SetMinThreads(Math.Max(workers, MinThreadsOfNode), completions);
        var waiting = new WaitingGateway(output);
        await using var server = await waiting.ListenAsync(host.Urls, host.Certificate);
        return new NodeCluster(await IndexedNode.OpenAsync(machine, waiting.Report, onWait, cancellationToken));
    }

    public string Describe() =>
        $"Data on {string.Join(", ", store.Acceptors.Plan.Acceptors.Select(place => place.At))}, origin {store.Origin}; this node has "
        + (store.Acceptors.Plan.Find(store.Node.Description.Place) is { Number: var number }
            && store.Acceptors.LossProblem(number) is null ? $"acceptor {number}" : "no acceptor")
        + $", in {store.Node.Root}";

    public void UseMembership(ISiloBuilder silo, TimeSpan probeTimeout, TimeProvider clock)
    {
        silo.Services.AddSingleton<IMembershipTable>(services => DecidedMembership.Create(
            services, store.Node.Acceptors.TextOf(ReplicatedValue.Silos), store.Node.ExchangeSignsOfLifeAsync, NodeId, clock));
        DecidedMembership.Configure(silo, probeTimeout);

        // Nodes are few, and their signs of life are stale after 15 seconds.
        silo.Configure<ClusterMembershipOptions>(membership => membership.TableRefreshTimeout = MembershipPoll.Period);
    }

    public async Task<bool> ServesWithAsync(int others, CancellationToken cancellationToken)
    {
        var majority = Quorum.Majority(store.Acceptors.Plan.Acceptors.Count);
        if (others < majority)
        {
            return false;
        }

        // A node may have crashed since its last sign of life. One of the acceptors that answer is this node's.
        var copies = await new AcceptorCheck(store.Acceptors, AcceptorTimeout, TimeProvider.System).ReadAsync(cancellationToken);
        return copies.Acceptors.Count(acceptor => acceptor.Problem is null) > majority;
    }
}
