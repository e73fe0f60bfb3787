namespace Synod.Runtime;

/// <summary>Which commands an overloaded process still serves, and which it may drop.</summary>
internal static class CommandPriority
{
    // A larger batch of posts and voids is bulk work.
    private const int MaxEnds = 16;

    /// <summary>True for a few posts, captures and voids. They must not wait until their reservations expire.</summary>
    public static bool EndReservations(IReadOnlyList<Command> commands) =>
        commands is not (TransactionBatch or StepBatch) && commands.Count is > 0 and <= MaxEnds
        && commands.All(command => command is PostPending or CapturePending or VoidPending);

    /// <summary>True for steps of cross-shard commits. Other shards may hold money for them, and their coordinator is counted.</summary>
    public static bool AreSteps(IReadOnlyList<Command> commands) =>
        commands is StepBatch or (not TransactionBatch and [CrossShardCommand, ..]);

    /// <summary>True for the commands of clients, which need not be executed once their caller has given up.</summary>
    public static bool MayBeDropped(IReadOnlyList<Command> commands) =>
        commands is TransactionBatch || (!AreSteps(commands) && commands is not [ChangeSetting or CreateLedger or ChangeLedgerState, ..]);
}
