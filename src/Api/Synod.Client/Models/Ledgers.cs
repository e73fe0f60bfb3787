using System.Text.Json.Serialization;
using Synod.Proofs;

namespace Synod.Client;

/// <summary>A ledger's name and settings.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Shards">How many shards it has.</param>
/// <param name="CreatedAt">When it was created, in block time.</param>
public sealed record LedgerSummary(LedgerName Name, int Shards, Timestamp CreatedAt)
{
    /// <summary>The time zone of its days and months.</summary>
    /// <seealso cref="LedgerCalendar"/>
    public string TimeZone { get; init => field = value ?? LedgerCalendar.Utc; } = LedgerCalendar.Utc;

    /// <summary>1 if accounts whose ids have the same first part are on one shard; otherwise null.</summary>
    /// <seealso cref="ShardLayout"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Together { get; init; }

    /// <summary>The state of its deletion; null while it is open.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public LedgerState? State { get; init; }
}

/// <summary>A ledger with the newest block of each shard.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Shards">How many shards it has.</param>
/// <param name="CreatedAt">When it was created, in block time.</param>
/// <param name="Heads">The shards in order.</param>
public sealed record LedgerDetails(
    LedgerName Name, int Shards, Timestamp CreatedAt, IReadOnlyList<HeadDetails> Heads)
{
    /// <summary>The time zone of its days and months.</summary>
    /// <seealso cref="LedgerCalendar"/>
    public string TimeZone { get; init => field = value ?? LedgerCalendar.Utc; } = LedgerCalendar.Utc;

    /// <summary>1 if accounts whose ids have the same first part are on one shard; otherwise null.</summary>
    /// <seealso cref="ShardLayout"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Together { get; init; }

    /// <summary>The state of its deletion; null while it is open.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public LedgerState? State { get; init; }

    /// <summary>The books are closed for the time before this: nothing recorded now takes effect earlier. Null if they are open.</summary>
    public Timestamp? ClosedBefore { get; init; }

    /// <summary>The timelines that it has begun after restores and promotions, oldest first; null if it has none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<TimelineDetails>? Timelines { get; init; }
}

/// <summary>The part of a ledger's history that begins with a recovery with data loss.</summary>
/// <param name="Id">Eight hex digits.</param>
/// <param name="Began">The time of its first block.</param>
/// <param name="KeptEntries">How many entries each shard had before it. Later entries of the timeline before are lost.</param>
public sealed record TimelineDetails(string Id, Timestamp Began, IReadOnlyList<ulong> KeptEntries);

/// <summary>The newest block of a shard.</summary>
/// <param name="Shard">The shard's number.</param>
/// <param name="Height">The block's height; 0 before the first.</param>
/// <param name="Hash">The hash of its header.</param>
/// <param name="Entries">How many entries the shard's tree has.</param>
/// <param name="Root">The tree's root.</param>
/// <param name="StateDigest">The digest of the state after the block.</param>
/// <param name="Timestamp">The block's timestamp.</param>
/// <param name="Accounts">How many accounts the shard has.</param>
public sealed record HeadDetails(
    int Shard, ulong Height, Hash256 Hash, ulong Entries, Hash256 Root, Hash256 StateDigest, Timestamp Timestamp,
    int Accounts)
{
    /// <summary>How many seconds the shard's time is ahead of its node's clock; less than 0 if it is behind.</summary>
    public long SecondsAhead { get; init; }
}

/// <summary>The block that a read saw.</summary>
/// <param name="Shard">The shard's number.</param>
/// <param name="Height">The block's height.</param>
/// <param name="Hash">The hash of its header.</param>
public sealed record SeenBlock(int Shard, ulong Height, Hash256 Hash);

/// <summary>How far the ledgers' time was advanced.</summary>
internal sealed record AcceptedClock(long Seconds);

/// <summary>The format that the store now has.</summary>
internal sealed record RaisedFormat(int Format);

/// <summary>The ledgers, by name.</summary>
internal sealed record LedgerList(IReadOnlyList<LedgerSummary> Ledgers) : IPage<LedgerSummary>
{
    /// <summary>The cursor of the next page; absent at the end.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Next { get; init; }

    IReadOnlyList<LedgerSummary> IPage<LedgerSummary>.Items => Ledgers;
}

/// <summary>A filter for ledgers. A ledger must match all conditions that are set.</summary>
public sealed record LedgerQuery
{
    /// <summary>The exact beginning of the name; null for any.</summary>
    public string? Prefix { get; init; }

    /// <summary>A text that the name contains, in upper or lower case; null for any.</summary>
    public string? Search { get; init; }

    /// <summary>True to list deleted ledgers too.</summary>
    public bool IncludesDeleted { get; init; }
}

/// <summary>The result of an erasure of metadata.</summary>
/// <param name="Entries">How many entries had metadata, whether it was erased now or earlier.</param>
/// <param name="MissingAcceptors">
/// The numbers of acceptors that may still have some of the metadata, since they did not answer. Repeat the erasure when they are back.
/// </param>
public sealed record ErasureDetails(int Entries, IReadOnlyList<int> MissingAcceptors)
{
    /// <summary>The read replicas seen in the last month; null for none. One that is offline keeps the metadata until it is back.</summary>
    public IReadOnlyList<string>? Followers { get; init; }

    /// <summary>A sentence about each retired acceptor that the erasure did not reach; null for none.</summary>
    public IReadOnlyList<string>? RetiredAcceptors { get; init; }
}

/// <summary>A ledger's chart of accounts.</summary>
/// <param name="Revision">Rises with each change, from 0.</param>
/// <param name="Complete">False while the shards have different charts. Setting the same rules again completes the change.</param>
/// <param name="Rules">The first rule that fits an account counts. Without rules, everything is allowed.</param>
public sealed record ChartDetails(int Revision, bool Complete, IReadOnlyList<ChartRule> Rules)
{
    /// <summary>A message for each rule that no account can reach; absent if there is none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Warnings { get; init; }

    /// <summary>The application's declaration that has set the chart; null for none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ChartDeclaration? Declaration { get; init; }
}

/// <summary>The heights of shards, which show which ledgers have new blocks.</summary>
/// <param name="Now">The service's clock when it read the heights.</param>
/// <param name="Heads">The shards, by ledger and number.</param>
public sealed record HeadList(Timestamp Now, IReadOnlyList<HeadSummary> Heads)
{
    /// <summary>True if the service lets idle ledgers sleep, so that a request for a shard may wake it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? Sleeps { get; init; }

    /// <summary>
    /// True if a list of changed heads has every shard that was awake since its time. Otherwise the list has only the shards with a later
    /// block.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? Complete { get; init; }

    /// <summary>The cursor of the next page; absent at the end.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Next { get; init; }
}

/// <summary>The height of a shard.</summary>
/// <param name="Ledger">The ledger.</param>
/// <param name="Shard">The shard's number.</param>
/// <param name="Height">Its newest block.</param>
public sealed record HeadSummary(LedgerName Ledger, int Shard, ulong Height)
{
    /// <summary>That block's hash; absent for a ledger that has slept since version 1.5.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Hash256? Hash { get; init; }
}
