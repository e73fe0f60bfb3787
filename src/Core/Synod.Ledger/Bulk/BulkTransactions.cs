using System.ComponentModel;

namespace Synod.Ledger;

/// <summary>
/// Many transactions in binary form, for volumes at which JSON is too slow (docs/reference/formats.md, "Bulk transactions"). It is only
/// used in the bodies of requests, and is never hashed, signed or stored.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class BulkTransactions
{
    /// <summary>The media type of such a body.</summary>
    public const string MediaType = "application/vnd.synod.transactions";

    // Version 1 has no additions. It is written as long as no transaction has any.
    internal const byte Version = 1;
    internal const byte VersionWithAdditions = 2;

    // How a transaction is posted.
    internal const byte AtOnce = 0;
    internal const byte ReservedForGood = 1;
    internal const byte ReservedForSeconds = 2;

    /// <summary>The bytes of transactions.</summary>
    /// <exception cref="ArgumentException">
    /// There are no transactions, or one has no encoding, for example because its timeout is out of range.
    /// </exception>
    public static byte[] Encode(IReadOnlyList<SubmitTransaction> transactions)
    {
        ArgumentOutOfRangeException.ThrowIfZero(transactions.Count, nameof(transactions));
        if (transactions is TransactionBatch { HasOptions: false } plain)
        {
            return EncodePlain(plain);
        }

        var writer = new ByteWriter(stackalloc byte[1024]);
        var hasAdditions = transactions.Any(one => one.Additions is not null);
        var version = hasAdditions ? VersionWithAdditions : Version;
        writer.U8(version);
        writer.U32(transactions.Count);
        for (var i = 0; i < transactions.Count; i++)
        {
            // The indexer of a batch decodes the transaction.
            var transaction = transactions[i];
            var problem = CommandSyntax.Problem(transaction) ?? ProblemOfOptions(transaction);
            if (problem is not null)
            {
                throw new ArgumentException($"Transaction {i} has no encoding: {problem}", nameof(transactions));
            }

            Write(ref writer, transaction);
            if (version == VersionWithAdditions)
            {
                EntryCodec.WriteAdditions(ref writer, transaction.Additions ?? new Additions());
            }
        }

        return writer.Written.ToArray();
    }

    /// <summary>Transactions as columns.</summary>
    /// <exception cref="ArgumentException">There are no transactions, or one is malformed (<see cref="CommandSyntax"/>).</exception>
    public static TransactionBatch ToBatch(IReadOnlyList<SubmitTransaction> transactions) => Read(Encode(transactions));

    /// <summary>Reads a whole body.</summary>
    /// <exception cref="FormatException">The bytes are not a valid body: the message says what is wrong.</exception>
    public static TransactionBatch Read(ReadOnlySpan<byte> bytes)
    {
        var reader = new BulkTransactionReader(bytes);
        while (reader.TryNext())
        {
        }

        return reader.End();
    }

    private static string? ProblemOfOptions(SubmitTransaction transaction) =>
        transaction is { Replaces: not null } or { PastFreeze: true } ? "the binary format has no replaces or pastFreeze. Use JSON."
        : transaction.PastLimits ? "the binary format has no pastLimits. Use JSON."
        : ExtendedOptions.AreIn(transaction) ? "the binary format has no totals, bounds, expiries or postAt. Use JSON."
        : transaction.Formulas is not null ? "the binary format has no formulas. Use JSON."
        : null;

    // Copies columns, without an object for any of the transactions.
    private static byte[] EncodePlain(TransactionBatch transactions)
    {
        const int HeadSize = 1 + sizeof(uint);
        const int Between = 1 + sizeof(ushort);
        var hasDates = transactions.HasDates;
        var size = HeadSize + (hasDates ? transactions.Count : 0);
        for (var i = 0; i < transactions.Count; i++)
        {
            size += transactions.BytesOf(i).Length + Between + (transactions.DateOf(i) is null ? 0 : sizeof(ulong));
        }

        var bytes = new byte[size];
        var writer = new ByteWriter(bytes);
        writer.U8(hasDates ? VersionWithAdditions : Version);
        writer.U32(transactions.Count);
        for (var i = 0; i < transactions.Count; i++)
        {
            var (transfers, reference) = transactions.PartsOf(i);
            writer.Bytes(transactions.BytesAt(transfers));
            writer.U8(AtOnce);
            writer.Bytes(transactions.BytesAt(reference));
            writer.U16(0);
            if (hasDates)
            {
                EntryCodec.WriteDate(ref writer, transactions.DateOf(i));
            }
        }

        return bytes;
    }

    private static void Write(ref ByteWriter writer, SubmitTransaction transaction)
    {
        writer.Name(transaction.Id.AsSpan());
        writer.Transfers(transaction.Transfers as Transfer[] ?? [.. transaction.Transfers]);
        if (transaction.Pending is { TimeoutSeconds: { } seconds })
        {
            writer.U8(ReservedForSeconds);
            writer.U64((ulong)seconds);
        }
        else
        {
            writer.U8(transaction.Pending is null ? AtOnce : ReservedForGood);
        }

        writer.Str16(transaction.Reference.Value);
        if (transaction.Metadata.IsEmpty)
        {
            writer.U16(0);
        }
        else
        {
            writer.Bytes(transaction.Metadata.Bytes);
        }
    }
}

/// <summary>
/// Reads <see cref="BulkTransactions"/> one by one into columns. Bytes that <see cref="BulkTransactions.Encode"/> would not have written
/// are a <see cref="FormatException"/> that names the fault and its byte.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public ref struct BulkTransactionReader
{
    // The least size of a transaction: id, transfers, terms, reference and metadata. It bounds the memory that a false count can reserve.
    private const int MinSize = 2 + 2 + 6 + 1 + 2 + 2;
    private readonly ReadOnlySpan<byte> _bytes;
    private readonly TransactionBatchBuilder _transactions;
    private readonly bool _hasAdditions;
    private ByteReader _reader;

    /// <summary>Reads the header.</summary>
    /// <param name="bytes">The whole body.</param>
    /// <exception cref="FormatException">The header is invalid.</exception>
    public BulkTransactionReader(ReadOnlySpan<byte> bytes)
    {
        _bytes = bytes;
        _reader = new ByteReader(bytes, "a body of transactions");
        _hasAdditions = _reader.Version(BulkTransactions.Version, BulkTransactions.VersionWithAdditions) > BulkTransactions.Version;
        Count = _reader.U32();
        _transactions = new TransactionBatchBuilder((int)Math.Min(Count, bytes.Length / MinSize));
    }

    /// <summary>The number of transactions that the header announces. It is not checked yet.</summary>
    public uint Count { get; }

    /// <summary>How many transactions are read.</summary>
    public readonly int Taken => _transactions.Count;

    /// <summary>Reads the next transaction; false if there are no more.</summary>
    /// <exception cref="FormatException">The bytes are not a valid transaction.</exception>
    public bool TryNext()
    {
        if (Taken == Count)
        {
            return false;
        }

        var start = _reader.Position;
        _reader.PassTransfers();
        var transfers = _bytes[start.._reader.Position];
        var pending = Pending();
        start = _reader.Position;
        _reader.PassReference();
        var reference = _bytes[start.._reader.Position];
        var pairs = _reader.U16();
        var metadata = pairs == 0 ? Metadata.None : MetadataCodec.ReadPairs(ref _reader, pairs);
        var additions = _hasAdditions ? EntryCodec.ReadAdditions(ref _reader, EntryCodec.AllowedInBulk) : null;
        if (pending is not null && additions?.EffectiveAt is not null)
        {
            throw _reader.Fault("a reservation in it has a date");
        }

        var options = TransactionOptions.Of(pending, Metadata.None, additions);
        _transactions.Add(transfers, reference, options, additions?.EffectiveAt, metadata);
        return true;
    }

    /// <summary>Returns all transactions. Call it after the last one was read.</summary>
    /// <exception cref="FormatException">Bytes are left over.</exception>
    public readonly TransactionBatch End()
    {
        _reader.End();
        return _transactions.Build();
    }

    private PendingTerms? Pending()
    {
        switch (_reader.U8())
        {
            case BulkTransactions.AtOnce:
                return null;
            case BulkTransactions.ReservedForGood:
                return new PendingTerms(null);
            case BulkTransactions.ReservedForSeconds:
                var seconds = _reader.U64();
                return seconds is >= 1 and <= PendingTerms.MaxTimeoutSeconds
                    ? new PendingTerms((long)seconds)
                    : throw _reader.Fault("a timeout in it is out of range");
            case var other:
                throw _reader.Fault($"a byte that must be 0, 1 or 2 is {other}");
        }
    }
}
