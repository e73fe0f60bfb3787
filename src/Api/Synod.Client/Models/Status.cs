using System.Text.Json.Serialization;

namespace Synod.Client;

/// <summary>The status of the service.</summary>
/// <param name="Status"><c>ready</c>, or the code of the problem that requests get, such as <c>no-quorum</c>.</param>
/// <param name="Reason">Why it is not ready; null if it is.</param>
/// <param name="Warnings">Health warnings for operators.</param>
/// <param name="Processes">The server, or the silos of the cluster.</param>
/// <param name="Shards">The shards of all ledgers.</param>
public sealed record ServiceDetails(
    string Status, string? Reason, IReadOnlyList<string> Warnings, IReadOnlyList<ProcessDetails> Processes,
    IReadOnlyList<ShardDetails> Shards)
{
    /// <summary>When the last complete <c>synod backup</c> began; null if none is recorded.</summary>
    public Timestamp? LastBackup { get; init; }

    /// <summary>Whether the ledgers would survive the loss of one more copy; null if the service does not say.</summary>
    public CopiesDetails? Copies { get; init; }

    /// <summary>
    /// A line for each acceptor in which damaged votes were found, with the state of their repair.
    /// </summary>
    public IReadOnlyList<string>? Mending { get; init; }

    /// <summary>
    /// The progress of the witnesses: a line for each of the ten shards of each process that are furthest behind; omitted without
    /// witnesses.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Witnessed { get; init; }

    /// <summary>The read replicas of the service, as of its last probe of them; null if it knows of none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<NotedFollower>? Followers { get; init; }

    /// <summary>Only on a read replica: false while it has no source for one of its ledgers.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? Following { get; init; }

    /// <summary>The format of the store. Only versions that read it can open the store. Omitted while the store does not answer.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Format { get; init; }

    /// <summary>How many ledgers sleep; omitted while all stay awake. The list of shards leaves the sleeping ones out.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public SleepDetails? Sleep { get; init; }

    /// <summary>Why an acceptor may lack votes. Empty once each has all; omitted with one acceptor.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? MissingVotes { get; init; }
}

/// <summary>The ledgers of a service that lets idle ones sleep.</summary>
/// <param name="Awake">How many are awake.</param>
/// <param name="Asleep">How many sleep.</param>
/// <param name="Overdue">How many sleep although their timed work was due over a minute ago.</param>
/// <param name="SweptKey">The id of the signing key that every ledger has changed to; null while a sweep wakes each ledger once.</param>
public sealed record SleepDetails(int Awake, int Asleep, int Overdue, string? SweptKey);

/// <summary>A read replica that keeps a copy of the service.</summary>
/// <param name="Address">Where it listens.</param>
/// <param name="Answers">True if it responds at that address.</param>
/// <param name="NewestBlock">The time of the newest block that it reports; null if it reports none.</param>
public sealed record NotedFollower(string Address, bool Answers, Timestamp? NewestBlock);

/// <summary>The redundancy of a service's ledgers.</summary>
/// <param name="SurviveALoss">True if a majority would remain after one more acceptor is lost.</param>
/// <param name="Verdict">A summary in one sentence, with the command to run.</param>
public sealed record CopiesDetails(bool SurviveALoss, string Verdict);

/// <summary>A process of the service.</summary>
/// <param name="Name">The address at which other silos reach it, or <c>server</c>.</param>
/// <param name="Status">Its status, with the same values as the service's.</param>
/// <param name="Reason">Why it is not ready; null if it is.</param>
/// <param name="Version">The version of its program; null if it does not answer.</param>
/// <param name="Acceptors">The acceptors, and whether this process can reach them.</param>
/// <param name="Disk">The disk of its index, and of its ledgers if the store is a directory; null if unknown.</param>
public sealed record ProcessDetails(
    string Name, string Status, string? Reason, string? Version, IReadOnlyList<AcceptorDetails> Acceptors, DiskDetails? Disk)
{
    /// <summary>The <c>--silo-name</c> of a silo that answers, or the name of its host; otherwise omitted.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Label { get; init; }
}

/// <summary>An acceptor, and whether a process can reach it.</summary>
/// <param name="Number">Its number, from 1.</param>
/// <param name="Answers">True if it answers.</param>
/// <param name="Reason">Why it does not; null if it does.</param>
public sealed record AcceptorDetails(int Number, bool Answers, string? Reason);

/// <summary>The disk of a process.</summary>
/// <param name="Path">The directory.</param>
/// <param name="FreeBytes">How much of the disk is free.</param>
public sealed record DiskDetails(string Path, long FreeBytes);

/// <summary>A shard.</summary>
/// <param name="Ledger">Its ledger.</param>
/// <param name="Shard">Its number.</param>
/// <param name="Status">Its status, with the same values as the service's.</param>
/// <param name="Reason">Why it is not ready; null if it is.</param>
/// <param name="Leader">The process that leads it; null if no reachable process does.</param>
/// <param name="Height">Its newest block.</param>
/// <param name="Timestamp">The time of its newest block; null without a leader.</param>
/// <param name="SecondsAhead">How far its time is ahead of its node's clock; less than 0 if it is behind.</param>
/// <param name="Waiting">How many commands wait for their response.</param>
/// <param name="Followers">The standby silos, which follow its chain and are ready to take over.</param>
public sealed record ShardDetails(
    LedgerName Ledger, int Shard, string Status, string? Reason, string? Leader, ulong Height, Timestamp? Timestamp, long SecondsAhead,
    int Waiting, IReadOnlyList<FollowerDetails> Followers)
{
    /// <summary>When its leader took it over, started or woke it; omitted if unknown.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Timestamp? LedSince { get; init; }

    /// <summary>The first height that was undecided at that time; omitted if unknown.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ulong? LedFrom { get; init; }
}

/// <summary>A standby silo, which follows a shard's chain.</summary>
/// <param name="Process">Its name.</param>
/// <param name="Height">The newest block that it has read.</param>
/// <param name="Behind">How many blocks it has not read yet.</param>
public sealed record FollowerDetails(string Process, ulong Height, ulong Behind);
