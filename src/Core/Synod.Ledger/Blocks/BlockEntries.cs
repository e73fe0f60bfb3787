using System.Collections;
using System.Runtime.InteropServices;

namespace Synod.Ledger;

/// <summary>
/// The entries of a block: their bytes, and objects for all but the postings (<see cref="EntryCodec.IsPosting"/>) and what was
/// executed from columns. These are decoded from their bytes at each access. That happens rarely, and saves thousands of objects.
/// </summary>
/// <remarks>After the last entry is added, any thread may read them.</remarks>
internal sealed class BlockEntries : IReadOnlyList<Entry>
{
    private readonly List<ReadOnlyMemory<byte>> _bytes = [];
    private readonly List<Entry?> _entries = [];

    /// <inheritdoc/>
    public int Count => _bytes.Count;

    /// <summary>The entries' canonical bytes.</summary>
    public IReadOnlyList<ReadOnlyMemory<byte>> Bytes => _bytes;

    /// <inheritdoc/>
    public Entry this[int index] => _entries[index] ?? EntryCodec.Decode(_bytes[index]);

    /// <summary>The canonical bytes of the entries from an index on. The span is valid until an entry is added.</summary>
    public ReadOnlySpan<ReadOnlyMemory<byte>> BytesFrom(int index) => CollectionsMarshal.AsSpan(_bytes)[index..];

    /// <summary>Reserves room for about this many entries.</summary>
    public void EnsureCapacity(int count)
    {
        _bytes.EnsureCapacity(count);
        _entries.EnsureCapacity(count);
    }

    /// <summary>Adds an entry.</summary>
    /// <param name="entry">The decoded entry; null for a posting or a plain step.</param>
    public void Add(ReadOnlyMemory<byte> bytes, Entry? entry)
    {
        _bytes.Add(bytes);
        _entries.Add(entry);
    }

    /// <summary>True if the entry created the transaction with this id. It must be an entry that creates a transaction.</summary>
    public bool IsMakingOf(int index, TransactionId id) =>
        (_entries[index] is TransactionEntry made ? made.Id : EntryCodec.IdOfPosting(_bytes[index])) == id;

    /// <summary>True for a posting.</summary>
    public bool IsPosting(int index) => _entries[index] is null && EntryCodec.KindOf(_bytes[index].Span) == EntryKind.TransactionPosted;

    /// <summary>The id of a posting; false for any other entry.</summary>
    public bool IsPosting(int index, out TransactionId id)
    {
        var isPosting = IsPosting(index);
        id = isPosting ? EntryCodec.IdOfPosting(_bytes[index]) : default;
        return isPosting;
    }

    /// <summary>True for a posting without metadata.</summary>
    public bool IsBarePosting(int index) => IsPosting(index) && !EntryCodec.HasMetadata(_bytes[index].Span);

    /// <summary>Reads a step that has no object; false for any other entry.</summary>
    public bool IsPlainStep(int index, out PlainStep step)
    {
        var isStep = _entries[index] is null && !IsPosting(index);
        step = isStep ? EntryCodec.ReadStep(_bytes[index]) : default;
        return isStep;
    }

    /// <summary>The date that an entry was given; null for none.</summary>
    public Timestamp? DateOf(int index) => _entries[index] is { } entry
        ? entry.Additions?.EffectiveAt
        : EntryCodec.DateOfPosting(_bytes[index].Span);

    /// <summary>The reference of a posting; empty for none.</summary>
    public ReadOnlySpan<byte> ReferenceOfPosting(int index) => EntryCodec.ReferenceOfPosting(_bytes[index].Span);

    /// <summary>The postings as columns over the block's bytes, by their positions; null if there are none.</summary>
    public TransactionBatch? ToBatch()
    {
        var first = _entries.IndexOf(null);
        if (first < 0 || !MemoryMarshal.TryGetArray(_bytes[first], out var block))
        {
            return null;
        }

        var places = new BytesAt[Count];
        for (var i = first; i < places.Length; i++)
        {
            places[i] = IsPosting(i) ? EntryCodec.PlaceOfPosting(_bytes[i], block.Array!) : default;
        }

        return new TransactionBatch(block.Array!, places, places.Length);
    }

    /// <inheritdoc/>
    public IEnumerator<Entry> GetEnumerator()
    {
        for (var i = 0; i < Count; i++)
        {
            yield return this[i];
        }
    }

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
