using Microsoft.Extensions.Logging;

namespace Synod.Engine.Ports;

/// <summary>Everything that the deletion of ledgers needs from its host.</summary>
/// <param name="Acceptors">The acceptors of the store.</param>
/// <param name="Index">This process's index.</param>
/// <param name="Options">
/// Supplies the grace period before a deleted ledger's blocks may be destroyed, and the timeout for one acceptor.
/// </param>
/// <param name="Time">The clock for timeouts and pauses.</param>
/// <param name="Log">Logs each step of a deletion, and a warning when a deletion is stuck.</param>
public sealed record DeletionPorts(IStoreAcceptors Acceptors, IShardIndex Index, ShardOptions Options, TimeProvider Time, ILogger Log)
{
    /// <summary>The checkpoints that the store keeps next to its votes; null if it keeps none there.</summary>
    public ICheckpointLog? Checkpoints { get; init; }
}
