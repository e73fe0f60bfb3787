using Microsoft.Extensions.Logging;
using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <summary>
/// One shard in one process: the long-lived object that a server or silo holds. The state and the work are in a <see cref="LoadedShard"/>.
/// If that runs out of memory, the shard discards it, with its state and its open index, and loads a new one
/// (docs/internals/out-of-memory.md).
/// </summary>
public sealed partial class Shard : IShard
{
    private readonly ShardIdentity _identity;
    private readonly ShardPorts _ports;
    private readonly ShardOptions _options;
    private readonly ILogger _log;
    private readonly ShardLineage _lineage;

    // Guards writes to the two fields below. A graceful shutdown (drain) may begin while the loaded shard is being replaced. The lock
    // ensures that the new loaded shard is drained too. Reading _current needs no lock.
    private readonly Lock _lock = new();
    private volatile LoadedShard _current;
    private bool _isDraining;

    /// <summary>Creates a shard, which does nothing until <see cref="RunLoopAsync"/> is called.</summary>
    public Shard(ShardKey key, ShardIdentity identity, ShardPorts ports, ShardOptions options, ILogger log)
        : this(key, identity, ports, options, log, standby: null)
    {
    }

    /// <summary>Creates a shard that takes over the state which a stopped standby has loaded, instead of loading it again.</summary>
    public Shard(ShardKey key, ShardIdentity identity, ShardPorts ports, ShardOptions options, ILogger log, ShardStandby? standby)
    {
        Key = key;
        _identity = identity;
        _ports = ports;
        _options = options;
        _log = log;
        _lineage = new ShardLineage(ports);
        _current = new LoadedShard(key, identity, ports, options, log, _lineage, standby, sleep: null);
    }

    /// <summary>The exception with which a read replica refuses writes and strong reads.</summary>
    public static UnavailableException OnlyFollows => new(
        UnavailableReason.Follower,
        "This is a read replica, whose copy may be behind. Send writes and strong reads to the service that it follows.");

    /// <inheritdoc/>
    public ShardKey Key { get; }

    /// <summary>
    /// Completes when the shard has recovered its chain and begins to serve requests. Faults if the shard ends before that.
    /// </summary>
    public Task<ShardRecovery> Recovered => _lineage.Recovered;

    /// <summary>Like <see cref="Recovered"/>, but it also completes when the shard must first wait for a repair or for memory.</summary>
    public Task Started => _lineage.Started;

    /// <summary>
    /// Decides when the shard may reload after running out of memory. A read replica uses it directly, since its shards have no loop that
    /// would do so.
    /// </summary>
    internal ReopeningSchedule Reopening => _lineage.Reopening;

    /// <summary>
    /// Runs the shard until it is drained, permanently loses its leadership, or finds a fault that needs an operator. It never throws.
    /// Cancelling the token stops it at any point, which has the same effect on the chain as a crash.
    /// </summary>
    public async Task RunLoopAsync(CancellationToken cancellationToken)
    {
        ShardTracing.BeginBackground();
        while (true)
        {
            try
            {
                await _current.RunLoopAsync(cancellationToken);
                await _current.CloseAsync();
                if (!_current.Life.NeedsSuccessor || !await TryReplaceAsync(cancellationToken))
                {
                    return;
                }
            }
            catch (Exception e) when (MemoryShortage.HasCaused(e))
            {
                // Closing and replacing the loaded shard can run out of memory too. Each step is safe to repeat, so try again. Recording
                // the failure ends the loaded shard's loop if that is still running.
                _current.Chain.Shortage.Note(e);
            }
        }
    }

    /// <summary>
    /// Begins a graceful shutdown: the shard answers all waiting commands, saves a snapshot for a quick restart, and ends.
    /// </summary>
    public void Drain()
    {
        lock (_lock)
        {
            _isDraining = true;
            _current.Drain();
        }
    }

    /// <summary>Frees the state and closes the index of a read replica's shard that lacks memory. It is safe to call again.</summary>
    /// <param name="cause">The exception with which this shard, or another shard of its ledger, ran out of memory.</param>
    internal async Task DropAsync(Exception cause)
    {
        _current.Chain.Shortage.Note(cause);
        _current.Life.EndOutOfMemory();
        await _current.CloseAsync();
    }

    /// <summary>Replaces the loaded shard after it has run out of memory and was closed. The new one has loaded nothing yet.</summary>
    internal void Replace()
    {
        var next = new LoadedShard(Key, _identity, _ports, _options, _log, _lineage, standby: null, _current.Sleep);
        next.Chain.Replace(_current.Chain, () =>
        {
            lock (_lock)
            {
                _current = next;
                if (_isDraining)
                {
                    next.Drain();
                }
            }
        });
    }

    /// <summary>Returns a list with the same result for each command.</summary>
    internal static ValueTask<IReadOnlyList<CommandResult>> AnswerAll(IReadOnlyList<Command> commands, CommandResult result) =>
        new([.. commands.Select(_ => result)]);

    /// <returns>True if a new loaded shard is in place; false if the shard was drained, cancelled or stopped first.</returns>
    private async ValueTask<bool> TryReplaceAsync(CancellationToken cancellationToken)
    {
        var life = _current.Life;
        while (!life.IsDraining && !cancellationToken.IsCancellationRequested)
        {
            try
            {
                Replace();
                return true;
            }
            catch (Exception e) when (ShardLife.IsTransient(e))
            {
                // Creating a loaded shard can fail temporarily, because a consortium member reads its files in the constructor.
                life.CountFailure();
                await life.BackOffAsync(cancellationToken);
            }
            catch (Exception e) when (!MemoryShortage.HasCaused(e))
            {
                life.Stop(e);
                return false;
            }
        }

        life.EndDrained();
        return false;
    }
}
