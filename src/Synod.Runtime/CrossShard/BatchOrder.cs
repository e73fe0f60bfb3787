namespace Synod.Runtime;

/// <summary>
/// Makes a batch's results look as if it ran in order. Commands that span shards run concurrently, so a command can be refused for lack of
/// something that an earlier one was about to provide. Such a command is <em>overtaken</em>, and is retried.
/// </summary>
internal static class BatchOrder
{
    /// <summary>Finds the refused commands that might have succeeded if the earlier ones had finished first.</summary>
    /// <param name="commands">The batch.</param>
    /// <param name="results">The result of each command.</param>
    /// <param name="isAcross">Whether the command at an index spanned several shards. The others keep their order anyway.</param>
    /// <returns>Their indexes, in order.</returns>
    public static IReadOnlyList<int> FindOvertaken(
        IReadOnlyList<Command> commands, IReadOnlyList<CommandResult> results, Func<int, bool> isAcross)
    {
        if (!results.Any(IsOpenToOthers))
        {
            return [];
        }

        var overtaken = new List<int>();
        var names = new HashSet<string>(StringComparer.Ordinal);
        var namesAcross = new HashSet<string>(StringComparer.Ordinal);
        for (var i = 0; i < commands.Count; i++)
        {
            var own = NamesIn(commands[i]);
            var isOvertaken = IsOpenToOthers(results[i]) && own.Any((isAcross(i) ? names : namesAcross).Contains);
            if (isOvertaken)
            {
                overtaken.Add(i);
            }

            // An overtaken command counts too: a later one may depend on it. So does a repeat, which may be the answer to a command that
            // was resent within this batch.
            if (isOvertaken || results[i] is CommandResult.Done)
            {
                names.UnionWith(own);
                if (isOvertaken || isAcross(i))
                {
                    namesAcross.UnionWith(own);
                }
            }
        }

        return overtaken;
    }

    /// <summary>
    /// Where a range of commands must end, so that a replacement and another action on its reservation keep their order. The loser of
    /// their race would be refused for good.
    /// </summary>
    public static int EndBeforeRival(IReadOnlyList<Command> commands, int first, int end)
    {
        var isReplaced = new Dictionary<TransactionId, bool>();
        for (var i = first; i < end; i++)
        {
            var command = commands[i];
            var replaces = command is SubmitTransaction;
            if (TransactionRouter.ReferenceOf(command) is { } id && !isReplaced.TryAdd(id, replaces) && (replaces || isReplaced[id]))
            {
                return i;
            }
        }

        return end;
    }

    private static bool IsOpenToOthers(CommandResult result) => result is CommandResult.Refused
    {
        Why.Code: RefusalCode.InsufficientFunds or RefusalCode.AccountNotFound or RefusalCode.TransactionNotFound
            or RefusalCode.AccountNotEmpty or RefusalCode.DebitLimitExceeded,
    };

    // The ids of accounts and transactions. If an account and a transaction share an id, that only costs a needless retry.
    private static IEnumerable<string> NamesIn(Command command) => command switch
    {
        SubmitTransaction { Replaces: { } replaced } submit => NamesIn(submit with { Replaces = null }).Append(replaced.Value),
        SubmitTransaction submit => submit.Transfers.SelectMany(t => new[] { t.Debit.Value, t.Credit.Value }).Append(submit.Id.Value),
        ReverseTransaction reverse => [reverse.Id.Value, reverse.Reverses.Value],
        CapturePending capture => [capture.Id.Value, capture.Reservation.Value],
        PostPending post => [post.Id.Value],
        VoidPending cancel => [cancel.Id.Value],
        ChangeMetadata change => [change.Id.Value],
        ChangeGrant change => [change.Id.Value],
        OpenAccount open => [open.Id.Value],
        ChangeAccount change => [change.Id.Value],
        _ => [],
    };
}
