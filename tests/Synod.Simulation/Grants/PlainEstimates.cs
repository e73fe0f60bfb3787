using System.Numerics;
using Synod.Ledger;

namespace Synod.Simulation;

/// <summary>
/// A shard's open reservations, and the expired grants that are kept for those that are estimates. It adds everything up anew for each
/// question.
/// </summary>
internal sealed class PlainEstimates
{
    private readonly Dictionary<TransactionId, OpenReservation> _open = [];

    // The oldest first.
    private readonly List<PlainKeep> _keeps = [];

    // The reservation that the previous entry replaced.
    private OpenReservation? _replaced;

    /// <summary>True once the chain says that reservations are estimates.</summary>
    public bool AreOn { get; private set; }

    /// <summary>True for the next entry if it makes an estimate.</summary>
    public bool IsMadeBy(TransactionEntry entry) =>
        AreOn && entry is TransactionReserved { Original: null } && _replaced?.HasDraws != true && !PlainGrants.IsScheduledGrant(entry);

    public bool IsEstimate(TransactionId id) => _open.GetValueOrDefault(id)?.IsEstimate == true;

    /// <summary>The grants that are kept for a reservation, the oldest first.</summary>
    public List<PlainKeep> KeptFor(TransactionId id) => _keeps.FindAll(keep => keep.Reservations.Contains(id));

    /// <summary>The kept grants that the next entry takes over from the reservation that it replaces.</summary>
    public List<PlainKeep> InheritedBy(TransactionEntry entry) => _replaced is { } replaced
        && _keeps.TrueForAll(keep => DebitsOf(entry.Transfers, keep.Grant.Holder) == 0 || DebitsOf(replaced.Left, keep.Grant.Holder) > 0)
            ? KeptFor(replaced.Id)
            : [];

    /// <summary>The part of an account's estimates for which no grant is kept.</summary>
    public BigInteger ClaimOn(AccountId holder) => BigInteger.Max(
        0, NeedOf(_open.Keys, holder) - PlainGrants.Sum(_keeps.Where(keep => keep.Grant.Holder == holder).Select(keep => keep.Amount)));

    public void Keep(PlainGrant grant, BigInteger amount) => _keeps.Add(new PlainKeep(grant, [.. _open.Keys]) { Amount = amount });

    /// <summary>Takes in the next entry, after its draws. Returns the amounts that grants no longer keep.</summary>
    /// <param name="entry">The entry.</param>
    /// <param name="hasDraws">Whether a reservation still holds draws.</param>
    public List<(PlainGrant Grant, BigInteger Amount)> Apply(Entry entry, Func<TransactionId, bool> hasDraws)
    {
        OpenReservation? ended = null;
        switch (entry)
        {
            case SettingChanged { Name: "rules/estimates" } setting:
                TurnOn(takesOpenOnes: setting.Value == "all");
                break;
            case TransactionReserved made:
                InheritedBy(made).ForEach(keep => keep.Reservations.Add(made.Id));
                _open[made.Id] = new(made.Id, made.Transfers, made.Original is not null, hasDraws(made.Id), IsMadeBy(made));
                break;
            case TransactionPosted { Additions.Capture: { IsLast: true } last }:
                _open.Remove(last.Reservation);
                break;
            case TransactionPosted { Additions.Capture.Reservation: var id } part:
                _open[id] = _open[id] with { Left = _open[id].Left.Less(part.Transfers), HasDraws = hasDraws(id) };
                break;
            case ResolutionEntry end:
                _open.Remove(end.Id, out ended);
                break;
        }

        _replaced = entry is PendingVoided { ReplacedBy: not null } ? ended : null;
        return _replaced is null ? TakeSurplus() : [];
    }

    private static BigInteger DebitsOf(TransferList transfers, AccountId holder) =>
        PlainGrants.Sum(transfers.Where(one => one.Debit == holder).Select(one => (BigInteger)one.Amount.Value));

    private BigInteger NeedOf(IEnumerable<TransactionId> ids, AccountId holder) =>
        PlainGrants.Sum(ids.Where(IsEstimate).Select(id => DebitsOf(_open[id].Left, holder)));

    private void TurnOn(bool takesOpenOnes)
    {
        PlainGrants.Require(!AreOn, () => "The shard's reservations become estimates twice.");
        AreOn = true;
        foreach (var open in _open.Values.Where(open => takesOpenOnes && !open.HasDraws).ToArray())
        {
            PlainGrants.Require(!open.IsRefund, () => $"The refund {open.Id} becomes an estimate.");
            _open[open.Id] = open with { IsEstimate = true };
        }
    }

    private List<(PlainGrant Grant, BigInteger Amount)> TakeSurplus()
    {
        var surplus = new List<(PlainGrant Grant, BigInteger Amount)>();
        foreach (var (i, keep) in _keeps.Index())
        {
            var holder = keep.Grant.Holder;
            var byOlder = PlainGrants.Sum(_keeps.Take(i).Where(older => older.Grant.Holder == holder).Select(older => older.Amount));
            var kept = BigInteger.Clamp(NeedOf(keep.Reservations, holder) - byOlder, 0, keep.Amount);
            surplus.Add((keep.Grant, keep.Amount - kept));
            keep.Amount = kept;
        }

        _keeps.RemoveAll(keep => keep.Amount == 0);
        return surplus.FindAll(one => one.Amount > 0);
    }

    private sealed record OpenReservation(TransactionId Id, TransferList Left, bool IsRefund, bool HasDraws, bool IsEstimate);
}

/// <summary>An expired grant that keeps an amount.</summary>
/// <param name="Grant">The grant.</param>
/// <param name="Reservations">The reservations that were open when it expired, and their successors.</param>
internal sealed record PlainKeep(PlainGrant Grant, HashSet<TransactionId> Reservations)
{
    public BigInteger Amount { get; set; }
}
