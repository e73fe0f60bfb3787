using System.Buffers;
using System.ComponentModel;
using System.Runtime.InteropServices;
using System.Runtime.Serialization;
using System.Security.Cryptography;
using System.Text.Json.Serialization;

namespace Synod.Proofs;

/// <summary>A SHA-256 digest. It is a struct, so that millions of them do not burden the garbage collector.</summary>
[JsonConverter(typeof(TextConverter<Hash256>)), TypeConverter(typeof(TextTypeConverter<Hash256>)), DataContract]
public readonly record struct Hash256 : ITextValue<Hash256>
{
    /// <summary>The length in bytes.</summary>
    public const int Size = 32;

    // Each thread reuses one context: creating it costs more than hashing a short message.
    [ThreadStatic]
    private static IncrementalHash? Context;

    // The bytes in memory order, so that an array of digests can be read as one span of bytes.
    private readonly ulong _a, _b, _c, _d;

    /// <summary>The digest with these 32 bytes.</summary>
    /// <exception cref="ArgumentException">There are not 32 bytes.</exception>
    public Hash256(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length != Size)
        {
            throw new ArgumentException("A SHA-256 digest has 32 bytes.", nameof(bytes));
        }

        _a = MemoryMarshal.Read<ulong>(bytes);
        _b = MemoryMarshal.Read<ulong>(bytes[8..]);
        _c = MemoryMarshal.Read<ulong>(bytes[16..]);
        _d = MemoryMarshal.Read<ulong>(bytes[24..]);
    }

    /// <summary>32 zero bytes, which stand for "no digest yet".</summary>
    public static Hash256 Zero => default;

    /// <summary>SHA-256 of some bytes.</summary>
    public static Hash256 Of(ReadOnlySpan<byte> bytes)
    {
        Span<byte> digest = stackalloc byte[Size];
        var context = Context ?? IncrementalHash.CreateHash(HashAlgorithmName.SHA256);

        // A context that throws may have kept a part of the message, and is not used again.
        Context = null;
        context.AppendData(bytes);
        context.GetHashAndReset(digest);
        Context = context;
        return new Hash256(digest);
    }

    /// <summary>SHA-256 of each of many messages, in order: many times faster than one by one.</summary>
    public static Hash256[] OfEach(ReadOnlySpan<ReadOnlyMemory<byte>> messages)
    {
        var hashes = new Hash256[messages.Length];
        ManySha256.Hash(new Messages<ReadOnlyMemory<byte>, WholeForm>(messages), hashes);
        return hashes;
    }

    /// <summary>
    /// Reads 64 lower-case hex digits or 44 base64 characters in their only canonical form; false for anything else.
    /// </summary>
    public static bool TryParse(string? text, out Hash256 hash)
    {
        hash = default;
        if (text is null)
        {
            return false;
        }

        Span<byte> bytes = stackalloc byte[Size];
        var isHex = text.Length == 2 * Size;
        if (isHex ? !TryReadHex(text, bytes) : !TryReadBase64(text, bytes))
        {
            return false;
        }

        // Upper-case hex and base64 with non-zero spare bits decode too. Only the canonical text is accepted.
        var parsed = new Hash256(bytes);
        if ((isHex ? parsed.ToString() : parsed.ToBase64()) != text)
        {
            return false;
        }

        hash = parsed;
        return true;
    }

    /// <summary>Writes the 32 bytes.</summary>
    public void CopyTo(Span<byte> destination) => MemoryMarshal.Write(destination, in this);

    /// <summary>The 32 bytes.</summary>
    public byte[] ToArray()
    {
        var bytes = new byte[Size];
        CopyTo(bytes);
        return bytes;
    }

    /// <summary>The digest in base64, as C2SP notes write it.</summary>
    public string ToBase64()
    {
        Span<byte> bytes = stackalloc byte[Size];
        CopyTo(bytes);
        return Convert.ToBase64String(bytes);
    }

    /// <summary>The digest in lower-case hex.</summary>
    public override string ToString()
    {
        Span<byte> bytes = stackalloc byte[Size];
        CopyTo(bytes);
        return Convert.ToHexStringLower(bytes);
    }

    // Required, since grain state of version 1.4 has hashes without their digits, and those must not be read as zero.
    [DataMember(IsRequired = true)]
    private string Value
    {
        get => ToString();
        init => this = TryParse(value, out var hash) ? hash : throw new FormatException($"'{value}' is not a SHA-256 digest.");
    }

    private static bool TryReadHex(string text, Span<byte> bytes) =>
        Convert.FromHexString(text, bytes, out _, out var written) == OperationStatus.Done && written == Size;

    private static bool TryReadBase64(string text, Span<byte> bytes) =>
        text.Length == 44 && Convert.TryFromBase64String(text, bytes, out var written) && written == Size;
}
