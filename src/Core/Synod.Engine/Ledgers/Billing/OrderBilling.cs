using Synod.Engine.Ports;
using Synod.Engine.Shards;

namespace Synod.Engine.Ledgers;

/// <summary>
/// Settles and corrects orders (docs/internals/billing.md). It reads an order, plans ordinary commands, and submits them. If the order has
/// changed meanwhile, the shard refuses them, and it begins again. It stores nothing itself, so its process may crash at any time.
/// </summary>
internal sealed class OrderBilling(LedgerShards ledger)
{
    // An attempt is repeated only if another request for the same order has succeeded.
    private const int MaxAttempts = 16;

    /// <summary>Returns the result, with the transaction that has ended the order.</summary>
    public async ValueTask<OrderStep> SettleAsync(SettlePending settlement, CancellationToken cancellationToken)
    {
        var mayBeSettled = false;
        try
        {
            for (var attempt = 0; attempt < MaxAttempts; attempt++)
            {
                var (order, unread) = await ReadAsync(settlement.Id, cancellationToken);
                var plan = order is null ? OrderPlan.Refused(unread!) : SettlementRules.Plan(settlement, order);
                if (plan.Refusal is { } refusal)
                {
                    return Refused(settlement.Id, refusal);
                }

                if (plan.Commands is not [var command])
                {
                    return Repeated(order!.Newest);
                }

                // A repeated post may be another request's, after further captures. The next attempt compares the whole price.
                var result = (await ledger.SubmitAsync([command], cancellationToken))[0];
                mayBeSettled |= result is CommandResult.Done;
                if (result is not CommandResult.Done { IsRepeat: true } && !IsOutdated(result))
                {
                    return new OrderStep(TransactionRouter.NewId(command) ?? order!.Newest.Creation.Id, result);
                }
            }
        }
        catch (Exception e) when (mayBeSettled && IsOutage(e))
        {
            return UnknownPrice(settlement.Id, e);
        }

        return TooBusy(settlement.Id);
    }

    /// <summary>
    /// Returns a result for each new transaction, or one refusal or failure. If the order has those amounts already, it returns the
    /// corrections after <see cref="CorrectTransaction.Revision"/> as repeats.
    /// </summary>
    public async ValueTask<IReadOnlyList<OrderStep>> CorrectAsync(
        CorrectTransaction correction, bool preview, CancellationToken cancellationToken)
    {
        // How many corrections the order had before the first commands that were answered as repeats.
        int? beforeRepeat = null;
        try
        {
            for (var attempt = 0; attempt < MaxAttempts; attempt++)
            {
                var (order, unread) = await ReadAsync(correction.Id, cancellationToken);
                var plan = order is null ? OrderPlan.Refused(unread!) : CorrectionRules.Plan(correction, order, Shortcuts.Payees);
                if (plan.Refusal is { } refusal)
                {
                    return [Refused(correction.Id, refusal)];
                }

                if (plan.Commands is [])
                {
                    return [.. order!.Corrections.Skip(correction.Revision ?? beforeRepeat ?? int.MaxValue).Select(Repeated)];
                }

                var steps = await SubmitPlanAsync(plan.Commands, correction, preview, cancellationToken);
                if (await FindOtherWayAsync(steps[0].Result, order!, correction, cancellationToken) is { } shortcuts
                    && CorrectionRules.Plan(correction, order!, shortcuts) is { Commands: [_, ..] others })
                {
                    steps = await SubmitPlanAsync(others, correction, preview, cancellationToken);
                }

                // Repeated commands may be only the first ones of another correction. The next attempt compares the whole price.
                if (steps[0].Result is CommandResult.Done { IsRepeat: true })
                {
                    beforeRepeat ??= order!.Corrections.Count;
                }
                else if (!IsOutdated(steps[0].Result))
                {
                    return steps;
                }
            }
        }
        catch (Exception e) when (beforeRepeat is not null && !preview && IsOutage(e))
        {
            return [UnknownPrice(correction.Id, e)];
        }

        return [TooBusy(correction.Id)];
    }

    /// <summary>The shortcuts that may avoid a correction's refusal; null if there are none. Both are right only without grants.</summary>
    private async ValueTask<Shortcuts?> FindOtherWayAsync(
        CommandResult result, OrderHistory order, CorrectTransaction correction, CancellationToken cancellationToken)
    {
        if (order.HasDraws || result is not CommandResult.Refused refused)
        {
            return null;
        }

        if (refused.Why.Code == RefusalCode.BatchApart)
        {
            return Shortcuts.PayeesAndPayers;
        }

        var payers = correction.Transfers.Select(transfer => transfer.Debit).Distinct();
        return refused.Why.Code is RefusalCode.AgainstChart or RefusalCode.AgainstGrant
            && await FindHolderOfGrantsAsync(payers, cancellationToken) is null
                ? Shortcuts.None
                : null;
    }

    private async ValueTask<AccountId?> FindHolderOfGrantsAsync(IEnumerable<AccountId> accounts, CancellationToken cancellationToken)
    {
        foreach (var account in accounts)
        {
            if (await ledger.RunAsync(new FindAccount(account), cancellationToken) is { Grants.Count: > 0 })
            {
                return account;
            }
        }

        return null;
    }

    /// <summary>Submits the commands, unless a payee would pass money on from its grants, and keep the permanent money.</summary>
    private async ValueTask<OrderStep[]> SubmitPlanAsync(
        Command[] commands, CorrectTransaction correction, bool preview, CancellationToken cancellationToken)
    {
        var payees = commands.OfType<SubmitTransaction>().SelectMany(charge => charge.Transfers).Select(transfer => transfer.Debit)
            .Except(correction.Transfers.Select(transfer => transfer.Debit));
        return await FindHolderOfGrantsAsync(payees, cancellationToken) is { } holder
            ? [Refused(correction.Id, OrderRefusals.PayeeHasGrants(correction.Id, holder))]
            : await SubmitInEitherOrderAsync(commands, preview, cancellationToken);
    }

    /// <summary>Submits the refunds first. If a payee has spent the money, it submits the new charge first, which may bring it.</summary>
    private async ValueTask<OrderStep[]> SubmitInEitherOrderAsync(Command[] commands, bool preview, CancellationToken cancellationToken)
    {
        var steps = await SubmitTogetherAsync(commands, preview, cancellationToken);
        return commands is [_, .., SubmitTransaction charge]
            && steps is [{ Result: CommandResult.Refused { Why.Code: RefusalCode.InsufficientFunds } }]
                ? await SubmitTogetherAsync([charge, .. commands[..^1]], preview, cancellationToken)
                : steps;
    }

    private async ValueTask<OrderStep[]> SubmitTogetherAsync(Command[] commands, bool preview, CancellationToken cancellationToken)
    {
        // A single command is not sent as an atomic batch, so that it may cross shards.
        var results = await ledger.SubmitBatchAsync(commands, atomic: commands.Length > 1, preview, cancellationToken);
        OrderStep[] steps = [.. commands.Zip(results, (command, result) => new OrderStep(TransactionRouter.NewId(command)!.Value, result))];
        return steps[0].Result switch
        {
            CommandResult.Refused { Why.Code: RefusalCode.BatchApart } => [Refused(steps[0].Id, OrderRefusals.Apart)],
            CommandResult.Refused refused => [Refused(steps[0].Id, refused.Why with { Item = null })],
            CommandResult.Failed => [steps[0]],
            _ => steps,
        };
    }

    /// <summary>Returns either the order of a transaction, or the reason why it cannot be read.</summary>
    private async ValueTask<(OrderHistory? Order, Refusal? Refusal)> ReadAsync(TransactionId member, CancellationToken cancellationToken)
    {
        if (ledger.Info.Members is not null)
        {
            return (null, OrderRefusals.InConsortium);
        }

        // All later reads are local, and no older than this.
        await ledger.ConfirmAsync(cancellationToken);
        var id = StepIds.SettledBy(member) ?? StepIds.CorrectedBy(member) ?? member;
        var shard = await ledger.FindShardAsync(id, cancellationToken);
        var steps = shard is null ? null : await shard.RunAsync(new FindOrderSteps(id), cancellationToken);
        if (steps is not { Transactions.Count: > 0 })
        {
            return (null, steps?.Next is null ? OrderRefusals.NotFound(member) : OrderRefusals.TooManySteps(member));
        }

        return (await WithLaterStepsAsync(new OrderHistory(steps.Transactions, []), cancellationToken), null);
    }

    /// <summary>Adds the settlement after a timeout, and the corrections. Those are found by their ids, and may be on any shard.</summary>
    private async ValueTask<OrderHistory> WithLaterStepsAsync(OrderHistory order, CancellationToken cancellationToken)
    {
        var first = order.First.Creation.Id;
        var newest = order.Newest.Creation.Id;
        if (order.Newest.Status == TransactionStatus.Expired && await FindAsync(StepIds.ForSettlement(newest)) is { } late)
        {
            order = order with { Steps = [.. order.Steps, late] };
        }

        var corrections = new List<TransactionView>();
        var mayBeCorrected = order.Newest.Status is TransactionStatus.Posted or TransactionStatus.Voided
            && first.AsSpan().Length <= StepIds.MaxLength;
        while (mayBeCorrected && corrections.Count < CorrectTransaction.MaxPerOrder
            && await FindAsync(StepIds.ForCorrection(first, corrections.Count + 1)) is { } next)
        {
            corrections.Add(next);
        }

        return order with { Corrections = corrections };

        ValueTask<TransactionView?> FindAsync(TransactionId id) =>
            ledger.RunAsync(new FindTransaction(id, ReadConsistency.Local), cancellationToken);
    }

    /// <summary>True for the refusals by which a shard says that the order is no longer as it was read.</summary>
    private static bool IsOutdated(CommandResult result) => result is CommandResult.Refused
    {
        Why.Code: RefusalCode.RemainingChanged or RefusalCode.AlreadyPosted or RefusalCode.AlreadyVoided or RefusalCode.AlreadyExpired
            or RefusalCode.AlreadyReplaced or RefusalCode.AlreadyReversed or RefusalCode.AmountExceedsOriginal
            or RefusalCode.TransactionConflict,
    };

    private static bool IsOutage(Exception e) => e is UnavailableException or StoreException or NoQuorumException;

    private static OrderStep UnknownPrice(TransactionId id, Exception cause) => new(id, new CommandResult.Failed(
        new OutcomeUnknownException($"The price of '{id}' cannot be read now. Repeat the request.", cause)));

    private static OrderStep Refused(TransactionId id, Refusal why) => new(id, new CommandResult.Refused(why));

    private static OrderStep Repeated(TransactionView step) =>
        new(step.Creation.Id, new CommandResult.Done(step.ResolvedIn ?? step.CreatedIn, IsRepeat: true));

    private static OrderStep TooBusy(TransactionId id) => new(id, new CommandResult.Failed(
        new UnavailableException(UnavailableReason.Overloaded, $"Other requests keep changing the order of '{id}'. Try again.")));
}

/// <summary>The result of a settlement or a correction for one transaction.</summary>
/// <param name="Id">The transaction, if the result is a success.</param>
/// <param name="Result">Its result.</param>
public sealed record OrderStep(TransactionId Id, CommandResult Result);
