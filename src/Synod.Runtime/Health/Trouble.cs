namespace Synod.Runtime;

/// <summary>The work that a process does in the background (docs/operate/monitoring.md, "Background tasks").</summary>
public enum BackgroundWork
{
    /// <summary>Writing damaged and missing votes anew.</summary>
    Mending,

    /// <summary>The weekly check of all records.</summary>
    Check,

    /// <summary>A change of the acceptors.</summary>
    Change,

    /// <summary>Looking for retired acceptors.</summary>
    Retired,

    /// <summary>Saving snapshots.</summary>
    Snapshots,

    /// <summary>Keeping the newest checkpoints beside the votes.</summary>
    Checkpoints,

    /// <summary>Resolving the holds of transactions across shards.</summary>
    Holds,

    /// <summary>Copying blocks: a read replica from its sources, or a silo of the shards that it stands by for.</summary>
    Following,

    /// <summary>Staying connected to the other members of a consortium.</summary>
    Members,

    /// <summary>Reloading the keys of callers.</summary>
    Keys,

    /// <summary>Fetching the keys of the provider of tokens.</summary>
    Tokens,

    /// <summary>Asking the read replicas whether another store has taken this one's place.</summary>
    Fencing,

    /// <summary>Collecting cosignatures, or giving them as a read replica.</summary>
    Witnesses,

    /// <summary>Completing the deletion of a ledger, and purging it.</summary>
    Deletion,

    /// <summary>The runs of <c>synod backup</c>: saving the keys, and removing erased data.</summary>
    Backup,

    /// <summary>Waking the ledgers whose work is due, and the sweep over all ledgers.</summary>
    Sleep,

    /// <summary>Posting lapses and scheduled transactions, and expiring pending ones.</summary>
    Expiry,

    /// <summary>Sampling the free disk space, the age of the backup, and the state of the index.</summary>
    Monitor,

    /// <summary>A silo's heartbeats, its view of the other silos, and the placement of its shards.</summary>
    Cluster,

    /// <summary>Delivering events to the grains of an application.</summary>
    Subscriptions,

    /// <summary>Ending the days of ledgers, which needs their time zones.</summary>
    TimeZones,
}

/// <summary>Work in the background that fails now.</summary>
/// <param name="Work">The work.</param>
/// <param name="Text">What is wrong, in sentences for an operator.</param>
public sealed record Trouble(BackgroundWork Work, string Text)
{
    /// <summary>Tells apart troubles of one work that must not hide each other; the same in all shards.</summary>
    internal string? Cause { get; init; }

    /// <summary>A trouble for each text that is not null.</summary>
    public static IEnumerable<Trouble> Of(BackgroundWork work, params IEnumerable<string?> texts) =>
        texts.OfType<string>().Select(text => new Trouble(work, text));
}
