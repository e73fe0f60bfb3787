using System.Reflection;
using Synod.Proofs;

namespace Synod.Runtime;

/// <summary>The status of a service, from the reports of its processes: one for a server, and one for each silo of a cluster.</summary>
/// <param name="Processes">The processes, by name.</param>
public sealed record ServiceStatus(IReadOnlyList<ProcessStatus> Processes)
{
    /// <summary>A service that is one process.</summary>
    public ServiceStatus(UnavailableException? unavailable)
        : this([new ProcessStatus(ProcessStatus.Server, unavailable)])
    {
    }

    /// <summary>The store's declared format; null if unknown.</summary>
    public int? Format { get; init; }

    /// <summary>How many ledgers sleep; null unless they do. <see cref="Shards"/> leaves those out.</summary>
    public SleepStatus? Sleep { get; init; }

    /// <summary>Warnings about its storage, for operators. With several processes, each warning names its process.</summary>
    public IReadOnlyList<string> Warnings { get; } = LinesOf(Processes, process => process.Warnings);

    /// <summary>The faulty votes that its processes have found, named like the warnings.</summary>
    public IReadOnlyList<string> Mending { get; } = LinesOf(Processes, process => process.Mending);

    /// <summary>Why an acceptor may lack votes, named like the warnings; empty if none does, and null if no process says.</summary>
    public IReadOnlyList<string>? MissingVotes => Processes.All(process => process.MissingVotes is null) ? null :
    [
        .. LinesOf(Processes, process => process.MissingVotes ?? ["It does not report on its votes."]),
        .. Shards.Where(shard => shard.Led is null).Take(1).Select(shard => $"No leader reports on the votes of {shard.Key}."),
    ];

    /// <summary>How far the witnesses are, named like the warnings.</summary>
    public IReadOnlyList<string> Witnessed { get; } = LinesOf(Processes, process => process.Witnessed);

    /// <summary>The copies, as the ready process that misses most of them sees them; null if no process says.</summary>
    public Copies? Copies { get; } = Processes.Where(process => process.Copies is not null)
        .OrderBy(process => process.Unavailable is not null).ThenByDescending(process => process.Acceptors.Count(why => why is not null))
        .FirstOrDefault()?.Copies;

    /// <summary>All shards that a process leads or follows, by ledger and number.</summary>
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

        // While a shard moves, two processes may lead it for a moment. The one with the higher block counts.
        ShardStatus StatusOf(ShardKey key)
        {
            var (leader, led) = leaders[key]
                .OrderBy(one => one.led.Unavailable is not null).ThenByDescending(one => one.led.Height).FirstOrDefault();
            return new ShardStatus(key, leader, led, [.. followers[key].Select(one =>
                new FollowerStatus(one.Name, one.Height, led is null || led.Height < one.Height ? 0 : led.Height - one.Height))]);
        }
    }
}

/// <summary>The ledgers of a service that lets them sleep.</summary>
/// <param name="Awake">How many are awake.</param>
/// <param name="Asleep">How many sleep.</param>
/// <param name="Overdue">How many sleep although their timed work was due over a minute ago.</param>
/// <param name="SweptKey">The id of the signing key that every ledger has changed to; null while a sweep is under way.</param>
public sealed record SleepStatus(int Awake, int Asleep, int Overdue, string? SweptKey);

/// <summary>A process's report of its own status.</summary>
/// <param name="Name">The address of a silo, or <see cref="Server"/>.</param>
/// <param name="Unavailable">Why it does not answer requests; null if it does.</param>
public sealed record ProcessStatus(string Name, UnavailableException? Unavailable)
{
    /// <summary>The name of a process that is the whole service.</summary>
    public const string Server = "server";

    /// <summary>The version of this program.</summary>
    public static string? OwnVersion { get; } =
        typeof(ProcessStatus).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion;

    /// <summary>The version of its program, by default of this one; null if unknown.</summary>
    public string? Version { get; init; } = OwnVersion;

    /// <summary>A silo's name for people; null for another process, and for a silo that does not say.</summary>
    public string? Label { get; init; }

    /// <summary>Why each acceptor does not answer it, in the order of their numbers; null for one that does.</summary>
    public IReadOnlyList<string?> Acceptors
    {
        get => field ?? [.. Copies?.Acceptors.Select(acceptor => acceptor.Problem) ?? []];
        init;
    }

    /// <summary>The copies of the ledgers as it reaches them; null if it does not say.</summary>
    public Copies? Copies { get; init; }

    /// <summary>Warnings about its storage, for operators.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>A line for each of its acceptors in which it has found faulty votes since its start (docs/operate/repair.md).</summary>
    public IReadOnlyList<string> Mending { get; init; } = [];

    /// <summary>Why an acceptor may lack votes that it repairs; empty if none does, and null if it does not say.</summary>
    public IReadOnlyList<string>? MissingVotes { get; init; }

    /// <summary>How far the witnesses are in the shards that it leads (docs/operate/witnesses.md).</summary>
    public IReadOnlyList<string> Witnessed { get; init; } = [];

    /// <summary>The disk of its index; null if unknown.</summary>
    public DiskSpace? Disk { get; init; }

    /// <summary>The shards that it leads.</summary>
    public IReadOnlyList<LedShard> Led { get; init; } = [];

    /// <summary>The shards that it follows, ready to take over.</summary>
    public IReadOnlyList<(ShardKey Key, ulong Height)> Followed { get; init; } = [];

    /// <summary>The followed shards that it cannot read to their ends until a vote is repaired, or it has the memory.</summary>
    public IReadOnlyList<ShardKey> AwaitingRepair { get; init; } = [];
}

/// <summary>The copies of a store's ledgers, as one process reaches them.</summary>
/// <param name="Acceptors">The number of each acceptor, and why it does not answer; null if it does.</param>
/// <param name="SurviveALoss">True if a majority would be left without one more acceptor.</param>
/// <param name="Verdict">The same in one sentence, with the command that helps.</param>
public sealed record Copies(IReadOnlyList<(int Number, string? Problem)> Acceptors, bool SurviveALoss, string Verdict);

/// <summary>The status of a shard, as reported by its leader.</summary>
/// <param name="Key">Which shard.</param>
/// <param name="Unavailable">Why it does not answer, or takes no writes; null if it does both.</param>
/// <param name="Height">Its newest block.</param>
/// <param name="Timestamp">That block's time.</param>
/// <param name="AheadOfClock">How far its time is ahead of its machine's clock; less than 0 if it is behind.</param>
/// <param name="Waiting">How many commands are not answered yet.</param>
public sealed record LedShard(
    ShardKey Key, UnavailableException? Unavailable, ulong Height, Timestamp Timestamp, TimeSpan AheadOfClock, int Waiting)
{
    /// <summary>True for a shard that has woken so recently that it may have no standby yet.</summary>
    public bool HasJustWoken { get; init; }

    /// <summary>The hash of its newest block; null if it has none, or version 1.5 reports or has stored it.</summary>
    public Hash256? Hash { get; init; }

    /// <summary>The beginning of its leader's term; null during the first recovery, or if a version before 1.7 reports it.</summary>
    public LeaderTerm? Term { get; init; }

    /// <summary>
    /// Why no ledger takes writes; null if one does, or is starting. If there are no ledgers, the directory's shard decides.
    /// </summary>
    public static UnavailableException? WhyNoWrites(IEnumerable<LedShard> shards)
    {
        var reasons = shards.Where(shard => shard.Unavailable?.Reason != UnavailableReason.Deleted)
            .ToLookup(shard => shard.Key == ShardKey.Directory, shard => shard.Unavailable);
        var counted = reasons[false].Any() ? reasons[false] : reasons[true];
        return counted.All(why => why is { Reason: not UnavailableReason.Starting }) ? counted.FirstOrDefault() : null;
    }
}

/// <summary>The beginning of a leader's term.</summary>
/// <param name="Since">When its first recovery ended.</param>
/// <param name="FirstSlot">The first slot that was open then.</param>
public sealed record LeaderTerm(Timestamp Since, ulong FirstSlot);

/// <summary>The status of a shard, combined from all processes.</summary>
/// <param name="Key">Which shard.</param>
/// <param name="Leader">The process that leads it; null if no reachable process does.</param>
/// <param name="Led">The leader's report; null without a leader.</param>
/// <param name="Followers">The processes that follow it.</param>
public sealed record ShardStatus(ShardKey Key, string? Leader, LedShard? Led, IReadOnlyList<FollowerStatus> Followers)
{
    /// <summary>Why it does not answer, or takes no writes; null if it does both.</summary>
    public UnavailableException? Unavailable { get; } =
        Led is null ? new(UnavailableReason.Starting, "No reachable process leads it.") : Led.Unavailable;
}

/// <summary>A process that follows a shard.</summary>
/// <param name="Name">The process.</param>
/// <param name="Height">The newest block that it has read.</param>
/// <param name="Behind">How many blocks it lacks.</param>
public sealed record FollowerStatus(string Name, ulong Height, ulong Behind);
