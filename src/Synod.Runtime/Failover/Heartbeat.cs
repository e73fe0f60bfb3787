namespace Synod.Runtime;

/// <summary>A message that each silo sends to those that it watches at each tick, and the answer to it.</summary>
/// <param name="List">The newest list that the sender knows.</param>
/// <param name="CanTakeOver">True if the sender is well, and is not starved.</param>
/// <param name="Clock">The sender's time of day.</param>
public sealed record Heartbeat(Demotions List, bool CanTakeOver, DateTimeOffset Clock)
{
    /// <summary>The sender's <see cref="ProcessClock.NewestBlock"/>. The receiver may hold only shards that have long been quiet.</summary>
    public Timestamp NewestBlock { get; init; }

    /// <summary>The sender's memory, which limits the shards that it stands by for; null for no limit.</summary>
    internal MemoryReport? Memory { get; init; }

    /// <summary>The outages that last, and those that have just ended, as far as the sender knows.</summary>
    internal IReadOnlyList<SiloOutage> Outages { get; init; } = [];
}

/// <summary>A period in which a silo lacks a majority of the acceptors. Every silo keeps the newest one of each, in memory only.</summary>
/// <param name="Silo">Its address.</param>
/// <param name="Number">One more than that of the silo's previous outage.</param>
internal readonly record struct SiloOutage(string Silo, int Number, OutageStage Stage)
{
    public bool IsNewerThan(SiloOutage other) => Number != other.Number ? Number > other.Number : Stage > other.Stage;
}

/// <summary>The stages of a <see cref="SiloOutage"/>, in their order. The numbers travel between silos.</summary>
internal enum OutageStage
{
    /// <summary>The silo has said that it lacks a majority.</summary>
    Reported = 0,

    /// <summary>Another silo has had a majority meanwhile, and has taken this one out of the placement.</summary>
    LeftOut = 1,

    /// <summary>The silo has said that it leads again.</summary>
    Ended = 2,
}

/// <summary>A silo that leads no shard for now.</summary>
/// <param name="Silo">Its address.</param>
/// <param name="Reason">Why, in sentences for an operator. Silos of all versions derive the cause from it, so the texts are fixed.</param>
public sealed record Demotion(string Silo, string Reason)
{
    /// <summary>The reason of a silo that stands by before it leads. It is no fault.</summary>
    public const string JustStarted = "It has just started.";

    internal const string Slow = "It was starved of CPU.";
    internal const string WrongClock = "Its clock was far from those of the others.";
    internal const string NoMajority = "It did not reach a majority of the acceptors.";
    internal const string OutOfMemory = "One of its shards ran out of memory.";

    /// <summary>The start of an accusation. The accuser's address follows.</summary>
    internal const string Silent = "It did not answer ";

    internal DemotionCause Cause => Reason switch
    {
        JustStarted => DemotionCause.JustStarted,
        Slow => DemotionCause.Slow,
        WrongClock => DemotionCause.WrongClock,
        NoMajority => DemotionCause.NoMajority,
        OutOfMemory => DemotionCause.OutOfMemory,
        _ => Reason.StartsWith(Silent, StringComparison.Ordinal) ? DemotionCause.Silent : DemotionCause.FailingShard,
    };
}

/// <summary>Why a silo is demoted. Only <see cref="Silent"/> is another silo's accusation.</summary>
internal enum DemotionCause
{
    JustStarted,
    Silent,
    Slow,
    WrongClock,
    NoMajority,
    FailingShard,
    OutOfMemory,
}

/// <summary>A list of demoted silos. Every silo keeps the newest one that it has seen, in memory only.</summary>
/// <param name="Version">One more than that of the list that it replaces.</param>
/// <param name="Silos">The silos, sorted by address.</param>
public sealed record Demotions(long Version, IReadOnlyList<Demotion> Silos)
{
    private string Addresses => string.Join(' ', Silos.Select(demotion => demotion.Silo));

    /// <summary>True if a silo is on the list.</summary>
    public bool Has(string silo) => Silos.Any(demotion => demotion.Silo == silo);

    /// <summary>True if it replaces another list. Of two lists with the same version, all silos choose the same one.</summary>
    public bool IsNewerThan(Demotions other)
    {
        return Version != other.Version ? Version > other.Version : string.CompareOrdinal(Addresses, other.Addresses) > 0;
    }
}

/// <summary>The state of the shards that a silo holds.</summary>
/// <param name="Failure">Why a shard that it leads has failed; null if none has.</param>
/// <param name="LongestTurn">For how long the slowest loop of those shards has been in its current turn.</param>
/// <param name="FollowsAll">True if the shards that it follows are current.</param>
public readonly record struct ShardsHealth(string? Failure, TimeSpan LongestTurn, bool FollowsAll)
{
    /// <summary>For how long the read that <see cref="FailoverRule.NeedsQuorumProbe"/> asks for has lacked a majority.</summary>
    public TimeSpan QuorumWait { get; init; }

    /// <summary>True if the silo has called no shard since the last tick, and has long heard of no new block.</summary>
    public bool IsIdle { get; init; }

    /// <summary>True if the silo's last periodic read has got no majority of the acceptors.</summary>
    internal bool LacksMajority { get; init; }

    /// <inheritdoc cref="MemoryReport.IsShort"/>
    internal bool IsShortOfMemory { get; init; }

    /// <summary>True if a standby has run out of memory although the silo that leads its shard has room.</summary>
    internal bool HasLessRoomThanLeader { get; init; }

    /// <summary>The time that <see cref="Excuse"/> has subtracted; zero if the silos share no storage.</summary>
    internal TimeSpan StorageTimeout { get; private init; }

    /// <summary>Leaves out the time that a request to shared storage may take. It would be as slow on the next leader.</summary>
    public ShardsHealth Excuse(TimeSpan request) => this with
    {
        LongestTurn = LongestTurn - request,
        QuorumWait = QuorumWait - request,
        StorageTimeout = request,
    };
}
