using Synod.Engine.Ports;

namespace Synod.Engine.Ledgers;

/// <content>Runs a large batch for several shards in slices, one after another. That bounds the memory of its cross-shard work.</content>
public sealed partial class LedgerShards
{
    // Cross-shard work continues after its caller cancels. If the work takes more bytes than this, cancellation is ignored and the caller
    // keeps waiting, so that the memory stays counted in the caller's budget.
    private const long MaxAbandonedBytes = 4 << 20;

    private ValueTask<IReadOnlyList<CommandResult>> SubmitInSlicesAsync(
        IReadOnlyList<Command> commands, CancellationToken cancellationToken)
    {
        var (end, cost) = NextSlice(commands, 0);
        if (end < commands.Count)
        {
            return SubmitEachSliceAsync(commands, cancellationToken);
        }

        return SubmitToSeveralAsync(commands, cost > MaxAbandonedBytes ? CancellationToken.None : cancellationToken);
    }

    private async ValueTask<IReadOnlyList<CommandResult>> SubmitEachSliceAsync(
        IReadOnlyList<Command> commands, CancellationToken cancellationToken)
    {
        if (commands is not TransactionBatch)
        {
            ThrowIfMalformed(commands);
        }

        var results = new CommandResults(commands.Count);
        var next = 0;
        try
        {
            while (next < commands.Count)
            {
                cancellationToken.ThrowIfCancellationRequested();
                int[] numbers = [.. Enumerable.Range(next, NextSlice(commands, next).End - next)];
                var answers = await SubmitToSeveralAsync(Select(commands, numbers), CancellationToken.None);
                for (var i = 0; i < numbers.Length; i++)
                {
                    results.TryAnswer(next++, CommandResults.AnswerOf(answers, i).WithoutBlock());
                }

                // Stop after a failure. The later slices of the batch would run before the failed command's retry, and each could wait just
                // as long for the same shard.
                if (FindFailure(answers) is { } failure)
                {
                    FailRest(failure);
                }
            }
        }
        catch (Exception e) when (next > 0 && e is UnavailableException or StoreException or NoQuorumException)
        {
            // The earlier slices of the batch have taken effect, so the request as a whole must not be refused.
            FailRest(e);
        }

        return results;

        void FailRest(Exception why)
        {
            var failed = new Answer(ServiceAnswer.NotExecuted(why));
            while (next < commands.Count)
            {
                results.TryAnswer(next++, failed);
            }
        }
    }

    private static Exception? FindFailure(IReadOnlyList<CommandResult> results) => Enumerable.Range(0, results.Count)
        .Select(i => CommandResults.AnswerOf(results, i).From).OfType<CommandResult.Failed>().FirstOrDefault()?.Why;

    private static (int End, long Cost) NextSlice(IReadOnlyList<Command> commands, int first)
    {
        var end = first;
        var cost = 0L;
        while (end < commands.Count && cost < MemoryCosts.MaxAcrossShards)
        {
            cost += MemoryCosts.AcrossShards(commands, end++);
        }

        end = BatchOrder.EndBeforeSameId(commands, first, end);
        return (ExtendedOptions.HaveReplacements(commands) ? BatchOrder.EndBeforeRival(commands, first, end) : end, cost);
    }

    private static IReadOnlyList<Command> Select(IReadOnlyList<Command> commands, int[] numbers) =>
        commands is TransactionBatch batch ? batch.Select(numbers) : Array.ConvertAll(numbers, i => commands[i]);

    private static void ThrowIfMalformed(IReadOnlyList<Command> commands)
    {
        if (commands.Select(CommandSyntax.Problem).FirstOrDefault(p => p is not null) is { } problem)
        {
            throw new ArgumentException(problem, nameof(commands));
        }
    }
}
