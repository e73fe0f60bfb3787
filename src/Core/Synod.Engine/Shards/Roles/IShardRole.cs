using Microsoft.Extensions.Logging;
using Synod.Engine.Ports;
using Synod.Engine.Votes;

namespace Synod.Engine.Shards;

/// <summary>
/// How a shard gets its blocks: as a leader (<see cref="PaxosRole"/>), as a member of a consortium (<c>MemberRole</c>), or by
/// replication on a read replica (<see cref="ReplicaRole"/>). A shard's role never changes. Any thread may call a role while its loop runs.
/// </summary>
internal interface IShardRole
{
    /// <summary>The word that error messages use for those who decide the blocks: "acceptors" or "members".</summary>
    string Deciders => "acceptors";

    /// <summary>The name of the configuration entry in which the chain records this store's erasures of metadata.</summary>
    string ErasureSetting => MetadataErased.SettingOf(null);

    /// <summary>The consortium's members as this member sees them; null if this process is not a member.</summary>
    ConsortiumView? Consortium => null;

    /// <summary>Collects the shard's cosignatures; null without witnesses.</summary>
    WitnessCollector? Witnesses => null;

    /// <summary>A health warning for each of the role's background tasks that is failing now.</summary>
    IEnumerable<Trouble> Troubles => [];

    /// <summary>
    /// Returns true if, since the last call, this leader has found that another process added blocks to its chain. Any thread may call it.
    /// </summary>
    bool TakeSignOfRival() => false;

    /// <summary>
    /// Runs the shard's main loop, which retries after transient failures. It returns once it has ended the shard, or throws.
    /// </summary>
    Task RunAsync(CancellationToken cancellationToken);

    /// <summary>Refuses the commands that this role cannot execute, and queues the others.</summary>
    ValueTask<IReadOnlyList<CommandResult>> AdmitAsync(
        IReadOnlyList<Command> commands, SubmitOptions submitOptions, CancellationToken cancellationToken);

    /// <summary>
    /// Completes when the shard's state is as current as this role can ensure, and its newest block has a timestamp at or after
    /// <paramref name="time"/>.
    /// </summary>
    /// <exception cref="UnavailableException">The state cannot be confirmed now.</exception>
    Task ConfirmAsync(Timestamp time);

    /// <summary>Reads the shard's ledger time.</summary>
    /// <param name="accepts">
    /// True if an operator has confirmed that the system clock is right, so that the ledger time follows it at once.
    /// </param>
    ClockReading ReadClock(bool accepts = false);

    /// <summary>Returns the exception for writes while the system clock is not trusted, or null if writes are allowed.</summary>
    UnavailableException? FindClockDoubt() => null;

    /// <summary>
    /// Returns the members' signed decision for a block, which serves as the signature of the block's checkpoint. Returns null if this
    /// process does not have it.
    /// </summary>
    byte[]? FindDecision(ulong height) => null;

    /// <summary>During a change of acceptors, waits until the shard stores no more blocks on the old acceptor set alone.</summary>
    ValueTask AwaitMoveAsync(CancellationToken cancellationToken) => default;

    /// <summary>
    /// Throws a <see cref="RefusedException"/> if the metadata belongs to another consortium member, so that this store cannot erase it.
    /// </summary>
    void RequireOwn(MetadataOwner owner)
    {
    }

    /// <summary>Wakes the loop if it waits for something other than the mailbox.</summary>
    void Wake()
    {
    }

    /// <summary>Called after commands were added to the mailbox.</summary>
    void OnQueued()
    {
    }

    /// <summary>Called after the loop and all writes of the chain have ended.</summary>
    void OnEnded()
    {
    }
}

/// <summary>The parts of a shard that it shares with its role.</summary>
internal sealed record ShardParts(
    ShardIdentity Identity, ShardPorts Ports, ShardOptions Options, ILogger Log, ShardLife Life, Mailbox Mailbox, ShardAcceptors Acceptors,
    ShardChain Chain, ChosenBlocks Blocks, EarlierTransactions Earlier, ShardReads Reads, TimeoutQueue Timeouts);
