using System.Numerics;
using Synod.Ledger;

namespace Synod.Simulation;

/// <content>The effect of estimates on grants: their postings draw, and expired grants are kept for them.</content>
public sealed partial class PlainGrants
{
    private readonly PlainEstimates _estimates = new();

    private List<Change> Reserve(TransactionEntry estimate)
    {
        foreach (var debits in estimate.Transfers.GroupBy(transfer => transfer.Debit))
        {
            var spare = Sum(Open.Where(grant => grant.Holder == debits.Key).Select(grant => grant.Left - grant.Claimed));
            books.NoteCovered(debits.Key, BigInteger.Min(spare, Sum(debits.Select(one => (BigInteger)one.Amount.Value))));
        }

        return [];
    }

    private List<Change> Post(TransactionId pending, TransferList posted)
    {
        if (!_estimates.IsEstimate(pending))
        {
            return UseHeld(pending, posted);
        }

        var changes = new List<Change>();
        foreach (var (i, transfer) in posted.Index())
        {
            var rest = DrawKept(i, transfer, _estimates.KeptFor(pending), changes);
            foreach (var grant in Open.Where(grant => grant.Holder == transfer.Debit && grant.Usable > 0).TakeWhile(_ => rest > 0))
            {
                changes.Add(new Change(i, GrantChangeKind.Drawn, grant, BigInteger.Min(rest, grant.Left)));
                grant.Left -= changes[^1].Amount;
                rest -= changes[^1].Amount;
            }
        }

        return changes;
    }

    /// <returns>The part of the transfer that the kept grants do not cover.</returns>
    private static BigInteger DrawKept(int number, Transfer transfer, List<PlainKeep> keeps, List<Change> changes)
    {
        BigInteger rest = transfer.Amount.Value;
        foreach (var keep in keeps.Where(keep => keep.Grant.Holder == transfer.Debit && keep.Amount > 0).TakeWhile(_ => rest > 0))
        {
            var drawn = BigInteger.Min(rest, keep.Amount);
            changes.Add(new Change(number, GrantChangeKind.Drawn, keep.Grant, drawn));
            keep.Amount -= drawn;
            keep.Grant.Reserved -= drawn;
            rest -= drawn;
        }

        return rest;
    }

    private List<Change> Keep(GrantKept entry)
    {
        var grant = Find(entry.Grant.Holder, entry.Grant.OriginalExpiresAt, entry.Id, entry.Grant.Giver);
        Require(
            grant is not null && grant.Expiry <= entry.Timestamp && grant.Claimed > 0 && grant.Claimed == entry.Amount.Value,
            () => $"{entry} is not what the open estimates need of {grant}.");
        _estimates.Keep(grant!, grant!.Claimed);
        grant.Left -= grant.Claimed;
        grant.Reserved += grant.Claimed;
        return [];
    }

    private void FollowEstimates(Entry entry)
    {
        foreach (var (grant, amount) in _estimates.Apply(entry, id => _held.GetValueOrDefault(id, []).Exists(draw => draw.Amount > 0)))
        {
            Return(entry, transfer: 0, grant, amount);
            grant.Reserved -= amount;
        }

        _grants.ForEach(grant => grant.Claimed = 0);
        foreach (var grants in Open.GroupBy(grant => grant.Holder))
        {
            var rest = _estimates.ClaimOn(grants.Key);
            foreach (var grant in grants)
            {
                grant.Claimed = BigInteger.Min(rest, grant.Usable);
                rest -= grant.Claimed;
            }
        }
    }
}
