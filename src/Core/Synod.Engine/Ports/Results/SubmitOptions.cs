namespace Synod.Engine.Ports;

/// <summary>
/// The options that are sent to a shard together with commands. The shard checks the term and the deadline each time it executes the
/// commands. So a request that was delayed, in the network or behind a block whose outcome is unknown, cannot take effect after its sender
/// has given up on it.
/// </summary>
/// <param name="Term">
/// The fencing number of the register that keeps transaction ids unique, as it was when the commands' new ids were reserved there
/// (docs/internals/cross-shard.md, "Unique ids"); 0 if no id was reserved. A shard that knows a newer term refuses the commands.
/// </param>
/// <param name="NotAfter">
/// The deadline: the latest timestamp of a block that may contain the commands, by the shard's clock; null for none.
/// </param>
public readonly record struct SubmitOptions(long Term, Timestamp? NotAfter = null)
{
    /// <summary>True if all of the commands get their entries in one block, or none does.</summary>
    public bool IsAtomic { get; init; }

    /// <summary>True if the commands are only previewed: they are executed in a draft block that is then discarded.</summary>
    public bool IsPreview { get; init; }

    /// <summary>
    /// True if no client waits for the commands, so that they can wait for the shard's next block instead of starting one
    /// (docs/internals/cross-shard.md, "Riders"). A remote shard may return an empty list of results once it has queued them.
    /// </summary>
    public bool IsRider { get; init; }

    /// <summary>
    /// The clock reading from which the deadline (<see cref="NotAfter"/>) was estimated. It is set only if the reading may come from a
    /// shard other than the receiving one. The receiving shard refuses the commands unless its own clock agrees with the reading.
    /// </summary>
    public LeaderTime? BorrowedTime { get; init; }

    /// <summary>
    /// True if the commands are single payments of different callers that were batched. Each result must then carry its transaction, which
    /// the caller's response shows.
    /// </summary>
    internal bool IsGathered { get; init; }

    /// <summary>
    /// An optional callback that delivers results early. A call that had to be resent may have to wait until its lost first attempt can no
    /// longer take effect. Before that wait, the callback receives the index and result of each command whose outcome is already certain.
    /// The callback is not sent to other processes.
    /// </summary>
    internal Action<int, CommandResult>? OnFinal { get; init; }

    /// <summary>True if the commands must be executed together, in one draft block.</summary>
    internal bool IsIndivisible => IsAtomic || IsPreview;
}
