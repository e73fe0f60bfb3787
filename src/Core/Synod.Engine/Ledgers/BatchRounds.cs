namespace Synod.Engine.Ledgers;

/// <summary>
/// Divides a batch for several shards into rounds, and collects their results (docs/internals/cross-shard.md, "Rounds"). A round takes
/// all open commands that <see cref="RoundAdmission"/> lets run concurrently, up to a limit on memory. The others are put off.
/// </summary>
/// <param name="commands">The batch, which must be well-formed.</param>
/// <param name="referenced">The accounts of the transactions that the commands act on. Not used if they may run together.</param>
internal sealed class BatchRounds(IReadOnlyList<Command> commands, ReferencedAccounts referenced)
{
    // If so, only memory divides the batch, and a columnar one is never turned into objects.
    private readonly bool _mayRunTogether = MayRunTogether(commands);

    // The ids that are known to belong to transactions. A further command that creates one of them cannot have an effect.
    private readonly HashSet<TransactionId> _usedIds = [];

    // The indexes of the open commands before _reached, in order.
    private List<int> _putOff = [];

    // The index of the first command that no round has considered.
    private int _reached;

    /// <summary>The result of each command, once the batch is complete.</summary>
    public CommandResults Results { get; } = new(commands.Count);

    /// <summary>True if every command has its result.</summary>
    public bool IsComplete => _putOff.Count == 0 && _reached == commands.Count;

    /// <summary>A quick test that no command has to wait for another: no id is created twice, and nothing is replaced.</summary>
    public static bool MayRunTogether(IReadOnlyList<Command> commands) =>
        commands.Count < 2 || (HasDistinctIds(commands) && !ExtendedOptions.HaveReplacements(commands));

    /// <summary>Returns the indexes of the next round's commands in order.</summary>
    public int[] Begin()
    {
        var admission = new RoundAdmission(_usedIds);
        var round = new List<int>();
        var cost = 0L;
        var earlier = _putOff;
        _putOff = [];
        earlier.ForEach(Consider);
        while (_reached < commands.Count && !IsFull())
        {
            Consider(_reached++);
        }

        return [.. round];

        bool IsFull() => cost >= MemoryCosts.MaxAcrossShards;

        void Consider(int number)
        {
            if (IsFull() || !(_mayRunTogether || admission.TryAdmit(commands[number])))
            {
                _putOff.Add(number);
                return;
            }

            round.Add(number);
            cost += MemoryCosts.AcrossShards(commands, number);
        }
    }

    /// <summary>
    /// Records a round's results. A command that was put off gets the result of an identical one, if that result still holds. A refused
    /// command is put off itself, if an earlier one that was put off may prevent the refusal.
    /// </summary>
    /// <param name="numbers">The round's commands, from <see cref="Begin"/>.</param>
    /// <param name="results">Their results.</param>
    /// <returns>True if the commands that got their final results would fill at least half of a round.</returns>
    public bool End(int[] numbers, IReadOnlyList<CommandResult> results)
    {
        const long HalfRound = MemoryCosts.MaxAcrossShards / 2;
        var answeredCost = 0L;
        if (_mayRunTogether)
        {
            foreach (var (i, number) in numbers.Index())
            {
                Results.TryAnswer(number, CommandResults.AnswerOf(results, i).WithoutBlock());
                answeredCost += MemoryCosts.AcrossShards(commands, number);
            }

            return answeredCost >= HalfRound;
        }

        var review = new RoundReview(_usedIds, referenced);
        int[] open = [.. numbers.Concat(_putOff).Order()];
        _putOff = [];
        foreach (var number in open)
        {
            var inRound = Array.BinarySearch(numbers, number);
            if (review.FindFinalResult(number, commands[number], inRound < 0 ? null : results[inRound]) is { } result)
            {
                Results.TryAnswer(number, new Answer(result).WithoutBlock());
                answeredCost += MemoryCosts.AcrossShards(commands, number);
            }
            else
            {
                _putOff.Add(number);
            }
        }

        return answeredCost >= HalfRound;
    }

    /// <summary>Gives a failure to every command that has no result yet, and returns all results.</summary>
    public CommandResults FailRest(CommandResult.Failed failure)
    {
        for (var number = 0; number < commands.Count; number++)
        {
            Results.TryAnswer(number, new Answer(failure));
        }

        return Results;
    }

    private static bool HasDistinctIds(IReadOnlyList<Command> commands)
    {
        if (commands is not TransactionBatch batch)
        {
            var ids = new HashSet<TransactionId>();
            return commands.All(command => TransactionRouter.NewId(command) is not { } id || ids.Add(id));
        }

        // Uses the batch's own index of ids, which routing needs anyway.
        for (var i = 0; i < batch.Count; i++)
        {
            if (batch.Find(batch.IdOf(i)) != i)
            {
                return false;
            }
        }

        return true;
    }
}
