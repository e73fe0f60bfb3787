namespace Synod.Engine.Ledgers;

/// <summary>
/// Chooses the commands of one of a batch's rounds, which run concurrently. A command must wait for a later round in three cases:
/// <list type="bullet">
/// <item>An earlier command creates the same transaction. The two would abort each other's attempts.</item>
/// <item>
/// An earlier command acts on the same pending transaction, and one of the two replaces it. They could run in either order, and the loser
/// would be refused permanently.
/// </item>
/// <item>It names a transaction that an earlier, waiting command names too.</item>
/// </list>
/// </summary>
/// <param name="usedIds">The ids that are known to belong to transactions.</param>
internal sealed class RoundAdmission(IReadOnlySet<TransactionId> usedIds)
{
    private readonly Dictionary<TransactionId, Command> _firstCreations = [];

    // For each transaction that a command acts on, whether the first such command replaces it.
    private readonly Dictionary<TransactionId, bool> _isReplaced = [];
    private readonly HashSet<TransactionId> _namedByWaiting = [];

    /// <summary>Returns true if a command may run in this round. Call it in the order of the batch.</summary>
    public bool TryAdmit(Command command)
    {
        var created = TransactionRouter.NewId(command);
        var isSecond = false;
        if (created is { } id)
        {
            // It can only be an idempotent retry or a conflict.
            if (usedIds.Contains(id))
            {
                return true;
            }

            // An identical command nearly always gets the first one's result, so it holds up no other.
            isSecond = !_firstCreations.TryAdd(id, command);
            if (isSecond && BatchOrder.AreIdentical(_firstCreations[id], command))
            {
                return false;
            }
        }

        TransactionId[] named = [.. new[] { created, TransactionRouter.ReferenceOf(command) }.OfType<TransactionId>()];
        if (isSecond || _namedByWaiting.Overlaps(named) || HasRival(command))
        {
            _namedByWaiting.UnionWith(named);
            return false;
        }

        return true;
    }

    private bool HasRival(Command command)
    {
        var replaces = command is SubmitTransaction;
        return TransactionRouter.ReferenceOf(command) is { } id && !_isReplaced.TryAdd(id, replaces) && (replaces || _isReplaced[id]);
    }
}
