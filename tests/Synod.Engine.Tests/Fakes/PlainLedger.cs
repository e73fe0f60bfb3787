using System.Numerics;
using Synod.Ledger;

namespace Synod.Engine.Tests;

/// <summary>
/// A ledger kept a second time in the plainest way, by going through all blocks of all shards: what the homes decided, applied to the
/// accounts of whatever shard.
/// </summary>
internal sealed class PlainLedger
{
    private readonly Dictionary<AccountId, Account> _accounts = [];
    private readonly Dictionary<TransactionId, PlainTransaction> _transactions = [];
    private readonly List<(ChainPlace Place, EventKinds Kind, IReadOnlyList<AccountId> Accounts)> _events = [];

    // Postings with their effective dates. A transaction across shards has one on each of its shards.
    private readonly List<(ChainPlace Dated, TransferList Transfers)> _postings = [];
    private readonly int _shards;

    private PlainLedger(int shards) => _shards = shards;

    /// <summary>All accounts, in the order of their ids.</summary>
    public IEnumerable<Account> Accounts => _accounts.Values.OrderBy(account => account.Id.Value, StringComparer.Ordinal);

    /// <summary>The transactions, in no order.</summary>
    public IReadOnlyDictionary<TransactionId, PlainTransaction> Transactions => _transactions;

    /// <summary>The transactions that fit a filter, in its order.</summary>
    public IEnumerable<TransactionId> Find(TransactionFilter filter) => _transactions.Values
        .Where(transaction => transaction.Entry.Reference == filter.Reference || filter.Reference == default)
        .Where(transaction => filter.Metadata.Pairs.All(transaction.Metadata.Pairs.Contains))
        .Where(transaction => transaction.Status == (filter.Status ?? transaction.Status))
        .Where(transaction => transaction.Entry.Transfers.Any(transfer => Fits(transfer, filter)))
        .Where(transaction => filter.Dates is not { } dates
            || (transaction.Dated?.Time >= (dates.From ?? default) && !(transaction.Dated?.Time >= dates.Before)))
        .OrderBy(transaction => filter.Dates is null ? transaction.Place : transaction.Dated!.Value)
        .Select(transaction => transaction.Entry.Id);

    /// <summary>A transaction's own reference, or for a capture that of the first transaction behind it.</summary>
    public Reference LineReferenceOf(TransactionEntry entry)
    {
        var first = entry;
        while (first.Parent is { } parent)
        {
            first = _transactions[parent].Entry;
        }

        return entry.Additions?.Capture is not null ? first.Reference : entry.Reference;
    }

    /// <summary>The events that fit a filter, oldest first.</summary>
    public IEnumerable<(int Shard, ulong Index, EventKinds Kind)> Events(EventFilter filter) => _events
        .Where(happened => filter.Kinds.HasFlag(happened.Kind))
        .Where(happened => happened.Accounts.Any(account => account.Value.StartsWith(filter.Prefix, StringComparison.Ordinal)))
        .OrderByDescending(happened => happened.Place)
        .Select(happened => (happened.Place.Shard, happened.Place.Index, happened.Kind));

    /// <summary>An account's postings by their dates, newest first, and its totals after each.</summary>
    public IEnumerable<(ulong Index, Amount Debits, Amount Credits)> Dated(AccountId id, DateRange dates)
    {
        var (debits, credits, lines) = (UInt128.Zero, UInt128.Zero, new List<(ulong, Amount, Amount)>());
        foreach (var (place, transfers) in PostingsOn(Placement.ShardOf(id, _shards)).OrderByDescending(posting => posting.Dated))
        {
            var change = SumOf(transfers, id);
            (debits, credits) = (debits + change.Debits, credits + change.Credits);
            if (change != default && !(place.Time < dates.From) && !(place.Time >= dates.Before))
            {
                lines.Add((place.Index, new Amount(debits), new Amount(credits)));
            }
        }

        return lines.AsEnumerable().Reverse();
    }

    /// <summary>The sums of the accounts whose ids begin with a prefix, of what counts from before a date on.</summary>
    public IEnumerable<AccountSum> SumsBefore(string prefix, int parts, Timestamp date) => SumsOf(Accounts.Select(account =>
    {
        var (debits, credits) = PostingsOn(Placement.ShardOf(account.Id, _shards)).Where(posting => posting.Dated.Time < date)
            .Select(posting => SumOf(posting.Transfers, account.Id))
            .Aggregate(default((UInt128 Debits, UInt128 Credits)), (all, one) => (all.Debits + one.Debits, all.Credits + one.Credits));
        return account with { Totals = new Totals(new Amount(debits), new Amount(credits), default, default) };
    }), prefix, parts);

    /// <summary>The sums of the accounts whose ids begin with a prefix, by their first parts.</summary>
    public IEnumerable<AccountSum> Sums(string prefix, int parts) => SumsOf(Accounts, prefix, parts);

    private static IEnumerable<AccountSum> SumsOf(IEnumerable<Account> accounts, string prefix, int parts) => accounts
        .Where(account => account.Id.Value.StartsWith(prefix, StringComparison.Ordinal))
        .GroupBy(account => (Group: string.Join(':', account.Id.Value.Split(':').Take(parts)), account.Asset))
        .Select(group => new AccountSum(
            group.Key.Group, group.Key.Asset, group.Count(),
            group.Aggregate(BigInteger.Zero, (sum, account) => sum + account.Totals.DebitsPosted.Value),
            group.Aggregate(BigInteger.Zero, (sum, account) => sum + account.Totals.CreditsPosted.Value)))
        .OrderBy(sum => sum.Group, StringComparer.Ordinal).ThenBy(sum => sum.Asset.Value, StringComparer.Ordinal);

    public static async Task<PlainLedger> ScanAsync(ILedgerService service, LedgerName name)
    {
        var heads = (await service.FindLedgerAsync(name, default))!.Heads;
        var (plain, entries) = (new PlainLedger(heads.Count), new List<(Entry Entry, ChainPlace Place, Metadata Metadata)>());
        foreach (var head in heads)
        {
            for (var height = 1UL; height <= head.Seen.Height; height++)
            {
                var bytes = await service.RunAsync(name, new FindBlock(head.Seen.Shard, height), default);
                var block = BlockCodec.Decode(bytes!.Value);
                var first = block.Header.TreeSize - (ulong)block.Entries.Count;
                entries.AddRange(block.Entries.Select((entry, i) => (
                    entry, new ChainPlace(block.Header.Timestamp, head.Seen.Shard, first + (ulong)i),
                    block.Attachments.FirstOrDefault(attachment => attachment.Position == i)?.Metadata ?? Metadata.None)));
            }
        }

        // Accounts first: a transaction may be in the chain of an earlier shard.
        foreach (var opened in entries.Select(entry => entry.Entry).OfType<AccountOpened>())
        {
            plain._accounts.Add(opened.Id, new Account(opened.Id, opened.Asset, opened.NormalSide, opened.Overdraft, 0, default));
        }

        entries.ForEach(entry => plain.Apply(entry.Entry, entry.Place, entry.Metadata));
        return plain;
    }

    private IEnumerable<(ChainPlace Dated, TransferList Transfers)> PostingsOn(int shard) =>
        _postings.Where(posting => posting.Dated.Shard == shard);

    private static (UInt128 Debits, UInt128 Credits) SumOf(TransferList transfers, AccountId id) => transfers.Aggregate(
        default((UInt128 Debits, UInt128 Credits)),
        (sum, t) => (sum.Debits + (t.Debit == id ? t.Amount.Value : 0), sum.Credits + (t.Credit == id ? t.Amount.Value : 0)));

    private bool Fits(Transfer transfer, TransactionFilter filter) =>
        (transfer.Amount > Amount.Zero || filter is { Account: null, Asset: null, MinAmount: null, MaxAmount: null })
        && (filter.Account is not { } account || transfer.Debit == account || transfer.Credit == account)
        && (filter.Asset is not { } asset || _accounts[transfer.Credit].Asset == asset)
        && transfer.Amount >= (filter.MinAmount ?? Amount.Zero)
        && transfer.Amount <= (filter.MaxAmount ?? transfer.Amount);

    private void Apply(Entry entry, ChainPlace place, Metadata metadata)
    {
        var posted = (entry as TransactionPosted)?.Transfers ?? (entry as PendingPosted)?.Transfers ?? (entry as HoldCommitted)?.Transfers;
        if (posted is not null)
        {
            _postings.Add((place with { Time = entry.EffectiveAt }, posted));
        }

        switch (entry)
        {
            case AccountOpened opened:
                _events.Add((place, EventKinds.AccountOpened, [opened.Id]));
                break;
            case TransactionPosted transaction:
                AddEvent(EventKinds.Posted, transaction.Transfers);
                _transactions.Add(transaction.Id, new PlainTransaction(transaction, place, metadata, TransactionStatus.Posted)
                {
                    Dated = place with { Time = transaction.EffectiveAt },
                });
                Move(transaction.Transfers, 1, transaction.Additions?.Capture is { } part ? -Take(part, transaction.Transfers) : 0);
                break;
            case TransactionReserved reserved:
                AddEvent(EventKinds.Reserved, reserved.Transfers);
                _transactions.Add(reserved.Id, new PlainTransaction(reserved, place, metadata, TransactionStatus.Pending));
                Move(reserved.Transfers, 0, 1);
                break;
            case ResolutionEntry resolution:
                var made = _transactions[resolution.Id];
                var status = resolution is PendingPosted ? TransactionStatus.Posted : TransactionStatus.Voided;
                AddEvent(resolution is PendingPosted ? EventKinds.PendingPosted : EventKinds.PendingVoided, made.Entry.Transfers);
                _transactions[resolution.Id] = made with
                {
                    Status = status,
                    Dated = resolution is PendingPosted ? place with { Time = resolution.EffectiveAt } : null,
                };
                Move(made.Left, 0, -1);
                Move(resolution is PendingPosted posting ? posting.Transfers : [], 1, 0);
                break;
        }

        void AddEvent(EventKinds kind, TransferList transfers) =>
            _events.Add((place, kind, [.. transfers.SelectMany(transfer => new[] { transfer.Debit, transfer.Credit })]));
    }

    /// <summary>Takes a part of a reservation out of what is left of it: once.</summary>
    private int Take(Capture capture, TransferList part)
    {
        var made = _transactions[capture.Reservation];
        _transactions[capture.Reservation] = made with
        {
            Left = [.. made.Left.Zip(part, (left, taken) => left with { Amount = new Amount(left.Amount.Value - taken.Amount.Value) })],
            Status = capture.IsLast ? TransactionStatus.Posted : made.Status,
        };
        return 1;
    }

    private void Move(IEnumerable<Transfer> transfers, int posted, int pending)
    {
        foreach (var (debit, credit, amount) in transfers)
        {
            Change(debit, t => t with
            {
                DebitsPosted = Sum(t.DebitsPosted, posted, amount),
                DebitsPending = Sum(t.DebitsPending, pending, amount),
            });
            Change(credit, t => t with
            {
                CreditsPosted = Sum(t.CreditsPosted, posted, amount),
                CreditsPending = Sum(t.CreditsPending, pending, amount),
            });
        }

        void Change(AccountId id, Func<Totals, Totals> change) =>
            _accounts[id] = _accounts[id] with { Totals = change(_accounts[id].Totals) };

        static Amount Sum(Amount total, int sign, Amount amount) =>
            new(sign < 0 ? total.Value - amount.Value : total.Value + ((UInt128)sign * amount.Value));
    }
}

/// <summary>A transaction as its home's chain has it.</summary>
internal sealed record PlainTransaction(TransactionEntry Entry, ChainPlace Place, Metadata Metadata, TransactionStatus Status)
{
    /// <summary>Where it is in the order of dates; null if it has posted nothing itself.</summary>
    public ChainPlace? Dated { get; init; }

    /// <summary>What is still reserved, if it is a reservation.</summary>
    public IReadOnlyList<Transfer> Left { get; init; } = Entry.Transfers;
}
