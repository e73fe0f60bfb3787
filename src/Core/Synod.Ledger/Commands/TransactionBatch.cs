using System.Buffers.Binary;
using System.Collections;
using System.ComponentModel;

namespace Synod.Ledger;

/// <summary>
/// Transactions as columns. Their bytes are adjacent in one buffer, without objects; dates and options are in separate arrays. As a list,
/// it creates a command at each access.
/// </summary>
/// <remarks>
/// The bytes of a transaction are those of its entry (docs/reference/formats.md, "Entry"): id, transfers, reference. They are well-formed
/// (<see cref="CommandSyntax"/>), and never change.
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class TransactionBatch : IReadOnlyList<SubmitTransaction>
{
    private readonly byte[] _bytes;
    private readonly BytesAt[] _places;

    // Null if no transaction has options, or a date.
    private readonly TransactionOptions?[]? _options;
    private readonly Timestamp?[]? _dates;

    // The metadata of transactions without other options, which saves each an object; null if there is none.
    private readonly Metadata?[]? _metadata;

    // An index of the transactions by the hashes of their ids, built at the first search.
    private RowHashes? _ids;
    private bool? _arePostings;

    internal TransactionBatch(
        byte[] bytes, BytesAt[] places, int count, TransactionOptions?[]? options = null, Timestamp?[]? dates = null,
        Metadata?[]? metadata = null)
    {
        _bytes = bytes;
        _places = places;
        Count = count;
        _options = options;
        _dates = dates;
        _metadata = metadata;
    }

    /// <inheritdoc/>
    public int Count { get; }

    /// <summary>True if any of the transactions has options.</summary>
    public bool HasOptions => _options is not null || _metadata is not null;

    /// <summary>True if any of the transactions has a computed amount.</summary>
    public bool HasFormulas => _options is not null && Array.Exists(_options, options => options?.Formulas is not null);

    /// <summary>True if each of the transactions <see cref="IsPosting">is a posting</see>.</summary>
    public bool ArePostings => _arePostings ??= _options is null || Enumerable.Range(0, Count).All(IsPosting);

    /// <summary>True if any of the transactions has a date.</summary>
    internal bool HasDates => _dates is not null && Array.Exists(_dates, date => date is not null);

    /// <inheritdoc/>
    public SubmitTransaction this[int index]
    {
        get
        {
            var reader = new ByteReader(BytesOf(index), "a transaction");
            return SubmitTransaction.Of(reader.TransactionId(), reader.Transfers(), reader.Reference(), OptionsOf(index), DateOf(index));
        }
    }

    /// <summary>A transaction's id, which lives as long as the batch.</summary>
    public TransactionId IdOf(int index)
    {
        var start = _places[index].Start;
        return TransactionId.OfChecked(_bytes, start + 1, _bytes[start]);
    }

    /// <summary>The number of the first transaction with an id; -1 if there is none.</summary>
    public int Find(TransactionId id)
    {
        var hash = id.GetHashCode();
        var ids = _ids ??= HashIds();
        var number = ids.First(hash, out var at);
        while (number >= 0 && IdOf(number) != id)
        {
            number = ids.Next(hash, ref at);
        }

        return number;
    }

    /// <summary>The options of a transaction; null for none.</summary>
    public TransactionOptions? OptionsOf(int index) => _options?[index] ?? TransactionOptions.Of(null, MetadataOf(index));

    /// <summary>A transaction's effective date; null for the time of its recording.</summary>
    public Timestamp? DateOf(int index) => _dates?[index];

    /// <summary>True if a transaction is one transfer and has no options. It may have a reference and a date.</summary>
    public bool IsPlainTransfer(int index) => _options?[index] is null && _metadata?[index] is null && TransfersOf(index).Count == 1;

    /// <summary>True if a transaction has no option but metadata: it posts given amounts at once, and within the overdrafts.</summary>
    public bool IsPosting(int index) => _options?[index] is not { } options
        || (options is { Pending: null, PastOverdraft: false, Formulas: null, Metadata.Seal: null } && !ExtendedOptions.AreIn(options));

    /// <summary>The reservation that a transaction replaces; null for none.</summary>
    public TransactionId? PredecessorOf(int index) => _options?[index]?.Replaces;

    /// <summary>A transaction's first transfer, whose names live as long as the batch.</summary>
    public Transfer TransferOf(int index)
    {
        var at = TransfersOf(index).At;
        return NextTransfer(ref at);
    }

    /// <summary>A copy of the transactions of several batches, in order.</summary>
    public static TransactionBatch Concat(ReadOnlySpan<TransactionBatch> batches)
    {
        var all = new TransactionBatchBuilder(batches.Length);
        foreach (var batch in batches)
        {
            for (var i = 0; i < batch.Count; i++)
            {
                var (transfers, reference) = batch.PartsOf(i);
                all.Add(batch.BytesAt(transfers), batch.BytesAt(reference), batch._options?[i], batch.DateOf(i), batch._metadata?[i]);
            }
        }

        return all.Build();
    }

    /// <summary>Some of the transactions, over the same bytes.</summary>
    /// <param name="numbers">Which of them, in their new order.</param>
    public TransactionBatch Select(ReadOnlySpan<int> numbers)
    {
        return new TransactionBatch(
            _bytes, Select(_places, numbers)!, numbers.Length, Select(_options, numbers), Select(_dates, numbers),
            Select(_metadata, numbers));
    }

    private static T[]? Select<T>(T[]? column, ReadOnlySpan<int> numbers)
    {
        if (column is null)
        {
            return null;
        }

        var selected = new T[numbers.Length];
        for (var i = 0; i < selected.Length; i++)
        {
            selected[i] = column[numbers[i]];
        }

        return selected;
    }

    /// <summary>
    /// A transaction's home, which is the shard of its first debit account, and whether all other accounts are there too.
    /// </summary>
    /// <param name="index">Which transaction.</param>
    /// <param name="layout">Where the ledger's accounts are.</param>
    public (int Home, bool IsWhole) ShardOf(int index, ShardLayout layout)
    {
        var id = _places[index].Start;
        var at = id + 1 + _bytes[id];
        int transfers = BinaryPrimitives.ReadUInt16BigEndian(_bytes.AsSpan(at));
        at += sizeof(ushort);
        var home = layout.ShardOf(TextAt(at));
        for (var i = 0; i < transfers; i++)
        {
            for (var side = 0; side < 2; side++)
            {
                if ((i > 0 || side > 0) && layout.ShardOf(TextAt(at)) != home)
                {
                    return (home, false);
                }

                at += 1 + _bytes[at];
            }

            at += 1 + _bytes[at];
        }

        return (home, true);
    }

    /// <summary>The same in a ledger without <see cref="ShardLayout.Together"/>.</summary>
    public (int Home, bool IsWhole) ShardOf(int index, int shards) => ShardOf(index, new ShardLayout(shards));

    /// <summary>The numbers of the shards that have accounts of a transaction, in order, without its home.</summary>
    /// <param name="index">Which transaction.</param>
    /// <param name="layout">Where the ledger's accounts are.</param>
    /// <param name="participants">Receives them, in place of its content.</param>
    public void FindParticipants(int index, ShardLayout layout, List<int> participants)
    {
        participants.Clear();
        var home = layout.ShardOf(TransferOf(index).Debit);
        for (var (at, left) = TransfersOf(index); left > 0; left--)
        {
            var (debit, credit, _) = NextTransfer(ref at);
            Add(layout.ShardOf(debit));
            Add(layout.ShardOf(credit));
        }

        void Add(int shard)
        {
            if (shard != home && participants.BinarySearch(shard) is < 0 and var missing)
            {
                participants.Insert(~missing, shard);
            }
        }
    }

    /// <summary>The legs of some transactions on a shard: id, date and the transfers that touch it, without reference or options.</summary>
    /// <param name="numbers">Which transactions, in their new order.</param>
    /// <param name="layout">Where the ledger's accounts are.</param>
    /// <param name="shard">The shard's number.</param>
    /// <exception cref="ArgumentException">A transaction has no account on the shard.</exception>
    public TransactionBatch LegsOn(ReadOnlySpan<int> numbers, ShardLayout layout, int shard)
    {
        var legs = new TransactionBatchBuilder(numbers.Length);
        foreach (var number in numbers)
        {
            for (var (at, left) = TransfersOf(number); left > 0; left--)
            {
                var start = at;
                if (Legs.Touches(NextTransfer(ref at), layout, shard))
                {
                    legs.AddTransfer(_bytes.AsSpan(start..at));
                }
            }

            if (!legs.TryAdd(IdOf(number).AsSpan(), effectiveAt: DateOf(number)))
            {
                throw new ArgumentException($"Transaction {number} has no account on shard {shard}.", nameof(numbers));
            }
        }

        return legs.Build();
    }

    /// <inheritdoc/>
    public IEnumerator<SubmitTransaction> GetEnumerator()
    {
        for (var i = 0; i < Count; i++)
        {
            yield return this[i];
        }
    }

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private RowHashes HashIds()
    {
        var ids = new RowHashes();
        ids.EnsureCapacity(Count);
        for (var i = 0; i < Count; i++)
        {
            ids.Add(IdOf(i).GetHashCode(), i);
        }

        return ids;
    }

    /// <summary>False for an entry of a block that is not in the columns: see <see cref="BlockEntries.ToBatch"/>.</summary>
    internal bool Has(int index) => _places[index].End > 0;

    internal Metadata MetadataOf(int index) => _metadata?[index] ?? _options?[index]?.Metadata ?? Metadata.None;

    /// <summary>The bytes of a transaction's id, transfers and reference.</summary>
    internal ReadOnlySpan<byte> BytesOf(int index) => BytesAt(_places[index]);

    /// <summary>The bytes of a transaction in two parts: its id with its transfers, and its reference.</summary>
    internal (BytesAt Transfers, BytesAt Reference) PartsOf(int index)
    {
        var (start, end) = _places[index];
        var at = start + 1 + _bytes[start];
        int transfers = BinaryPrimitives.ReadUInt16BigEndian(_bytes.AsSpan(at));
        at += sizeof(ushort);

        // Debit, credit and amount, each with its length before it.
        for (var field = 0; field < 3 * transfers; field++)
        {
            at += 1 + _bytes[at];
        }

        return (new(start, at), new(at, end));
    }

    /// <summary>The bytes of a transaction's id and transfers.</summary>
    internal ReadOnlySpan<byte> WithoutReference(int index) => BytesAt(PartsOf(index).Transfers);

    /// <summary>The bytes at a place.</summary>
    internal ReadOnlySpan<byte> BytesAt(BytesAt place) => _bytes.AsSpan(place.Start, place.End - place.Start);

    /// <summary>The text at a place, with its length before it.</summary>
    internal ReadOnlySpan<byte> TextAt(int at) => _bytes.AsSpan(at + 1, _bytes[at]);

    /// <summary>Reads the keys for a transaction's lookup: the hashes of its id and of its accounts.</summary>
    /// <param name="index">Which transaction.</param>
    /// <param name="room">Receives its transfers, if they fit.</param>
    internal FetchedTransaction ReadKeys(int index, ArraySegment<FetchedTransfer> room)
    {
        if (!Has(index))
        {
            return default;
        }

        var transaction = new FetchedTransaction { IdHash = IdHash.Of(TextAt(_places[index].Start)) };
        var (at, count) = TransfersOf(index);
        if (count > room.Count)
        {
            return transaction;
        }

        foreach (ref var transfer in room.AsSpan(0, count))
        {
            transfer = new FetchedTransfer { Debit = NextKey(ref at), Credit = NextKey(ref at) };
            if (_bytes[at] > sizeof(ulong))
            {
                return transaction;
            }

            foreach (var digit in TextAt(at))
            {
                transfer.Amount = (transfer.Amount << 8) | digit;
            }

            at += 1 + _bytes[at];
        }

        return transaction with { Transfers = room[..count] };
    }

    private FetchedAccount NextKey(ref int at)
    {
        var account = new FetchedAccount { NameAt = at, Hash = IdHash.Of(TextAt(at)) };
        at += 1 + _bytes[at];
        return account;
    }

    /// <summary>Reads a transaction's transfers, whose names live as long as the batch.</summary>
    /// <param name="index">Which transaction.</param>
    /// <param name="transfers">Receives the transfers. It is replaced by a larger array if they do not fit.</param>
    /// <returns>How many there are.</returns>
    internal int ReadTransfers(int index, ref Transfer[] transfers)
    {
        var (at, count) = TransfersOf(index);
        if (count > transfers.Length)
        {
            transfers = new Transfer[count];
        }

        for (var i = 0; i < count; i++)
        {
            transfers[i] = NextTransfer(ref at);
        }

        return count;
    }

    /// <summary>The offset of a transaction's first transfer, and how many it has.</summary>
    internal (int At, int Count) TransfersOf(int index)
    {
        var count = _places[index].Start + 1 + _bytes[_places[index].Start];
        return (count + sizeof(ushort), BinaryPrimitives.ReadUInt16BigEndian(_bytes.AsSpan(count)));
    }

    /// <summary>Reads the transfer at an offset, and moves on.</summary>
    internal Transfer NextTransfer(ref int at)
    {
        var debit = AccountId.OfChecked(_bytes, at + 1, _bytes[at]);
        at += 1 + _bytes[at];
        var credit = AccountId.OfChecked(_bytes, at + 1, _bytes[at]);
        at += 1 + _bytes[at];
        var amount = Amount.Of(TextAt(at));
        at += 1 + _bytes[at];
        return new Transfer(debit, credit, amount);
    }
}
