namespace Synod.Engine.Ledgers;

/// <summary>Decides, after one of a batch's rounds, which commands have their final results, and which must run in a later round.</summary>
/// <param name="usedIds">The ids that are known to belong to transactions. The round's are added.</param>
/// <param name="referenced">The accounts of the transactions that the commands act on.</param>
internal sealed class RoundReview(HashSet<TransactionId> usedIds, ReferencedAccounts referenced)
{
    // The commands that will run in a later round, and may have an effect there.
    private readonly EarlierCommands _waiting = new(referenced);

    // Those, and the commands that may have had an effect in this round.
    private readonly EarlierCommands _effective = new(referenced);

    // The round's newest command with a final result, for each kind of command and transaction.
    private readonly Dictionary<(Type Kind, TransactionId? Id), (int Number, Command Command, CommandResult Result)> _answered = [];

    /// <summary>Returns a command's final result; null if it must run later. Call it in the order of the batch.</summary>
    /// <param name="number">The command's index in the batch.</param>
    /// <param name="result">Its result in this round; null if it was put off.</param>
    public CommandResult? FindFinalResult(int number, Command command, CommandResult? result)
    {
        var created = TransactionRouter.NewId(command);
        var mayHaveEffect = created is null || !usedIds.Contains(created.Value);
        if (result is null && FindResultOfRepeat(command) is { } repeated)
        {
            return repeated;
        }

        if (result is null || _waiting.MayPrevent(command, result))
        {
            if (mayHaveEffect)
            {
                _waiting.Add(number, command);
                _effective.Add(number, command);
            }

            return null;
        }

        if (mayHaveEffect && result is not CommandResult.Refused)
        {
            _effective.Add(number, command);
        }

        if (created is { } id && result is CommandResult.Done or CommandResult.Refused { Why.Code: RefusalCode.TransactionConflict })
        {
            usedIds.Add(id);
        }

        _answered[KeyOf(command)] = (number, command, result);
        return result;
    }

    private static (Type Kind, TransactionId? Id) KeyOf(Command command) =>
        (command.GetType(), TransactionRouter.NewId(command) ?? TransactionRouter.ReferenceOf(command));

    // An identical command repeats a success. It also repeats a refusal, unless a command between the two may have removed the cause.
    private CommandResult? FindResultOfRepeat(Command command)
    {
        if (!_answered.TryGetValue(KeyOf(command), out var first) || !BatchOrder.AreIdentical(first.Command, command))
        {
            return null;
        }

        return first.Result switch
        {
            CommandResult.Done done => done with { IsRepeat = true },
            CommandResult.Refused refused when _effective.LastAffecting(command, refused.Why) < first.Number => refused,
            _ => null,
        };
    }
}
