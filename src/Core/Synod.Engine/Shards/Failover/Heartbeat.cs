using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <summary>The message that a silo regularly sends to the silos that it watches. The response is a heartbeat too.</summary>
/// <param name="List">The newest list of demoted silos that the sender knows.</param>
/// <param name="CanTakeOver">True if the sender offers to take over shards: it is healthy, and not short of CPU time.</param>
/// <param name="Clock">The sender's time of day.</param>
internal sealed record Heartbeat(Demotions List, bool CanTakeOver, DateTimeOffset Clock)
{
    /// <summary>
    /// The time of the newest block that the sender knows (<see cref="ProcessClock.NewestBlock"/>). The receiver cannot tell that time from
    /// its own shards, which may all have been idle for long.
    /// </summary>
    public Timestamp NewestBlock { get; init; }

    /// <summary>The sender's memory use and limit, which decide whether it has room for a standby; null if it has no limit.</summary>
    internal MemoryReport? Memory { get; init; }

    /// <summary>
    /// The ongoing and recently ended outages that the sender knows of. In an outage, a silo lacks a majority of the acceptors.
    /// </summary>
    internal IReadOnlyList<SiloOutage> Outages { get; init; } = [];
}

/// <summary>
/// A period in which a silo cannot reach a majority of the acceptors. Every silo keeps the newest outage of each silo, in memory only.
/// </summary>
/// <param name="Silo">Its address.</param>
/// <param name="Number">Counts the silo's outages, so that a later outage has a higher number.</param>
internal readonly record struct SiloOutage(string Silo, int Number, OutageStage Stage)
{
    public bool IsNewerThan(SiloOutage other) => Number != other.Number ? Number > other.Number : Stage > other.Stage;
}

/// <summary>The stages of a <see cref="SiloOutage"/>, in their order. The numbers travel between silos.</summary>
internal enum OutageStage
{
    /// <summary>The silo has reported that it lacks a majority of the acceptors.</summary>
    Reported = 0,

    /// <summary>Another silo, which had a majority during the outage, has taken the cut-off silo out of the placement.</summary>
    LeftOut = 1,

    /// <summary>The silo has reported that the outage is over, and that it can lead again.</summary>
    Ended = 2,
}

/// <summary>A silo that leads no shard for now.</summary>
/// <param name="Silo">Its address.</param>
/// <param name="Reason">
/// The reason, as a sentence for an operator. Silos of all versions parse it to find the cause, so the texts must not change.
/// </param>
public sealed record Demotion(string Silo, string Reason)
{
    /// <summary>The reason for a starting silo, which is demoted for a short time although it has no fault.</summary>
    public const string JustStarted = "It has just started.";

    internal const string Slow = "It was starved of CPU.";
    internal const string WrongClock = "Its clock was far from those of the others.";
    internal const string NoMajority = "It did not reach a majority of the acceptors.";
    internal const string OutOfMemory = "One of its shards ran out of memory.";

    /// <summary>The first words of the reason for a silo that another silo found silent. The address of that other silo follows.</summary>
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

/// <summary>
/// Why a silo is demoted. <see cref="Silent"/> is reported by another silo, and the other causes describe the silo's own state.
/// </summary>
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

    /// <summary>
    /// Returns true if this list should replace another. Two lists of the same version are compared by their silos' addresses, so all silos
    /// choose the same list.
    /// </summary>
    public bool IsNewerThan(Demotions other)
    {
        return Version != other.Version ? Version > other.Version : string.CompareOrdinal(Addresses, other.Addresses) > 0;
    }
}

/// <summary>The health of the shards that a silo leads or stands by for, as input to the <see cref="FailoverRule"/>.</summary>
/// <param name="Failure">Why a shard that the silo leads has failed; null if none has.</param>
/// <param name="LongestTurn">
/// The longest time that any shard led by the silo has spent on its current block, or on confirming its leadership.
/// </param>
/// <param name="FollowsAll">True if all standbys of the silo are up to date.</param>
internal readonly record struct ShardsHealth(string? Failure, TimeSpan LongestTurn, bool FollowsAll)
{
    /// <summary>
    /// How long the silo's probe of the acceptors has been waiting for a majority; zero if it has one. The probe runs only while
    /// <see cref="FailoverRule.NeedsQuorumProbe"/> is true.
    /// </summary>
    public TimeSpan QuorumWait { get; init; }

    /// <summary>True if the silo has called no shard since the last tick, and has not learned of a new block for some time.</summary>
    public bool IsIdle { get; init; }

    /// <summary>True if the silo's last periodic read has got no majority of the acceptors.</summary>
    internal bool LacksMajority { get; init; }

    /// <inheritdoc cref="MemoryReport.IsShort"/>
    internal bool IsShortOfMemory { get; init; }

    /// <summary>True if a standby has run out of memory although the silo that leads its shard has room.</summary>
    internal bool HasLessRoomThanLeader { get; init; }

    /// <summary>
    /// The timeout of a request to the storage that all silos share; zero if they share no storage. <see cref="Excuse"/> has subtracted it
    /// from the measured waits.
    /// </summary>
    internal TimeSpan StorageTimeout { get; private init; }

    /// <summary>
    /// Subtracts the time that one request to shared storage may take from the measured waits. Slow shared storage should not demote a
    /// silo, since it would be as slow for the next leader.
    /// </summary>
    public ShardsHealth Excuse(TimeSpan request) => this with
    {
        LongestTurn = LongestTurn - request,
        QuorumWait = QuorumWait - request,
        StorageTimeout = request,
    };
}
