namespace Synod.Runtime;

/// <summary>Refuses the commands that a consortium ledger does not take, before a member orders them.</summary>
internal sealed class MemberAdmission(Shard shard)
{
    /// <inheritdoc cref="IShardRole.AdmitAsync"/>
    public ValueTask<IReadOnlyList<CommandResult>> AdmitAsync(
        IReadOnlyList<Command> commands, Validity validity, CancellationToken cancellationToken) =>
        RefusalOfAll(commands, validity) is { } refusal ? Shard.AnswerAll(commands, new CommandResult.Refused(refusal))
        : NeedsCheck(commands) ? CheckAndEnqueueAsync(commands, validity, cancellationToken)
        : shard.EnqueueAsync(commands, validity, cancellationToken);

    private static Refusal? RefusalOfAll(IReadOnlyList<Command> commands, Validity validity) =>
        validity.IsIndivisible ? NotInConsortium("atomic batches or previews") with { Item = 0 }
        : commands is not TransactionBatch and [SetChart] ? NotInConsortium("a chart of accounts")
        : commands is not TransactionBatch && commands.Any(command => command is CrossShardCommand)
            ? new Refusal(RefusalCode.LedgerConflict, "The books of a consortium ledger cannot be closed.")
            : null;

    // Members of an older version could not read such orders.
    private static Refusal NotInConsortium(string features) => new(
        RefusalCode.LedgerConflict, $"A consortium ledger does not support {features}.");

    private static bool MayDateRefund(Command command) =>
        command is ReverseTransaction { EffectiveAt: not null } or PostPending { EffectiveAt: not null };

    private static bool NeedsCheck(IReadOnlyList<Command> commands) =>
        ExtendedOptions.AreIn(commands) || (commands is not TransactionBatch && commands.Any(MayDateRefund));

    /// <summary>Refuses single commands before the others are ordered: members of all versions must execute an order alike.</summary>
    private async ValueTask<IReadOnlyList<CommandResult>> CheckAndEnqueueAsync(
        IReadOnlyList<Command> commands, Validity validity, CancellationToken cancellationToken)
    {
        var refusals = new Refusal?[commands.Count];
        try
        {
            // The original may have been answered by another member a moment ago.
            if (commands.Any(MayDateRefund))
            {
                await shard.ConfirmAsync(cancellationToken);
            }

            for (var i = 0; i < commands.Count; i++)
            {
                refusals[i] = ExtendedOptions.AreIn([commands[i]]) ? NotInConsortium("totals, bounds, grants or postAt")
                    : MayDateRefund(commands[i]) ? await RefusalOfRefundDateAsync(commands[i], cancellationToken)
                    : null;
            }
        }
        catch (Exception e) when (e is UnavailableException or StoreException or NoQuorumException)
        {
            return [.. commands.Select(_ => ServiceAnswer.NotExecuted(e))];
        }

        Command[] allowed = [.. commands.Where((_, i) => refusals[i] is null)];
        var results = new Queue<CommandResult>(allowed.Length == 0 ? [] : await shard.EnqueueAsync(allowed, validity, cancellationToken));
        return [.. refusals.Select(why => why is null ? results.Dequeue() : new CommandResult.Refused(why))];
    }

    // Checks only new postings. A repeat gets its answer when the order is executed.
    private async ValueTask<Refusal?> RefusalOfRefundDateAsync(Command command, CancellationToken cancellationToken)
    {
        (Timestamp? Date, TransactionId? Original) refund = command switch
        {
            ReverseTransaction reverse when await FindAsync(reverse.Id) is null => (reverse.EffectiveAt, reverse.Reverses),
            PostPending post when await FindAsync(post.Id) is { Creation: TransactionReserved reserved, Resolution: null } =>
                (post.EffectiveAt, reserved.Original),
            _ => default,
        };
        return refund is ({ } date, { } id) && await FindAsync(id) is { } original
            ? RefundDates.RefusalOf(date, original.Creation, original.Resolution, LedgerCalendar.OfUtc)
            : null;

        ValueTask<TransactionView?> FindAsync(TransactionId wanted) =>
            shard.FindTransactionAsync(wanted, ReadConsistency.Local, cancellationToken);
    }
}
