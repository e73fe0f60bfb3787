namespace Synod.Runtime;

/// <content>Commands whose ids were claimed in a term that is over (docs/internals/cross-shard.md, "Unique ids").</content>
public sealed partial class LedgerShards
{
    /// <summary>Executes commands on several shards. Commands whose term was over are claimed and sent again.</summary>
    private async ValueTask<IReadOnlyList<CommandResult>> SubmitToSeveralAsync(
        IReadOnlyList<Command> commands, CancellationToken cancellationToken)
    {
        var start = time.GetTimestamp();
        var results = await SubmitInOneTermAsync(commands, cancellationToken);
        try
        {
            for (var losses = 1; FindLeftOver(results) is [_, ..] left && time.GetElapsedTime(start) < options.SubmitTimeout; losses++)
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

    /// <summary>The commands whose term was over, and later refused commands, which may have depended on them.</summary>
    private static int[] FindLeftOver(IReadOnlyList<CommandResult> results)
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
