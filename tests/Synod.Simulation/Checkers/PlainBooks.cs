using System.Numerics;
using Synod.Ledger;

namespace Synod.Simulation;

/// <summary>
/// A second, deliberately simple computation of a shard's accounts from the chosen entries: no validating types, no indexes, no undo.
/// </summary>
/// <param name="shard">The shard.</param>
public sealed class PlainBooks(ShardKey shard)
{
    private readonly Dictionary<AccountId, PlainAccount> _accounts = [];
    private readonly Dictionary<ulong, TransactionPrepared> _held = [];
    private ShardLayout _layout = new(1);
    private readonly Dictionary<TransactionId, Entry> _transactions = [];
    private readonly Dictionary<TransactionId, ResolutionEntry> _resolved = [];
    private readonly Dictionary<TransactionId, BigInteger> _refunded = [];
    private readonly Dictionary<TransactionId, int> _revisions = [];

    // For each reservation, its remainder and its posted parts. For each hold, the newest part that it has recorded.
    private readonly Dictionary<TransactionId, TransferList> _left = [];
    private readonly Dictionary<TransactionId, List<(ulong Position, TransferList Transfers)>> _parts = [];
    private readonly Dictionary<ulong, ulong> _heard = [];

    // The accounts for which an entry of the newest block skipped the overdraft check.
    private readonly HashSet<AccountId> _pastOverdraft = [];

    // The amounts that lapsed in the newest block. A lapse may uncover a debt, whatever the overdraft and the status.
    private readonly Dictionary<AccountId, BigInteger> _lapsed = [];

    // The amounts that new transactions of the newest block drew from grants, or that grants cover. The overdraft applies only to
    // permanent money.
    private readonly Dictionary<AccountId, BigInteger> _drawn = [];

    /// <summary>All accounts.</summary>
    public IReadOnlyDictionary<AccountId, PlainAccount> Accounts => _accounts;

    /// <summary>The entry that created each transaction.</summary>
    public IReadOnlyDictionary<TransactionId, Entry> Transactions => _transactions;

    /// <summary>What is held for other shards, by the position of its entry.</summary>
    public IReadOnlyDictionary<ulong, TransactionPrepared> Held => _held;

    /// <summary>No transaction that this shard decides may take effect before this time.</summary>
    public Timestamp ClosedBefore { get; private set; }

    /// <summary>No transaction of any shard may take effect before this time.</summary>
    public Timestamp SettledBefore { get; private set; }

    /// <summary>True if an account is on this shard.</summary>
    public bool IsHere(AccountId account) => _layout.ShardOf(account) == shard.Number;

    /// <summary>How a reservation ended; null if it did not.</summary>
    public ResolutionEntry? ResolutionOf(TransactionId id) => _resolved.GetValueOrDefault(id);

    /// <summary>The parts of a reservation that were posted after the newest part that a hold has recorded.</summary>
    public IEnumerable<Transfer> PartsSince(TransactionId reservation, ulong? heard) =>
        _parts.GetValueOrDefault(reservation, []).Where(part => heard is null || part.Position > heard).SelectMany(part => part.Transfers);

    /// <summary>The newest part of a reservation that the hold at a position has recorded; null for none.</summary>
    public ulong? HeardBy(ulong hold) => _heard.TryGetValue(hold, out var part) ? part : null;

    /// <summary>Notes the part of a new estimate that an account's grants cover.</summary>
    public void NoteCovered(AccountId holder, BigInteger amount) => _drawn[holder] = _drawn.GetValueOrDefault(holder) + amount;

    /// <summary>Takes in the next entry of the chain.</summary>
    public void Apply(Entry entry, ulong position)
    {
        if (entry.Additions?.IsPastOverdraft == true)
        {
            _pastOverdraft.UnionWith(TransfersOf(entry).SelectMany(transfer => new[] { transfer.Debit, transfer.Credit }));
        }

        if (entry is TransactionPosted { IsLapse: true, Transfers: [var lapsed, ..] })
        {
            _lapsed[lapsed.Debit] = _lapsed.GetValueOrDefault(lapsed.Debit) + lapsed.Amount.Value;
        }

        if (entry is TransactionEntry { Additions: { Capture: null, GrantChanges: { } changes } } transaction)
        {
            foreach (var draw in changes.Where(change => change.Kind == GrantChangeKind.Drawn))
            {
                var holder = transaction.Transfers[draw.Transfer].Debit;
                _drawn[holder] = _drawn.GetValueOrDefault(holder) + draw.Amount.Value;
            }
        }

        var date = entry.Additions?.EffectiveAt ?? entry.Timestamp;
        Require(date >= (entry is HoldCommitted ? SettledBefore : ClosedBefore), $"{entry} counts from a time whose books are closed.");
        Require(!((entry as ClosedBalanceStated)?.Before > SettledBefore), $"{entry} is of a time whose books are not settled.");
        Book(entry, position);
    }

    private void Book(Entry entry, ulong position)
    {
        switch (entry)
        {
            case ShardOpened opened:
                _layout = opened.Layout;
                break;
            case BooksClosed { IsSettled: true } closed:
                SettledBefore = closed.Before;
                break;
            case BooksClosed closed:
                ClosedBefore = closed.Before;
                break;
            case TransactionPrepared prepared:
                _held.Add(position, prepared);
                break;
            case HoldCommitted { Additions.Capture: { IsLast: false } capture } part:
                Require(
                    _held.TryGetValue(part.Position, out var whole) && whole.Id == capture.Reservation
                        && !(part.Decision.Position <= HeardBy(part.Position)),
                    $"{part.Id} is no next part of what is held at {part.Position}.");
                _held[part.Position] = whole! with { Transfers = Less(whole.Transfers, part.Transfers) };
                _heard[part.Position] = part.Decision.Position;
                Post(part.Transfers);
                break;
            case HoldEnded ended:
                var id = ended.Additions?.Capture?.Reservation ?? ended.Id;
                Require(_held.Remove(ended.Position, out var held) && held.Id == id, $"{id} is not held at {ended.Position}.");
                if (ended is HoldCommitted committed)
                {
                    Post(committed.Transfers);
                }

                break;
            case AccountOpened opened:
                Require(_accounts.TryAdd(opened.Id, new PlainAccount(opened)), $"Account {opened.Id} is opened twice.");
                break;
            case AccountChanged changed:
                Change(changed);
                break;
            case MetadataChanged changed:
                Mark(changed);
                break;
            case BalanceStated stated:
                Require(_accounts[stated.Id].ToTotals() == stated.Totals, $"Account {stated.Id} has another balance than {stated}.");
                break;
            case TransactionPosted posted:
                Require(_transactions.TryAdd(posted.Id, posted), $"Transaction {posted.Id} is there twice.");
                CheckRefund(posted);
                if (posted.Additions?.Capture is { } captured)
                {
                    Capture(posted, captured, position);
                }

                Post(posted.Transfers);
                break;
            case TransactionReserved reserved:
                Require(_transactions.TryAdd(reserved.Id, reserved), $"Transaction {reserved.Id} is there twice.");
                CheckRefund(reserved);
                _left.Add(reserved.Id, reserved.Transfers);
                Reserve(reserved.Transfers, 1);
                break;
            case ResolutionEntry resolution:
                Resolve(resolution);
                break;
        }
    }

    private void Change(AccountChanged changed)
    {
        var account = _accounts[changed.Id];
        Require(changed.Revision == ++account.Revision, $"Account {changed.Id} is changed at revision {account.Revision - 1}.");
        (account.Overdraft, account.Status) = (changed.Overdraft, changed.Status);
    }

    private void Mark(MetadataChanged changed)
    {
        Require(_transactions.ContainsKey(changed.Id), $"{changed.Id} is marked, and is not there.");
        _revisions[changed.Id] = _revisions.GetValueOrDefault(changed.Id) + 1;
        Require(changed.Revision == _revisions[changed.Id], $"{changed.Id} is marked at revision {_revisions[changed.Id] - 1}.");
    }

    /// <summary>Checks the limits after a block. <see cref="LedgerChecker"/> checks the sums, over all shards.</summary>
    public void Check()
    {
        foreach (var (id, account) in _accounts)
        {
            Require(account.DebitsPending >= 0 && account.CreditsPending >= 0, $"Account {id} reserves less than nothing.");
            var owed = OwedBy(id) - _lapsed.GetValueOrDefault(id);
            var debt = owed - _drawn.GetValueOrDefault(id);

            // An account may be past an overdraft that was lowered, but then its debt must not grow.
            Require(
                account.Overdraft.Limit is not { } limit || debt <= limit.Value || debt <= account.Owed || _pastOverdraft.Contains(id),
                $"Account {id} is past its overdraft: it owes {owed}.");
            Require(
                account.Status == AccountStatus.Open || owed <= account.Owed || account.Status != account.StatusBefore,
                $"Account {id} is {account.Status}, and owes {owed} instead of {account.Owed}.");
            (account.Owed, account.StatusBefore) = (OwedBy(id), account.Status);
        }

        _pastOverdraft.Clear();
        _lapsed.Clear();
        _drawn.Clear();
    }

    /// <summary>An account's debt, including its reserved and held amounts. It is negative if the account has money.</summary>
    public BigInteger OwedBy(AccountId id)
    {
        var account = _accounts[id];
        var credit = account.Opened.NormalSide == NormalSide.Credit;
        var against = (credit ? account.Debits + account.DebitsPending : account.Credits + account.CreditsPending)
            + _held.Values.Aggregate(BigInteger.Zero, (sum, held) => sum + TakenBy(held, id, credit));
        return against - (credit ? account.Credits : account.Debits);
    }

    // A hold that is posted whole takes its net amount from the account. A reservation may be posted in part, so it takes the gross amount.
    private static BigInteger TakenBy(TransactionPrepared held, AccountId id, bool isCredit)
    {
        var (takes, brings) = (BigInteger.Zero, BigInteger.Zero);
        foreach (var transfer in held.Transfers)
        {
            takes += (isCredit ? transfer.Debit : transfer.Credit) == id ? transfer.Amount.Value : 0;
            brings += (isCredit ? transfer.Credit : transfer.Debit) == id ? transfer.Amount.Value : 0;
        }

        return held.IsPending ? takes : BigInteger.Max(BigInteger.Zero, takes - brings);
    }

    private static TransferList TransfersOf(Entry entry) =>
        (entry as TransactionEntry)?.Transfers ?? ((TransactionPrepared)entry).Transfers;

    // Sums the refunds of a transaction here, without trusting what each refund records about the earlier ones.
    private void CheckRefund(TransactionEntry refund)
    {
        if (refund.Original is not { } original)
        {
            return;
        }

        var posted = (_transactions.GetValueOrDefault(original) as TransactionPosted)?.Transfers
            ?? (_resolved.GetValueOrDefault(original) as PendingPosted)?.Transfers;
        Require(posted is not null, $"{refund.Id} refunds {original}, which posted nothing.");
        _refunded[original] = _refunded.GetValueOrDefault(original) + Sum(refund.Transfers);
        Require(_refunded[original] <= Sum(posted!), $"{refund.Id} refunds more of {original} than is left.");
    }

    private static BigInteger Sum(IEnumerable<Transfer> transfers) =>
        transfers.Aggregate(BigInteger.Zero, (sum, transfer) => sum + transfer.Amount.Value);

    private void Resolve(ResolutionEntry resolution)
    {
        Require(_left.TryGetValue(resolution.Id, out var left), $"{resolution.Id} is resolved, and was no reservation.");
        Require(_resolved.TryAdd(resolution.Id, resolution), $"{resolution.Id} is resolved twice.");
        Reserve(left!, -1);
        if (((TransactionEntry)_transactions[resolution.Id]).Original is { } original)
        {
            _refunded[original] -= Sum(left!) - Sum((resolution as PendingPosted)?.Transfers ?? Enumerable.Empty<Transfer>());
        }

        if (resolution is PendingPosted posted)
        {
            Post(posted.Transfers);
        }
    }

    private void Capture(TransactionPosted posted, Capture part, ulong position)
    {
        Require(_left.TryGetValue(part.Reservation, out var left), $"{posted.Id} is a part of {part.Reservation}, which reserves nothing.");
        Require(!_resolved.ContainsKey(part.Reservation), $"{posted.Id} is a part of {part.Reservation}, which has ended.");
        Reserve(posted.Transfers, -1);
        _left[part.Reservation] = left = Less(left!, posted.Transfers);
        _parts.TryAdd(part.Reservation, []);
        _parts[part.Reservation].Add((position, posted.Transfers));
        if (left.All(transfer => transfer.Amount.IsZero))
        {
            _resolved.Add(part.Reservation, new PendingPosted(posted.Timestamp, part.Reservation, left));
        }
    }

    private static TransferList Less(TransferList transfers, TransferList part)
    {
        Require(
            transfers.Count == part.Count && transfers.Zip(part).All(pair => pair.First.Amount >= pair.Second.Amount),
            $"{part} is no part of {transfers}.");
        return new([.. transfers.Zip(part, (one, other) => one with { Amount = new Amount(one.Amount.Value - other.Amount.Value) })]);
    }

    private void Post(TransferList transfers) => Move(
        transfers, (account, amount) => account.Debits += amount, (account, amount) => account.Credits += amount);

    private void Reserve(TransferList transfers, int sign) => Move(
        transfers,
        (account, amount) => account.DebitsPending += sign * amount,
        (account, amount) => account.CreditsPending += sign * amount);

    private void Move(TransferList transfers, Action<PlainAccount, BigInteger> debit, Action<PlainAccount, BigInteger> credit)
    {
        foreach (var transfer in transfers)
        {
            foreach (var (id, change) in new[] { (transfer.Debit, debit), (transfer.Credit, credit) })
            {
                if (IsHere(id))
                {
                    Require(_accounts.ContainsKey(id), $"A transfer names {id}, which is not there.");
                    change(_accounts[id], transfer.Amount.Value);
                }
            }
        }
    }

    private static void Require(bool condition, string otherwise)
    {
        if (!condition)
        {
            throw new SimulationFailedException(Checkers.BooksBalance, otherwise);
        }
    }
}

/// <summary>An account's sums.</summary>
public sealed class PlainAccount(AccountOpened opened)
{
    /// <summary>How it was opened.</summary>
    public AccountOpened Opened { get; } = opened;

    /// <summary>How far it may go below zero now.</summary>
    public Overdraft Overdraft { get; set; } = opened.Overdraft;

    /// <summary>Its current status: open, frozen or closed.</summary>
    public AccountStatus Status { get; set; }

    /// <summary>Its status before the newest block.</summary>
    public AccountStatus StatusBefore { get; set; }

    /// <summary>How often it was changed.</summary>
    public int Revision { get; set; }

    /// <summary>What it owed before the newest block, with all that is reserved and held; less than 0 if it has money.</summary>
    public BigInteger Owed { get; set; }

    /// <summary>Posted debits.</summary>
    public BigInteger Debits { get; set; }

    /// <summary>Posted credits.</summary>
    public BigInteger Credits { get; set; }

    /// <summary>Reserved debits.</summary>
    public BigInteger DebitsPending { get; set; }

    /// <summary>Reserved credits.</summary>
    public BigInteger CreditsPending { get; set; }

    /// <summary>All four.</summary>
    public Totals ToTotals() => new(
        new Amount((UInt128)Debits), new Amount((UInt128)Credits), new Amount((UInt128)DebitsPending), new Amount((UInt128)CreditsPending));
}
