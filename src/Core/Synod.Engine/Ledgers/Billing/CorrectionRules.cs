using System.Numerics;

namespace Synod.Engine.Ledgers;

/// <summary>
/// Chooses the commands that correct an order (docs/internals/billing.md): refunds for the amounts that fall, and one new transaction for
/// those that rise. Their ids are numbered, so two corrections that have read the same order cannot both take effect.
/// </summary>
internal sealed class CorrectionRules
{
    private readonly CorrectTransaction _asked;
    private readonly OrderHistory _order;
    private readonly TransactionId _id;
    private readonly List<Command> _commands = [];

    // The correct amounts, less those that the order has charged.
    private readonly PairAmounts _difference = new();

    private CorrectionRules(CorrectTransaction asked, OrderHistory order)
    {
        _asked = asked;
        _order = order;
        _id = order.First.Creation.Id;
    }

    /// <summary>The transactions that have charged the order, oldest first.</summary>
    private IEnumerable<TransactionView> Charges => _order.Steps.Concat(_order.Corrections.Where(one => one.Creation.Original is null));

    private Reference Reference => _order.Newest.Creation.Reference;

    public static OrderPlan Plan(CorrectTransaction asked, OrderHistory order, Shortcuts shortcuts) =>
        new CorrectionRules(asked, order).Plan(shortcuts);

    private OrderPlan Plan(Shortcuts shortcuts)
    {
        if (RefusalOfOrder() is { } refusal)
        {
            return OrderPlan.Refused(refusal);
        }

        _difference.Add(Charges.SelectMany(OrderHistory.PostedBy), sign: -1);

        // A correcting refund lowers the price, unless it was undone.
        _difference.Add(_order.Corrections.Where(one => one.Creation.Original is not null)
            .SelectMany(refund => Reversal.Of(new TransferList([.. Unrefunded(refund)]))));
        _difference.Add(_asked.Transfers);
        if (_difference.CancelOut())
        {
            return OrderPlan.Nothing;
        }

        if (_asked.Revision is { } revision && revision != _order.Corrections.Count)
        {
            return OrderPlan.Refused(OrderRefusals.CorrectedMeanwhile(_id, _order.Corrections.Count));
        }

        if (shortcuts >= Shortcuts.Payees)
        {
            PassBetweenPayees();
        }

        if (shortcuts >= Shortcuts.PayeesAndPayers)
        {
            PassBetweenPayers();
        }

        return (AddRefunds() ?? AddCharge()) is { } impossible ? OrderPlan.Refused(impossible) : new OrderPlan([.. _commands]);
    }

    private Refusal? RefusalOfOrder()
    {
        if (_order.First.Creation.Original is { } original)
        {
            return OrderRefusals.CorrectedRefund(_id, original);
        }

        if (_order.Newest.Status == TransactionStatus.Pending)
        {
            return OrderRefusals.StillOpen(_order.Newest.Creation.Id);
        }

        if (_order.Steps.All(step => OrderHistory.PostedBy(step).Count == 0))
        {
            return OrderRefusals.NothingPosted(_id);
        }

        // A settlement may still come. It has another id than a correction, so neither would stop the other.
        if (_order.Newest.Status == TransactionStatus.Expired)
        {
            return OrderRefusals.Unsettled(_order.Newest.Creation.Id);
        }

        if (_order.Steps.Any(step => step.Creation.Additions?.GrantChanges?.Any(IsGiftOrLapse) == true))
        {
            return OrderRefusals.CorrectedGrant(_id);
        }

        return _id.AsSpan().Length > StepIds.MaxLength ? OrderRefusals.LongId(_id) : null;

        static bool IsGiftOrLapse(GrantChange change) => change.Kind is GrantChangeKind.Given or GrantChangeKind.Lapsed;
    }

    /// <summary>
    /// Where a payer owes one account less and another more, the first passes that amount to the second. If the payer got it back and paid
    /// it again, other grants would pay for it.
    /// </summary>
    private void PassBetweenPayees()
    {
        foreach (var lowered in _difference.Negative)
        {
            foreach (var raised in _difference.Positive.Where(pair => pair.Debit == lowered.Debit))
            {
                Substitute(lowered, raised, debit: lowered.Credit, credit: raised.Credit);
            }
        }
    }

    /// <summary>Where one payer owes an account less and another owes it more, the second repays the first.</summary>
    private void PassBetweenPayers()
    {
        foreach (var lowered in _difference.Negative)
        {
            foreach (var raised in _difference.Positive.Where(pair => pair.Credit == lowered.Credit))
            {
                Substitute(lowered, raised, debit: raised.Debit, credit: lowered.Debit);
            }
        }
    }

    /// <summary>Replaces equal parts of a refund and of a charge by one transfer that has the same effect.</summary>
    private void Substitute(
        (AccountId Debit, AccountId Credit) lowered, (AccountId Debit, AccountId Credit) raised, AccountId debit, AccountId credit)
    {
        var amount = BigInteger.Min(-_difference[lowered.Debit, lowered.Credit], _difference[raised.Debit, raised.Credit]);
        if (amount <= 0)
        {
            return;
        }

        _difference[lowered.Debit, lowered.Credit] += amount;
        _difference[raised.Debit, raised.Credit] -= amount;

        // A new transfer in the opposite direction cancels it out.
        var opposite = BigInteger.Clamp(_difference[credit, debit], 0, amount);
        _difference[credit, debit] -= opposite;
        _difference[debit, credit] += amount - opposite;
    }

    /// <summary>Refunds the newest charges first, as if they had been lower. Returns the refusal, or null.</summary>
    private Refusal? AddRefunds()
    {
        var excess = new PairAmounts();
        foreach (var (debit, credit) in _difference.Negative)
        {
            excess[debit, credit] = -_difference[debit, credit];
        }

        foreach (var charge in Charges.Reverse())
        {
            Amount[] amounts = [.. Unrefunded(charge).Reverse().Select(excess.Take).Reverse()];
            if (amounts.All(amount => amount.IsZero))
            {
                continue;
            }

            if (NextId() is not { } id)
            {
                return OrderRefusals.TooManyCorrections(_id);
            }

            _commands.Add(new ReverseTransaction(id, charge.Creation.Id, _asked.Metadata, Reference)
            {
                Amounts = amounts,
                EffectiveAt = _asked.EffectiveAt,
                PastOverdraft = _asked.PastOverdraft,
                PastFreeze = _asked.PastFreeze,
                PastLimits = _asked.PastLimits,
            });
        }

        return excess.Positive is [var (payer, payee), ..] ? OrderRefusals.BelowRefunds(_id, payer, payee) : null;
    }

    private Refusal? AddCharge()
    {
        var raised = _difference.Positive;
        if (raised is [])
        {
            return null;
        }

        if (raised.Length > Transfer.MaxPerTransaction || raised.Any(pair => _difference[pair.Debit, pair.Credit] > UInt128.MaxValue))
        {
            return OrderRefusals.LargeDifference(_id);
        }

        if (NextId() is not { } id)
        {
            return OrderRefusals.TooManyCorrections(_id);
        }

        var transfers = Array.ConvertAll(
            raised, pair => new Transfer(pair.Debit, pair.Credit, new Amount((UInt128)_difference[pair.Debit, pair.Credit])));
        _commands.Add(new SubmitTransaction(id, transfers, Pending: null, _asked.Metadata, Reference)
        {
            EffectiveAt = _asked.EffectiveAt,
            PastOverdraft = _asked.PastOverdraft,
            PastFreeze = _asked.PastFreeze,
            PastLimits = _asked.PastLimits,
        });
        return null;
    }

    /// <summary>The id of the next command; null if the order can have no further correction.</summary>
    private TransactionId? NextId()
    {
        var number = _order.Corrections.Count + _commands.Count + 1;
        return number <= CorrectTransaction.MaxPerOrder ? StepIds.ForCorrection(_id, number) : (TransactionId?)null;
    }

    private static IEnumerable<Transfer> Unrefunded(TransactionView charge)
    {
        var posted = OrderHistory.PostedBy(charge);
        if (charge.RefundedAmounts is { } refunded)
        {
            return posted.Zip(refunded, (transfer, part) => transfer with { Amount = new Amount(transfer.Amount.Value - part.Value) });
        }

        return charge.ReversedBy is null ? posted : [];
    }
}

/// <summary>Which accounts settle a difference between themselves, instead of by a refund and a new charge.</summary>
internal enum Shortcuts
{
    /// <summary>None, for a chart that forbids those transfers. A payer's grants would pay again.</summary>
    None,

    /// <summary>The payees of one payer.</summary>
    Payees,

    /// <summary>Also the payers of one payee, so that one transaction may do. A payer would get permanent money for its grants.</summary>
    PayeesAndPayers,
}
