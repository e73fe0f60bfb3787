using System.Diagnostics.CodeAnalysis;
using System.Numerics;

namespace Synod.Ledger;

/// <summary>A shard's open reservations: found by id, by account, and in the order in which they expire.</summary>
internal sealed class PendingBook
{
    private ReusedRows<Row> _rows = new();
    private Dictionary<TransactionId, int> _byId = [];
    private ListsByAccount _byAccount = new();

    // Reservations that expire together are in one list: the one that was made first goes first.
    private readonly SortedDictionary<Timestamp, int> _expiries = [];
    private LinkedLists<Timestamp> _byExpiry;

    // For each account, the debits of the reservations that hold particular money. Few reservations do.
    private readonly Dictionary<AccountId, UInt128> _particularDebits = [];

    private ulong _nextNumber;
    private int _possibleRefunds;

    public PendingBook() => _byExpiry = new LinkedLists<Timestamp>(_expiries);

    /// <summary>The ids of the open reservations, unordered.</summary>
    public IReadOnlyCollection<TransactionId> Ids => _byId.Keys;

    /// <summary>Their part of the <see cref="StateSize"/>.</summary>
    public long Bytes { get; private set; }

    /// <summary>
    /// False if no reservation is a refund. A snapshot does not say, so the value differs between processes. Only a leader may act on it.
    /// </summary>
    public bool MayHaveRefunds => _possibleRefunds > 0;

    /// <summary>The grants that they will give.</summary>
    public PromisedGrants Promised { get; } = new();

    public Timestamp? NextExpiry => NextExpiryAfter(default);

    /// <summary>The earliest expiry after a time; null for none.</summary>
    public Timestamp? NextExpiryAfter(Timestamp time)
    {
        foreach (var (expiry, _) in _expiries)
        {
            if (expiry > time)
            {
                return expiry;
            }
        }

        return null;
    }

    /// <summary>The reservations that have an expiry and are not held back, in its order.</summary>
    public IEnumerable<Reservation> ByExpiry => _expiries.Keys.SelectMany(_byExpiry.Of).Select(At);

    /// <summary>All reservations, unordered, each with its number in the order of reservation.</summary>
    public IEnumerable<(ulong Number, Reservation Reservation)> Numbered =>
        _byId.Values.Select(row => (_rows[row].Number, _rows[row].Reservation));

    /// <summary>The reservations on a side of an account, in the order of reservation.</summary>
    public IEnumerable<Reservation> Of(AccountSide side) => _byAccount.Of(side).Select(At);

    /// <summary>The debits of an account by the reservations that <see cref="Reservation.HoldsParticularMoney"/>.</summary>
    public UInt128 ParticularDebitsOf(AccountId id) => _particularDebits.GetValueOrDefault(id);

    public bool TryGet(TransactionId id, [NotNullWhen(true)] out Reservation? reservation)
    {
        var found = _byId.TryGetValue(id, out var row);
        reservation = found ? At(row) : null;
        return found;
    }

    /// <summary>Takes a scheduled reservation out of the order of expiries, so that no timer fires for it, or puts it back.</summary>
    public void HoldBack(TransactionId id, bool isHeldBack)
    {
        var number = _byId[id];
        ref var row = ref _rows[number];
        if (row.IsHeldBack == isHeldBack)
        {
            return;
        }

        row.IsHeldBack = isHeldBack;
        var expiry = row.Reservation.Expiry!.Value;
        if (isHeldBack)
        {
            _byExpiry.Remove(row.InExpiry);
            _byExpiry.Trim(expiry);
        }
        else
        {
            row.InExpiry = _byExpiry.Add(expiry, number);
        }
    }

    public void Add(Reservation reservation, bool mayBeRefund = true)
    {
        var row = _rows.Add(new Row { Reservation = reservation, Number = _nextNumber++, MayBeRefund = mayBeRefund });
        _possibleRefunds += mayBeRefund ? 1 : 0;
        CountParticular(reservation, isOpen: true);
        _byId.Add(reservation.Id, row);
        Bytes += StateSize.BytesOf(reservation);
        _rows[row].InAccounts = _byAccount.Add(row, reservation.Transfers);
        if (reservation.Expiry is { } expiry)
        {
            _rows[row].InExpiry = _byExpiry.Add(expiry, row);
        }
    }

    /// <summary>Replaces a reservation by its rest.</summary>
    public void Replace(Reservation left)
    {
        ref var row = ref _rows[_byId[left.Id]];
        Bytes += StateSize.BytesOf(left) - StateSize.BytesOf(row.Reservation);
        CountParticular(row.Reservation, isOpen: false);
        CountParticular(left, isOpen: true);
        row.Reservation = left;
    }

    public void Remove(TransactionId id)
    {
        if (!_byId.Remove(id, out var row))
        {
            return;
        }

        var removed = _rows[row];
        _rows.Remove(row);
        _possibleRefunds -= removed.MayBeRefund ? 1 : 0;
        CountParticular(removed.Reservation, isOpen: false);
        Bytes -= StateSize.BytesOf(removed.Reservation);
        _byAccount.Remove(removed.InAccounts, removed.Reservation.Transfers);
        if (removed is { IsHeldBack: false, Reservation.Expiry: { } expiry })
        {
            _byExpiry.Remove(removed.InExpiry);
            _byExpiry.Trim(expiry);
        }
    }

    /// <summary>Moves the reservations into smaller tables, if most have ended. Their order stays.</summary>
    public void Trim()
    {
        if (!_rows.IsSparse)
        {
            return;
        }

        var open = _byId.Values.Select(row => _rows[row]).OrderBy(row => row.Number).ToArray();
        _rows = new ReusedRows<Row>();
        _byId = new Dictionary<TransactionId, int>(open.Length);
        _byAccount = new ListsByAccount();
        _expiries.Clear();
        _byExpiry = new LinkedLists<Timestamp>(_expiries);
        Bytes = 0;
        _possibleRefunds = 0;
        Promised.Clear();
        _particularDebits.Clear();
        _particularDebits.TrimExcess();
        foreach (var row in open)
        {
            Add(row.Reservation, row.MayBeRefund);
            HoldBack(row.Reservation.Id, row.IsHeldBack);
        }
    }

    private Reservation At(int row) => _rows[row].Reservation;

    private void CountParticular(Reservation reservation, bool isOpen)
    {
        if (!reservation.HoldsParticularMoney)
        {
            return;
        }

        Promised.Count(reservation, isOpen);
        foreach (var (debit, _, amount) in reservation.Transfers)
        {
            var sum = isOpen ? ParticularDebitsOf(debit) + amount.Value : ParticularDebitsOf(debit) - amount.Value;
            if (sum == 0)
            {
                _particularDebits.Remove(debit);
            }
            else
            {
                _particularDebits[debit] = sum;
            }
        }
    }

    private struct Row
    {
        public Reservation Reservation;

        // In the order of reservation.
        public ulong Number;

        // Its links in the lists by account and by expiry.
        public int InAccounts;
        public int InExpiry;

        // True if it is in no list by expiry.
        public bool IsHeldBack;

        public bool MayBeRefund;
    }
}

/// <summary>
/// Adds up the reservations on each account of a shard. The sums must equal the accounts' pending totals.
/// </summary>
internal sealed class PendingSums(ShardState state)
{
    // By place.
    private readonly Dictionary<int, (BigInteger Debits, BigInteger Credits)> _sums = [];
    private bool _hasUnknown;

    public void Add(TransferList transfers)
    {
        foreach (var transfer in transfers)
        {
            Add(transfer.Debit, transfer.Amount.Value, 0);
            Add(transfer.Credit, 0, transfer.Amount.Value);
        }
    }

    private void Add(AccountId account, BigInteger debits, BigInteger credits)
    {
        // Accounts on other shards are held there.
        if (state.Layout.ShardOf(account) != state.Key.Number)
        {
            return;
        }

        var place = state.AccountBook.Find(account);
        if (place >= 0)
        {
            var sum = _sums.GetValueOrDefault(place);
            _sums[place] = (sum.Debits + debits, sum.Credits + credits);
        }
        else
        {
            _hasUnknown = true;
        }
    }

    /// <summary>Describes the first account whose pending totals differ; null if all agree.</summary>
    public string? FirstDifference()
    {
        // An account that has anything pending is among those with wide totals.
        foreach (var place in _sums.Keys.Concat(state.AccountBook.WideTotals.Keys))
        {
            var held = _sums.GetValueOrDefault(place);
            var totals = state.AccountBook.TotalsAt(place);
            if (held.Debits != totals.DebitsPending.Value || held.Credits != totals.CreditsPending.Value)
            {
                return $"the reservations do not add up to what is pending in the account '{state.AccountBook[place].Id}'";
            }
        }

        return _hasUnknown ? "a reservation holds an account that does not exist" : null;
    }
}
