using System.Buffers.Binary;
using System.Buffers.Text;
using System.Numerics;
using Synod.Ledger;

namespace Synod.Benchmarks;

/// <summary>
/// Writes request bodies as bytes into a reused buffer. The client must need little processor time, since it shares the machine
/// with the measured server.
/// </summary>
internal sealed class TransactionBodies
{
    /// <summary>The free bytes before a body, for the head of its request.</summary>
    public const int HeadRoom = 512;

    private const byte BulkVersion = 1;
    private readonly TransferMix _mix;
    private readonly BodyKind _kind;
    private readonly BodyParts _parts;
    private byte[] _buffer = [];
    private uint[] _amounts = [];
    private int _length;

    public TransactionBodies(BodyParts parts) => (_parts, _mix, _kind) = (parts, parts.Mix, parts.Kind);

    /// <summary>The type of the bodies.</summary>
    public string ContentType => _kind switch
    {
        BodyKind.Binary => BulkTransactions.MediaType,
        BodyKind.NdJson => "application/x-ndjson",
        _ => "application/json",
    };

    /// <summary>The type of the answers.</summary>
    public string Accept => _kind == BodyKind.Binary ? BulkResults.MediaType : ContentType;

    /// <summary>The last body, with <see cref="HeadRoom"/> bytes before it; valid until the next one is written.</summary>
    public Memory<byte> WithHeadRoom => _buffer.AsMemory(0, HeadRoom + _length);

    /// <summary>The amounts of the last request, in order.</summary>
    public ReadOnlySpan<uint> Amounts => _amounts;

    /// <summary>Writes a request's body.</summary>
    /// <param name="first">The number of the first transaction.</param>
    /// <param name="count">How many transactions; a single one is not in an array.</param>
    public ReadOnlyMemory<byte> Write(long first, int count)
    {
        if (_amounts.Length != count)
        {
            _amounts = new uint[count];
            _buffer = new byte[HeadRoom + 8 + (count * _parts.MaxSize)];
        }

        var body = _buffer.AsSpan(HeadRoom);
        _length = _kind == BodyKind.Binary ? WriteBytes(body, first, count) : WriteJson(body, first, count);
        return _buffer.AsMemory(HeadRoom, _length);
    }

    private int WriteBytes(Span<byte> body, long first, int count)
    {
        body[0] = BulkVersion;
        BinaryPrimitives.WriteUInt32BigEndian(body[1..], (uint)count);
        var at = 5;
        for (var i = 0; i < count; i++)
        {
            var transfer = _mix.At(first + i);
            _amounts[i] = _mix.TotalOf(transfer);
            body[at++] = TransferMix.IdLength;
            at += WriteId(body[at..], first + i);
            BinaryPrimitives.WriteUInt16BigEndian(body[at..], (ushort)(_mix.IsReal ? 2 : 1));
            at += 2;
            at += Copy(_parts.Debits[transfer.Debit], body[at..]);
            at += Copy(_parts.Credits[transfer.Credit], body[at..]);
            var zeros = BitOperations.LeadingZeroCount(transfer.Amount) / 8;
            body[at++] = (byte)(4 - zeros);
            BinaryPrimitives.WriteUInt32BigEndian(body[at..], transfer.Amount << (8 * zeros));
            at += 4 - zeros;

            // A plain transfer is posted at once, and has no reference and no metadata.
            at += _mix.IsReal
                ? WriteReal(body[at..], first + i, transfer.Debit, "\0\x02\0\achannel\0\x03web\0\x05order\0\x20"u8, [])
                : Copy([0, 0, 0, 0, 0], body[at..]);
        }

        return at;
    }

    private int WriteJson(Span<byte> body, long first, int count)
    {
        var isArray = _kind == BodyKind.Json && count > 1;
        var at = isArray ? Copy("["u8, body) : 0;
        for (var i = 0; i < count; i++)
        {
            var transfer = _mix.At(first + i);
            _amounts[i] = _mix.TotalOf(transfer);
            at += Copy("{\"id\":\""u8, body[at..]);
            at += WriteId(body[at..], first + i);
            at += Copy(_parts.Debits[transfer.Debit], body[at..]);
            at += Copy(_parts.Credits[transfer.Credit], body[at..]);
            Utf8Formatter.TryFormat(transfer.Amount, body[at..], out var digits);
            at += digits;
            at += _mix.IsReal
                ? WriteReal(body[at..], first + i, transfer.Debit, "\",\"metadata\":{\"channel\":\"web\",\"order\":\""u8, "\"}}"u8)
                : Copy("\"}]}"u8, body[at..]);
            if (_kind == BodyKind.NdJson)
            {
                body[at++] = (byte)'\n';
            }
            else if (isArray)
            {
                body[at++] = (byte)(i + 1 < count ? ',' : ']');
            }
        }

        return at;
    }

    // The fee, the reference and the metadata, whose last value is the id again.
    private int WriteReal(Span<byte> body, long number, int payer, ReadOnlySpan<byte> metadata, ReadOnlySpan<byte> end)
    {
        var at = Copy(_parts.Fees[payer], body);
        at += WriteId(body[at..], number);
        at += Copy(metadata, body[at..]);
        at += WriteId(body[at..], number);
        return at + Copy(end, body[at..]);
    }

    private int WriteId(Span<byte> text, long number)
    {
        _mix.WriteId(number, text);
        return TransferMix.IdLength;
    }

    private static int Copy(ReadOnlySpan<byte> from, Span<byte> to)
    {
        from.CopyTo(to);
        return from.Length;
    }
}
