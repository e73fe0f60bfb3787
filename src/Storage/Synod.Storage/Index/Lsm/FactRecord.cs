using System.Buffers.Binary;
using System.Runtime.InteropServices;

namespace Synod.Index;

/// <summary>One fact of a transaction, 24 bytes on disk: the key of its id, the kind in the three top bits, the position.</summary>
internal readonly record struct FactRecord(IdKey Key, ulong Value) : IComparable<FactRecord>
{
    public const int Bytes = 24;

    /// <summary>No entry has this position or a higher one.</summary>
    public const ulong EndOfPositions = 1UL << KindShift;

    private const int KindShift = 61;

    // Created, Resolved and Reversed are 2, 4 and 6: indexes that had two bits for the kind stay valid.
    private const ulong ChangedCode = 7;

    // Only in blobs. A local index keeps aborts in a table.
    private const ulong AbortedCode = 1;

    // Only before a record is in a run, where a search term has the code of a creation.
    private const ulong TermCode = 3;
    private const ulong CreatedCode = 2;

    /// <summary>True for a record of <see cref="OfTerm"/>.</summary>
    public bool IsTerm => Value >> KindShift == TermCode;

    /// <summary>The record as a run has it.</summary>
    public FactRecord InRun() => IsTerm ? new FactRecord(Key, CreatedCode << KindShift | Position) : this;

    /// <summary>The record of a search term in memory.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The position is too high.</exception>
    public static FactRecord OfTerm(IdKey key, ulong position)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(position, EndOfPositions);
        return new FactRecord(key, TermCode << KindShift | position);
    }

    /// <summary>The record of a fact.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The position is too high.</exception>
    public static FactRecord Of(IdKey key, TransactionFactKind kind, ulong position)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(position, EndOfPositions);
        var code = kind switch
        {
            >= TransactionFactKind.Created and <= TransactionFactKind.Reversed => 2 * ((ulong)kind + 1),
            TransactionFactKind.Changed => ChangedCode,
            TransactionFactKind.Aborted => AbortedCode,
            _ => throw new ArgumentOutOfRangeException(nameof(kind)),
        };
        return new FactRecord(key, code << KindShift | position);
    }

    public static FactRecord Read(ReadOnlySpan<byte> bytes) => new(
        new IdKey(BinaryPrimitives.ReadUInt64LittleEndian(bytes), BinaryPrimitives.ReadUInt64LittleEndian(bytes[8..])),
        BinaryPrimitives.ReadUInt64LittleEndian(bytes[16..]));

    /// <summary>Reads as many records as the destination holds.</summary>
    public static void Read(ReadOnlySpan<byte> bytes, Span<FactRecord> records) =>
        LittleEndian.Copy(bytes, MemoryMarshal.Cast<FactRecord, ulong>(records));

    /// <summary>Writes records.</summary>
    public static void Write(ReadOnlySpan<FactRecord> records, Span<byte> bytes) =>
        LittleEndian.Copy(MemoryMarshal.Cast<FactRecord, ulong>(records), bytes);

    /// <summary>Merges two sorted lists of records.</summary>
    /// <param name="first">The first list.</param>
    /// <param name="second">The others.</param>
    /// <param name="merged">The destination. The second list may occupy its end.</param>
    public static void Merge(ReadOnlySpan<FactRecord> first, ReadOnlySpan<FactRecord> second, Span<FactRecord> merged)
    {
        var i = 0;
        var j = 0;
        while (i < first.Length && j < second.Length)
        {
            // Branch-free, since the processor cannot predict the order: both are written, and the next step overwrites the later one.
            var one = first[i];
            var other = second[j];
            var isLater = other.IsBefore(one) ? 1 : 0;
            merged[i + j + isLater] = one;
            merged[i + j + 1 - isLater] = other;
            i += 1 - isLater;
            j += isLater;
        }

        first[i..].CopyTo(merged[(i + j)..]);
        second[j..].CopyTo(merged[(i + j)..]);
    }

    /// <summary>True if it comes before another one.</summary>
    public bool IsBefore(in FactRecord other) => Key.High != other.Key.High ? Key.High < other.Key.High : CompareTo(other) < 0;

    public int CompareTo(FactRecord other) => Key != other.Key ? Key.CompareTo(other.Key) : Value.CompareTo(other.Value);

    public TransactionFactKind Kind => (Value >> KindShift) switch
    {
        ChangedCode => TransactionFactKind.Changed,
        AbortedCode => TransactionFactKind.Aborted,
        var code => (TransactionFactKind)((code / 2) - 1),
    };

    /// <summary>The entry's position in the tree.</summary>
    public ulong Position => Value & (EndOfPositions - 1);
}

/// <summary>The facts of one transaction, collected from memory and from runs. The newest of each kind counts.</summary>
internal struct FoundFacts
{
    // The positions plus one; 0 for none.
    private ulong _creation;
    private ulong _resolution;
    private ulong _reversedBy;
    private ulong _changed;
    private ulong _aborted;

    public readonly ulong? Creation => _creation == 0 ? null : _creation - 1;

    public readonly ulong? Resolution => _resolution == 0 ? null : _resolution - 1;

    public readonly ulong? ReversedBy => _reversedBy == 0 ? null : _reversedBy - 1;

    public readonly ulong? Changed => _changed == 0 ? null : _changed - 1;

    public readonly ulong? Aborted => _aborted == 0 ? null : _aborted - 1;

    /// <summary>The transaction's place; null if it was not created.</summary>
    public readonly TransactionPlace? Place =>
        Creation is { } creation ? new TransactionPlace(creation, Resolution, ReversedBy) { Changed = Changed } : null;

    public void Add(TransactionFactKind kind, ulong position)
    {
        switch (kind)
        {
            case TransactionFactKind.Created:
                _creation = Math.Max(_creation, position + 1);
                break;
            case TransactionFactKind.Resolved:
                _resolution = Math.Max(_resolution, position + 1);
                break;
            case TransactionFactKind.Changed:
                _changed = Math.Max(_changed, position + 1);
                break;
            case TransactionFactKind.Aborted:
                _aborted = Math.Max(_aborted, position + 1);
                break;
            default:
                _reversedBy = Math.Max(_reversedBy, position + 1);
                break;
        }
    }
}
