using Synod.Engine.Ports;

namespace Synod.Engine.Ledgers;

/// <content>Runs a batch for several shards in the rounds that <see cref="BatchRounds"/> forms, one after another.</content>
public sealed partial class LedgerShards
{
    // Cross-shard work continues after its caller cancels. If the work takes more bytes than this, cancellation is ignored and the caller
    // keeps waiting, so that the memory stays counted in the caller's budget.
    private const long MaxAbandonedBytes = 4 << 20;

    private ValueTask<IReadOnlyList<CommandResult>> SubmitInRoundsAsync(
        IReadOnlyList<Command> commands, CancellationToken cancellationToken)
    {
        var cost = 0L;
        for (var i = 0; i < commands.Count; i++)
        {
            cost += MemoryCosts.AcrossShards(commands, i);
        }

        return cost <= MemoryCosts.MaxAcrossShards && BatchRounds.MayRunTogether(commands)
            ? SubmitToSeveralAsync(commands, cost > MaxAbandonedBytes ? CancellationToken.None : cancellationToken)
            : SubmitEachRoundAsync(commands, cancellationToken);
    }

    private async ValueTask<IReadOnlyList<CommandResult>> SubmitEachRoundAsync(
        IReadOnlyList<Command> commands, CancellationToken cancellationToken)
    {
        if (commands is not TransactionBatch)
        {
            ThrowIfMalformed(commands);
        }

        var referenced = BatchRounds.MayRunTogether(commands)
            ? ReferencedAccounts.Unknown
            : await ReferencedAccounts.FindAsync(commands, _router, shards, cancellationToken);
        var rounds = new BatchRounds(commands, referenced);
        Contention? patience = null;
        try
        {
            while (!rounds.IsComplete && patience?.IsOver != true)
            {
                cancellationToken.ThrowIfCancellationRequested();
                var numbers = rounds.Begin();
                var answers = await SubmitToSeveralAsync(Select(commands, numbers), CancellationToken.None);
                var hasAnsweredMuch = rounds.End(numbers, answers);

                // Stop after a failure. Later rounds would run before the failed command's retry, and each could wait just as long for the
                // same shard.
                if (FindFailure(answers) is { } failure)
                {
                    return rounds.FailRest(ServiceAnswer.NotExecuted(failure));
                }

                // The timeout limits how long commands wait for each other. It does not limit the size of a batch.
                if (hasAnsweredMuch || patience is null)
                {
                    patience = _across.NewContention();
                }
            }
        }
        catch (Exception e) when (patience is not null && e is UnavailableException or StoreException or NoQuorumException)
        {
            // The earlier rounds have taken effect, so the request as a whole must not be refused.
            return rounds.FailRest(ServiceAnswer.NotExecuted(e));
        }

        return rounds.IsComplete ? rounds.Results : rounds.FailRest(new CommandResult.Failed(new UnavailableException(
            UnavailableReason.Overloaded, "Earlier items of the batch for the same transaction took too long. Send this item again.")));
    }

    private static Exception? FindFailure(IReadOnlyList<CommandResult> results) => Enumerable.Range(0, results.Count)
        .Select(i => CommandResults.AnswerOf(results, i).From).OfType<CommandResult.Failed>().FirstOrDefault()?.Why;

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
