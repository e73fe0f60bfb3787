using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using System.Text.Unicode;

namespace Synod.Ledger;

/// <summary>
/// Reads the primitives of docs/reference/formats.md, in canonical form only. For bytes that <see cref="ByteWriter"/> would not have
/// written it throws a <see cref="FormatException"/> that says what is wrong, and where.
/// </summary>
/// <param name="bytes">The bytes to read.</param>
/// <param name="what">A name for the expected content, for messages: "an entry".</param>
/// <param name="input">The source of further bytes; null for none.</param>
internal ref struct ByteReader(ReadOnlySpan<byte> bytes, string what, SnapshotInput? input = null)
{
    private ReadOnlySpan<byte> _bytes = bytes;
    private int _before;
    private int _at;

    /// <summary>How many bytes were read.</summary>
    public readonly int Position => _before + _at;

    /// <summary>How many bytes are left in the buffer.</summary>
    public readonly int Left => _bytes.Length - _at;

    public byte U8() => Bytes(1)[0];

    public ushort U16() => BinaryPrimitives.ReadUInt16BigEndian(Bytes(2));

    public uint U32() => BinaryPrimitives.ReadUInt32BigEndian(Bytes(4));

    public ulong U64() => BinaryPrimitives.ReadUInt64BigEndian(Bytes(8));

    public UInt128 U128() => BinaryPrimitives.ReadUInt128BigEndian(Bytes(16));

    public Hash256 Hash() => new(Bytes(Hash256.Size));

    /// <summary>The next bytes. If there is a source of further bytes, they are valid only until the next read.</summary>
    public ReadOnlySpan<byte> Bytes(int count)
    {
        if (Left < count)
        {
            Refill(count);
        }

        var taken = _bytes.Slice(_at, count);
        _at += count;
        return taken;
    }

    /// <summary>Bytes with their length before them, a <c>u16</c>.</summary>
    public ReadOnlySpan<byte> Bytes16() => Bytes(U16());

    /// <summary>Checks the format version, the first byte of every format.</summary>
    public void Version(byte known)
    {
        var version = U8();
        if (version != known)
        {
            throw Fault($"it has format version {version}, and this program reads version {known}");
        }
    }

    /// <summary>Reads a format version, which must be within a range.</summary>
    public byte Version(byte first, byte last)
    {
        var version = U8();
        return version >= first && version <= last
            ? version
            : throw Fault($"it has format version {version}, and this program reads versions {first} to {last}");
    }

    public string Str8() => Text(U8());

    public string Str16() => Text(U16());

    public AccountId AccountId() =>
        Ledger.AccountId.TryParse(Bytes(U8()), out var id) ? id : throw Fault("a name in it is not an account id");

    public TransactionId TransactionId() =>
        Ledger.TransactionId.TryParse(Bytes(U8()), out var id) ? id : throw Fault("a name in it is not a transaction id");

    public LedgerName LedgerName() =>
        Ledger.LedgerName.TryParse(Str8(), out var name) ? name : throw Fault("a name in it is not a ledger's name");

    public string TimeZone() => Str8() is var name && LedgerCalendar.IsName(name)
        ? name
        : throw Fault("a text in it is not the name of a time zone");

    public Asset Asset() => Ledger.Asset.TryParse(Str8(), out var asset) ? asset : throw Fault("a text in it is not an asset");

    /// <summary>Reads an asset. If it is the expected one, as usual, no string is allocated.</summary>
    public Asset Asset(Asset expected)
    {
        var text = Bytes(U8());
        return !text.IsEmpty && Ascii.Equals(text, expected.Value) ? expected
            : Ledger.Asset.TryParse(Encoding.ASCII.GetString(text), out var asset) ? asset
            : throw Fault("a text in it is not an asset");
    }

    public Reference Reference() =>
        Ledger.Reference.TryParse(Str16(), out var reference) ? reference : throw Fault("a text in it cannot be a reference");

    /// <summary>A <see cref="ShardLayout.Together"/>, with 0 for none.</summary>
    public int? Together() => U8() switch
    {
        0 => null,
        ShardLayout.FirstPart => ShardLayout.FirstPart,
        var other => throw Fault($"together is {other}"),
    };

    /// <summary>A number of shards, or with <paramref name="least"/> 0 a shard's number.</summary>
    public int Shards(int least)
    {
        var value = U32();
        return value >= least && value <= ShardKey.MaxShards - 1 + least
            ? (int)value
            : throw Fault($"{value} is out of range for shards");
    }

    public Amount Amount()
    {
        var size = U8();
        if (size > 16)
        {
            throw Fault("an amount in it has more than 16 bytes");
        }

        var digits = Bytes(size);
        return size == 0 || digits[0] != 0 ? Ledger.Amount.Of(digits) : throw Fault("an amount in it has leading zeros");
    }

    public Totals Totals() => new(Amount(), Amount(), Amount(), Amount());

    public Timestamp Time()
    {
        var microseconds = U64();
        return microseconds <= (ulong)Timestamp.Max.Microseconds
            ? new Timestamp((long)microseconds)
            : throw Fault("a time in it is out of range");
    }

    /// <summary>An expiry: a time, or 0 for none.</summary>
    public Timestamp? Expiry() => Time() is { Microseconds: > 0 } time ? time : null;

    public ulong? EarlierEntry() => Flag() ? U64() : null;

    public Hash256? Commitment() => Flag() ? Hash() : null;

    public Overdraft Overdraft() => Flag() ? Ledger.Overdraft.Unlimited : new Overdraft(Amount());

    public AccountStatus Status() => (AccountStatus)U8() is var status && Enum.IsDefined(status)
        ? status
        : throw Fault($"there is no status {(int)status}");

    public NormalSide Side() => Flag() ? NormalSide.Debit : NormalSide.Credit;

    /// <summary>A byte that is 0 or 1.</summary>
    public bool Flag() => U8() switch
    {
        0 => false,
        1 => true,
        var other => throw Fault($"a byte that must be 0 or 1 is {other}"),
    };

    public TransferList Transfers()
    {
        var count = U16();
        if (count is 0 or > Transfer.MaxPerTransaction)
        {
            throw Fault($"it has {count} transfers");
        }

        var transfers = new Transfer[count];
        for (var i = 0; i < count; i++)
        {
            transfers[i] = new Transfer(AccountId(), AccountId(), Amount());
            if (transfers[i].Debit == transfers[i].Credit)
            {
                throw Fault($"transfer {i} debits and credits the same account");
            }
        }

        return new TransferList(transfers);
    }

    /// <summary>
    /// Validates and skips a transaction's id and transfers, by the rules of <see cref="TransactionId"/> and <see cref="Transfers"/>.
    /// </summary>
    /// <param name="mayBeNothing">False if an amount of 0 is malformed.</param>
    /// <returns>True if all amounts are at least 1.</returns>
    public bool PassTransfers(bool mayBeNothing = false)
    {
        var hasAmounts = true;
        Require(IdSyntax.IsValid(Bytes(U8())), "a name in it is not a transaction id");
        var count = U16();
        if (count is 0 or > Transfer.MaxPerTransaction)
        {
            throw Fault($"it has {count} transfers");
        }

        for (var i = 0; i < count; i++)
        {
            var debit = Bytes(U8());
            Require(IdSyntax.IsValid(debit), "a name in it is not an account id");
            var credit = Bytes(U8());
            Require(IdSyntax.IsValid(credit), "a name in it is not an account id");
            if (debit.SequenceEqual(credit))
            {
                throw Fault($"transfer {i} debits and credits the same account");
            }

            var size = U8();
            if (size > 16 || (size == 0 && !mayBeNothing))
            {
                throw Fault(size == 0 ? $"transfer {i} moves nothing" : "an amount in it has more than 16 bytes");
            }

            hasAmounts &= size > 0;
            Require(size == 0 || Bytes(size)[0] != 0, "an amount in it has leading zeros");
        }

        return hasAmounts;
    }

    /// <summary>Validates and skips a reference, by the rules of <see cref="Reference"/>.</summary>
    public void PassReference()
    {
        var text = Bytes(U16());
        Require(text.IsEmpty || Ledger.Reference.IsValid(text), "a text in it cannot be a reference");
    }

    /// <summary>Checks that no bytes are left. Otherwise different bytes could mean the same.</summary>
    public void End()
    {
        if (Left == 0 && input is not null)
        {
            _bytes = input.Next(0, 1);
            _before += _at;
            _at = 0;
        }

        if (Left > 0)
        {
            throw Fault($"{Left} bytes are left over");
        }
    }

    /// <summary>An exception for a fault at the current position.</summary>
    public readonly FormatException Fault(string problem) => new($"This is not {what}: {problem} (at byte {Position}).");

    private readonly void Require(bool condition, string otherwise)
    {
        if (!condition)
        {
            throw Fault(otherwise);
        }
    }

    private void Refill(int count)
    {
        if (input is not null)
        {
            _bytes = input.Next(Left, count);
            _before += _at;
            _at = 0;
        }

        if (Left < count)
        {
            throw Fault("it ends too early");
        }
    }

    private string Text(int length)
    {
        var utf8 = Bytes(length);
        return Utf8.IsValid(utf8) ? Encoding.UTF8.GetString(utf8) : throw Fault("a text in it is not well-formed UTF-8");
    }
}

/// <summary>Reads a snapshot in pieces, and checks the checksum at its end.</summary>
internal sealed class SnapshotInput(Stream stream) : IDisposable
{
    private const int PieceBytes = 1 << 16;

    private readonly IncrementalHash _hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);

    // The bytes that the last call returned, and after them those that may be the checksum.
    private byte[] _buffer = new byte[PieceBytes + SHA256.HashSizeInBytes];
    private int _given;
    private int _read;

    /// <summary>Called before each piece is read.</summary>
    public Action? OnPiece { get; set; }

    /// <summary>Reads the next piece.</summary>
    /// <param name="left">How many bytes at the end of the last piece are unread. The new piece begins with them.</param>
    /// <param name="count">How many bytes are needed.</param>
    /// <returns>At least <paramref name="count"/> bytes, unless the snapshot ends before; valid until the next call.</returns>
    public ReadOnlySpan<byte> Next(int left, int count)
    {
        OnPiece?.Invoke();
        var old = _buffer.AsSpan((_given - left).._read);
        var needed = Math.Max(count, PieceBytes) + SHA256.HashSizeInBytes;
        var buffer = _buffer.Length < needed ? new byte[needed] : _buffer;
        old.CopyTo(buffer);
        _buffer = buffer;
        _read = old.Length;
        _read += stream.ReadAtLeast(_buffer.AsSpan(_read), _buffer.Length - _read, throwOnEndOfStream: false);
        _given = Math.Max(left, _read - SHA256.HashSizeInBytes);
        _hash.AppendData(_buffer, left, _given - left);
        return _buffer.AsSpan(0, _given);
    }

    /// <summary>Checks that all bytes were read, and that the checksum matches them.</summary>
    /// <exception cref="FormatException">The checksum does not match.</exception>
    public void End()
    {
        Span<byte> checksum = stackalloc byte[SHA256.HashSizeInBytes];
        _hash.GetHashAndReset(checksum);
        if (!checksum.SequenceEqual(_buffer.AsSpan(_given.._read)))
        {
            throw new FormatException("This is not a snapshot: its checksum does not match its bytes.");
        }
    }

    public void Dispose() => _hash.Dispose();
}

/// <summary>Where a transaction's bytes are in the buffer of its batch.</summary>
internal readonly record struct BytesAt(int Start, int End);
