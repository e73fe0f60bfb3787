using Synod.Consensus;
using Synod.Proofs;

namespace Synod.Engine.Ports;

/// <summary>Computes the checksums of many <see cref="SlotRecord"/>s together, which is several times faster for small ones.</summary>
public static class SlotRecords
{
    /// <summary>Serializes each state as a record with its checksum, and returns the records in the same order.</summary>
    public static byte[][] Encode(IEnumerable<SlotState> states)
    {
        var records = states.Select(SlotRecord.EncodeWithoutChecksum).ToArray();
        var checksums = ChecksumsOf(records.Select(record => (ReadOnlyMemory<byte>)record));
        for (var i = 0; i < records.Length; i++)
        {
            checksums[i].CopyTo(records[i].AsSpan(^Hash256.Size));
        }

        return records;
    }

    /// <summary>Reads each record, in order.</summary>
    /// <exception cref="FormatException">One is not a valid record: the message says what is wrong.</exception>
    public static SlotState[] DecodeAll(IReadOnlyList<ReadOnlyMemory<byte>> records) => [.. records.Zip(ChecksumsOf(records), Decode)];

    /// <summary>Computes the expected checksum of each record, to pass to <see cref="Decode"/>.</summary>
    public static Hash256[] ChecksumsOf(IEnumerable<ReadOnlyMemory<byte>> records) =>
        Hash256.OfEach([.. records.Select(record => record[..Math.Max(0, record.Length - Hash256.Size)])]);

    /// <summary>Reads a record, as <see cref="SlotRecord.Decode(ReadOnlyMemory{byte})"/> does.</summary>
    /// <exception cref="FormatException">The bytes are not a valid record: the message says what is wrong.</exception>
    public static SlotState Decode(ReadOnlyMemory<byte> record, Hash256 checksum)
    {
        Span<byte> bytes = stackalloc byte[Hash256.Size];
        checksum.CopyTo(bytes);
        return SlotRecord.Decode(record, bytes);
    }
}
