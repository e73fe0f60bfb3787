using System.Security.Cryptography;
using System.Text;
using Synod.Consensus;
using Synod.Engine.Ports;

namespace Synod.Engine.Votes;

/// <summary>
/// Runs the first start of a node with an empty data directory. It determines which store the node belongs to, and the node's position in
/// the configured list of nodes.
/// </summary>
/// <remarks>
/// If a node with a wiped disk could vote again under its old acceptor number, two blocks could be chosen in one slot. To prevent this,
/// each data directory has a random id, and a store's id is the hash of the ids of all its founding directories. A wiped directory gets a
/// new id and computes a different store id, so it cannot pass for a founder, no matter where an earlier start was interrupted.
/// </remarks>
internal static class FirstStart
{
    /// <summary>
    /// Polls the listed nodes until their answers show an existing store to join, or until all of them answer. Creating a store needs all
    /// nodes, because its id is computed from all their ids.
    /// </summary>
    /// <returns>
    /// The node's completed description, which the caller saves after creating the acceptor's file, and whether another node has that store
    /// already.
    /// </returns>
    /// <exception cref="NodeRefusedException">The nodes were started with conflicting settings.</exception>
    public static async Task<(NodeDescription Own, bool Exists)> RunAsync(
        NodeDescription own, INodePeers peers, Action<NodeWait> waiting, TimeProvider time, CancellationToken cancellationToken)
    {
        while (true)
        {
            var answers = await NodeCalls.AskEachAsync(
                Enumerable.Range(1, own.Machines.Count), (number, token) => peers.At(own.Machines[number - 1]).DescribeAsync(token), time,
                cancellationToken);
            if (JoinInUse(own, [.. answers.Select(answer => answer.Value)]) is { } joined)
            {
                return (joined, true);
            }

            if (answers.Missing() is { Length: > 0 } missing)
            {
                waiting(NodeWait.For("all nodes, as every first start does", missing));
            }
            else if (Decide(own, [.. answers.Select(answer => answer.Value!)]) is { } complete)
            {
                return (complete, answers.Any(answer => answer.Value!.Store == complete.Store));
            }

            await Task.Delay(NodeCalls.Pause, time, cancellationToken);
        }
    }

    // Joins an existing store without waiting for all nodes, because a new node must not wait for the dead one that it replaces. The node
    // joins without an acceptor, which is always safe. Returns null if the answers do not show an existing store.
    private static NodeDescription? JoinInUse(NodeDescription own, NodeDescription?[] answers)
    {
        var known = answers.OfType<NodeDescription>().Where(machine => machine.Store is not null && own.Backup is null).ToArray();
        if (known.Where(machine => machine.Plan is not null).MaxBy(machine => machine.Plan!.Revision) is { } changed)
        {
            return Joined(own, changed, place: 0) with { Machines = changed.Machines, Plan = changed.Plan };
        }

        var voters = known.Where(machine => machine is { HasAcceptor: true, Founders: { } founders } && !founders.Contains(own.Id)
            && machine.Machines.Count == answers.Length);
        return voters.GroupBy(machine => machine.Store).FirstOrDefault(store => store.Count() >= Quorum.Majority(answers.Length))
            is { } inUse
            ? Joined(own, inUse.First(), Array.FindIndex(answers, machine => machine?.Id == own.Id) + 1)
            : null;
    }

    private static NodeDescription Joined(NodeDescription own, NodeDescription inUse, int place) => own with
    {
        Store = inUse.Store,

        // The node's own format is for a store that it founds. Keeping it would raise the store past the other nodes' limits.
        Format = Math.Clamp(inUse.Format, StoreFormats.OldestWritten, StoreFormats.Newest),
        Origin = inUse.Origin,
        Timeline = inUse.Timeline,
        Backup = inUse.Backup,
        Founders = inUse.Founders,
        FirstCount = inUse.FirstCount,
        Place = place,
    };

    // Given the answers of all listed nodes, joins their store or creates a new one. Returns null, to keep waiting, if this node is not in
    // the list and the listed nodes have no store yet.
    private static NodeDescription? Decide(NodeDescription own, NodeDescription[] all)
    {
        if (all.DistinctBy(machine => machine.Id).Count() < all.Length)
        {
            throw new NodeRefusedException($"Two addresses of {ListOf(own)} lead to the same directory. Each node needs its own.");
        }

        var place = Array.FindIndex(all, machine => machine.Id == own.Id) + 1;
        var store = NameOf(all, own.Backup);
        var inUse = all.Where(machine => machine.Store is not null && (place == 0 || machine.Store != store))
            .GroupBy(machine => machine.Store).MaxBy(group => group.Count(machine => machine.HasAcceptor))?.First();
        if (inUse is not null)
        {
            return own.Backup is null && inUse.Machines.Count == all.Length
                ? Joined(own, inUse, place)
                : throw new NodeRefusedException(
                    $"The nodes {ListOf(inUse)} have a store already. A restore, or another list, needs empty directories on all.");
        }

        if (place == 0)
        {
            return null;
        }

        // Never create a store from a list of one. This node may have lost its disk, while its store still exists on nodes that joined
        // later.
        if (all.Length == 1)
        {
            throw new NodeRefusedException(
                $"The list names only this node, {ListOf(own)}, and its directory has no store. To join a store, name a node that has it. "
                + "A new store begins with a single server, or with 3, 5 or 7 nodes.");
        }

        RequireAlike(own, all);
        return own with
        {
            Store = store,
            Format = Math.Max(all.Min(machine => machine.Format), StoreFormats.OldestWritten),
            Place = place,
            HasAcceptor = true,
            Founders = [.. all.Select(machine => machine.Id)],
        };
    }

    private static string NameOf(NodeDescription[] all, string? backup)
    {
        var ids = string.Concat(all.Select(machine => machine.Id));
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.ASCII.GetBytes(ids + backup)).AsSpan(..16));
    }

    private static void RequireAlike(NodeDescription own, NodeDescription[] all)
    {
        foreach (var (i, other) in all.Index())
        {
            var (what, there, here) = ListOf(other) != ListOf(own) ? ("list of nodes", ListOf(other), ListOf(own))
                : other.Backup != own.Backup ? ("backup", other.Backup, own.Backup)
                : other.Timeline != own.Timeline ? ("timeline", other.Timeline, own.Timeline)
                : ("origin", other.Origin, own.Origin);
            if (there != here)
            {
                throw new NodeRefusedException(
                    $"The {what} of the node {own.Machines[i]} is {there ?? "none"}, and that of this one is {here ?? "none"}. "
                    + "Start all nodes with the same value.");
            }
        }
    }

    private static string ListOf(NodeDescription machine) => string.Join(',', machine.Machines);
}
