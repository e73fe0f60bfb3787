using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <summary>
/// One shard, whether it runs in this process (<see cref="Shard"/>) or on another silo. A ledger's service uses its shards only through
/// this interface, so the same router works in a single process and in a cluster.
/// </summary>
public interface IShard
{
    /// <summary>The shard's ledger and number.</summary>
    ShardKey Key { get; }

    /// <summary>
    /// Executes commands in their order, in one block or several. Every command gets a result. Cancellation stops the wait, but not the
    /// commands.
    /// </summary>
    /// <param name="submitOptions">How to execute the commands. After their deadline or their term, they fail without effect.</param>
    /// <exception cref="ArgumentException">A command is malformed, or is not for this shard; nothing happened.</exception>
    ValueTask<IReadOnlyList<CommandResult>> SubmitAsync(
        IReadOnlyList<Command> commands, SubmitOptions submitOptions, CancellationToken cancellationToken);

    /// <summary>Runs an operation in the process that hosts the shard.</summary>
    /// <exception cref="UnavailableException">The shard does not serve requests now.</exception>
    /// <exception cref="StoreException">A read from the shard's stores failed.</exception>
    /// <exception cref="NoQuorumException">Too few acceptors responded to a read.</exception>
    ValueTask<T> RunAsync<T>(ShardOperation<T> operation, CancellationToken cancellationToken);
}
