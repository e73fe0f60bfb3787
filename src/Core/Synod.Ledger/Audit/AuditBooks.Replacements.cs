namespace Synod.Ledger;

/// <content>Replaced reservations. A successor's entry does not show that it is one: that follows from the entry before it.</content>
internal sealed partial class AuditBooks
{
    // The transaction that must come next, and the reservation that it replaces.
    private (TransactionId Id, ReplacedReservation Replaced)? _awaited;

    // If the current entry is a successor: the payers of its reservation, who may draw the released amounts of expired grants.
    private HashSet<AccountId>? _releasedTo;

    // True if the current entry is a successor that moves no more between any two accounts than remained.
    private bool _isCovered;

    /// <summary>The fault of a block that ends after the current entry; null for none.</summary>
    public string? BlockEndProblem() => _awaited is { } awaited ? $"Its block lacks the successor '{awaited.Id}'." : OwedEntryProblem();

    /// <summary>Checks an entry before it is booked, and notes whether it is a successor or needs one.</summary>
    private string? ReplacementProblem(Entry entry)
    {
        _releasedTo = null;
        _isCovered = false;
        _predecessor = _awaited?.Replaced;
        if (_awaited is { } awaited)
        {
            _awaited = null;
            return Succeed(entry, awaited.Id, awaited.Replaced.Remained);
        }

        if (entry is not PendingVoided { ReplacedBy: { } successor } end || !_reserved.TryGetValue(end.Id, out var reserved))
        {
            return null;
        }

        _awaited = (successor, new ReplacedReservation(end.Id, reserved.Transfers, HadDraws: _draws.ContainsKey(end.Id)));
        return reserved.Original is null ? DueProblem(reserved.Transfers, end.Timestamp) : $"It replaces the refund '{end.Id}'.";
    }

    private string? Succeed(Entry entry, TransactionId id, TransferList remained)
    {
        if (entry is not TransactionEntry { Parent: null, IsLapse: false } made || made.Id != id)
        {
            return $"It is not the successor '{id}' that the entry before it names.";
        }

        var limits = remained.ToLookup(one => (one.Debit, one.Credit));
        _isCovered = made.Transfers.GroupBy(one => (one.Debit, one.Credit)).All(pair => SumOf(pair) <= SumOf(limits[pair.Key]));
        _releasedTo = [.. remained.Where(one => !one.Amount.IsZero).Select(one => one.Debit)];
        return null;
    }
}
