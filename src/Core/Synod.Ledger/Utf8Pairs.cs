using System.Buffers.Binary;
using System.ComponentModel;

namespace Synod.Ledger;

/// <summary>Enumerates the pairs of metadata in place, without making strings.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public ref struct Utf8Pairs(Metadata metadata)
{
    private ReadOnlySpan<byte> _rest = metadata.Count == 0 ? [] : metadata.Bytes[sizeof(ushort)..];

    /// <summary>The pair that <see cref="MoveNext"/> has reached.</summary>
    public Utf8Pair Current { get; private set; }

    /// <summary>For <c>foreach</c>.</summary>
    public readonly Utf8Pairs GetEnumerator() => this;

    /// <summary>Goes to the next pair; false after the last.</summary>
    public bool MoveNext()
    {
        if (_rest.IsEmpty)
        {
            return false;
        }

        Current = new Utf8Pair(_rest);
        _rest = _rest[Current.Size..];
        return true;
    }
}

/// <summary>A pair of metadata.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly ref struct Utf8Pair
{
    /// <summary>Reads the pair with which valid bytes begin.</summary>
    internal Utf8Pair(ReadOnlySpan<byte> bytes)
    {
        Key = TextAt(bytes);
        Value = TextAt(bytes[(sizeof(ushort) + Key.Length)..]);
    }

    /// <summary>The key, in UTF-8.</summary>
    public ReadOnlySpan<byte> Key { get; }

    /// <summary>The value, in UTF-8.</summary>
    public ReadOnlySpan<byte> Value { get; }

    /// <summary>The length of its binary form.</summary>
    internal int Size => (2 * sizeof(ushort)) + Key.Length + Value.Length;

    private static ReadOnlySpan<byte> TextAt(ReadOnlySpan<byte> bytes) =>
        bytes.Slice(sizeof(ushort), BinaryPrimitives.ReadUInt16BigEndian(bytes));
}
