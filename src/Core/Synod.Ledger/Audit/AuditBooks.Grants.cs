using System.Numerics;

namespace Synod.Ledger;

/// <content>Credits that expire. The records of a refund are checked against its original in <see cref="AuditedDraws"/>.</content>
internal sealed partial class AuditBooks
{
    private static readonly ValueList<GrantChange> NoChanges = new([]);

    // The grants with any amount, charged ones included. Those with an amount left or reserved are also in their holder's set.
    private readonly Dictionary<GrantName, AuditedGrant> _open = [];
    private readonly Dictionary<AccountId, SortedSet<AuditedGrant>> _grants = [];

    // The newest and the latest expiry of every grant that was ever changed.
    private readonly Dictionary<GrantName, (Timestamp Newest, Timestamp Latest)> _expiries = [];
    private readonly Dictionary<AccountId, BigInteger> _given = [];

    // The draws that each open reservation still has.
    private readonly Dictionary<TransactionId, List<GrantChange>> _draws = [];

    // The accounts of which the current entry takes permanent money.
    private readonly HashSet<AccountId> _takenFrom = [];

    // The accounts from whose grants the current entry draws.
    private readonly HashSet<AccountId> _drawnFrom = [];

    // How much the current entry adds to the amounts left of each account's grants, less those that its estimates need.
    private readonly Dictionary<AccountId, BigInteger> _granted = [];

    // The time of the current entry.
    private Timestamp _now;

    /// <summary>Compares an account's grants in the executed state with these books. Returns the difference, or null.</summary>
    public string? Compare(AccountId holder, IReadOnlyList<Grant> grants) => grants
        .Select(one => (
            new GrantName(holder, one.Transaction, one.OriginalExpiresAt ?? one.ExpiresAt, one.Giver), one.ExpiresAt,
            (BigInteger)one.Left.Value, (BigInteger)one.Reserved.Value))
        .SequenceEqual(ShownGrantsOf(holder))
        ? null
        : $"The entries of the account '{holder}' do not add up to its grants.";

    /// <summary>An account's grants, in which the amounts that cover its estimates count as reserved.</summary>
    private IEnumerable<(GrantName, Timestamp, BigInteger, BigInteger)> ShownGrantsOf(AccountId holder)
    {
        var rest = CoverOf(holder).ByGrants;
        foreach (var grant in GrantsOf(holder))
        {
            var part = BigInteger.Min(rest, grant.Usable);
            rest -= part;
            yield return (grant.Name, grant.Expiry, grant.Left - part, grant.Reserved + part);
        }
    }

    /// <summary>Books an entry's effect on grants, before its effect on the totals. Returns its fault, or null.</summary>
    private string? BookGrants(Entry entry)
    {
        _takenFrom.Clear();
        _drawnFrom.Clear();
        _granted.Clear();
        _now = entry.Timestamp;
        var stated = entry.Additions?.GrantChanges ?? NoChanges;
        return entry switch
        {
            GrantExpiryChanged changed => ChangeExpiries(changed),
            GrantKept kept => Keep(kept),
            SettingChanged { Name: "rules/estimates", Value: "all" or "later" } setting => SwitchToEstimates(setting),
            _ when _grants.Count == 0 && stated.Count == 0 && !_hasEstimates && _promises.Count == 0 => null,
            TransactionPosted { Additions.Capture: { } capture } part => Spend(part, capture.Reservation, part.Transfers, stated),
            ResolutionEntry end => Spend(end, end.Id, (end as PendingPosted)?.Transfers, stated),
            TransactionPosted { IsLapse: true } lapse => Lapse(lapse, stated[0]),
            TransactionEntry made => DueProblem(made.Transfers, made.Timestamp)
                ?? BookWithEstimates(made, () => made.Original is null ? Pay(made, stated) : Undo(made, stated)),
            TransactionPrepared leg => DueProblem(leg.Transfers, leg.Timestamp) ?? TakeForLeg(leg),
            AccountChanged { Status: AccountStatus.Closed, Id: var id } when _grants.ContainsKey(id) || _given.GetValueOrDefault(id) > 0 =>
                $"It closes the account '{id}', which has grants or gave some.",
            _ => null,
        };
    }

    /// <summary>Checks an entry after it is booked: grants do not count towards the overdraft of permanent money.</summary>
    private string? PermanentMoneyProblem(Entry entry) =>
        _takenFrom.Count == 0 || _isCovered || entry.Additions?.IsPastOverdraft == true ? null : _takenFrom
            .Where(id => LacksPermanentMoney(id) && !RaisesPermanentMoney(entry, id))
            .Select(id => $"The permanent money of the account '{id}' passes its overdraft.").FirstOrDefault();

    /// <summary>True if the current entry debits only grants of an account, so that its overdraft does not apply.</summary>
    private bool PaysWithGrants(AccountId id) => _drawnFrom.Contains(id) && !_takenFrom.Contains(id);

    private bool LacksPermanentMoney(AccountId id) => _grants.TryGetValue(id, out var grants)
        && !_accounts[id].Allows(grants.Aggregate(_accounts[id].Range.Lowest + CoverOf(id).ByGrants, (rest, grant) => rest - grant.Left));

    // Only accounts with grants come here, and their normal side is credit.
    private bool RaisesPermanentMoney(Entry entry, AccountId id)
    {
        if (entry is not TransactionPosted { Transfers: var transfers })
        {
            return false;
        }

        var gain = SumOf(transfers.Where(one => one.Credit == id)) - SumOf(transfers.Where(one => one.Debit == id));
        return gain >= 0 && gain > _granted.GetValueOrDefault(id);
    }

    private static BigInteger SumOf(IEnumerable<Transfer> some) => some.Aggregate(BigInteger.Zero, (sum, one) => sum + one.Amount.Value);

    private string? DueProblem(TransferList transfers, Timestamp time) => transfers
        .Where(transfer => !transfer.Amount.IsZero && GrantsOf(transfer.Debit).FirstOrDefault(grant => grant.Left > 0)?.Expiry <= time)
        .Where(transfer => _releasedTo?.Contains(transfer.Debit) != true)
        .Select(transfer => $"It debits the account '{transfer.Debit}' before an expired grant of it has lapsed.")
        .FirstOrDefault();

    private string? Pay(TransactionEntry entry, ValueList<GrantChange> stated)
    {
        if (entry is TransactionReserved scheduled && IsScheduledGrant(scheduled))
        {
            return Promise(scheduled, stated);
        }

        if (IsEstimate(entry))
        {
            // Whether the grants cover it follows once it is booked.
            _drawnFrom.UnionWith(entry.Transfers.Select(transfer => transfer.Debit).Where(_grants.ContainsKey));
            return Differ([], stated);
        }

        var inherited = InheritedBy(entry);
        var expected = new List<GrantChange>();
        var expiries = stated.Where(c => c.Kind == GrantChangeKind.Given).ToLookup(c => c.Transfer);
        for (var i = 0; i < entry.Transfers.Count; i++)
        {
            var (debit, credit, amount) = entry.Transfers[i];
            var rest = DrawKept(i, entry.Transfers[i], inherited, expected);
            while (rest > 0 && GrantsOf(debit).FirstOrDefault(grant => grant.Left > 0) is { } first)
            {
                var part = (UInt128)BigInteger.Min(rest, first.Left);
                expected.Add(first.Name.Draw(i, part));
                Move(debit, expected[^1], left: -1, reserved: entry is TransactionReserved ? 1 : 0);
                if (first.Left.IsZero)
                {
                    first.LastReturn = default;
                    first.IsRefilled = false;
                }

                rest -= part;
            }

            if (rest < amount.Value)
            {
                _drawnFrom.Add(debit);
            }

            if (rest > 0)
            {
                _takenFrom.Add(debit);
            }

            foreach (var given in expiries[i].Take(1))
            {
                if (rest < amount.Value || given.ExpiresAt <= entry.Timestamp || !MayHold(credit, debit))
                {
                    return $"Its transfer {i} cannot be a grant.";
                }

                expected.Add(new GrantChange(i, GrantChangeKind.Given, entry.Id, given.ExpiresAt, debit, amount));
                Move(credit, expected[^1], left: 1, reserved: 0);
            }
        }

        if (entry is TransactionReserved && expected.Count > 0)
        {
            _draws[entry.Id] = expected;
        }

        return Differ(expected, stated);
    }

    // A leg that is posted as a whole may spend its own credits, although they are in no balance yet.
    private string? TakeForLeg(TransactionPrepared leg)
    {
        var credits = leg.Transfers.Where(_ => !leg.IsPending).ToLookup(transfer => transfer.Credit);
        var debits = leg.Transfers.GroupBy(transfer => transfer.Debit);
        _takenFrom.UnionWith(debits.Where(ofOne => SumOf(ofOne) > SumOf(credits[ofOne.Key])).Select(ofOne => ofOne.Key));
        return null;
    }

    private string? Undo(TransactionEntry entry, ValueList<GrantChange> stated)
    {
        var transfers = entry.Transfers;
        var reversed = stated.Where(change => change.Kind == GrantChangeKind.Drawn).Select(change => change.Transfer).ToHashSet();
        _takenFrom.UnionWith(transfers.Where((transfer, i) => !transfer.Amount.IsZero && !reversed.Contains(i)).Select(t => t.Debit));
        foreach (var change in stated)
        {
            var (debit, credit, _) = transfers[change.Transfer];
            if (change.Kind == GrantChangeKind.Returned && MayHold(credit, change.Giver))
            {
                Return(credit, change, reserved: 0, entry.EffectiveAt);
            }
            else if (change.Kind != GrantChangeKind.Drawn || !TryTakeBack(debit, change, entry.Additions!.IsPastOverdraft))
            {
                return $"Its transfer {change.Transfer} cannot change the grant '{change.Transaction}' like that.";
            }
        }

        return null;
    }

    private bool TryTakeBack(AccountId holder, GrantChange change, bool isPastOverdraft)
    {
        _drawnFrom.Add(holder);
        var grant = Move(holder, change, left: -1, reserved: 0);
        return grant.Expiry > _now && (grant.Net >= 0 || isPastOverdraft);
    }

    // The history checks that the transaction gave these grants.
    private string? ChangeExpiries(GrantExpiryChanged entry)
    {
        foreach (var (holder, original, giver) in entry.Grants)
        {
            var grant = TakeOut(new GrantName(holder, entry.Id, original, giver));
            if (grant.Expiry <= _now || grant.Expiry == entry.ExpiresAt || entry.ExpiresAt < _now)
            {
                return $"The grant '{entry.Id}' of '{holder}' cannot go from the expiry {grant.Expiry} to {entry.ExpiresAt}.";
            }

            var latest = new[] { original, entry.ExpiresAt, _expiries.GetValueOrDefault(grant.Name).Latest }.Max();
            _expiries[grant.Name] = (entry.ExpiresAt, latest);
            grant.Expiry = entry.ExpiresAt;
            PutBack(grant);
        }

        return null;
    }

    private string? Spend(Entry entry, TransactionId id, TransferList? posted, ValueList<GrantChange> stated)
    {
        // A posting beyond the reservation is reported when the totals are booked.
        if (!_reserved.TryGetValue(id, out var reservation) || (posted is not null && !IsPart(posted, reservation.Transfers)))
        {
            return null;
        }

        if (IsScheduledGrant(reservation))
        {
            return EndPromise(entry, reservation, stated);
        }

        if (_estimateIds.Contains(id))
        {
            return SpendEstimate(entry, reservation, posted, stated);
        }

        if (!_draws.Remove(id, out var draws))
        {
            return Differ([], stated);
        }

        var spent = new List<GrantChange>();
        var kept = new List<GrantChange>();
        foreach (var ofTransfer in draws.GroupBy(draw => draw.Transfer))
        {
            var rest = posted?.ElementAtOrDefault(ofTransfer.Key).Amount.Value ?? 0;
            foreach (var draw in ofTransfer)
            {
                var part = UInt128.Min(rest, draw.Amount.Value);
                spent.Add(draw with { Amount = new Amount(part) });
                kept.Add(draw with { Amount = new Amount(draw.Amount.Value - part) });
                rest -= part;
            }
        }

        spent.RemoveAll(draw => draw.Amount.IsZero);
        kept.RemoveAll(draw => draw.Amount.IsZero);
        spent.ForEach(draw => Move(reservation.Transfers[draw.Transfer].Debit, draw, left: 0, reserved: -1));
        if (entry is ResolutionEntry)
        {
            kept.ForEach(draw => Return(reservation.Transfers[draw.Transfer].Debit, draw, reserved: -1, entry.EffectiveAt));
        }
        else if (kept.Count > 0)
        {
            _draws.Add(id, kept);
        }

        return Differ(spent, stated);
    }

    private string? Lapse(TransactionPosted lapse, GrantChange change)
    {
        var holder = lapse.Transfers[0].Debit;
        var name = new GrantName(holder, change.Transaction, change.ExpiresAt, change.Giver);
        if (_open.TryGetValue(name, out var due) && KeepableOf(due) > 0)
        {
            return $"The grant '{change.Transaction}' lapses although open reservations need it.";
        }

        var grant = Move(holder, change, left: -1, reserved: 0);
        var date = new[] { grant.Expiry, grant.LastReturn, _closedBefore }.Max();
        grant.LastReturn = default;
        grant.IsRefilled = false;
        return grant.Net == 0 && grant.Expiry <= lapse.Timestamp && lapse.EffectiveAt == date
            && lapse.Transfers.SequenceEqual([new Transfer(holder, change.Giver, change.Amount)])
            ? null
            : $"It is not the rest of the grant '{change.Transaction}', returned to its giver after the expiry, and dated {date}.";
    }

    private bool MayHold(AccountId holder, AccountId giver) =>
        _accounts.GetValueOrDefault(holder)?.NormalSide == NormalSide.Credit && _accounts.GetValueOrDefault(giver)?.IsClosed == false;

    /// <summary>An account's grants in the order of drawing.</summary>
    private IEnumerable<AuditedGrant> GrantsOf(AccountId holder) => _grants.GetValueOrDefault(holder) ?? Enumerable.Empty<AuditedGrant>();

    /// <summary>Returns an amount to its grant.</summary>
    /// <param name="reserved">-1 if the amount was reserved, and otherwise 0.</param>
    private void Return(AccountId holder, GrantChange change, int reserved, Timestamp date)
    {
        var grant = Move(holder, change, left: 1, reserved);
        grant.Returned(date);
        grant.IsRefilled |= grant.Net > 0 && (date > grant.Expiry || (_hasEstimates && grant.Expiry <= _now));
    }

    /// <summary>Adds a change's amount, times a sign for each, to the amounts of its grant.</summary>
    private AuditedGrant Move(AccountId holder, GrantChange change, int left, int reserved)
    {
        var grant = TakeOut(new GrantName(holder, change.Transaction, change.ExpiresAt, change.Giver));
        BigInteger amount = change.Amount.Value;
        var before = grant.Left;
        grant.Net += left * amount;
        _granted[holder] = _granted.GetValueOrDefault(holder) + grant.Left - before;
        grant.Reserved += reserved * amount;
        PutBack(grant);
        return grant;
    }

    /// <summary>Removes a grant from the books, so that it can change. One without any amount is made anew.</summary>
    private AuditedGrant TakeOut(GrantName name)
    {
        if (!_open.Remove(name, out var grant))
        {
            // Once all of its expiries have passed, it comes back with the original one.
            var isChanged = _expiries.TryGetValue(name, out var expiries) && _now < expiries.Latest;
            return new AuditedGrant(name) { Expiry = isChanged ? expiries.Newest : name.OriginalExpiry };
        }

        _given[name.Giver] -= grant.Left + grant.Reserved;
        if (_grants.TryGetValue(name.Holder, out var grants) && grants.Remove(grant) && grants.Count == 0)
        {
            _grants.Remove(name.Holder);
        }

        return grant;
    }

    private void PutBack(AuditedGrant grant)
    {
        var (holder, _, _, giver) = grant.Name;
        _given[giver] = _given.GetValueOrDefault(giver) + grant.Left + grant.Reserved;
        if (grant.Net != 0 || grant.Reserved != 0)
        {
            _open.Add(grant.Name, grant);
        }

        if (grant.Left == 0 && grant.Reserved == 0)
        {
            return;
        }

        if (!_grants.TryGetValue(holder, out var grants))
        {
            grants = new SortedSet<AuditedGrant>(AuditedGrant.OrderOfDrawing);
            _grants.Add(holder, grants);
        }

        grants.Add(grant);
    }

    private static string? Differ(List<GrantChange> expected, ValueList<GrantChange> stated) =>
        expected.SequenceEqual(stated) ? null : "Its grant changes are not those that the rules for drawing lead to.";
}
