using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;

namespace Synod.Ledger;

/// <summary>Collects a <see cref="TransactionBatch"/>. It refuses malformed transactions.</summary>
/// <param name="capacity">About how many transactions there will be.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class TransactionBatchBuilder(int capacity)
{
    // Two or three names of a common length.
    private const int UsualSize = 80;
    private const int AmountSize = 1 + 16;
    private byte[] _bytes = GC.AllocateUninitializedArray<byte>(UsualSize * Math.Max(capacity, 1));
    private BytesAt[] _places = new BytesAt[Math.Max(capacity, 1)];
    private TransactionOptions?[]? _options;
    private Timestamp?[]? _dates;
    private Metadata?[]? _metadata;
    private int _length;

    // The transfers of the current transaction.
    private byte[] _transfers = new byte[UsualSize];
    private int _transfersLength;
    private int _transferCount;

    /// <summary>How many there are.</summary>
    public int Count { get; private set; }

    /// <summary>Adds a transfer to the current transaction; false if it is malformed.</summary>
    /// <param name="debit">The account that is debited, ASCII.</param>
    /// <param name="credit">The account that is credited, ASCII.</param>
    public bool TryAddTransfer(ReadOnlySpan<byte> debit, ReadOnlySpan<byte> credit, Amount amount) =>
        !amount.IsZero && TryAdd(debit, credit, amount);

    /// <summary>Adds a transfer whose amount is computed, by a formula in the transaction's options; false if it is malformed.</summary>
    /// <param name="debit">The account that is debited, ASCII.</param>
    /// <param name="credit">The account that is credited, ASCII.</param>
    public bool TryAddComputed(ReadOnlySpan<byte> debit, ReadOnlySpan<byte> credit) => TryAdd(debit, credit, Amount.Zero);

    private bool TryAdd(ReadOnlySpan<byte> debit, ReadOnlySpan<byte> credit, Amount amount)
    {
        if (!IdSyntax.IsValid(debit) || !IdSyntax.IsValid(credit) || debit.SequenceEqual(credit)
            || _transferCount == Transfer.MaxPerTransaction)
        {
            return false;
        }

        var writer = new ByteWriter(Room(ref _transfers, _transfersLength, 2 + debit.Length + credit.Length + AmountSize));
        writer.Name(debit);
        writer.Name(credit);
        writer.Amount(amount);
        _transfersLength += writer.Length;
        _transferCount++;
        return true;
    }

    /// <summary>
    /// Adds the current transaction; false if its id or its reference is malformed, or if it has no transfers. Either way the next transfer
    /// begins another transaction.
    /// </summary>
    /// <param name="id">Its id, ASCII.</param>
    /// <param name="reference">The client's own reference.</param>
    /// <param name="options">Its options; null for none.</param>
    /// <param name="effectiveAt">The effective date; null for the time of its recording. A reservation has none.</param>
    /// <param name="metadata">Its metadata, if the options have none. Passed here, it needs no object of options.</param>
    public bool TryAdd(
        ReadOnlySpan<byte> id, Reference reference = default, TransactionOptions? options = null, Timestamp? effectiveAt = null,
        Metadata? metadata = null)
    {
        var transfers = _transfers.AsSpan(0, _transfersLength);
        var count = _transferCount;
        Drop();
        if (count == 0 || !IdSyntax.IsValid(id) || (effectiveAt is not null && options?.Pending is not null))
        {
            return false;
        }

        const int AroundThem = 1 + (2 * sizeof(ushort));
        var writer = new ByteWriter(Room(ref _bytes, _length, AroundThem + id.Length + transfers.Length + reference.Size));
        writer.Name(id);
        writer.U16(count);
        writer.Bytes(transfers);
        writer.Str16(reference.Value);
        Add(writer.Length, options, effectiveAt, metadata);
        return true;
    }

    /// <summary>Forgets the transfers of the current transaction.</summary>
    public void Drop()
    {
        _transfersLength = 0;
        _transferCount = 0;
    }

    /// <summary>Removes all transactions after a given number.</summary>
    /// <param name="count">How many stay.</param>
    public void RemoveAfter(int count)
    {
        if (count < Count)
        {
            _length = _places[count].Start;
            Count = count;
        }
    }

    /// <summary>Returns the batch. Nothing may be added afterwards.</summary>
    public TransactionBatch Build() => new(_bytes, _places, Count, _options, _dates, _metadata);

    /// <summary>Adds a transfer whose bytes are well-formed to the current transaction.</summary>
    internal void AddTransfer(ReadOnlySpan<byte> transfer)
    {
        transfer.CopyTo(Room(ref _transfers, _transfersLength, transfer.Length));
        _transfersLength += transfer.Length;
        _transferCount++;
    }

    /// <summary>Adds a transaction whose bytes are well-formed.</summary>
    /// <param name="transfers">Its id and its transfers.</param>
    /// <param name="reference">Its reference, with the length before it.</param>
    /// <param name="options">Its options; null for none.</param>
    /// <param name="effectiveAt">The effective date; null for the time of its recording.</param>
    internal void Add(
        ReadOnlySpan<byte> transfers, ReadOnlySpan<byte> reference, TransactionOptions? options, Timestamp? effectiveAt,
        Metadata? metadata = null)
    {
        var room = Room(ref _bytes, _length, transfers.Length + reference.Length);
        transfers.CopyTo(room);
        reference.CopyTo(room[transfers.Length..]);
        Add(transfers.Length + reference.Length, options, effectiveAt, metadata);
    }

    private void Add(int size, TransactionOptions? options, Timestamp? effectiveAt, Metadata? metadata)
    {
        if (metadata is { IsEmpty: true })
        {
            metadata = null;
        }

        if (options is not null && metadata is not null)
        {
            options = options with { Metadata = metadata };
            metadata = null;
        }

        if (Count == _places.Length)
        {
            Array.Resize(ref _places, 2 * Count);
        }

        if (options is not null || _options is not null)
        {
            Set(ref _options, options);
        }

        if (effectiveAt is not null || _dates is not null)
        {
            Set(ref _dates, effectiveAt);
        }

        if (metadata is not null || _metadata is not null)
        {
            Set(ref _metadata, metadata);
        }

        _places[Count++] = new BytesAt(_length, _length + size);
        _length += size;
    }

    // An optional column is created on first use, and kept as long as the column of places.
    private void Set<T>([NotNull] ref T[]? column, T value)
    {
        if (column is null || column.Length < _places.Length)
        {
            Array.Resize(ref column, _places.Length);
        }

        column[Count] = value;
    }

    private static Span<byte> Room(ref byte[] bytes, int length, int size)
    {
        if (bytes.Length - length < size)
        {
            var larger = GC.AllocateUninitializedArray<byte>(Math.Max(checked(length + size), 2 * bytes.Length));
            bytes.AsSpan(0, length).CopyTo(larger);
            bytes = larger;
        }

        return bytes.AsSpan(length, size);
    }
}
