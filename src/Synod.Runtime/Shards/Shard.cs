using System.Buffers.Binary;
using Microsoft.Extensions.Logging;
using Synod.Consensus;

namespace Synod.Runtime;

/// <summary>
/// One shard in one process, as its host holds it. Its work is done by a <see cref="ShardIncarnation"/>. If that runs out of memory, the
/// shard drops it with its state and its open index, and loads another (docs/internals/out-of-memory.md).
/// </summary>
public sealed partial class Shard : IShard
{
    private readonly ShardIdentity _identity;
    private readonly ShardPorts _ports;
    private readonly ShardOptions _options;
    private readonly ILogger _log;
    private readonly ShardLineage _lineage;

    // Guards the two fields below, so that a drain reaches a new incarnation too. Reading the current one needs no lock.
    private readonly Lock _lock = new();
    private volatile ShardIncarnation _current;
    private bool _isDraining;

    /// <summary>A shard that does nothing until <see cref="RunAsync"/> is called.</summary>
    public Shard(ShardKey key, ShardIdentity identity, ShardPorts ports, ShardOptions options, ILogger log)
        : this(key, identity, ports, options, log, standby: null)
    {
    }

    /// <summary>A shard that continues from the chain of a stopped standby.</summary>
    public Shard(ShardKey key, ShardIdentity identity, ShardPorts ports, ShardOptions options, ILogger log, ShardStandby? standby)
    {
        Key = key;
        _identity = identity;
        _ports = ports;
        _options = options;
        _log = log;
        _lineage = new ShardLineage(ports);
        _current = new ShardIncarnation(key, identity, ports, options, log, _lineage, standby, sleep: null);
    }

    /// <summary>The refusal of everything that a read replica cannot do.</summary>
    public static UnavailableException OnlyFollows => new(
        UnavailableReason.Follower,
        "This is a read replica, whose copy may be behind. Send writes and strong reads to the service that it follows.");

    /// <inheritdoc/>
    public ShardKey Key { get; }

    /// <summary>Completes when the shard first answers; faults if it never will.</summary>
    public Task<ShardRecovery> Recovered => _lineage.Recovered;

    /// <summary>Like <see cref="Recovered"/>, but it also completes when the shard must first wait for a repair or for memory.</summary>
    public Task Started => _lineage.Started;

    /// <summary>When the shard may load again after a shortage. A read replica asks, since its copies have no loop.</summary>
    internal ReopeningSchedule Reopening => _lineage.Reopening;

    /// <summary>
    /// Runs the shard until it is drained, is permanently deposed, or finds a fault that needs an operator. It never throws. The token
    /// stops it at any point, which for the chain is the same as a crash.
    /// </summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                await _current.RunAsync(cancellationToken);
                await _current.CloseAsync();
                if (!_current.Life.NeedsSuccessor || !await TryReplaceAsync(cancellationToken))
                {
                    return;
                }
            }
            catch (Exception e) when (MemoryShortage.HasCaused(e))
            {
                // These steps allocate too. Each may be repeated, and the note ends a loop that still runs.
                _current.Chain.Shortage.Note(e);
            }
        }
    }

    /// <summary>Ends the loop after all waiting commands are answered, with a snapshot for a quick start.</summary>
    public void Drain()
    {
        lock (_lock)
        {
            _isDraining = true;
            _current.Drain();
        }
    }

    /// <summary>Drops the state and closes the index of a read replica's copy. It may be repeated.</summary>
    /// <param name="cause">The shortage of memory, in this shard or in another of its ledger.</param>
    internal async Task DropAsync(Exception cause)
    {
        _current.Chain.Shortage.Note(cause);
        _current.Life.EndOutOfMemory();
        await _current.CloseAsync();
    }

    /// <summary>Replaces an incarnation that has run out of memory and is closed. The new one has loaded nothing yet.</summary>
    internal void Replace()
    {
        var next = new ShardIncarnation(Key, _identity, _ports, _options, _log, _lineage, standby: null, _current.Sleep);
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

    /// <summary>The same result for each command.</summary>
    internal static ValueTask<IReadOnlyList<CommandResult>> AnswerAll(IReadOnlyList<Command> commands, CommandResult result) =>
        new([.. commands.Select(_ => result)]);

    // A fresh id for every incarnation: without it a restarted process could reuse a ballot for another value.
    internal static ProposerId DrawProposerId(IEntropy entropy)
    {
        Span<byte> bytes = stackalloc byte[16];
        ProposerId id;
        do
        {
            entropy.Fill(bytes);
            id = new ProposerId(BinaryPrimitives.ReadUInt128BigEndian(bytes));
        }
        while (id == ProposerId.Nobody);

        return id;
    }

    /// <returns>False if the shard has ended instead.</returns>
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
                // A consortium member reads its files when it is made.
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
