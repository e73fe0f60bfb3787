using Microsoft.Extensions.Logging;
using Synod.Engine.Ledgers;
using Synod.Engine.Ports;
using Synod.Engine.Repair;
using Synod.Engine.Shards;

namespace Synod.Engine.Hosts;

/// <summary>
/// The parts that all shards of a process share. A server, a silo and a read replica each create one instance from their
/// <see cref="HostPorts"/>, and take the ports of every shard from it.
/// </summary>
internal sealed class HostParts
{
    private readonly ShardPorts _shared;

    public HostParts(HostPorts ports, ShardOptions options, ILoggerFactory logs, HostRole role)
    {
        Ports = ports;
        Options = options;
        Logs = logs;
        Clock = new ProcessClock(ports.Time) { Id = role.ClockId };
        Background = new BackgroundTasks(logs.CreateLogger<BackgroundTasks>());
        Memory = new StateMemory(options, logs.CreateLogger<StateMemory>()) { TakesCommands = role.TakesCommands };
        Memory.NoteStore(ports.Format);
        Format = new FormatGate(ports.Format, ports.ProcessTime)
        {
            MaxFormat = options.MaxFormat,
            ProcessName = role.Name,
            Log = logs.CreateLogger<FormatGate>(),
            Peers = role.Peers,
        };
        Format.LogWarnings();
        Alarms = options.SleepAfter is null ? null : new AlarmWatch(ports.Acceptors, options, Clock, ports.Time);
        _shared = new ShardPorts(ports.Acceptors, ports.Index, ports.Signer, ports.Entropy, ports.Time) { Clock = Clock, Memory = Memory };
    }

    public HostPorts Ports { get; }

    public ShardOptions Options { get; }

    public ILoggerFactory Logs { get; }

    public ProcessClock Clock { get; }

    public BackgroundTasks Background { get; }

    /// <summary>Measures and limits the memory that the state of all shards uses.</summary>
    public StateMemory Memory { get; }

    public FormatGate Format { get; }

    /// <summary>Watches the timers of sleeping ledgers; null if all ledgers stay awake.</summary>
    public AlarmWatch? Alarms { get; }

    public DeletionPorts DeletionPorts =>
        new(Ports.Acceptors, Ports.Index, Options, Ports.ProcessTime, Logs.CreateLogger<LedgerDeletions>())
        {
            Checkpoints = Ports.Checkpoints,
        };

    /// <summary>Returns the ports of a shard that only follows a chain: a standby, or a read replica's copy.</summary>
    public ShardPorts PortsOfReader(IStoreAcceptors acceptors) => _shared with { Store = acceptors };

    /// <summary>Creates a shard that decides the blocks of its ledger. The caller runs it.</summary>
    /// <param name="acceptors">The acceptors as this shard reaches them.</param>
    /// <param name="standby">The standby whose state the shard starts from; null to read the state from the index.</param>
    public Shard CreateLeader(LedgerInfo ledger, int number, IStoreAcceptors acceptors, ShardStandby? standby = null)
    {
        var key = new ShardKey(ledger.Name, number);
        var identity = new ShardIdentity(ledger.Shards, new ShardOrigin(Ports.OriginPrefix, key).ToString())
        {
            Together = ledger.Together,
            Members = ledger.Members,
            TimeZone = ledger.TimeZone,
        };
        var ports = _shared with
        {
            Store = acceptors,
            FirstSet = ledger.FirstSet,
            Deletion = ledger.Deletion,
            Format = Format,
            Checkpoints = Ports.Checkpoints,
            Witnesses = Ports.Witnesses,
            Memberships = Ports.Memberships,
            CommitDelayTime = Ports.ProcessTime,
        };
        return new Shard(key, identity, ports, Options, Logs.CreateLogger<Shard>(), standby);
    }

    /// <summary>Creates the repair of the votes of the given shards; null for a store without repair.</summary>
    public VoteRepair? CreateRepair(Func<IEnumerable<Shard>> shards) => Ports.Mending is { } mending
        ? new VoteRepair(mending, shards, Logs.CreateLogger<VoteRepair>()) { LedgersSleep = Alarms is not null }
        : null;

    /// <summary>Creates the check whether a read replica has replaced this store; null for a store without read replicas.</summary>
    /// <param name="reach">Returns the ledgers of the whole service, once they can be called.</param>
    public Fencing? CreateFencing(
        Func<IEnumerable<Shard>> led, Func<IEnumerable<ShardStandby>> standbys, Func<CancellationToken, Task<LedgerService>> reach)
    {
        if (Ports.ReplicaProbe is not { } probe)
        {
            return null;
        }

        return new Fencing(Ports.OriginPrefix, probe, led, standbys, reach, Logs.CreateLogger<Fencing>())
        {
            LedgersMaySleep = Alarms is not null,
            Notes = Ports.Acceptors.KeepsAlarms ? new FencingNotes(Ports.Acceptors, Options.AcceptorTimeout, Ports.ProcessTime) : null,
        };
    }
}

/// <summary>The ways in which servers, silos and read replicas differ for their <see cref="HostParts"/>.</summary>
internal sealed record HostRole
{
    /// <inheritdoc cref="FormatGate.ProcessName"/>
    public string Name { get; init; } = FormatGate.OwnProcess;

    /// <inheritdoc cref="ProcessClock.Id"/>
    public Guid ClockId { get; init; }

    /// <inheritdoc cref="FormatGate.Peers"/>
    public IFormatPeers? Peers { get; init; }

    /// <inheritdoc cref="StateMemory.TakesCommands"/>
    public bool TakesCommands { get; init; } = true;
}
