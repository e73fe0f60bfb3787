using System.Numerics;

namespace Synod.Engine.Ledgers;

/// <summary>
/// Chooses the one command that settles an order (docs/internals/billing.md). The shard refuses that command if the reservation has
/// changed since it was read.
/// </summary>
internal sealed class SettlementRules
{
    private readonly SettlePending _asked;
    private readonly OrderHistory _order;
    private readonly TransactionView _reservation;

    private SettlementRules(SettlePending asked, OrderHistory order, TransactionView reservation)
    {
        _asked = asked;
        _order = order;
        _reservation = reservation;
    }

    private TransactionId Id => _reservation.Creation.Id;

    private TransferList Reserved => _reservation.Creation.Transfers;

    private bool IsByTotal => _asked.Price is not null && _reservation.Creation.Additions?.Total is not null;

    private bool IsZero => _asked.Price?.IsZero ?? _asked.Amounts!.All(amount => amount.IsZero);

    private bool HasReference => _asked.Reference != default;

    private bool HasOtherReference => HasReference && _asked.Reference != _order.Newest.Creation.Reference;

    public static OrderPlan Plan(SettlePending asked, OrderHistory order)
    {
        if (order.Reservation is not { } reservation)
        {
            return OrderPlan.Refused(OrderRefusals.NeverPending(asked.Id));
        }

        var rules = new SettlementRules(asked, order, reservation);
        return rules.RefusalOfRequest() is { } refusal ? OrderPlan.Refused(refusal) : rules.Plan();
    }

    // These do not depend on the price, so that an application meets them at its first settlement.
    private Refusal? RefusalOfRequest()
    {
        if (_reservation.Creation.Original is not null)
        {
            return OrderRefusals.SettledRefund(Id);
        }

        if (_reservation.Creation.Additions?.GrantChanges?.Any(change => change.Kind == GrantChangeKind.Given) == true)
        {
            return OrderRefusals.SettledGrant(Id);
        }

        if (_asked.Amounts is { } amounts)
        {
            return amounts.Count == Reserved.Count ? null : OrderRefusals.AmountCount(Id, Reserved.Count, amounts.Count);
        }

        return IsByTotal || IsChain(Reserved) ? null : OrderRefusals.NoChain(Id);
    }

    private OrderPlan Plan()
    {
        var status = _order.Newest.Status;
        var due = IsZero && status != TransactionStatus.Posted ? Due.Nothing : FindDue();
        return status switch
        {
            TransactionStatus.Posted when due is { IsNothing: true } && HasOtherReference =>
                OrderPlan.Refused(OrderRefusals.OtherReference(Id)),
            TransactionStatus.Voided or TransactionStatus.Posted when due is { IsNothing: true } => OrderPlan.Nothing,
            TransactionStatus.Voided => OrderPlan.Refused(OrderRefusals.Voided(Id)),
            TransactionStatus.Posted => OrderPlan.Refused(OrderRefusals.OtherPrice(Id)),
            _ when due is null => OrderPlan.Refused(OrderRefusals.BelowCaptures(Id)),

            // No entry could record this price, so a later request with another one would not conflict.
            TransactionStatus.Expired when due.IsNothing => OrderPlan.Refused(OrderRefusals.NothingDue(Id)),
            TransactionStatus.Expired => new OrderPlan([Charge(due)]),
            _ => new OrderPlan([EndOfOpen(due)]),
        };
    }

    private Command EndOfOpen(Due due)
    {
        // Computed from the captures that were counted, so that the shard notices any other.
        var remaining = _order.Steps.Where(step => step.Creation.Additions?.Capture?.Reservation == Id)
            .Aggregate(Reserved, (rest, capture) => rest.Less(capture.Creation.Transfers));
        ValueList<Amount> condition = new([.. remaining.Select(transfer => transfer.Amount)]);
        if (due.IsNothing)
        {
            return new VoidPending(Id) { IfRemaining = condition };
        }

        var isCovered = due.Total is { } total
            ? total.Value <= SumOf(remaining)
            : due.Amounts!.Zip(remaining).All(pair => pair.First <= pair.Second.Amount);

        // The entry of a post has no reference and no metadata.
        if (isCovered && !HasReference && _asked.Metadata.IsEmpty)
        {
            return new PostPending(Id, due.Amounts) { Total = due.Total, EffectiveAt = _asked.EffectiveAt, IfRemaining = condition };
        }

        // Within one shard, a successor that moves no more than remained passes funds, limits and freezes without being marked for it.
        var successor = Charge(due) with { Replaces = Id, IfRemaining = condition };
        var needsNoFlags = isCovered && due.Total is null && _reservation.Creation.Agreement is null;
        return needsNoFlags ? successor with { PastOverdraft = false, PastFreeze = false } : successor;
    }

    private SubmitTransaction Charge(Due due)
    {
        Transfer[] transfers = due.Amounts is { } amounts
            ? [.. Reserved.Zip(amounts, (transfer, amount) => transfer with { Amount = amount }).Where(one => !one.Amount.IsZero)]
            : [.. Reserved.Select(transfer => transfer with { Amount = Amount.Zero })];
        return new SubmitTransaction(StepIds.ForSettlement(Id), transfers)
        {
            Total = due.Total,
            Bounds = _asked.WorkIsDone ? null : BoundsOf(transfers),
            Reference = HasReference ? _asked.Reference : _reservation.Creation.Reference,
            Metadata = _asked.Metadata,
            EffectiveAt = _asked.EffectiveAt,
            PastOverdraft = _asked.WorkIsDone,
            PastFreeze = _asked.WorkIsDone,
        };
    }

    /// <summary>The reservation's bounds for the accounts of some transfers; null for none.</summary>
    private Bound[]? BoundsOf(Transfer[] transfers)
    {
        var accounts = transfers.SelectMany(transfer => new[] { transfer.Debit, transfer.Credit }).ToHashSet();
        var bounds = _reservation.Creation.Additions?.Bounds?.Where(bound => accounts.Contains(bound.Account)).ToArray();
        return bounds is [] ? null : bounds;
    }

    /// <summary>The price less all that the order has posted; null if it has posted more, or between other accounts.</summary>
    private Due? FindDue()
    {
        var posted = _order.Steps.SelectMany(OrderHistory.PostedBy);
        if (IsByTotal)
        {
            var rest = _asked.Price!.Value.Value - SumOf(posted);
            return rest < 0 ? null : new Due(null, new Amount((UInt128)rest));
        }

        var paid = new PairAmounts();
        paid.Add(posted);
        var amounts = new Amount[Reserved.Count];
        for (var i = 0; i < amounts.Length; i++)
        {
            var whole = _asked.Price ?? _asked.Amounts![i];
            amounts[i] = new Amount(whole.Value - paid.Take(Reserved[i] with { Amount = whole }).Value);
        }

        return paid.Positive is [] ? new Due(amounts, null) : null;
    }

    /// <summary>True if each transfer passes the same amount on from the account that the one before it credits.</summary>
    private static bool IsChain(TransferList transfers) =>
        transfers.Zip(transfers.Skip(1)).All(pair => pair.First.Credit == pair.Second.Debit && pair.First.Amount == pair.Second.Amount);

    private static BigInteger SumOf(IEnumerable<Transfer> transfers) =>
        transfers.Aggregate(BigInteger.Zero, (sum, transfer) => sum + transfer.Amount.Value);

    /// <summary>The part of a price that is still to be charged: an amount for each transfer of the reservation, or a total.</summary>
    private sealed record Due(Amount[]? Amounts, Amount? Total)
    {
        public static Due Nothing { get; } = new([], null);

        public bool IsNothing => Total?.IsZero ?? Amounts!.All(amount => amount.IsZero);
    }
}
