using Synod.Ledger;
using Synod.Proofs;

namespace Synod.Simulation;

/// <summary>Checks the promises of witnesses against the blocks on the disks.</summary>
internal sealed class WitnessChecker
{
    // For each shard, the roots after each block of the longest history that a customer has accepted.
    private readonly Dictionary<ShardKey, Hash256[]> _accepted = [];

    public int Blocks => _accepted.Values.Sum(roots => roots.Length);

    /// <summary>How many receipts have satisfied the customers' policy.</summary>
    public int Receipts { get; private set; }

    /// <summary>A follower has cosigned a checkpoint.</summary>
    public static void Cosigned(SlotDisk disk, Checkpoint checkpoint)
    {
        if (HistoryOf(disk, checkpoint) is [])
        {
            throw new SimulationFailedException(Checkers.CosignedIsStored, $"The follower lacks the tree of {checkpoint.ToText()}");
        }
    }

    /// <summary>A server shows a witnessed receipt to a customer. It must verify if the server has the customer's policy.</summary>
    public void Shown(WitnessedServer server, string receipt, IReadOnlyList<VerifierKey> keys, WitnessPolicy policy)
    {
        try
        {
            foreach (var part in ReceiptVerifier.VerifyBundle(receipt, keys, policy))
            {
                Accept(ShardOf(part.Checkpoint), HistoryOf(server.Disk, part.Checkpoint));
            }

            Receipts++;
        }
        catch (ProofException e)
        {
            if (server.Policy == policy || e.Fault != ProofFault.NotWitnessed)
            {
                throw new SimulationFailedException(Checkers.ReceiptsVerify, $"A receipt of {server.Process} is refused: {e.Message}");
            }
        }
    }

    private void Accept(ShardKey shard, Hash256[] history)
    {
        var known = _accepted.GetValueOrDefault(shard, []);
        _accepted[shard] = history is [] || known.Zip(history).Any(roots => roots.First != roots.Second)
            ? throw new SimulationFailedException(Checkers.OneHistory, $"Customers have accepted two histories of {shard}.")
            : history.Length > known.Length ? history : known;
    }

    // Empty if the disk has no such tree. Blocks without entries repeat a root.
    private static Hash256[] HistoryOf(SlotDisk disk, Checkpoint checkpoint)
    {
        var roots = SimSource.BlocksIn(disk, ShardOf(checkpoint)).Select(block => BlockCodec.FindHeader(block.Span)!.TreeRoot)
            .Distinct().ToArray();
        return roots[..(Array.IndexOf(roots, checkpoint.Root) + 1)];
    }

    private static ShardKey ShardOf(Checkpoint checkpoint) => new(Topology.Ledger, int.Parse(checkpoint.Origin.Split('/')[^1], null));
}
