using System.Reflection;
using Synod.Proofs;

namespace Synod.Engine.Ports;

/// <summary>The status of a service, from the reports of its processes: one for a server, and one for each silo of a cluster.</summary>
/// <param name="Processes">The processes, by name.</param>
public sealed record ServiceStatus(IReadOnlyList<ProcessStatus> Processes)
{
    /// <summary>Creates the status of a service that consists of a single process.</summary>
    public ServiceStatus(UnavailableException? unavailable)
        : this([new ProcessStatus(ProcessStatus.Server, unavailable)])
    {
    }

    /// <summary>The store format that the store declares, which says which versions can open it; null if unknown.</summary>
    public int? Format { get; init; }

    /// <summary>
    /// Counts of the sleeping (idle and closed) and awake ledgers; null if the service does not let ledgers sleep. <see cref="Shards"/>
    /// leaves out sleeping ledgers.
    /// </summary>
    public SleepStatus? Sleep { get; init; }

    /// <summary>Warnings about the service's storage, for operators. With several processes, each warning names its process.</summary>
    public IReadOnlyList<string> Warnings { get; } = LinesOf(Processes, process => process.Warnings);

    /// <summary>
    /// Messages about the faulty votes that the processes have found. With several processes, each message names its process.
    /// </summary>
    public IReadOnlyList<string> Mending { get; } = LinesOf(Processes, process => process.Mending);

    /// <summary>
    /// The reasons why an acceptor may be missing votes. With several processes, each reason names its process. Empty if no acceptor is
    /// missing votes, and null if no process reports on this.
    /// </summary>
    public IReadOnlyList<string>? MissingVotes => Processes.All(process => process.MissingVotes is null) ? null :
    [
        .. LinesOf(Processes, process => process.MissingVotes ?? ["It does not report on its votes."]),
        .. Shards.Where(shard => shard.Led is null).Take(1).Select(shard => $"No leader reports on the votes of {shard.Key}."),
    ];

    /// <summary>Messages about how far the witnesses have cosigned. With several processes, each message names its process.</summary>
    public IReadOnlyList<string> Witnessed { get; } = LinesOf(Processes, process => process.Witnessed);

    /// <summary>
    /// The health of the acceptors, from the most pessimistic report: that of the process which fails to reach the most acceptors.
    /// Processes that serve requests are preferred. Null if no process reports on the acceptors.
    /// </summary>
    public Copies? Copies { get; } = Processes.Where(process => process.Copies is not null)
        .OrderBy(process => process.Unavailable is not null).ThenByDescending(process => process.Acceptors.Count(why => why is not null))
        .FirstOrDefault()?.Copies;

    /// <summary>All shards for which a process is the leader or a standby, sorted by ledger and number.</summary>
    public IReadOnlyList<ShardStatus> Shards { get; } = ShardsOf(Processes);

    private static IReadOnlyList<string> LinesOf(IReadOnlyList<ProcessStatus> processes, Func<ProcessStatus, IReadOnlyList<string>> read) =>
        processes is [var only] ? read(only) : [.. processes.SelectMany(read, (process, line) => $"{process.Name}: {line}")];

    private static ShardStatus[] ShardsOf(IReadOnlyList<ProcessStatus> processes)
    {
        var leaders = processes.SelectMany(process => process.Led, (process, led) => (process.Name, led)).ToLookup(one => one.led.Key);
        var followers = processes.SelectMany(process => process.Followed, (process, one) => (process.Name, one.Key, one.Height))
            .ToLookup(one => one.Key);
        return [.. leaders.Select(shard => shard.Key).Union(followers.Select(shard => shard.Key))
            .OrderBy(key => key.Ledger.Value, StringComparer.Ordinal).ThenBy(key => key.Number).Select(StatusOf)];

        // While a shard moves, two processes may both report that they lead it. Prefer an available one, and then the one with the higher
        // block.
        ShardStatus StatusOf(ShardKey key)
        {
            var (leader, led) = leaders[key]
                .OrderBy(one => one.led.Unavailable is not null).ThenByDescending(one => one.led.Height).FirstOrDefault();
            return new ShardStatus(key, leader, led, [.. followers[key].Select(one =>
                new StandbyStatus(one.Name, one.Height, led is null || led.Height < one.Height ? 0 : led.Height - one.Height))]);
        }
    }
}

/// <summary>Counts of the ledgers in a service that lets idle ledgers sleep.</summary>
/// <param name="Awake">How many are awake.</param>
/// <param name="Asleep">How many sleep.</param>
/// <param name="Overdue">How many sleep although their timed work was due over a minute ago.</param>
/// <param name="SweptKey">
/// The id of the signing key that every ledger has changed to; null while the sweep (a pass that wakes each ledger once) is still running.
/// </param>
public sealed record SleepStatus(int Awake, int Asleep, int Overdue, string? SweptKey);

/// <summary>A process's report of its own status.</summary>
/// <param name="Name">The address of a silo, or <see cref="Server"/>.</param>
/// <param name="Unavailable">Why it does not answer requests; null if it does.</param>
public sealed record ProcessStatus(string Name, UnavailableException? Unavailable)
{
    /// <summary>The name of a process that is the whole service.</summary>
    public const string Server = "server";

    /// <summary>The version of the running Synod build.</summary>
    public static string? OwnVersion { get; } =
        typeof(ProcessStatus).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion;

    /// <summary>The Synod version that the reporting process runs; null if unknown. It defaults to <see cref="OwnVersion"/>.</summary>
    public string? Version { get; init; } = OwnVersion;

    /// <summary>The silo's human-readable name; null if the process is not a silo, or reports no name.</summary>
    public string? Label { get; init; }

    /// <summary>
    /// For each acceptor, in the order of their numbers, why this process cannot reach it; null for an acceptor that responds.
    /// </summary>
    public IReadOnlyList<string?> Acceptors
    {
        get => field ?? [.. Copies?.Acceptors.Select(acceptor => acceptor.Problem) ?? []];
        init;
    }

    /// <summary>The health of the acceptors as this process sees it; null if the process does not report it.</summary>
    public Copies? Copies { get; init; }

    /// <summary>Warnings about the process's storage, for operators.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>
    /// One message for each acceptor in which this process has found faulty votes since it started (docs/operate/repair.md).
    /// </summary>
    public IReadOnlyList<string> Mending { get; init; } = [];

    /// <summary>
    /// The reasons why an acceptor may be missing votes. Only votes that this process is responsible for repairing count. Empty if no
    /// acceptor is missing votes, and null if the process does not report on this.
    /// </summary>
    public IReadOnlyList<string>? MissingVotes { get; init; }

    /// <summary>
    /// Messages about how far the witnesses have cosigned the shards that this process leads (docs/operate/witnesses.md).
    /// </summary>
    public IReadOnlyList<string> Witnessed { get; init; } = [];

    /// <summary>The space on the disk that holds this process's index; null if unknown.</summary>
    public DiskSpace? Disk { get; init; }

    /// <summary>The shards that the process leads.</summary>
    public IReadOnlyList<LedShard> Led { get; init; } = [];

    /// <summary>The shards for which this process is a standby, each with the height that it has read.</summary>
    public IReadOnlyList<(ShardKey Key, ulong Height)> Followed { get; init; } = [];

    /// <summary>
    /// The shards that this standby cannot read to the end of their chains, until a vote is repaired or enough memory is free.
    /// </summary>
    public IReadOnlyList<ShardKey> AwaitingRepair { get; init; } = [];
}

/// <summary>The health of a store's acceptors, each of which holds a copy of the ledgers, as one process sees it.</summary>
/// <param name="Acceptors">Each acceptor's number, and why it does not respond. The problem is null for an acceptor that responds.</param>
/// <param name="SurviveALoss">True if a majority would still respond after one more acceptor failed.</param>
/// <param name="Verdict">A summary for operators, with the command that fixes any problem.</param>
public sealed record Copies(IReadOnlyList<(int Number, string? Problem)> Acceptors, bool SurviveALoss, string Verdict);

/// <summary>The status of a shard, as reported by its leader.</summary>
/// <param name="Key">Which shard.</param>
/// <param name="Unavailable">Why the shard refuses reads or writes; null if it serves both.</param>
/// <param name="Height">Its newest block.</param>
/// <param name="Timestamp">That block's time.</param>
/// <param name="AheadOfClock">How far the shard's ledger time is ahead of its machine's clock; negative if it is behind.</param>
/// <param name="Waiting">How many commands are not answered yet.</param>
public sealed record LedShard(
    ShardKey Key, UnavailableException? Unavailable, ulong Height, Timestamp Timestamp, TimeSpan AheadOfClock, int Waiting)
{
    /// <summary>True if the shard was reopened after an idle period so recently that it may have no standby yet.</summary>
    public bool HasJustWoken { get; init; }

    /// <summary>The hash of the shard's newest block; null if it has no block, or if version 1.5 stored this report.</summary>
    public Hash256? Hash { get; init; }

    /// <summary>When the current leader took over; null while it is still recovering the shard for the first time.</summary>
    public LeaderTerm? Term { get; init; }

    /// <summary>
    /// Returns why no write is possible, if all shards of all ledgers refuse writes; null if any shard accepts writes or is still starting.
    /// Deleted ledgers are ignored. If there are no ledgers, the shard of the ledger list is checked instead.
    /// </summary>
    public static UnavailableException? WhyNoWrites(IEnumerable<LedShard> shards)
    {
        var reasons = shards.Where(shard => shard.Unavailable?.Reason != UnavailableReason.Deleted)
            .ToLookup(shard => shard.Key == ShardKey.Directory, shard => shard.Unavailable);
        var counted = reasons[false].Any() ? reasons[false] : reasons[true];
        return counted.All(why => why is { Reason: not UnavailableReason.Starting }) ? counted.FirstOrDefault() : null;
    }
}

/// <summary>When a shard's current leader took over.</summary>
/// <param name="Since">When the leader finished its first recovery of the shard.</param>
/// <param name="FirstSlot">The first slot that had no chosen block at that time.</param>
public sealed record LeaderTerm(Timestamp Since, ulong FirstSlot);

/// <summary>The status of a shard, combined from all processes.</summary>
/// <param name="Key">Which shard.</param>
/// <param name="Leader">The process that leads it; null if no reachable process does.</param>
/// <param name="Led">The leader's report; null without a leader.</param>
/// <param name="Standbys">The standby processes, which follow the shard in order to take it over.</param>
public sealed record ShardStatus(ShardKey Key, string? Leader, LedShard? Led, IReadOnlyList<StandbyStatus> Standbys)
{
    /// <summary>Why the shard refuses reads or writes; null if it serves both.</summary>
    public UnavailableException? Unavailable { get; } =
        Led is null ? new(UnavailableReason.Starting, "No reachable process leads it.") : Led.Unavailable;
}

/// <summary>A standby process, which follows a shard in order to take it over.</summary>
/// <param name="Name">The process.</param>
/// <param name="Height">The newest block that it has read.</param>
/// <param name="Behind">How many blocks it is behind the leader.</param>
public sealed record StandbyStatus(string Name, ulong Height, ulong Behind);
