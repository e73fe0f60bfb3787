using System.Numerics;

namespace Synod.Ledger;

/// <content>Reservations that hold only an amount, and the expired grants that are kept for them.</content>
internal sealed partial class AuditBooks
{
    private readonly Dictionary<AccountId, AuditedEstimates> _estimates = [];

    // The open reservations that are estimates.
    private readonly HashSet<TransactionId> _estimateIds = [];

    // True once the chain says that reservations are estimates.
    private bool _hasEstimates;

    // If the current entry is a successor: its reservation.
    private ReplacedReservation? _predecessor;

    private string? SwitchToEstimates(SettingChanged entry)
    {
        if (_hasEstimates)
        {
            return "The shard's reservations are estimates already.";
        }

        _hasEstimates = true;
        var withoutGrants = _reserved.Values.Where(open => !_draws.ContainsKey(open.Id) && !IsScheduledGrant(open));
        foreach (var open in withoutGrants.Where(_ => entry.Value == "all"))
        {
            if (open.Original is not null)
            {
                return $"It makes the refund '{open.Id}' an estimate.";
            }

            AddEstimate(open.Id, open.Transfers, 1);
        }

        return null;
    }

    private bool IsEstimate(TransactionEntry entry) =>
        _hasEstimates && entry is TransactionReserved { Original: null } && _predecessor?.HadDraws != true && !IsScheduledGrant(entry);

    /// <summary>Books a new transaction's effect on estimates, around its effect on grants.</summary>
    private string? BookWithEstimates(TransactionEntry entry, Func<string?> bookGrants)
    {
        if (!_hasEstimates)
        {
            return bookGrants();
        }

        var before = entry.Transfers.SelectMany(one => new[] { one.Debit, one.Credit }).Distinct().ToDictionary(id => id, CoverOf);
        var inherited = InheritedBy(entry);
        if (bookGrants() is { } problem)
        {
            return problem;
        }

        if (IsEstimate(entry))
        {
            AddEstimate(entry.Id, entry.Transfers, 1);
            foreach (var kept in before.Keys.SelectMany(KeptOf).Where(kept => inherited is { } id && kept.Reservations.Contains(id)))
            {
                kept.Reservations.Add(entry.Id);
            }
        }

        ReleaseSurplus(_predecessor?.Remained ?? Enumerable.Empty<Transfer>(), entry.Timestamp);
        foreach (var (id, cover) in before)
        {
            var after = CoverOf(id);
            _granted[id] = _granted.GetValueOrDefault(id) - (after.ByGrants - cover.ByGrants);

            // A successor may uncover the estimates of an account that it does not debit, as a void may.
            if (after.ByPermanentMoney > cover.ByPermanentMoney && entry.Transfers.Any(one => one.Debit == id && !one.Amount.IsZero))
            {
                _takenFrom.Add(id);
            }
        }

        return null;
    }

    /// <summary>The replaced estimate whose kept grants an entry may use; null for none.</summary>
    private TransactionId? InheritedBy(TransactionEntry entry) =>
        _predecessor is { HadDraws: false } replaced
        && entry.Transfers.All(one => one.Amount.IsZero || !KeptOf(one.Debit).Any() || _releasedTo!.Contains(one.Debit))
            ? replaced.Id
            : null;

    /// <summary>Books a posting or the end of an estimate, and compares the draws that its entry states.</summary>
    /// <param name="posted">The transfers that are posted; null for none.</param>
    private string? SpendEstimate(Entry entry, TransactionReserved estimate, TransferList? posted, ValueList<GrantChange> stated)
    {
        var expected = new List<GrantChange>();
        foreach (var (i, transfer) in posted?.Index() ?? [])
        {
            var rest = DrawKept(i, transfer, estimate.Id, expected);
            while (rest > 0 && expected.Count < Grant.MaxDrawsPerTransaction
                && GrantsOf(transfer.Debit).FirstOrDefault(grant => grant.Usable > 0) is { } first)
            {
                var part = (UInt128)BigInteger.Min(rest, first.Left);
                expected.Add(first.Name.Draw(i, part));
                Move(transfer.Debit, expected[^1], left: -1, reserved: 0);
                rest -= part;
            }
        }

        AddEstimate(estimate.Id, entry is ResolutionEntry ? estimate.Transfers : posted!, -1);
        if (entry is not TransactionPosted { Additions.Capture.IsLast: false })
        {
            _estimateIds.Remove(estimate.Id);
        }

        if (entry is not PendingVoided { ReplacedBy: not null })
        {
            ReleaseSurplus(estimate.Transfers, entry is ResolutionEntry ? entry.EffectiveAt : entry.Timestamp);
        }

        return Differ(expected, stated);
    }

    /// <summary>Draws a debit from the grants that are kept for a reservation. Returns the part that they do not cover.</summary>
    private UInt128 DrawKept(int number, Transfer transfer, TransactionId? reservation, List<GrantChange> draws)
    {
        var rest = transfer.Amount.Value;
        foreach (var kept in KeptOf(transfer.Debit).Where(kept => reservation is { } id && kept.Reservations.Contains(id)))
        {
            var part = (UInt128)BigInteger.Min(rest, kept.Amount);
            if (part > 0 && draws.Count < Grant.MaxDrawsPerTransaction)
            {
                draws.Add(kept.Grant.Draw(number, part));
                Move(transfer.Debit, draws[^1], left: 0, reserved: -1);
                kept.Amount -= part;
                rest -= part;
            }
        }

        return rest;
    }

    private string? Keep(GrantKept entry)
    {
        var (holder, original, giver) = entry.Grant;
        var due = GrantsOf(holder).FirstOrDefault(grant => grant.Left > 0);
        if (due?.Name != new GrantName(holder, entry.Id, original, giver) || due.Expiry > entry.Timestamp
            || entry.Amount.IsZero || entry.Amount.Value != KeepableOf(due))
        {
            return $"It is not the amount that the open reservations of '{holder}' need of its first expired grant.";
        }

        var estimates = _estimates[holder];
        estimates.Kept.Add(new KeptGrant(due.Name, [.. estimates.Amounts.Keys]) { Amount = entry.Amount.Value });
        Move(holder, due.Name.Draw(0, entry.Amount.Value), left: -1, reserved: 1);
        return null;
    }

    private BigInteger KeepableOf(AuditedGrant due) =>
        BigInteger.Min(due.Usable, _estimates.GetValueOrDefault(due.Name.Holder)?.BeyondKept ?? 0);

    private void ReleaseSurplus(IEnumerable<Transfer> reserved, Timestamp date)
    {
        foreach (var holder in reserved.Select(transfer => transfer.Debit).Distinct().Where(_estimates.ContainsKey))
        {
            var estimates = _estimates[holder];
            var covered = BigInteger.Zero;
            foreach (var kept in estimates.Kept)
            {
                var surplus = BigInteger.Clamp(covered + kept.Amount - estimates.SumOf(kept.Reservations), 0, kept.Amount);
                if (surplus > 0)
                {
                    Return(holder, kept.Grant.Draw(0, (UInt128)surplus), reserved: -1, date);
                    kept.Amount -= surplus;
                }

                covered += kept.Amount;
            }

            estimates.Kept.RemoveAll(kept => kept.Amount.IsZero);
            if (estimates.Amounts.Count == 0)
            {
                _estimates.Remove(holder);
            }
        }
    }

    /// <summary>Adds the debits of some transfers, times a sign, to an estimate.</summary>
    private void AddEstimate(TransactionId id, TransferList transfers, int sign)
    {
        _estimateIds.Add(id);
        foreach (var (debit, _, amount) in transfers.Where(transfer => !transfer.Amount.IsZero))
        {
            _estimates.TryAdd(debit, new AuditedEstimates());
            _estimates[debit].Add(id, sign * (BigInteger)amount.Value);
        }
    }

    private IEnumerable<KeptGrant> KeptOf(AccountId holder) => _estimates.GetValueOrDefault(holder)?.Kept ?? Enumerable.Empty<KeptGrant>();

    /// <summary>How an account's estimates are covered, beyond the amounts that are kept for them.</summary>
    private (BigInteger ByGrants, BigInteger ByPermanentMoney) CoverOf(AccountId id)
    {
        var needed = _estimates.GetValueOrDefault(id)?.BeyondKept ?? 0;
        var byGrants = needed.IsZero ? 0 : BigInteger.Min(needed, GrantsOf(id).Aggregate(BigInteger.Zero, (sum, one) => sum + one.Usable));
        return (byGrants, needed - byGrants);
    }

    private sealed record ReplacedReservation(TransactionId Id, TransferList Remained, bool HadDraws);
}
