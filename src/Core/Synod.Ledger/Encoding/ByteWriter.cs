using System.Buffers;
using System.Buffers.Binary;
using System.Numerics;
using System.Security.Cryptography;
using System.Text;

namespace Synod.Ledger;

/// <summary>Writes the primitives of docs/reference/formats.md. Refuses values that a reader would refuse.</summary>
/// <param name="start">The caller's buffer. When it is full, a larger one replaces it.</param>
/// <param name="output">Receives the bytes of a full buffer, which then need not grow. Null to keep all bytes in the buffer.</param>
internal ref struct ByteWriter(Span<byte> start, HashedOutput? output = null)
{
    // The length of an amount, and up to 64 bits of it.
    private const int MaxShort = 64;
    private const int MaxSmallAmount = 1 + sizeof(ulong);

    private Span<byte> _buffer = start;

    /// <summary>How many bytes are in the buffer.</summary>
    public int Length { get; private set; }

    /// <summary>The bytes in the buffer; valid until the next write.</summary>
    public readonly ReadOnlySpan<byte> Written => _buffer[..Length];

    /// <summary>Passes the bytes in the buffer to the output.</summary>
    public void Flush()
    {
        output?.Write(Written);
        Length = 0;
    }

    public void U8(byte value) => Take(1)[0] = value;

    public void U16(int value) => BinaryPrimitives.WriteUInt16BigEndian(Take(2), checked((ushort)value));

    public void U32(int value) => BinaryPrimitives.WriteUInt32BigEndian(Take(4), checked((uint)value));

    public void U64(ulong value) => BinaryPrimitives.WriteUInt64BigEndian(Take(8), value);

    public void U128(UInt128 value) => BinaryPrimitives.WriteUInt128BigEndian(Take(16), value);

    public void Bytes(scoped ReadOnlySpan<byte> bytes) => bytes.CopyTo(Take(bytes.Length));

    /// <summary>Bytes with their length before them, a <c>u16</c>.</summary>
    public void Bytes16(scoped ReadOnlySpan<byte> bytes)
    {
        U16(bytes.Length);
        Bytes(bytes);
    }

    /// <summary>A byte that is 0 or 1.</summary>
    public void Flag(bool value) => U8(value ? (byte)1 : (byte)0);

    public void Hash(Hash256 hash) => hash.CopyTo(Take(Hash256.Size));

    public void Str8(string text)
    {
        // The usual case: most transactions have no reference, and reverse none.
        if (text.Length == 0)
        {
            U8(0);
            return;
        }

        var length = Encoding.UTF8.GetByteCount(text);
        Require(length <= byte.MaxValue, "text of over 255 bytes");
        U8((byte)length);
        Encoding.UTF8.GetBytes(text, Take(length));
    }

    public void Str16(string text)
    {
        // Most texts are short and ASCII, and need not be measured first.
        if (text.Length <= MaxShort && TryPutAscii(text, Room(sizeof(ushort) + text.Length)))
        {
            Length += sizeof(ushort) + text.Length;
            return;
        }

        var length = Encoding.UTF8.GetByteCount(text);
        Require(length <= ushort.MaxValue, "text of over 65,535 bytes");
        U16(length);
        Encoding.UTF8.GetBytes(text, Take(length));
    }

    /// <summary>A <c>str8</c> that must not be empty.</summary>
    public void Name(string name)
    {
        Require(name.Length > 0, "an empty name");
        Require(name.Length <= byte.MaxValue, "text of over 255 bytes");
        var taken = Take(1 + name.Length);
        taken[0] = (byte)name.Length;

        // All names are ASCII.
        var status = Ascii.FromUtf16(name, taken[1..], out _);
        Require(status == OperationStatus.Done, "a name that is not ASCII");
    }

    /// <summary>The name of an account or a transaction.</summary>
    public void Name(scoped ReadOnlySpan<byte> ascii)
    {
        Require(ascii.Length is > 0 and <= byte.MaxValue, "an empty name, or one of over 255 bytes");
        var taken = Take(1 + ascii.Length);
        taken[0] = (byte)ascii.Length;
        ascii.CopyTo(taken[1..]);
    }

    public void Amount(Amount amount)
    {
        var value = amount.Value;
        if (value <= ulong.MaxValue)
        {
            // The usual case. Room may flush and so change Length: call it first.
            var room = Room(MaxSmallAmount);
            Length += PutAmount(room, (ulong)value);
            return;
        }

        var size = 16 - ((int)UInt128.LeadingZeroCount(value) / 8);
        U8((byte)size);
        Span<byte> bytes = stackalloc byte[16];
        BinaryPrimitives.WriteUInt128BigEndian(bytes, value);
        Bytes(bytes[(16 - size)..]);
    }

    /// <summary>The amounts of an account's totals: posted debits and credits, and pending ones.</summary>
    public void Totals(in PackedTotals totals)
    {
        if (totals.IsPosted)
        {
            var room = Room((2 * MaxSmallAmount) + 2);
            var end = PutAmount(room, totals.Posted.Debits);
            end += PutAmount(room[end..], totals.Posted.Credits);
            room[end] = 0;
            room[end + 1] = 0;
            Length += end + 2;
            return;
        }

        var (debitsPosted, creditsPosted, debitsPending, creditsPending) = totals.Unpack();
        Amount(debitsPosted);
        Amount(creditsPosted);
        Amount(debitsPending);
        Amount(creditsPending);
    }

    public void Time(Timestamp time)
    {
        Require(time.Microseconds >= 0 && time <= Timestamp.Max, "a time out of range");
        U64((ulong)time.Microseconds);
    }

    /// <summary>An expiry: a time, or 0 for none.</summary>
    public void Expiry(Timestamp? expiry)
    {
        Require(expiry is not { Microseconds: 0 }, "an expiry at the beginning of time");
        Time(expiry ?? default);
    }

    public void EarlierEntry(ulong? position)
    {
        Flag(position is not null);
        if (position is { } there)
        {
            U64(there);
        }
    }

    public void Commitment(Hash256? commitment)
    {
        Flag(commitment is not null);
        if (commitment is { } hash)
        {
            Hash(hash);
        }
    }

    public void Overdraft(Overdraft overdraft)
    {
        Flag(overdraft.Limit is null);
        if (overdraft.Limit is { } limit)
        {
            Amount(limit);
        }
    }

    public void Status(AccountStatus status)
    {
        Require(Enum.IsDefined(status), "an unknown status");
        U8((byte)status);
    }

    public void Side(NormalSide side)
    {
        Require(side is NormalSide.Credit or NormalSide.Debit, "an unknown normal side");
        U8((byte)side);
    }

    public void Transfers(ReadOnlySpan<Transfer> transfers)
    {
        Require(transfers.Length is >= 1 and <= Transfer.MaxPerTransaction, "none or too many transfers");
        U16(transfers.Length);
        foreach (ref readonly var transfer in transfers)
        {
            Name(transfer.Debit.AsSpan());
            Name(transfer.Credit.AsSpan());
            Amount(transfer.Amount);
        }
    }

    // Writes all 64 bits, with the significant bytes first. The next value overwrites the rest.
    private static bool TryPutAscii(string text, Span<byte> room)
    {
        BinaryPrimitives.WriteUInt16BigEndian(room, (ushort)text.Length);
        return Ascii.FromUtf16(text, room[sizeof(ushort)..], out _) == OperationStatus.Done;
    }

    private static int PutAmount(Span<byte> room, ulong amount)
    {
        var digits = sizeof(ulong) - (BitOperations.LeadingZeroCount(amount) / 8);
        room[0] = (byte)digits;
        BinaryPrimitives.WriteUInt64BigEndian(room[1..], amount << (8 * (sizeof(ulong) - digits)));
        return 1 + digits;
    }

    private static void Require(bool condition, string what)
    {
        if (!condition)
        {
            throw new ArgumentException($"There is no encoding of {what} (docs/reference/formats.md).");
        }
    }

    private Span<byte> Take(int count)
    {
        var taken = Room(count);
        Length += count;
        return taken;
    }

    /// <summary>The next bytes of the buffer, without taking them.</summary>
    private Span<byte> Room(int count)
    {
        if (_buffer.Length - Length < count)
        {
            MakeRoom(count);
        }

        return _buffer.Slice(Length, count);
    }

    private void MakeRoom(int count)
    {
        if (output is not null)
        {
            Flush();
        }

        if (_buffer.Length - Length < count)
        {
            var larger = new byte[Math.Max(checked(Length + count), 2 * _buffer.Length)];
            Written.CopyTo(larger);
            _buffer = larger;
        }
    }
}

/// <summary>Writes bytes to a stream, and computes their hash.</summary>
internal sealed class HashedOutput(Stream stream) : IDisposable
{
    // Created on demand, since that costs more than hashing a short message.
    private IncrementalHash? _hash;

    /// <summary>Writes the next bytes.</summary>
    public void Write(ReadOnlySpan<byte> bytes)
    {
        _hash ??= IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        _hash.AppendData(bytes);
        stream.Write(bytes);
    }

    /// <summary>Writes the last bytes, and returns the hash of all. Later bytes begin a new hash.</summary>
    public Hash256 End(ReadOnlySpan<byte> last = default)
    {
        if (_hash is null)
        {
            stream.Write(last);
            return Hash256.Of(last);
        }

        Write(last);
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        _hash.GetHashAndReset(hash);
        return new Hash256(hash);
    }

    public void Dispose() => _hash?.Dispose();
}
