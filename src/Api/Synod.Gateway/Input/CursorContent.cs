using System.Buffers.Binary;
using System.Text;

namespace Synod.Gateway;

/// <summary>Where a page of transactions or of the journal begins.</summary>
/// <param name="Heights">The blocks as of which the list is read.</param>
internal readonly record struct ChainPageStart(ChainPlace After, ValueList<ulong> Heights);

/// <summary>Where a page of accounts begins.</summary>
/// <param name="Heights">The blocks as of which the list is read.</param>
internal readonly record struct AccountPageStart(AccountId After, ValueList<ulong> Heights);

/// <summary>
/// Decodes the bytes after a cursor's checksum. Any caller can compute that checksum, so each method checks its input, and returns null
/// for bytes that <see cref="ListCursor"/> does not write. The ledger then checks that the result fits its shards.
/// </summary>
internal static class CursorContent
{
    /// <summary>The size of a <see cref="ChainPlace"/>: its time, its shard and its index.</summary>
    public const int PlaceBytes = sizeof(long) + sizeof(int) + sizeof(ulong);

    /// <summary>Numbers of seven bits a byte.</summary>
    public static ValueList<ulong>? NumbersOf(byte[] bytes)
    {
        var numbers = new List<ulong>();
        using var reader = new BinaryReader(new MemoryStream(bytes));
        try
        {
            while (reader.BaseStream.Position < bytes.Length)
            {
                numbers.Add((ulong)reader.Read7BitEncodedInt64());
            }
        }
        catch (Exception e) when (e is EndOfStreamException or FormatException)
        {
            return null;
        }

        return new ValueList<ulong>(numbers);
    }

    public static StatementPosition? BarePositionOf(byte[] bytes) =>
        bytes.Length == sizeof(ulong) ? new StatementPosition(BinaryPrimitives.ReadUInt64BigEndian(bytes), Height: null) : null;

    public static StatementPosition? StatementPositionOf(byte[] bytes)
    {
        if (bytes.Length < sizeof(ulong) || NumbersOf(bytes[sizeof(ulong)..]) is not [var height, ..])
        {
            return null;
        }

        return new StatementPosition(BinaryPrimitives.ReadUInt64BigEndian(bytes), height);
    }

    public static StatementPlace? StatementPlaceOf(byte[] bytes) =>
        NumbersOf(bytes) is [var page, var last] ? new StatementPlace(page, last) : null;

    public static ChainPageStart? ChainPageStartOf(byte[] bytes)
    {
        if (bytes.Length < PlaceBytes || NumbersOf(bytes[PlaceBytes..]) is not [_, ..] heights)
        {
            return null;
        }

        var time = BinaryPrimitives.ReadUInt64BigEndian(bytes);
        var shard = BinaryPrimitives.ReadUInt32BigEndian(bytes.AsSpan(sizeof(long)));
        var index = BinaryPrimitives.ReadUInt64BigEndian(bytes.AsSpan(sizeof(long) + sizeof(int)));
        if (time > (ulong)Timestamp.Max.Microseconds || shard >= ShardKey.MaxShards)
        {
            return null;
        }

        return new ChainPageStart(new ChainPlace(new Timestamp((long)time), (int)shard, index), heights);
    }

    public static AccountPageStart? AccountPageStartOf(byte[] bytes)
    {
        var separator = Array.IndexOf(bytes, (byte)0);
        return separator >= 0 && AccountId.TryParse(Encoding.ASCII.GetString(bytes[..separator]), out var account)
            && NumbersOf(bytes[(separator + 1)..]) is [_, ..] heights
            ? new AccountPageStart(account, heights)
            : null;
    }

    public static GrantPlace? GrantPlaceOf(byte[] bytes) =>
        Encoding.ASCII.GetString(bytes).Split(' ') is [var expiry, var account, var transaction, var rank]
        && PathInput.TryParseWhole(expiry, out var time) && time <= (ulong)Timestamp.Max.Microseconds
        && PathInput.TryParseWhole(rank, out var number)
            ? new GrantPlace(
                new Timestamp((long)time), AccountId.TryParse(account, out var holder) ? holder : null,
                TransactionId.TryParse(transaction, out var id) ? id : null, number)
            : null;
}
