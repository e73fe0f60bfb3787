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
    /// <param name="referenced">The accounts of the transactions that the commands act on.</param>
    /// <returns>The indexes of the commands to retry, in order.</returns>
    public static IReadOnlyList<int> FindOvertaken(
        IReadOnlyList<Command> commands, IReadOnlyList<CommandResult> results, Func<int, bool> isAcross, ReferencedAccounts referenced)
    {
        if (!results.Any(MayDependOnOrder))
        {
            return [];
        }

        var overtaken = new List<int>();
        var earlier = new EarlierCommands(referenced);
        var earlierAcross = new EarlierCommands(referenced);
        for (var i = 0; i < commands.Count; i++)
        {
            var command = commands[i];
            var result = results[i];
            var isOvertaken = (isAcross(i) ? earlier : earlierAcross).MayPrevent(command, result);
            if (isOvertaken)
            {
                overtaken.Add(i);
            }

            // Remember the commands that later ones may depend on. That includes a command that will be retried. It also includes an
            // idempotent retry, since a command that was resent during this batch is reported as one.
            if (isOvertaken || result is CommandResult.Done)
            {
                earlier.Add(i, command);
                if (isOvertaken || isAcross(i))
                {
                    earlierAcross.Add(i, command);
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

        // No accounts are looked up while a shard is failing. A false match here only makes the caller resend a command.
        var failed = new EarlierCommands(ReferencedAccounts.Unknown);
        var failedOpenings = new EarlierCommands(ReferencedAccounts.Unknown);
        for (var i = 0; i < final.Length; i++)
        {
            if (final[i] is CommandResult.Refused refused
                && (refused.Why.Code == RefusalCode.AccountNotFound ? failedOpenings : failed).MayPrevent(commands[i], refused))
            {
                final[i] = Contention.GivenUp(refused.Why);
            }

            if (final[i] is CommandResult.Failed)
            {
                failed.Add(i, commands[i]);
                if (commands[i] is OpenAccount)
                {
                    failedOpenings.Add(i, commands[i]);
                }
            }
        }

        return final;
    }

    /// <summary>True for a refusal that an earlier command could have prevented.</summary>
    public static bool MayDependOnOrder(CommandResult result) => result is CommandResult.Refused
    {
        Why.Code: RefusalCode.InsufficientFunds or RefusalCode.AccountNotFound or RefusalCode.TransactionNotFound or RefusalCode.NotPosted
            or RefusalCode.AccountNotEmpty or RefusalCode.DebitLimitExceeded or RefusalCode.NothingToMove or RefusalCode.OutOfBounds,
    };

    /// <summary>True if two commands create or end the same transaction, with the same content.</summary>
    public static bool AreIdentical(Command one, Command other) => (one, other) switch
    {
        (SubmitTransaction a, SubmitTransaction b) => a.Transfers.SequenceEqual(b.Transfers) && a with { Transfers = b.Transfers } == b,
        (ReverseTransaction a, ReverseTransaction b) => AreEqual(a.Amounts, b.Amounts) && a with { Amounts = b.Amounts } == b,
        (CapturePending a, CapturePending b) => AreEqual(a.Amounts, b.Amounts) && a with { Amounts = b.Amounts } == b,
        (PostPending a, PostPending b) => AreEqual(a.Amounts, b.Amounts) && a with { Amounts = b.Amounts } == b,
        (VoidPending a, VoidPending b) => a == b,
        _ => false,
    };

    private static bool AreEqual(IReadOnlyList<Amount>? one, IReadOnlyList<Amount>? other) =>
        one is null || other is null ? one == other : one.SequenceEqual(other);
}
