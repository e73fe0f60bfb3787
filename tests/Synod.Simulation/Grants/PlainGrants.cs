using System.Numerics;
using Synod.Ledger;

namespace Synod.Simulation;

/// <summary>
/// A second, deliberately simple book of a shard's grants. It derives each entry's grant changes from the rules, with one list and no
/// index, and compares them with the recorded ones.
/// </summary>
/// <param name="books">The shard's accounts, which take in each entry first.</param>
public sealed partial class PlainGrants(PlainBooks books)
{
    // Also the empty ones, since a refund can fill them again.
    private readonly List<PlainGrant> _grants = [];

    // The draws that each pending transaction still holds, and the postings that have changed grants.
    private readonly Dictionary<TransactionId, List<Change>> _held = [];
    private readonly Dictionary<TransactionId, Posting> _postings = [];

    // The changes of an expiry that left another account's unexpired grant of the same transaction as it was.
    private readonly HashSet<GrantExpiryChanged> _forOneAccount = [];

    // Each account's permanent money after the previous entry.
    private readonly Dictionary<AccountId, BigInteger> _permanent = [];

    // The expired grants that the newest refund or release has refilled.
    private readonly List<PlainGrant> _refilled = [];
    private Entry? _previous;
    private bool _isSealed;

    /// <summary>The transactions whose legs took permanent money from an account with grants left. Only a reversal may.</summary>
    public HashSet<TransactionId> PassedOver { get; } = [];

    /// <summary>The grants that are not empty, in the order of drawing.</summary>
    public IEnumerable<PlainGrant> Open => _grants.Where(grant => grant.Left + grant.Reserved > 0).OrderBy(grant => grant.Expiry)
        .ThenBy(grant => grant.Transaction.Value, StringComparer.Ordinal).ThenBy(grant => grant.Giver.Value, StringComparer.Ordinal)
        .ThenBy(grant => grant.OriginalExpiry);

    /// <summary>Takes in the next entry of the chain.</summary>
    public void Apply(Entry entry)
    {
        CheckRefilled(entry);
        IReadOnlyList<GrantChange> recorded = [.. entry.Additions?.GrantChanges ?? Enumerable.Empty<GrantChange>()];
        if (_grants.Count == 0 && recorded.Count == 0 && _promised.Count == 0)
        {
            FollowEstimates(entry);
            return;
        }

        if (entry is TransactionPrepared leg
            && leg.Transfers.Any(one => !one.Amount.IsZero && Open.Any(grant => grant.Holder == one.Debit && grant.Left > 0)))
        {
            PassedOver.Add(leg.Id);
        }

        var changes = entry switch
        {
            TransactionPosted { IsLapse: true } lapse => [Lapse(lapse, recorded[0])],
            TransactionPosted { Additions.Capture: { } part } capture => Post(part.Reservation, capture.Transfers),
            TransactionEntry { Original: { } original } refund => Refund(refund, original),
            TransactionEntry scheduled when IsScheduledGrant(scheduled) => Promise(scheduled, recorded),
            ResolutionEntry end when _promised.ContainsKey(end.Id) => EndPromise(end),
            TransactionEntry estimate when _estimates.IsMadeBy(estimate) => Reserve(estimate),
            TransactionEntry payment => Pay(payment, recorded),
            ResolutionEntry end => End(end),
            GrantExpiryChanged changed => MoveExpiries(changed),
            GrantKept kept => Keep(kept),
            _ => [],
        };
        GrantChange[] expected = [.. changes.Select(change => change.ToRecord())];
        Require(
            recorded.SequenceEqual(expected),
            () => $"{entry} records [{string.Join(", ", recorded)}], not [{string.Join(", ", expected)}].");
        Remember(entry, changes);
        FollowEstimates(entry);
        foreach (var (id, account) in books.Accounts)
        {
            CheckAccount(entry, id, account);
        }
    }

    /// <summary>True if an entry does what a change asks for.</summary>
    public bool Fulfills(GrantExpiryChanged entry, ChangeGrant change)
    {
        var hasItsGrants = change.Account is { } account ? entry.Grants.All(one => one.Holder == account) : !_forOneAccount.Contains(entry);
        return entry.Id == change.Id && entry.ExpiresAt == (change.EndsNow ? entry.Timestamp : change.ExpiresAt) && hasItsGrants;
    }

    // Formatting an entry for every check would take most of a run's time.
    internal static void Require(bool condition, Func<string> otherwise)
    {
        if (!condition)
        {
            throw new SimulationFailedException(Checkers.GrantsAddUp, otherwise());
        }
    }

    internal static BigInteger Sum(IEnumerable<BigInteger> amounts) => amounts.Aggregate(BigInteger.Zero, BigInteger.Add);

    private static Change Draw(TransactionEntry entry, int transfer, PlainGrant grant, BigInteger amount)
    {
        Require(entry.Timestamp < grant.Expiry, () => $"{entry.Id} debits {grant.Holder} at {entry.Timestamp}, although {grant} is due.");
        grant.Left -= amount;
        grant.Reserved += entry is TransactionReserved ? amount : 0;
        return new Change(transfer, GrantChangeKind.Drawn, grant, amount);
    }

    // The part beyond the amount left is a charge. It takes permanent money.
    private static Change TakeBack(TransactionEntry reversal, int transfer, PlainGrant grant, BigInteger amount)
    {
        var charge = BigInteger.Max(0, amount - grant.Left);
        Require(charge == 0 || reversal.Additions?.IsPastOverdraft == true, () => $"{reversal.Id} takes {amount} of {grant}.");
        grant.Charge += charge;
        return Draw(reversal, transfer, grant, amount - charge) with { Amount = amount };
    }

    private Change Return(Entry entry, int transfer, PlainGrant grant, BigInteger amount)
    {
        // An empty grant is forgotten once all of its expiries have passed. It then comes back with the one that entries name.
        if (grant.Left + grant.Reserved + grant.Charge == 0 && grant.LatestExpiry <= entry.Timestamp)
        {
            grant.Expiry = grant.OriginalExpiry;
        }

        var repaid = BigInteger.Min(amount, grant.Charge);
        grant.Charge -= repaid;
        grant.Left += amount - repaid;
        if (repaid < amount && grant.ReturnedAt < entry.EffectiveAt)
        {
            grant.ReturnedAt = entry.EffectiveAt;
        }

        grant.IsRefilled |= repaid < amount && grant.Expiry <= entry.Timestamp;
        if (grant.Expiry <= entry.Timestamp && !_isSealed)
        {
            _refilled.Add(grant);
        }

        return new Change(transfer, GrantChangeKind.Returned, grant, amount);
    }

    // Only a successor, warnings and freezings may stand between a return to an expired grant and its lapse. They all share a block.
    private void CheckRefilled(Entry next)
    {
        var accompanies = next.Timestamp == _previous?.Timestamp
            && (next is { IsLapse: true } or LimitWarned or AccountChanged || _previous is PendingVoided { ReplacedBy: not null });
        if (!accompanies)
        {
            Require(_refilled.TrueForAll(grant => grant.Left == 0), () => $"{next} precedes the lapse of a return to {_refilled[0]}.");
            _refilled.Clear();
        }

        _previous = next;
        _isSealed = next is ShardStateChanged changed ? changed.State != LedgerState.Open : _isSealed;
    }

    // A change takes all unexpired grants of its transaction, or all of those to one account. Empty ones count too.
    private List<Change> MoveExpiries(GrantExpiryChanged entry)
    {
        var all = _grants.FindAll(one => one.Transaction == entry.Id && entry.Timestamp < one.Expiry && one.Expiry != entry.ExpiresAt);
        var moved = all;
        if (entry.Grants.Count < all.Count)
        {
            moved = all.FindAll(grant => grant.Holder == entry.Grants[0].Holder);
            _forOneAccount.Add(entry);
        }

        Require(
            entry.Grants.SequenceEqual(moved.Select(grant => new ChangedGrant(grant.Holder, grant.OriginalExpiry, grant.Giver))),
            () => $"{entry} does not change [{string.Join(", ", moved)}].");
        Require(entry.Timestamp <= entry.ExpiresAt, () => $"{entry} moves an expiry into the past.");
        foreach (var grant in moved)
        {
            grant.Expiry = entry.ExpiresAt;
            grant.LatestExpiry = new[] { grant.LatestExpiry, entry.ExpiresAt }.Max();
        }

        return [];
    }

    // Only the request knows which transfers give, so these records are trusted here. The balances at the end of a run confirm them.
    private List<Change> Pay(TransactionEntry payment, IReadOnlyList<GrantChange> recorded)
    {
        var inherited = _estimates.InheritedBy(payment);
        var changes = new List<Change>();
        foreach (var (i, transfer) in payment.Transfers.Index())
        {
            var rest = DrawKept(i, transfer, inherited, changes);
            foreach (var grant in Open.Where(grant => grant.Holder == transfer.Debit && grant.Left > 0).TakeWhile(_ => rest > 0))
            {
                changes.Add(Draw(payment, i, grant, BigInteger.Min(rest, grant.Left)));
                rest -= changes[^1].Amount;
            }

            foreach (var given in recorded.Where(one => one.Transfer == i && one.Kind == GrantChangeKind.Given).Take(1))
            {
                Require(rest == transfer.Amount.Value, () => $"Transfer {i} of {payment.Id} gives a grant and also draws.");
                changes.Add(Give(payment, i, given.ExpiresAt));
            }
        }

        return changes;
    }

    private Change Give(TransactionEntry payment, int transfer, Timestamp expiry)
    {
        var (giver, holder, amount) = payment.Transfers[transfer];
        Require(payment is TransactionPosted && payment.Timestamp < expiry, () => $"{payment.Id} gives a pending or an expired grant.");
        Require(books.IsHere(giver) && books.IsHere(holder), () => $"{payment.Id} gives a grant across shards.");
        if (Find(holder, expiry, payment.Id, giver) is not { } grant)
        {
            _grants.Add(grant = new PlainGrant(holder, expiry, payment.Id, giver));
        }

        grant.Left += amount.Value;
        return new Change(transfer, GrantChangeKind.Given, grant, amount.Value);
    }

    private Change Lapse(TransactionPosted lapse, GrantChange recorded)
    {
        var grant = Find(lapse.Transfers[0].Debit, recorded.ExpiresAt, recorded.Transaction, recorded.Giver);
        Require(grant is not null && grant.Left > 0 && grant.Expiry <= lapse.Timestamp, () => $"{lapse.Id} ends no due grant.");
        Require(grant!.Claimed == 0, () => $"{grant} lapses although open estimates need it.");
        var (left, date) = (grant.Left, new[] { grant.Expiry, grant.ReturnedAt, books.ClosedBefore }.Max());
        Require(
            lapse.Transfers.SequenceEqual([new Transfer(grant.Holder, grant.Giver, new Amount((UInt128)left))]),
            () => $"{lapse.Id} moves {lapse.Transfers[0]}, which is not the rest of {grant}.");
        Require(lapse.EffectiveAt == date, () => $"The lapse of {grant} is dated {lapse.EffectiveAt}, not {date}.");
        Require(
            lapse.Reference.Value == $"lapse of {grant.Transaction}", () => $"The lapse of {grant} has the reference '{lapse.Reference}'.");
        (grant.Left, grant.ReturnedAt, grant.IsRefilled) = (0, default, false);
        return new Change(0, GrantChangeKind.Lapsed, grant, left);
    }

    private List<Change> UseHeld(TransactionId pending, TransferList posted)
    {
        var (held, changes) = (_held.GetValueOrDefault(pending, []), new List<Change>());
        for (var i = 0; i < held.Count; i++)
        {
            var draw = held[i];
            var usedBefore = Sum(changes.Where(change => change.Transfer == draw.Transfer).Select(change => change.Amount));
            var used = BigInteger.Min(draw.Amount, posted[draw.Transfer].Amount.Value - usedBefore);
            held[i] = draw with { Amount = draw.Amount - used };
            draw.Grant.Reserved -= used;
            changes.Add(draw with { Amount = used });
        }

        return changes.FindAll(change => change.Amount > 0);
    }

    private List<Change> End(ResolutionEntry end)
    {
        var changes = end is PendingPosted posted ? Post(end.Id, posted.Transfers) : [];
        foreach (var (transfer, _, grant, amount) in _held.GetValueOrDefault(end.Id, []).Where(draw => draw.Amount > 0))
        {
            Return(end, transfer, grant, amount);
            grant.Reserved -= amount;
        }

        _held.Remove(end.Id);
        return changes;
    }

    private List<Change> Refund(TransactionEntry refund, TransactionId of)
    {
        if (!_postings.TryGetValue(of, out var original))
        {
            return [];
        }

        // A refund has no transfer for an amount of 0.
        var (changes, next) = (new List<Change>(), 0);
        for (var i = 0; i < original.Kept.Length; i++)
        {
            if ((refund.Additions?.Refund?.Now[i].Value ?? original.Kept[i]) is { IsZero: false } amount)
            {
                changes.AddRange(Undo(refund, next++, original, i, amount));
            }
        }

        return changes;
    }

    // A transfer's amount is its draws in order and then permanent money. A refund cuts from the end of that.
    private List<Change> Undo(TransactionEntry refund, int transfer, Posting original, int undone, BigInteger amount)
    {
        var (changes, from, to) = (new List<Change>(), original.Kept[undone] - amount, original.Kept[undone]);
        var start = BigInteger.Zero;
        foreach (var (_, kind, grant, size) in original.Changes.Where(change => change.Transfer == undone))
        {
            // A whole transfer that returns from the giver has restored the grant, and counts as a gift.
            var (payer, _, whole) = original.Transfers[undone];
            var isGift = kind == GrantChangeKind.Given || (kind == GrantChangeKind.Returned && payer == grant.Giver && size == whole.Value);
            Require(
                refund is TransactionPosted && (isGift || kind == GrantChangeKind.Drawn),
                () => $"{refund.Id} is pending, or reverses a return or a lapse.");
            var part = BigInteger.Min(to, start + size) - BigInteger.Max(from, start);
            if (part > 0)
            {
                changes.Add(isGift ? TakeBack(refund, transfer, grant, part) : Return(refund, transfer, grant, part));
            }

            start += size;
        }

        original.Kept[undone] = from;
        return changes;
    }

    private void Remember(Entry entry, List<Change> changes)
    {
        switch (entry)
        {
            case var _ when changes.Count == 0 || IsScheduledGrant(entry):
                break;
            case TransactionReserved pending:
                _held[pending.Id] = changes;
                break;
            case TransactionPosted posted:
                _postings[posted.Id] = new Posting(posted.Transfers, changes);
                break;
            case PendingPosted posted:
                _postings[posted.Id] = new Posting(posted.Transfers, changes);
                break;
        }
    }

    private void CheckAccount(Entry entry, AccountId id, PlainAccount account)
    {
        var (held, given) = (_grants.FindAll(grant => grant.Holder == id), _grants.FindAll(grant => grant.Giver == id));
        var (left, mayReturn) = (Sum(held.Select(grant => grant.Left)), Sum(given.Select(grant => grant.Left + grant.Reserved)));
        var permanent = -books.OwedBy(id) - left + Sum(held.Select(grant => grant.Claimed));
        Require(
            account.Overdraft.Limit is not { } limit || -permanent <= limit.Value
                || permanent >= _permanent.GetValueOrDefault(id, permanent) || entry.Additions?.IsPastOverdraft == true,
            () => $"{entry} takes the permanent money of {id} to {permanent}, which is past its overdraft.");
        _permanent[id] = permanent;
        Require(
            account.Debits + account.DebitsPending + left <= UInt128.MaxValue
                && account.Credits + account.CreditsPending + mayReturn <= UInt128.MaxValue,
            () => $"After {entry}, a lapse could overflow a total of {id}.");
        Require(
            account.Status != AccountStatus.Closed || left + mayReturn == 0,
            () => $"{id} is closed, and holds or has given an open grant.");
    }

    private PlainGrant? Find(AccountId holder, Timestamp original, TransactionId transaction, AccountId giver) =>
        _grants.Find(one => (one.Holder, one.OriginalExpiry, one.Transaction, one.Giver) == (holder, original, transaction, giver));

    private sealed record Change(int Transfer, GrantChangeKind Kind, PlainGrant Grant, BigInteger Amount)
    {
        public GrantChange ToRecord() =>
            new(Transfer, Kind, Grant.Transaction, Grant.OriginalExpiry, Grant.Giver, new Amount((UInt128)Amount));
    }

    /// <param name="Transfers">The posted transfers.</param>
    /// <param name="Changes">Their grant changes.</param>
    private sealed record Posting(TransferList Transfers, List<Change> Changes)
    {
        /// <summary>For each transfer, the amount that is not refunded.</summary>
        public BigInteger[] Kept { get; } = [.. Transfers.Select(transfer => (BigInteger)transfer.Amount.Value)];
    }
}

/// <summary>A grant by the chosen entries.</summary>
/// <param name="Holder">The account that has it.</param>
/// <param name="OriginalExpiry">The expiry that it was given with.</param>
/// <param name="Transaction">The transaction that gave it.</param>
/// <param name="Giver">The account that a lapse credits.</param>
public sealed record PlainGrant(AccountId Holder, Timestamp OriginalExpiry, TransactionId Transaction, AccountId Giver)
{
    /// <summary>From when nothing is drawn.</summary>
    public Timestamp Expiry { get; set; } = OriginalExpiry;

    /// <summary>The latest expiry that it ever had.</summary>
    public Timestamp LatestExpiry { get; set; } = OriginalExpiry;

    /// <summary>The amount that can be drawn.</summary>
    public BigInteger Left { get; set; }

    /// <summary>The amount that pending transactions have drawn, or that it keeps for estimates.</summary>
    public BigInteger Reserved { get; set; }

    /// <summary>The part of <see cref="Left"/> that the open estimates would draw now.</summary>
    public BigInteger Claimed { get; set; }

    /// <summary>True if <see cref="Left"/> came back after the expiry.</summary>
    public bool IsRefilled { get; set; }

    /// <summary>The amount on which estimates may count.</summary>
    public BigInteger Usable => IsRefilled ? 0 : Left;

    /// <summary>The permanent money that its reversals took, and that returns have not repaid.</summary>
    public BigInteger Charge { get; set; }

    /// <summary>The latest date of a release or a refund to it since its last lapse.</summary>
    public Timestamp ReturnedAt { get; set; }

    /// <summary>The grant as a read shows it.</summary>
    public Grant ToGrant() => new(Transaction, Expiry, Giver, new((UInt128)(Left - Claimed)), new((UInt128)(Reserved + Claimed)))
    {
        OriginalExpiresAt = Expiry == OriginalExpiry ? null : OriginalExpiry,
    };
}
