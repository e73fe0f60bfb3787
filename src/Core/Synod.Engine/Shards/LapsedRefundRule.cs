namespace Synod.Engine.Shards;

/// <summary>
/// Refuses an atomic batch that refunds to an expired grant, and debits that grant's account. The refund lapses at once, so reversing and
/// replacing a payment would charge the customer twice. A batch that first gives the account a new grant has allowed for that.
/// </summary>
/// <param name="draft">The draft in which the batch is executed.</param>
internal sealed class LapsedRefundRule(BlockDraft draft)
{
    // The accounts whose refunds lapse, and those that are debited, each with the first such transaction.
    private readonly Dictionary<AccountId, TransactionId> _refunds = [];
    private readonly Dictionary<AccountId, TransactionId> _payments = [];
    private readonly HashSet<AccountId> _granted = [];

    /// <summary>Notes an item that has just made a new entry. Returns the refusal of the batch, or null.</summary>
    /// <param name="item">The item's number in the batch.</param>
    /// <param name="command">The item.</param>
    /// <param name="index">The position of its entry in the shard's tree.</param>
    public Refusal? After(int item, Command command, ulong index)
    {
        var holder = command switch
        {
            SubmitTransaction payment => NotePayment(payment),
            ReverseTransaction refund => NoteRefund(refund, index),
            _ => null,
        };
        return holder is { } id ? RefusalOf(id) with { Item = item } : null;
    }

    /// <returns>An account that it debits, and whose refund lapses; null for none.</returns>
    private AccountId? NotePayment(SubmitTransaction payment)
    {
        // A scheduled grant is not there yet, so it cannot pay.
        foreach (var expiry in payment is { Pending: null, Expiries: { } given } ? given : [])
        {
            _granted.Add(payment.Transfers[expiry.Transfer].Credit);
        }

        // A transfer of 0 counts too: a total takes from its next source what the lapse has left uncovered.
        foreach (var (debit, _, _) in payment.Transfers)
        {
            if (!_granted.Contains(debit) && _payments.TryAdd(debit, payment.Id) && _refunds.ContainsKey(debit))
            {
                return debit;
            }
        }

        return null;
    }

    /// <returns>A debited account to whose expired grant it returns; null for none.</returns>
    private AccountId? NoteRefund(ReverseTransaction refund, ulong index)
    {
        foreach (var (holder, _) in draft.LapsesAfter(index))
        {
            if (_refunds.TryAdd(holder, refund.Id) && _payments.ContainsKey(holder))
            {
                return holder;
            }
        }

        return null;
    }

    private Refusal RefusalOf(AccountId holder) => new(
        RefusalCode.AgainstGrant,
        $"'{_refunds[holder]}' returns money to an expired grant of '{holder}'. That money lapses, so '{_payments[holder]}' would charge "
        + "the account a second time. To correct a payment, refund only the difference. If the two are unrelated, send them separately.");
}
