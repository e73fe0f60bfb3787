using Synod.Proofs;

namespace Synod.Engine.Ports;

/// <summary>
/// Asks the process at a read replica's address for its role, in order to find out whether the replica was promoted
/// (docs/operate/timelines.md, "Fencing"). None of its answers is trusted.
/// </summary>
public interface IReplicaProbe
{
    /// <summary>
    /// Asks the process at an address for its role: whether it is a read replica or takes writes. A timeout or a failure is reported in the
    /// result: the call throws only if it is cancelled. A server waits for the response no longer than
    /// <see cref="Timeouts.ReplicaProbe"/>.
    /// </summary>
    Task<ReplicaReport> AskAsync(string address, CancellationToken cancellationToken);
}

/// <summary>The response of the process at a read replica's address, when it was asked whether it is still a read replica.</summary>
/// <param name="Address">The address.</param>
/// <param name="Role">The role that the process reports; null if it does not answer, or reports none.</param>
/// <param name="KeyChanges">
/// The signed history of the changes of the process's signing key, as recorded for its list of ledgers; null if the process does not
/// answer.
/// </param>
public sealed record ReplicaReport(string Address, ServiceRole? Role, string? KeyChanges);

/// <summary>A process's public description of itself: whether it is a read replica, and which history it has.</summary>
/// <param name="IsReplica">False for a service, which takes writes.</param>
/// <param name="Origin">
/// The common prefix of the names (origins) in its shards' checkpoints. It includes the timeline, which identifies the history after a
/// recovery with data loss.
/// </param>
/// <param name="Key">The id of the key that signs its list of ledgers, in hex.</param>
/// <param name="NewestBlock">The time of the newest block that it holds.</param>
public sealed record ServiceRole(bool IsReplica, string Origin, string Key, Timestamp NewestBlock)
{
    /// <summary>
    /// Builds a process's description of itself from the chains that it has open; null if the ledger list is not open yet.
    /// </summary>
    internal static ServiceRole? Of(bool isReplica, IEnumerable<ChainSummary> held)
    {
        var chains = held.ToArray();
        return ChainSummary.KeyOfLedgerList(chains) is { } key && ShardOrigin.TryParse(key.Name, out var origin)
            ? new ServiceRole(isReplica, origin.Prefix, $"{key.KeyId:x8}", chains.Max(chain => chain.NewestBlock))
            : null;
    }
}

/// <summary>
/// The parts of a shard's state that identify its history. They are available even while the shard does not answer requests.
/// </summary>
internal readonly record struct ChainSummary(
    ShardKey Shard, Timestamp NewestBlock, SignerHistory Signers, IReadOnlyDictionary<string, Setting> Settings)
{
    public static ChainSummary Of(ShardState state) => new(state.Key, state.HeadTimestamp, state.Signers, state.Settings);

    /// <summary>
    /// Returns the key that currently signs the ledger list; null if that chain is not among the given ones, or has no block.
    /// </summary>
    public static VerifierKey? KeyOfLedgerList(IEnumerable<ChainSummary> chains) =>
        chains.FirstOrDefault(chain => chain.Shard == ShardKey.Directory).Signers?.Newest is { } signer
            ? VerifierKey.For(signer.Origin, signer.Key)
            : null;
}
