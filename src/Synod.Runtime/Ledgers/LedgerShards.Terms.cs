namespace Synod.Runtime;

/// <content>
/// Retries commands that a shard rejected because their ids were claimed in an outdated term of the <see cref="IdRegister"/>
/// (docs/internals/cross-shard.md, "Unique ids").
/// </content>
public sealed partial class LedgerShards
{
    /// <summary>
    /// Executes commands on several shards. If a shard rejects a command because the id register's term has ended, the command's id is
    /// claimed again and the command is resent.
    /// </summary>
    private async ValueTask<IReadOnlyList<CommandResult>> SubmitToSeveralAsync(
        IReadOnlyList<Command> commands, CancellationToken cancellationToken)
    {
        var start = time.GetTimestamp();
        var results = await SubmitInOneTermAsync(commands, cancellationToken);
        try
        {
            for (var losses = 1; FindToResend(results) is [_, ..] left && time.GetElapsedTime(start) < options.SubmitTimeout; losses++)
            {
                await Task.Delay(IdRegister.PauseAfter(losses, options), time, cancellationToken);
                var again = await SubmitInOneTermAsync(Select(commands, left), cancellationToken);
                var all = results.ToArray();
                for (var i = 0; i < left.Length; i++)
                {
                    all[left[i]] = again[i];
                }

                results = all;
            }
        }
        catch (Exception e) when (e is UnavailableException or StoreException or NoQuorumException)
        {
            // The retry failed. Those commands keep their results, and the results of the others must still be returned.
        }

        return results;
    }

    private ValueTask<IReadOnlyList<CommandResult>> SubmitInOneTermAsync(
        IReadOnlyList<Command> commands, CancellationToken cancellationToken) => commands is TransactionBatch transactions
        ? SubmitBatchAsync(transactions, cancellationToken)
        : RouteAndSubmitAsync(commands, cancellationToken);

    /// <summary>
    /// Returns the indexes of the commands to resend: those that failed because the id register's term had ended, and all later refused
    /// commands, which may have depended on them.
    /// </summary>
    private static int[] FindToResend(IReadOnlyList<CommandResult> results)
    {
        List<int>? left = null;
        for (var i = 0; i < results.Count; i++)
        {
            if (CommandResults.AnswerOf(results, i).From is CommandResult result
                && (CommandSender.IsTermOver(result) || (left is not null && result is CommandResult.Refused)))
            {
                (left ??= []).Add(i);
            }
        }

        return left?.ToArray() ?? [];
    }
}
