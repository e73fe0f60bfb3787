namespace Synod.Engine.Ports;

/// <summary>The work that a process does in the background (docs/operate/monitoring.md, "Background tasks").</summary>
public enum BackgroundWork
{
    /// <summary>Repair: rewriting an acceptor's damaged or missing votes from the other acceptors.</summary>
    Mending,

    /// <summary>The scrub: the weekly verification of all stored votes.</summary>
    Check,

    /// <summary>A change of the acceptors.</summary>
    Change,

    /// <summary>Tracking the acceptors that were replaced but may still hold data, which erasures must reach.</summary>
    Retired,

    /// <summary>Saving snapshots.</summary>
    Snapshots,

    /// <summary>Saving each shard's newest signed checkpoint in the store.</summary>
    Checkpoints,

    /// <summary>Committing or releasing the parts of cross-shard transactions that shards have prepared.</summary>
    Holds,

    /// <summary>Replicating blocks, either to a read replica or to a standby silo.</summary>
    Following,

    /// <summary>Staying connected to the other members of a consortium.</summary>
    Members,

    /// <summary>Reloading the API keys.</summary>
    Keys,

    /// <summary>Fetching the identity provider's public keys, which verify bearer tokens.</summary>
    Tokens,

    /// <summary>Asking the read replicas whether another store has taken this one's place.</summary>
    Fencing,

    /// <summary>Collecting cosignatures from witnesses, or cosigning checkpoints on a read replica that acts as a witness.</summary>
    Witnesses,

    /// <summary>Completing the deletion of a ledger, and destroying its blocks.</summary>
    Deletion,

    /// <summary>The runs of <c>synod backup</c>: saving the keys, and removing erased data.</summary>
    Backup,

    /// <summary>
    /// Reopening ledgers that were closed as idle: those whose timed work is due, and sometimes every ledger once, such as after a restore.
    /// </summary>
    Sleep,

    /// <summary>
    /// Timed work: ending expired grants (credits with a time limit) and pending transactions, and posting scheduled transactions.
    /// </summary>
    Expiry,

    /// <summary>Sampling the free disk space, the age of the backup, and the state of the index.</summary>
    Monitor,

    /// <summary>A silo's heartbeats, its view of the other silos, and the placement of its shards.</summary>
    Cluster,

    /// <summary>Delivering events to the grains of an application.</summary>
    Subscriptions,

    /// <summary>Keeping up with the events that are due for those grains.</summary>
    Backlog,
}

/// <summary>A health warning: a background task is failing now.</summary>
/// <param name="Work">The task that is failing.</param>
/// <param name="Text">What is wrong, in sentences for an operator.</param>
public sealed record Trouble(BackgroundWork Work, string Text)
{
    /// <summary>
    /// Identifies the kind of failure, with the same value in every shard. The service's status merges warnings that have the same task and
    /// cause into one. Warnings with different causes are shown separately, so that one does not hide another.
    /// </summary>
    internal string? Cause { get; init; }

    /// <summary>Creates a warning for each text that is not null.</summary>
    public static IEnumerable<Trouble> Of(BackgroundWork work, params IEnumerable<string?> texts) =>
        texts.OfType<string>().Select(text => new Trouble(work, text));
}
