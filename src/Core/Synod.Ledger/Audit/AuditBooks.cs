using System.Numerics;

namespace Synod.Ledger;

/// <summary>
/// The auditor's own bookkeeping, from the entries alone. It shares no code with the execution that it checks, and is slow and simple on
/// purpose. Unlike a state, it knows every id ever used.
/// </summary>
/// <param name="history">Receives the entries about transactions.</param>
internal sealed partial class AuditBooks(ITransactionHistory history)
{
    private readonly Dictionary<AccountId, AuditedAccount> _accounts = [];
    private readonly Dictionary<TransactionId, TransactionReserved> _reserved = [];
    private readonly SortedDictionary<string, AuditedAsset> _assets = new(StringComparer.Ordinal);

    // The shard's number and the ledger's number of shards, from the chain's first entry.
    private int _number;
    private ShardLayout _layout = new(1);

    public int Accounts => _accounts.Count;

    public int OpenReservations => _reserved.Count;

    public ulong Transactions { get; private set; }

    /// <summary>How many entries were booked: the position in the tree of the next one.</summary>
    public ulong Entries { get; private set; }

    /// <summary>The history of the transactions in the entries.</summary>
    public ITransactionHistory History => history;

    public IReadOnlyList<AssetTotals> Assets =>
        [.. _assets.Values.Select(a => new AssetTotals(a.Asset, a.Accounts, a.Here.DebitsPosted, a.Here.DebitsPending))];

    /// <summary>Books the next entry of the tree. Returns its fault, or null.</summary>
    public string? Add(Entry entry, Hash256 leaf, ReadOnlyMemory<byte> bytes)
    {
        var position = Entries++;
        var refunded = entry is ResolutionEntry end ? _reserved.GetValueOrDefault(end.Id)?.Original : null;

        // The switch to estimates needs format 13, which no version opens that lets clients use the ids of settlements.
        var audited = new AuditedEntry(new(position, leaf), entry) { EndsRefundOf = refunded, HasReservedIds = _hasEstimates };
        var problem = history.Add(audited, bytes) ?? DeletionProblem(entry) ?? ReplacementProblem(entry) ?? TermsProblem(entry, position);
        return problem ?? BookLimits(entry) ?? CountDebits(entry) ?? PromiseProblem(entry) ?? BookGrants(entry) ?? entry switch
        {
            ShardOpened opened => Begin(opened),
            AccountOpened opened => Open(opened),
            AccountChanged changed => _accounts.TryGetValue(changed.Id, out var account)
                ? account.Change(changed)
                : $"The account '{changed.Id}' does not exist.",
            TransactionPosted { Additions.Capture: { } capture } part => Create(part) ?? Capture(part, capture),
            TransactionPosted posted => Create(posted)
                ?? Book(posted.Transfers, posted.Agreement?.Assets, 1, 0) ?? ProblemOf(posted, posted.Transfers),
            TransactionReserved reserved => Reserve(reserved),
            PendingPosted posted => End(posted, posted.Transfers),
            ResolutionEntry ended => End(ended, null),
            TransactionPrepared prepared => Hold(prepared, position),
            HoldCommitted committed => EndHold(committed, committed.Transfers),
            HoldReleased released => EndHold(released, null),
            BalanceStated stated => _accounts.TryGetValue(stated.Id, out var booked) && booked.Sums.Equal(stated.Totals)
                ? null
                : $"It states another balance of the account '{stated.Id}' than the entries before it add up to.",
            _ => null,
        } ?? BoundsProblem(entry) ?? PassingProblem(entry) ?? PermanentMoneyProblem(entry);
    }

    /// <summary>Compares an account of the executed state with these books. Returns the difference, or null.</summary>
    public string? Compare(Account account)
    {
        var booked = _accounts.GetValueOrDefault(account.Id);
        return booked is not null && booked.Asset == account.Asset && booked.Sums.Equal(account.Totals)
                ? null
                : $"The entries of the account '{account.Id}' do not add up to its totals.";
    }

    /// <summary>Describes the first asset whose debits and credits differ; null if the books balance.</summary>
    public string? Imbalance()
    {
        foreach (var asset in _assets.Values)
        {
            if (!(asset.Here + asset.Elsewhere).IsBalanced)
            {
                return $"The debits of {asset.Asset} are not equal to its credits.";
            }
        }

        return null;
    }

    private string? Begin(ShardOpened opened)
    {
        _number = opened.Shard.Number;
        _layout = opened.Layout;
        return null;
    }

    private string? Open(AccountOpened opened)
    {
        if (!IsHere(opened.Id))
        {
            return $"The account '{opened.Id}' belongs to another shard.";
        }

        if (!_accounts.TryAdd(opened.Id, new AuditedAccount(opened)))
        {
            return $"The account '{opened.Id}' was opened before.";
        }

        if (!_assets.TryGetValue(opened.Asset.Value, out var asset))
        {
            _assets.Add(opened.Asset.Value, asset = new AuditedAsset(opened.Asset));
        }

        asset.Accounts++;
        return null;
    }

    private string? Create(TransactionEntry entry)
    {
        Transactions++;
        return _heldIds.Contains(entry.Id) ? $"The transaction '{entry.Id}' is held for another shard." : Agree(entry);
    }

    private string? Reserve(TransactionReserved entry)
    {
        if (Create(entry) is { } problem)
        {
            return problem;
        }

        return _reserved.TryAdd(entry.Id, entry)
            ? Book(entry.Transfers, entry.Agreement?.Assets, 0, 1) ?? ProblemOf(entry, entry.Transfers)
            : $"The transaction '{entry.Id}' is pending already.";
    }

    private string? Capture(TransactionPosted part, Capture capture)
    {
        if (!_reserved.Remove(capture.Reservation, out var reserved) || !IsPart(part.Transfers, reserved.Transfers))
        {
            return $"It posts what '{capture.Reservation}' did not reserve, or not any more.";
        }

        if (reserved.Original is not null)
        {
            return $"It posts a part of the refund '{capture.Reservation}' as a transaction of its own.";
        }

        var left = reserved.Transfers.Less(part.Transfers);
        if (left.IsNothing != capture.IsLast)
        {
            return $"It is wrong about whether it is the last part of '{capture.Reservation}'.";
        }

        if (!capture.IsLast)
        {
            _reserved.Add(capture.Reservation, reserved with { Transfers = left });
        }

        return Book(part.Transfers, reserved.Agreement?.Assets, 1, -1) ?? ProblemOf(part, part.Transfers);
    }

    private string? End(ResolutionEntry entry, TransferList? posted)
    {
        if (!_reserved.Remove(entry.Id, out var reserved))
        {
            return $"The transaction '{entry.Id}' is not pending.";
        }

        var assets = reserved.Agreement?.Assets;
        if (posted is null)
        {
            return Book(reserved.Transfers, assets, 0, -1) ?? ProblemOf(entry, reserved.Transfers);
        }

        return IsPart(posted, reserved.Transfers)
            ? Book(reserved.Transfers, assets, 0, -1) ?? Book(posted, assets, 1, 0) ?? ProblemOf(entry, posted)
            : $"It posts what '{entry.Id}' did not reserve.";
    }

    /// <summary>Adds each amount, times a sign, to the posted and pending totals of both of its accounts.</summary>
    /// <param name="transfers">The amounts.</param>
    /// <param name="assets">The asset of each transfer, if some of the accounts are on other shards; null if none may be.</param>
    /// <param name="posted">The sign for the posted totals.</param>
    /// <param name="pending">The sign for the pending totals.</param>
    private string? Book(TransferList transfers, ValueList<Asset>? assets, int posted, int pending)
    {
        for (var i = 0; i < transfers.Count; i++)
        {
            var (from, to, amount) = transfers[i];
            if (Misplaced(transfers[i], assets?[i]) is { } problem)
            {
                return problem;
            }

            BigInteger units = amount.Value;
            var debits = new AuditSums(posted * units, 0, pending * units, 0);
            var credits = new AuditSums(0, posted * units, 0, pending * units);
            var debit = _accounts.GetValueOrDefault(from);
            var credit = _accounts.GetValueOrDefault(to);
            if (debit is not null)
            {
                debit.Sums += debits;
                _assets[debit.Asset.Value].Here += debits;
            }

            if (credit is not null)
            {
                credit.Sums += credits;
                _assets[credit.Asset.Value].Here += credits;
            }

            // A transfer between two other shards does not affect this one.
            if (debit is null != credit is null)
            {
                _assets[assets![i].Value].Elsewhere += debit is null ? debits : credits;
            }
        }

        return null;
    }

    /// <summary>Checks a transfer's accounts, regardless of its amount. Returns the fault, or null.</summary>
    private string? Misplaced(Transfer transfer, Asset? asset)
    {
        foreach (var id in (ReadOnlySpan<AccountId>)[transfer.Debit, transfer.Credit])
        {
            if (_accounts.TryGetValue(id, out var account))
            {
                if (asset is { } stated && stated != account.Asset)
                {
                    return $"It moves {stated}, and the account '{id}' counts {account.Asset}.";
                }
            }
            else if (asset is null || IsHere(id))
            {
                return $"It moves from '{transfer.Debit}' to '{transfer.Credit}', of which one does not exist.";
            }
        }

        return null;
    }

    private string? ProblemOf(Entry entry, TransferList transfers)
    {
        var isPastOverdraft = entry.Additions?.IsPastOverdraft ?? false;
        var mayFall = entry.IsLapse || _isCovered;
        foreach (var (debit, credit, _) in transfers)
        {
            if ((_accounts.GetValueOrDefault(debit)?.Problem(MayOverdraw(debit), mayFall)
                ?? _accounts.GetValueOrDefault(credit)?.Problem(MayOverdraw(credit), mayFall)) is { } fault)
            {
                return fault;
            }
        }

        return null;

        bool MayOverdraw(AccountId id) => isPastOverdraft || PaysWithGrants(id) || PassesThrough(entry, id);
    }

    private bool IsHere(AccountId id) => _layout.Shards == 1 || _layout.ShardOf(id) == _number;

    private static bool IsPart(TransferList posted, TransferList of) => posted.Count == of.Count && posted.Zip(of).All(pair =>
        pair.First.Debit == pair.Second.Debit
        && pair.First.Credit == pair.Second.Credit
        && pair.First.Amount <= pair.Second.Amount);
}
