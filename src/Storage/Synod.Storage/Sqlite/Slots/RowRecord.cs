using Synod.Consensus;
using Synod.Proofs;

namespace Synod.Storage.Sqlite;

/// <summary>
/// The content of a slot's row: a slot record, or the byte 2 and a slot record with the value's location in place of the value
/// (docs/reference/formats.md, "Values beside SQLite").
/// </summary>
/// <param name="State">The promise and the vote. If there is a location, the vote's value is not the block.</param>
/// <param name="Location">Where the value is; null if it is in <paramref name="State"/>.</param>
internal sealed record RowRecord(SlotState State, ValueLocation? Location)
{
    // A slot record begins with its version, 1.
    private const byte OutsideMark = 2;

    /// <summary>How many bytes of memory the value takes when it is read.</summary>
    public int ValueLength => Location?.Length ?? State.Vote?.Value.Length ?? 0;

    /// <summary>The bytes of a row with the value in it.</summary>
    public static byte[] Encode(SlotState state) => SlotRecord.Encode(state);

    /// <summary>The bytes of a row whose value is elsewhere. It must be one of the <see cref="ShortRecords"/>.</summary>
    public static byte[] Encode(SlotState state, Vote vote, in ValueLocation place) =>
        [OutsideMark, .. SlotRecord.Encode(state with { Vote = new Vote(vote.Ballot, place.ToBytes()) })];

    /// <summary>True for the bytes of a row whose value is elsewhere.</summary>
    public static bool IsOutside(ReadOnlySpan<byte> record) => record is [OutsideMark, ..];

    /// <summary>Reads a row, given the result of <see cref="SlotRecords.ChecksumsOf"/> for its bytes.</summary>
    /// <exception cref="FormatException">The bytes are not a valid record: the message says what is wrong.</exception>
    public static RowRecord Decode(ReadOnlyMemory<byte> record, Hash256 checksum) =>
        IsOutside(record.Span) ? Decode(record) : new RowRecord(SlotRecords.Decode(record, checksum), null);

    /// <summary>Reads a row. The state may keep a slice of <paramref name="record"/>, which must not change.</summary>
    /// <exception cref="FormatException">The bytes are not a valid record: the message says what is wrong.</exception>
    public static RowRecord Decode(ReadOnlyMemory<byte> record)
    {
        if (!IsOutside(record.Span))
        {
            return new RowRecord(SlotRecord.Decode(record), null);
        }

        var state = SlotRecord.Decode(record[1..]);
        return new RowRecord(state, ValueLocation.Parse(state.Vote is { } vote ? vote.Value.Span : default));
    }

    /// <summary>The acceptor's state, with the value read from its file if it is outside the row.</summary>
    /// <exception cref="FormatException">The value is missing or damaged.</exception>
    /// <exception cref="StoreException">The disk failed.</exception>
    public SlotState Resolve(ValueLog values) => Location is { } place
        ? State with { Vote = new Vote(State.Vote!.Ballot, values.Read(place)) }
        : State;
}
