namespace Synod.Engine.Ledgers;

/// <summary>
/// Makes a batch's results look as if its commands ran in order. Cross-shard commands run concurrently, so a command can be refused for
/// lack of something that an earlier command was about to provide, such as funds or an account. This class finds such <em>overtaken</em>
/// refusals, so that the caller can retry those commands.
/// </summary>
internal static class BatchOrder
{
    /// <summary>Finds the refused commands that might have succeeded if the earlier ones had finished first.</summary>
    /// <param name="commands">The batch.</param>
    /// <param name="results">The result of each command.</param>
    /// <param name="isAcross">
    /// Whether the command at an index spanned several shards, or waited for one that did. All others keep their order among themselves.
    /// </param>
    /// <returns>The indexes of the commands to retry, in order.</returns>
    public static IReadOnlyList<int> FindOvertaken(
        IReadOnlyList<Command> commands, IReadOnlyList<CommandResult> results, Func<int, bool> isAcross)
    {
        if (!results.Any(MayDependOnOrder))
        {
            return [];
        }

        var overtaken = new List<int>();
        var names = new HashSet<string>(StringComparer.Ordinal);
        var namesAcross = new HashSet<string>(StringComparer.Ordinal);
        for (var i = 0; i < commands.Count; i++)
        {
            var own = IdsIn(commands[i]);
            var isOvertaken = MayDependOnOrder(results[i]) && own.Any((isAcross(i) ? names : namesAcross).Contains);
            if (isOvertaken)
            {
                overtaken.Add(i);
            }

            // Remember the ids of the commands that later ones may depend on. That includes a command that will be retried. It also
            // includes an idempotent retry, since a command that was resent during this batch is reported as one.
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
    /// Replaces each refusal that an earlier, failed command might have prevented with a failure. A caller resends failed commands but not
    /// refused ones, and would otherwise make the first payment and drop the one that it funds.
    /// </summary>
    public static IReadOnlyList<CommandResult> FailBehindFailures(IReadOnlyList<Command> commands, IReadOnlyList<CommandResult> results)
    {
        if (results is CommandResults { HasRefusals: false } || !results.Any(result => result is CommandResult.Failed))
        {
            return results;
        }

        CommandResult[] final = [.. results];
        var ofFailed = new HashSet<string>(StringComparer.Ordinal);
        var notOpened = new HashSet<string>(StringComparer.Ordinal);
        for (var i = 0; i < final.Length; i++)
        {
            if (final[i] is CommandResult.Refused refused && MayDependOnOrder(refused))
            {
                var causes = refused.Why.Code == RefusalCode.AccountNotFound ? notOpened : ofFailed;
                final[i] = IdsIn(commands[i]).Any(causes.Contains) ? Contention.GivenUp(refused.Why) : refused;
            }

            if (final[i] is CommandResult.Failed)
            {
                ofFailed.UnionWith(IdsIn(commands[i]));
                notOpened.UnionWith(commands[i] is OpenAccount open ? [open.Id.Value] : []);
            }
        }

        return final;
    }

    /// <summary>
    /// A large batch runs in slices, one after another. Returns where a slice must end so that it does not contain both the replacement of
    /// a pending transaction and another command on that same transaction. The two could run in either order, and the loser would be
    /// refused permanently.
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

    /// <summary>
    /// Returns where a slice must end so that no two of its commands create the same transaction. They would run concurrently, and abort
    /// each other's attempts.
    /// </summary>
    public static int EndBeforeSameId(IReadOnlyList<Command> commands, int first, int end)
    {
        if (end - first < 2 || (commands is TransactionBatch batch && HasDistinctIds(batch, first, end)))
        {
            return end;
        }

        var ids = new HashSet<TransactionId>();
        for (var i = first; i < end; i++)
        {
            if (TransactionRouter.NewId(commands[i]) is { } id && !ids.Add(id))
            {
                return i;
            }
        }

        return end;
    }

    // Uses the batch's own index of ids, which routing needs anyway.
    private static bool HasDistinctIds(TransactionBatch batch, int first, int end)
    {
        for (var i = first; i < end; i++)
        {
            if (batch.Find(batch.IdOf(i)) != i)
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>True for a refusal that an earlier command could have prevented.</summary>
    public static bool MayDependOnOrder(CommandResult result) => result is CommandResult.Refused
    {
        Why.Code: RefusalCode.InsufficientFunds or RefusalCode.AccountNotFound or RefusalCode.TransactionNotFound
            or RefusalCode.AccountNotEmpty or RefusalCode.DebitLimitExceeded,
    };

    // Returns the account ids and transaction ids that a command mentions. If an account and a transaction share an id, that only costs a
    // needless retry.
    private static IEnumerable<string> IdsIn(Command command) => command switch
    {
        SubmitTransaction { Replaces: { } replaced } submit => IdsIn(submit with { Replaces = null }).Append(replaced.Value),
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
