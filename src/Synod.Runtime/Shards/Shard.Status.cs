namespace Synod.Runtime;

/// <content>What hosts and background work read of a shard. These reads never fail, also while the shard is loaded again.</content>
public sealed partial class Shard
{
    private const int MaxWarnings = 10;

    /// <inheritdoc cref="ShardIncarnation.Unavailable"/>
    public UnavailableException? Unavailable => _current.Unavailable;

    /// <inheritdoc cref="ShardIncarnation.Failure"/>
    public string? Failure => _current.Failure;

    /// <inheritdoc cref="ShardIncarnation.TurnTime"/>
    public TimeSpan TurnTime => _current.TurnTime;

    /// <inheritdoc cref="ShardIncarnation.Consortium"/>
    public ConsortiumView? Consortium => _current.Consortium;

    /// <inheritdoc cref="ShardIncarnation.Troubles"/>
    public IEnumerable<Trouble> Troubles => _current.Troubles;

    /// <inheritdoc cref="ShardIncarnation.Status"/>
    public LedShard Status => _current.Status;

    /// <inheritdoc cref="ShardIncarnation.Damage"/>
    public IReadOnlyList<ShardDamage> Damage => _current.Damage;

    /// <inheritdoc cref="ShardIncarnation.AheadOfClock"/>
    public TimeSpan AheadOfClock => _current.AheadOfClock;

    /// <inheritdoc cref="ShardIncarnation.HasLastBlock"/>
    public bool HasLastBlock => _current.HasLastBlock;

    /// <inheritdoc cref="ShardIncarnation.Sleep"/>
    public ShardSleep? Sleep => _current.Sleep;

    /// <inheritdoc cref="ShardIncarnation.IsInTransition"/>
    public bool IsInTransition => _current.IsInTransition;

    /// <summary>The census of the ledgers, if this is the directory's shard.</summary>
    public LedgerCensus Census => Read(LedgerCensus.In);

    /// <inheritdoc cref="ShardState.Deletions"/>
    public IReadOnlyDictionary<LedgerName, LedgerDeletion> Deletions => Read(state => state.Deletions);

    /// <summary>True from a shortage of memory until the shard is loaded again.</summary>
    internal bool IsOutOfMemory => _current.Life.IsOutOfMemory;

    /// <summary>True if a broken invariant or corrupt data has ended the shard permanently.</summary>
    internal bool IsStopped => _current.Life.IsStopped;

    /// <inheritdoc cref="ShardIncarnation.Role"/>
    internal IShardRole Role => _current.Role;

    /// <inheritdoc cref="ShardIncarnation.Chain"/>
    internal ShardChain Chain => _current.Chain;

    /// <inheritdoc cref="ShardIncarnation.Memory"/>
    internal StateMemory? Memory => _current.Memory;

    /// <inheritdoc cref="ShardIncarnation.Waiting"/>
    internal int Waiting => _current.Waiting;

    /// <inheritdoc cref="ShardIncarnation.AcceptorRequests"/>
    internal WorkCount AcceptorRequests => _current.AcceptorRequests;

    /// <inheritdoc cref="ShardIncarnation.Verified"/>
    internal VerifiedVotes Verified => _current.Verified;

    /// <inheritdoc cref="ShardIncarnation.Unwitnessed"/>
    internal TimeSpan Unwitnessed => _current.Unwitnessed;

    /// <inheritdoc cref="ShardIncarnation.IsRecovered"/>
    internal bool IsRecovered => _current.IsRecovered;

    /// <inheritdoc cref="ShardIncarnation.AwaitsRepair"/>
    internal bool AwaitsRepair => _current.AwaitsRepair;

    /// <inheritdoc cref="ShardIncarnation.AlarmAtTip"/>
    internal Alarm? AlarmAtTip => _current.AlarmAtTip;

    /// <inheritdoc cref="ShardIncarnation.HasEnded"/>
    internal bool HasEnded => _current.HasEnded;

    /// <inheritdoc cref="ShardIncarnation.IsDeposed"/>
    internal bool IsDeposed => _current.IsDeposed;

    /// <inheritdoc cref="ShardIncarnation.IsAtRest"/>
    internal bool IsAtRest => _current.IsAtRest;

    /// <summary>A line of the status for each shard that has witnesses, or for the ten that are furthest behind.</summary>
    public static IReadOnlyList<string> SummarizeWitnesses(IEnumerable<Shard> shards) =>
        [.. shards.OrderByDescending(shard => shard.Unwitnessed).Select(shard => shard.Role.Witnesses?.Summary).OfType<string>().Take(10)];

    /// <summary>A page of the directory's deletions whose newest step is after a position of its tree.</summary>
    public DeletionSteps DeletionsAfter(ulong position) => Read(state => DeletionSteps.In(state, position));

    /// <summary>A ledger in this process's state of the directory, which may be behind; null for none.</summary>
    public LedgerInfo? FindListed(LedgerName name) => Read(state => LedgerInfo.FindIn(state, name));

    /// <inheritdoc cref="ShardIncarnation.ReadTime"/>
    public LeaderTime? ReadTime() => _current.ReadTime();

    /// <summary>A warning for each of the first shards that have stopped or have run out of memory, and a count of the others.</summary>
    internal static IReadOnlyList<string> WarnOfOutages(IEnumerable<Shard> shards)
    {
        string[] all = [.. shards.OrderByDescending(shard => shard.IsStopped).Select(shard => shard.DescribeOutage()).OfType<string>()];
        return all.Length > MaxWarnings
            ? [.. all[..MaxWarnings], $"Further shards that have stopped or have run out of memory: {all.Length - MaxWarnings}."]
            : all;
    }

    /// <inheritdoc cref="ShardChain.Observe"/>
    internal T Read<T>(Func<ShardState, T> read) => _current.Chain.Observe(read);

    /// <inheritdoc cref="ShardIncarnation.TimeSince"/>
    internal TimeSpan TimeSince(Timestamp then) => _current.TimeSince(then);

    private string? DescribeOutage()
    {
        if (IsOutOfMemory && Unavailable is { } shortage)
        {
            return $"{Key} does not answer. {shortage.Message}";
        }

        // Damage has its own warnings.
        return IsStopped && Damage.Count == 0 ? $"{Key} has stopped, and needs an operator. {Unavailable?.Message}" : null;
    }
}
