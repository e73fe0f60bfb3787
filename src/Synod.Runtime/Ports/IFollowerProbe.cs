using Synod.Proofs;

namespace Synod.Runtime;

/// <summary>
/// Asks the process at a read replica's address what it is (docs/operate/timelines.md, "Fencing"). None of its answers is trusted.
/// </summary>
public interface IFollowerProbe
{
    /// <summary>Asks for three seconds at most. It throws only if it is cancelled.</summary>
    Task<FollowerAnswer> AskAsync(string address, CancellationToken cancellationToken);
}

/// <summary>The answer from a read replica's address.</summary>
/// <param name="Address">The address.</param>
/// <param name="Role">What the process says that it is; null if it does not answer, or is of an older version.</param>
/// <param name="KeyChanges">The signed changes of the key of its list of ledgers; null if it does not answer.</param>
public sealed record FollowerAnswer(string Address, ServiceRole? Role, string? KeyChanges);

/// <summary>What a process tells every caller about itself.</summary>
/// <param name="IsFollower">False for a service, which takes writes.</param>
/// <param name="Origin">The prefix of its shards' origins, with the timeline.</param>
/// <param name="Key">The id of the key that signs its list of ledgers, in hex.</param>
/// <param name="NewestBlock">The time of the newest block that it holds.</param>
public sealed record ServiceRole(bool IsFollower, string Origin, string Key, Timestamp NewestBlock)
{
    /// <summary>The role of a process that holds some chains; null while the list of ledgers is not among them.</summary>
    internal static ServiceRole? Of(bool isFollower, IEnumerable<ChainSummary> held)
    {
        var chains = held.ToArray();
        return ChainSummary.KeyOfDirectory(chains) is { } key && ShardOrigin.TryParse(key.Name, out var origin)
            ? new ServiceRole(isFollower, origin.Prefix, $"{key.KeyId:x8}", chains.Max(chain => chain.NewestBlock))
            : null;
    }
}

/// <summary>The parts of a shard's state that say whose history it is. They are known also while the shard does not answer.</summary>
internal readonly record struct ChainSummary(
    ShardKey Shard, Timestamp NewestBlock, SignerHistory Signers, IReadOnlyDictionary<string, Setting> Settings)
{
    public static ChainSummary Of(ShardState state) => new(state.Key, state.HeadTimestamp, state.Signers, state.Settings);

    /// <summary>The present key of the list of ledgers; null if that is not among the chains, or has no block.</summary>
    public static VerifierKey? KeyOfDirectory(IEnumerable<ChainSummary> chains) =>
        chains.FirstOrDefault(chain => chain.Shard == ShardKey.Directory).Signers?.Newest is { } signer
            ? VerifierKey.For(signer.Origin, signer.Key)
            : null;
}
