namespace Synod.Engine.Shards;

/// <summary>Classifies commands for an overloaded process: which ones it must still accept, and which ones it may drop.</summary>
internal static class CommandPriority
{
    // The largest batch of commands that end pending transactions and still get priority under overload. A larger batch counts as bulk
    // work.
    private const int MaxPriorityCommands = 16;

    /// <summary>
    /// True for a small batch that only posts, captures or voids pending transactions. It has priority under overload, because those
    /// transactions could expire while it waits.
    /// </summary>
    public static bool EndReservations(IReadOnlyList<Command> commands) =>
        commands is not (TransactionBatch or StepBatch) && commands.Count is > 0 and <= MaxPriorityCommands
        && commands.All(command => command is PostPending or CapturePending or VoidPending);

    /// <summary>
    /// True for steps of cross-shard transactions. They have priority under overload, because other shards may have set funds aside for
    /// them, and the request that drives them already counts towards the load limits.
    /// </summary>
    public static bool AreSteps(IReadOnlyList<Command> commands) =>
        commands is StepBatch or (not TransactionBatch and [CrossShardCommand, ..]);

    /// <summary>
    /// True for ordinary client commands, which may be dropped once their caller has given up. False for cross-shard steps, and for changes
    /// of configuration entries or of the list of ledgers.
    /// </summary>
    public static bool MayBeDropped(IReadOnlyList<Command> commands) =>
        commands is TransactionBatch || (!AreSteps(commands) && commands is not [ChangeSetting or CreateLedger or ChangeLedgerState, ..]);
}
