using System.Buffers.Binary;
using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Text;
using System.Text.Unicode;

namespace Synod.Ledger;

/// <summary>Validates pairs of UTF-8, and sorts them into the binary form of <see cref="Metadata"/>. It makes no strings.</summary>
/// <param name="buffer">The caller's buffer. When it is full, a larger one replaces it.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public ref struct MetadataBuilder(Span<byte> buffer)
{
    /// <summary>A buffer of this size holds most metadata.</summary>
    public const int UsualBytes = 256;

    // The pairs, without their count.
    private Span<byte> _buffer = buffer;
    private int _length;
    private int _count;
    private int _lastPair;
    private string? _problem;

    /// <summary>True if a key was added after a higher one.</summary>
    internal bool WasUnsorted { get; private set; }

    /// <summary>Adds a pair. If it breaks a rule, <see cref="TryBuild"/> says so.</summary>
    public void Add(scoped ReadOnlySpan<byte> key, scoped ReadOnlySpan<byte> value)
    {
        _count++;
        _problem ??= Utf8.IsValid(key) && Utf8.IsValid(value) ? Insert(key, value) : "a text in it is not well-formed UTF-8";
    }

    /// <summary>Creates the metadata. False, with the broken rule in <paramref name="problem"/>, if the pairs are invalid.</summary>
    public readonly bool TryBuild([NotNullWhen(true)] out Metadata? metadata, out string problem)
    {
        problem = _count > Metadata.MaxPairs ? $"Metadata has at most {Metadata.MaxPairs} pairs." : _problem ?? "";
        metadata = problem.Length > 0 ? null : Metadata.OfChecked(_count, _buffer[.._length]);
        return metadata is not null;
    }

    internal void Add(string key, string value)
    {
        if (!WellFormedText.IsValid(key) || !WellFormedText.IsValid(value))
        {
            _problem ??= "Metadata must be well-formed Unicode.";
        }

        Add(Utf8Of(key, stackalloc byte[Metadata.MaxKeyBytes]), Utf8Of(value, stackalloc byte[UsualBytes]));
    }

    private static Span<byte> Utf8Of(string text, Span<byte> room)
    {
        ArgumentNullException.ThrowIfNull(text);
        return Encoding.UTF8.TryGetBytes(text, room, out var length) ? room[..length] : Encoding.UTF8.GetBytes(text);
    }

    // Returns the broken rule, or null.
    private string? Insert(scoped ReadOnlySpan<byte> key, scoped ReadOnlySpan<byte> value)
    {
        if (key.IsEmpty || key.Length > Metadata.MaxKeyBytes)
        {
            return $"A key of the metadata has 1 to {Metadata.MaxKeyBytes} bytes.";
        }

        var at = PlaceOf(key);
        if (at < _length && key.SequenceEqual(PairAt(at).Key))
        {
            return $"The metadata has the key '{Encoding.UTF8.GetString(key)}' twice.";
        }

        var size = (2 * sizeof(ushort)) + key.Length + value.Length;
        if (size > Metadata.MaxBytes - sizeof(ushort) - _length)
        {
            return $"Metadata has at most {Metadata.MaxBytes} bytes.";
        }

        if (_length + size > _buffer.Length)
        {
            var larger = new byte[Math.Min(4 * (_length + size), Metadata.MaxBytes)];
            _buffer[.._length].CopyTo(larger);
            _buffer = larger;
        }

        _buffer[at.._length].CopyTo(_buffer[(at + size)..]);
        Put(key, at);
        Put(value, at + sizeof(ushort) + key.Length);
        WasUnsorted |= at < _length;
        _lastPair = at < _length ? _lastPair + size : at;
        _length += size;
        return null;
    }

    // The offset of the first pair whose key is not lower. Keys that come sorted need one comparison each.
    private readonly int PlaceOf(scoped ReadOnlySpan<byte> key)
    {
        if (_length == 0 || PairAt(_lastPair).Key.SequenceCompareTo(key) < 0)
        {
            return _length;
        }

        var at = 0;
        while (PairAt(at).Key.SequenceCompareTo(key) < 0)
        {
            at += PairAt(at).Size;
        }

        return at;
    }

    private readonly Utf8Pair PairAt(int at) => new(_buffer[at..]);

    private readonly void Put(scoped ReadOnlySpan<byte> text, int at)
    {
        BinaryPrimitives.WriteUInt16BigEndian(_buffer[at..], (ushort)text.Length);
        text.CopyTo(_buffer[(at + sizeof(ushort))..]);
    }
}
