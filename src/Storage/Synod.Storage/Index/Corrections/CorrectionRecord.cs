using System.Buffers.Binary;
using Synod.Ledger;

namespace Synod.Index;

/// <summary>
/// One correction, 53 bytes on disk. In a run it holds the running sums of its account's corrections, so one record gives the total before
/// a date.
/// </summary>
/// <param name="Place">The account's number in the order of opening.</param>
/// <param name="Time">The time from which it counts, in microseconds.</param>
/// <param name="Index">The position in the tree of the entry that made it.</param>
/// <param name="IsTakenBack">True if the entry's amounts are taken back.</param>
/// <param name="Debits">Debits, modulo 2^128: an amount that is taken back is added as its complement.</param>
/// <param name="Credits">Credits, likewise.</param>
internal readonly record struct CorrectionRecord(
    int Place, long Time, ulong Index, bool IsTakenBack, UInt128 Debits, UInt128 Credits) : IComparable<CorrectionRecord>
{
    public const int Bytes = sizeof(int) + sizeof(long) + sizeof(ulong) + 1 + (2 * Half);

    private const int TimeAt = sizeof(int);
    private const int IndexAt = TimeAt + sizeof(long);
    private const int FlagAt = IndexAt + sizeof(ulong);
    private const int DebitsAt = FlagAt + 1;
    private const int Half = 16;

    /// <summary>The record of a correction.</summary>
    public static CorrectionRecord Of(in Correction correction)
    {
        var debits = correction.Debits.Value;
        var credits = correction.Credits.Value;
        return new CorrectionRecord(
            correction.Place, correction.At.Time.Microseconds, correction.At.Index, correction.IsTakenBack,
            correction.IsTakenBack ? unchecked(UInt128.Zero - debits) : debits,
            correction.IsTakenBack ? unchecked(UInt128.Zero - credits) : credits);
    }

    /// <summary>A search key that sorts just before an account's records from a given place in the order of dates.</summary>
    public static CorrectionRecord At(int account, DatedPlace place) => new(account, place.Time.Microseconds, place.Index, false, 0, 0);

    public static CorrectionRecord Read(ReadOnlySpan<byte> bytes) => new(
        BinaryPrimitives.ReadInt32LittleEndian(bytes),
        BinaryPrimitives.ReadInt64LittleEndian(bytes[TimeAt..]),
        BinaryPrimitives.ReadUInt64LittleEndian(bytes[IndexAt..]),
        bytes[FlagAt] != 0,
        BinaryPrimitives.ReadUInt128LittleEndian(bytes[DebitsAt..]),
        BinaryPrimitives.ReadUInt128LittleEndian(bytes[(DebitsAt + Half)..]));

    public void Write(Span<byte> bytes)
    {
        BinaryPrimitives.WriteInt32LittleEndian(bytes, Place);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[TimeAt..], Time);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes[IndexAt..], Index);
        bytes[FlagAt] = IsTakenBack ? (byte)1 : (byte)0;
        BinaryPrimitives.WriteUInt128LittleEndian(bytes[DebitsAt..], Debits);
        BinaryPrimitives.WriteUInt128LittleEndian(bytes[(DebitsAt + Half)..], Credits);
    }

    /// <summary>The correction, if it is not taken back.</summary>
    public Correction ToCorrection() =>
        new(Place, new DatedPlace(new Timestamp(Time), Index), IsTakenBack, new Amount(Debits), new Amount(Credits));

    /// <summary>This correction, with the sums of another subtracted.</summary>
    public CorrectionRecord Less(in CorrectionRecord before) => this with
    {
        Debits = unchecked(Debits - before.Debits),
        Credits = unchecked(Credits - before.Credits),
    };

    /// <summary>The same correction with the sums of another added.</summary>
    public CorrectionRecord Plus(in CorrectionRecord before) => this with
    {
        Debits = unchecked(Debits + before.Debits),
        Credits = unchecked(Credits + before.Credits),
    };

    /// <summary>True if it comes before a place in the order of dates, regardless of its account.</summary>
    public bool IsBefore(DatedPlace place) => new DatedPlace(new Timestamp(Time), Index).IsBefore(place);

    public int CompareTo(CorrectionRecord other) => Place != other.Place ? Place.CompareTo(other.Place)
        : Time != other.Time ? Time.CompareTo(other.Time)
        : Index.CompareTo(other.Index);
}
