using Synod.Engine.Ports;
using Synod.Engine.Votes;

namespace Synod.Engine.Shards;

/// <content>The status that hosts and background tasks read. These reads never fail, even while the shard reloads its state.</content>
public sealed partial class Shard
{
    private const int MaxWarnings = 10;

    /// <inheritdoc cref="LoadedShard.Unavailable"/>
    public UnavailableException? Unavailable => _current.Unavailable;

    /// <inheritdoc cref="LoadedShard.Failure"/>
    public string? Failure => _current.Failure;

    /// <inheritdoc cref="LoadedShard.TurnTime"/>
    public TimeSpan TurnTime => _current.TurnTime;

    /// <inheritdoc cref="LoadedShard.Consortium"/>
    public ConsortiumView? Consortium => _current.Consortium;

    /// <inheritdoc cref="LoadedShard.Troubles"/>
    public IEnumerable<Trouble> Troubles => _current.Troubles;

    /// <inheritdoc cref="LoadedShard.Status"/>
    public LedShard Status => _current.Status;

    /// <inheritdoc cref="LoadedShard.Damage"/>
    public IReadOnlyList<ShardDamage> Damage => _current.Damage;

    /// <inheritdoc cref="LoadedShard.AheadOfClock"/>
    public TimeSpan AheadOfClock => _current.AheadOfClock;

    /// <inheritdoc cref="LoadedShard.HasLastBlock"/>
    public bool HasLastBlock => _current.HasLastBlock;

    /// <inheritdoc cref="LoadedShard.Sleep"/>
    public ShardSleep? Sleep => _current.Sleep;

    /// <inheritdoc cref="LoadedShard.IsInTransition"/>
    public bool IsInTransition => _current.IsInTransition;

    /// <summary>A summary of the ledgers, such as their count. Only meaningful on the shard of the ledger list.</summary>
    public LedgerCensus Census => Read(LedgerCensus.In);

    /// <inheritdoc cref="ShardState.Deletions"/>
    public IReadOnlyDictionary<LedgerName, LedgerDeletion> Deletions => Read(state => state.Deletions);

    /// <summary>True from the moment the shard runs out of memory until it has reloaded its state.</summary>
    internal bool IsOutOfMemory => _current.Life.IsOutOfMemory;

    /// <summary>True if a broken invariant or corrupt data has ended the shard permanently.</summary>
    internal bool IsStopped => _current.Life.IsStopped;

    /// <inheritdoc cref="LoadedShard.Role"/>
    internal IShardRole Role => _current.Role;

    /// <inheritdoc cref="LoadedShard.Chain"/>
    internal ShardChain Chain => _current.Chain;

    /// <inheritdoc cref="LoadedShard.Memory"/>
    internal StateMemory? Memory => _current.Memory;

    /// <inheritdoc cref="LoadedShard.Waiting"/>
    internal int Waiting => _current.Waiting;

    /// <inheritdoc cref="LoadedShard.AcceptorRequests"/>
    internal WorkCount AcceptorRequests => _current.AcceptorRequests;

    /// <inheritdoc cref="LoadedShard.Verified"/>
    internal VerifiedVotes Verified => _current.Verified;

    /// <inheritdoc cref="LoadedShard.Unwitnessed"/>
    internal TimeSpan Unwitnessed => _current.Unwitnessed;

    /// <inheritdoc cref="LoadedShard.IsRecovered"/>
    internal bool IsRecovered => _current.IsRecovered;

    /// <inheritdoc cref="LoadedShard.AwaitsRepair"/>
    internal bool AwaitsRepair => _current.AwaitsRepair;

    /// <inheritdoc cref="LoadedShard.AlarmAtTip"/>
    internal Alarm? AlarmAtTip => _current.AlarmAtTip;

    /// <inheritdoc cref="LoadedShard.HasEnded"/>
    internal bool HasEnded => _current.HasEnded;

    /// <inheritdoc cref="LoadedShard.IsDeposed"/>
    internal bool IsDeposed => _current.IsDeposed;

    /// <inheritdoc cref="LoadedShard.IsAtRest"/>
    internal bool IsAtRest => _current.IsAtRest;

    /// <summary>
    /// Returns a status line on the cosignatures of each shard that has witnesses. Of more than ten such shards, only the ten that have
    /// waited longest for cosignatures are listed.
    /// </summary>
    public static IReadOnlyList<string> SummarizeWitnesses(IEnumerable<Shard> shards) =>
        [.. shards.OrderByDescending(shard => shard.Unwitnessed).Select(shard => shard.Role.Witnesses?.Summary).OfType<string>().Take(10)];

    /// <summary>
    /// Returns a page of the ledger deletions whose latest step is recorded after <paramref name="position"/> in the chain of the ledger
    /// list.
    /// </summary>
    public DeletionSteps DeletionsAfter(ulong position) => Read(state => DeletionSteps.In(state, position));

    /// <summary>Finds a ledger in this process's state of the ledger list, which may be stale. Returns null if it is not listed.</summary>
    public LedgerInfo? FindListed(LedgerName name) => Read(state => LedgerInfo.FindIn(state, name));

    /// <inheritdoc cref="LoadedShard.ReadTime"/>
    public LeaderTime? ReadTime() => _current.ReadTime();

    /// <summary>
    /// Returns a warning for each shard that has stopped or has run out of memory. Beyond <see cref="MaxWarnings"/> shards, one last line
    /// counts the rest.
    /// </summary>
    internal static IReadOnlyList<string> WarnOfOutages(IEnumerable<Shard> shards)
    {
        string[] all = [.. shards.OrderByDescending(shard => shard.IsStopped).Select(shard => shard.DescribeOutage()).OfType<string>()];
        return all.Length > MaxWarnings
            ? [.. all[..MaxWarnings], $"Further shards that have stopped or have run out of memory: {all.Length - MaxWarnings}."]
            : all;
    }

    /// <inheritdoc cref="ShardChain.Observe"/>
    internal T Read<T>(Func<ShardState, T> read) => _current.Chain.Observe(read);

    /// <inheritdoc cref="LoadedShard.TimeSince"/>
    internal TimeSpan TimeSince(Timestamp then) => _current.TimeSince(then);

    private string? DescribeOutage()
    {
        if (IsOutOfMemory && Unavailable is { } shortage)
        {
            return $"{Key} does not answer. {shortage.Message}";
        }

        // A shard that stopped because of damaged data is left out here, since the damage is reported separately.
        return IsStopped && Damage.Count == 0 ? $"{Key} has stopped, and needs an operator. {Unavailable?.Message}" : null;
    }
}
