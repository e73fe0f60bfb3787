using Synod.Engine.Ports;
using Synod.Engine.Shards;

namespace Synod.Engine.Consortium;

/// <summary>
/// Refuses the commands that a consortium ledger does not support or has no memory for, before this member puts them into a signed batch
/// (an <see cref="Order"/>).
/// </summary>
internal sealed class MemberAdmission(LoadedShard shard)
{
    /// <inheritdoc cref="IShardRole.AdmitAsync"/>
    public ValueTask<IReadOnlyList<CommandResult>> AdmitAsync(
        IReadOnlyList<Command> commands, SubmitOptions submitOptions, CancellationToken cancellationToken)
    {
        if (RefusalOfAll(commands, submitOptions) is { } refusal)
        {
            return Shard.AnswerAll(commands, new CommandResult.Refused(refusal));
        }

        var full = RefusalOfGrowth(commands);
        if (full is not null || NeedsCheck(commands))
        {
            return CheckAndEnqueueAsync(commands, full, submitOptions, cancellationToken);
        }

        return shard.EnqueueAsync(commands, submitOptions, cancellationToken);
    }

    private static Refusal? RefusalOfAll(IReadOnlyList<Command> commands, SubmitOptions submitOptions)
    {
        if (submitOptions.IsIndivisible)
        {
            return NotInConsortium("atomic batches or previews") with { Item = 0 };
        }

        if (commands is TransactionBatch)
        {
            return null;
        }

        if (commands is [SetChart])
        {
            return NotInConsortium("a chart of accounts");
        }

        if (commands.Any(command => command is ChangeGrant))
        {
            return NotInConsortium("grants");
        }

        return commands.Any(command => command is CrossShardCommand)
            ? new Refusal(RefusalCode.LedgerConflict, "The books of a consortium ledger cannot be closed.")
            : null;
    }

    // These features are refused because members that run an older version could not decode a signed batch that uses them.
    private static Refusal NotInConsortium(string features) => new(
        RefusalCode.LedgerConflict, $"A consortium ledger does not support {features}.");

    private static string ExtendedOptionOf(Command command) => command switch
    {
        SubmitTransaction { Replaces: not null } => "replaces",
        SubmitTransaction { PastFreeze: true } or ReverseTransaction { PastFreeze: true } => "pastFreeze",
        SubmitTransaction { PastLimits: true } or ReverseTransaction { PastLimits: true } => "pastLimits",
        ChangeAccount { ThisPeriod: not null } => "thisPeriod",
        OpenAccount or ChangeAccount => "debitLimits",
        _ => "totals, bounds, grants or postAt",
    };

    private static bool MayDateRefund(Command command) =>
        command is ReverseTransaction { EffectiveAt: not null } or PostPending { EffectiveAt: not null };

    private static bool NeedsCheck(IReadOnlyList<Command> commands) =>
        ExtendedOptions.AreIn(commands) || (commands is not TransactionBatch && commands.Any(MayDateRefund));

    private static bool MayAddState(Command command) =>
        command is OpenAccount or SubmitTransaction { Pending: not null } or ReverseTransaction { Pending: not null };

    // Returns a refusal if the commands may add to the state and this server has no memory left for that. A member must execute every
    // signed batch that the consortium decides. So it can refuse only its own clients' commands, and only before it signs them.
    private Refusal? RefusalOfGrowth(IReadOnlyList<Command> commands) =>
        commands is not TransactionBatch { ArePostings: true } && shard.Chain.Counted is { } counted && counted.FindRoom() <= 0
        && commands.Any(MayAddState)
            ? counted.Refuse()
            : null;

    // Returns false if the command's account or transaction already exists. Such a retry adds no state, so it is let through, and gets its
    // response when the signed batch is executed.
    private async ValueTask<bool> IsNewAsync(Command command, CancellationToken cancellationToken)
    {
        if (command is OpenAccount open)
        {
            return shard.Read(state => state.PlaceOf(open.Id) < 0);
        }

        var id = (command as SubmitTransaction)?.Id ?? ((ReverseTransaction)command).Id;
        return await shard.RunAsync(new FindShardTransaction(id, ReadConsistency.Local), cancellationToken) is null;
    }

    /// <summary>
    /// Refuses individual commands, and enqueues the others. These checks run before the commands enter a signed batch, and not when it is
    /// executed, because members of all versions must execute a batch identically.
    /// </summary>
    private async ValueTask<IReadOnlyList<CommandResult>> CheckAndEnqueueAsync(
        IReadOnlyList<Command> commands, Refusal? full, SubmitOptions submitOptions, CancellationToken cancellationToken)
    {
        var refusals = new Refusal?[commands.Count];
        try
        {
            // Catch up with the other members first. The checks below look up earlier accounts and transactions, which another member may
            // have acknowledged a moment ago.
            if (full is not null || commands.Any(MayDateRefund))
            {
                await shard.ConfirmAsync(cancellationToken);
            }

            for (var i = 0; i < commands.Count; i++)
            {
                if (ExtendedOptions.AreIn([commands[i]]))
                {
                    refusals[i] = NotInConsortium(ExtendedOptionOf(commands[i]));
                }
                else if (full is not null && MayAddState(commands[i]) && await IsNewAsync(commands[i], cancellationToken))
                {
                    refusals[i] = full;
                }
                else if (MayDateRefund(commands[i]))
                {
                    refusals[i] = await RefusalOfRefundDateAsync(commands[i], cancellationToken);
                }
            }
        }
        catch (Exception e) when (e is UnavailableException or StoreException or NoQuorumException)
        {
            return [.. commands.Select(_ => ServiceAnswer.NotExecuted(e))];
        }

        Command[] allowed = [.. commands.Where((_, i) => refusals[i] is null)];
        var results = new Queue<CommandResult>(
            allowed.Length == 0 ? [] : await shard.EnqueueAsync(allowed, submitOptions, cancellationToken));
        return [.. refusals.Select(refusal => refusal is null ? results.Dequeue() : new CommandResult.Refused(refusal))];
    }

    // Returns a refusal if a new refund's effective date is not allowed for its original transaction. An idempotent retry is not checked:
    // it gets its original response when the signed batch is executed.
    private async ValueTask<Refusal?> RefusalOfRefundDateAsync(Command command, CancellationToken cancellationToken)
    {
        (Timestamp? Date, TransactionId? Original) refund = command switch
        {
            ReverseTransaction reverse when await FindAsync(reverse.Id) is null => (reverse.EffectiveAt, reverse.Reverses),
            PostPending post when await FindAsync(post.Id) is { Creation: TransactionReserved reserved, Resolution: null } =>
                (post.EffectiveAt, reserved.Original),
            _ => default,
        };
        if (refund.Date is not { } date || refund.Original is not { } id || await FindAsync(id) is not { } original)
        {
            return null;
        }

        return RefundDates.RefusalOf(date, original.Creation, original.Resolution, LedgerCalendar.OfUtc);

        ValueTask<TransactionView?> FindAsync(TransactionId wanted) =>
            shard.RunAsync(new FindShardTransaction(wanted, ReadConsistency.Local), cancellationToken);
    }
}
