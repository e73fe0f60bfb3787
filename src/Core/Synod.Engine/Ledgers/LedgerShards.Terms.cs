using Synod.Engine.Ports;
using Synod.Engine.Shards;

namespace Synod.Engine.Ledgers;

/// <content>
/// Retries commands that a shard rejected because the reservation of their transaction ids had become void. That happens when the
/// <see cref="IdRegister"/> begins a new term, which fences off its earlier reservations (docs/internals/cross-shard.md, "Unique ids").
/// </content>
public sealed partial class LedgerShards
{
    /// <summary>
    /// Executes commands on several shards. A shard rejects a command if the reservation of its transaction id is void, because the id
    /// register has begun a new term. The id is then reserved again, and the command is resent.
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

        return BatchOrder.FailBehindFailures(commands, results);
    }

    private ValueTask<IReadOnlyList<CommandResult>> SubmitInOneTermAsync(
        IReadOnlyList<Command> commands, CancellationToken cancellationToken) => commands is TransactionBatch transactions
        ? SubmitColumnsAsync(transactions, cancellationToken)
        : SubmitObjectsAsync(commands, cancellationToken);

    /// <summary>
    /// Returns the indexes of the commands to resend: those that failed because the reservation of their ids had become void (the id
    /// register began a new term), and all later refused commands, which may have depended on them.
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
