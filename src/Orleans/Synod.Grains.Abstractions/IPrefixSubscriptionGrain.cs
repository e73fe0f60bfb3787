using Orleans.Concurrency;

namespace Synod.Grains;

/// <summary>
/// Delivers the events of all ledgers with a prefix for the whole cluster. Its key is the prefix, an asterisk and the subscription's name.
/// </summary>
[Alias("synod.IPrefixSubscriptionGrain")]
internal interface IPrefixSubscriptionGrain : IGrainWithStringKey
{
    /// <summary>Starts the delivery in a new activation, and keeps the activation.</summary>
    [Alias("keep")]
    Task<SubscriptionStatus> KeepAsync();

    /// <summary>Takes the position of one ledger back to the last common event, if the ledger has lost it.</summary>
    /// <returns>False if the position is not lost.</returns>
    [Alias("resume")]
    [AlwaysInterleave]
    Task<bool> ResumeAsync(LedgerName ledger);
}

/// <summary>How far a subscription has watched its ledgers. Applications' storages have this type's full name and assembly.</summary>
[GenerateSerializer, Alias("synod.PrefixWatchState")]
internal sealed class PrefixWatchState
{
    /// <summary>Events up to this time are not delivered; null to deliver all.</summary>
    [Id(0)]
    public Timestamp? SkipsUntil { get; set; }

    /// <summary>
    /// A sleeping ledger's blocks from before this time are delivered, unless it is <see cref="Behind"/> or the scan has not reached it.
    /// Null until the subscription has seen that ledgers sleep.
    /// </summary>
    [Id(1)]
    public Timestamp? CompleteAt { get; set; }

    /// <summary>The name after which a scan of all heads goes on; null if none is under way.</summary>
    [Id(2)]
    public string? ScanAfter { get; set; }

    /// <summary>The last block of the directory that was searched for tombstones; null in a new subscription.</summary>
    [Id(3)]
    public ulong? DirectoryHeight { get; set; }

    /// <summary>The ledgers that may have undelivered events, by name.</summary>
    [Id(4)]
    public LedgerName[] Behind { get; set; } = [];

    public bool IsSameAs(PrefixWatchState other) =>
        SkipsUntil == other.SkipsUntil && CompleteAt == other.CompleteAt && ScanAfter == other.ScanAfter
        && DirectoryHeight == other.DirectoryHeight && Behind.SequenceEqual(other.Behind);
}

/// <summary>How far one ledger is delivered. Applications' storages have this type's full name and assembly.</summary>
[GenerateSerializer, Alias("synod.LedgerPosition")]
internal sealed class LedgerPosition
{
    /// <summary>All events up to this cursor are delivered; null if none is.</summary>
    [Id(0)]
    public string? Cursor { get; set; }

    /// <summary>By shard, a height up to which all events are delivered.</summary>
    [Id(1)]
    public Dictionary<int, ulong> Heights { get; set; } = [];

    /// <summary>By shard, the hash of the block at that height. Another store may have reached the same height.</summary>
    [Id(2)]
    public Dictionary<int, string> Hashes { get; set; } = [];
}
