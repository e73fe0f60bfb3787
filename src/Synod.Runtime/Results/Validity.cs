namespace Synod.Runtime;

/// <summary>
/// The conditions under which a shard still executes commands that were sent to it. The shard checks them at each execution, so a copy that
/// was delayed anywhere, in the network or behind a block in doubt, cannot take effect later.
/// </summary>
/// <param name="Term">
/// The term in which the commands' new ids were claimed (docs/internals/cross-shard.md, "Unique ids"); 0 if none was claimed.
/// </param>
/// <param name="NotAfter">The latest time of a block that may have them, in the shard's own time; null for any.</param>
public readonly record struct Validity(long Term, Timestamp? NotAfter = null)
{
    /// <summary>True if all of the commands get their entries in one block, or none does.</summary>
    public bool IsAtomic { get; init; }

    /// <summary>True if the commands are executed in a draft that is dropped.</summary>
    public bool IsPreview { get; init; }

    /// <summary>
    /// True if no client waits for the commands, so that they may ride in the shard's next block (docs/internals/cross-shard.md, "Riders").
    /// A remote shard may return an empty list of results once it has queued them.
    /// </summary>
    public bool IsRider { get; init; }

    /// <summary>The reading from which <see cref="NotAfter"/> was estimated, if it may be of another shard.</summary>
    public LeaderTime? BorrowedTime { get; init; }

    /// <summary>True if each command is the payment of another caller, whose response shows the transaction.</summary>
    internal bool IsGathered { get; init; }

    /// <summary>Gets each final result and its index, if the call must wait for a lost copy. It stays in this process.</summary>
    internal Action<int, CommandResult>? OnFinal { get; init; }

    /// <summary>True if the commands must be executed together, in one draft.</summary>
    internal bool IsIndivisible => IsAtomic || IsPreview;
}
