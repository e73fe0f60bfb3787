using System.Numerics;

namespace Synod.Ledger;

/// <summary>The partial and reserved refunds of one transaction, added up by the auditor.</summary>
/// <param name="original">The transaction's posted transfers, according to the first refund.</param>
internal sealed class AuditedRefunds(TransferList original)
{
    // For each transfer of the original.
    private readonly BigInteger[] _refunded = new BigInteger[original.Count];

    // In the order of the chain.
    private readonly List<(TransactionId Id, Refund Refund)> _reserved = [];
    private ulong? _newest;

    /// <summary>True if nothing is left to refund.</summary>
    public bool IsAllRefunded => original.Select((transfer, i) => _refunded[i] == transfer.Amount.Value).All(isAll => isAll);

    /// <summary>Adds the next refund; false if its running totals contradict the earlier refunds.</summary>
    public bool TryAdd(TransactionEntry entry, Refund refund, ulong position)
    {
        var named = entry.Additions?.PendingRefunds ?? Enumerable.Empty<TransactionId>();
        if (refund.Previous != _newest || !refund.Original.Equals(original)
            || !refund.Before.Select(amount => (BigInteger)amount.Value).SequenceEqual(_refunded)
            || !named.SequenceEqual(_reserved.Select(reserved => reserved.Id)))
        {
            return false;
        }

        for (var i = 0; i < _refunded.Length; i++)
        {
            _refunded[i] += refund.Now[i].Value;
        }

        if (entry is TransactionReserved)
        {
            _reserved.Add((entry.Id, refund));
        }

        _newest = position;
        return true;
    }

    /// <summary>Adds the end of a reserved refund. Only the amounts that it posts stay refunded.</summary>
    public void End(ResolutionEntry end)
    {
        // The refund is missing if its reservation was faulty. That fault is reported at the reservation's entry.
        if (_reserved.Find(reserved => reserved.Id == end.Id).Refund is not { } refund)
        {
            return;
        }

        _reserved.RemoveAll(reserved => reserved.Id == end.Id);
        var posted = new Queue<Transfer>((end as PendingPosted)?.Transfers ?? Enumerable.Empty<Transfer>());
        for (var i = 0; i < _refunded.Length; i++)
        {
            _refunded[i] -= refund.Now[i].Value;
            if (!refund.Now[i].IsZero && posted.TryDequeue(out var transfer))
            {
                _refunded[i] += transfer.Amount.Value;
            }
        }
    }
}
