using System.ComponentModel;
using System.Globalization;
using System.Text.Json.Serialization;

namespace Synod.Ledger;

/// <summary>
/// A point in a shard's time: microseconds since 1970-01-01T00:00:00Z. A block's timestamp is its leader's clock, but always
/// after that of the block before.
/// </summary>
/// <remarks>
/// You can pass a <see cref="DateTimeOffset"/> wherever a timestamp is expected, and compare the two.
/// <see cref="ToDateTimeOffset"/> converts back.
/// </remarks>
/// <param name="Microseconds">0 to 2^53 - 1, so that every JSON reader reads it exactly.</param>
[JsonConverter(typeof(TextConverter<Timestamp>)), TypeConverter(typeof(TextTypeConverter<Timestamp>))]
public readonly record struct Timestamp(long Microseconds) : ITextValue<Timestamp>, IComparable<Timestamp>
{
    /// <summary>The last time that a block can have (in the year 2255).</summary>
    public static Timestamp Max { get; } = new((1L << 53) - 1);

    /// <summary>The timestamp of a clock's reading; times outside the range become its nearest end.</summary>
    public static Timestamp From(DateTimeOffset time) => Clamped(MicrosecondsOf(time - DateTimeOffset.UnixEpoch));

    /// <summary>Reads a time of <see cref="Rfc3339"/>, or one without an offset as UTC; false for anything else.</summary>
    public static bool TryParse(string? text, out Timestamp timestamp)
    {
        var valid = Rfc3339.TryParse(text, out var time) || DateTimeOffset.TryParseExact(
            text, "yyyy-MM-dd'T'HH:mm:ss.FFFFFFFK", CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out time);
        timestamp = From(time);
        return valid;
    }

    /// <summary>The same point as a calendar time in UTC.</summary>
    public DateTimeOffset ToDateTimeOffset() => DateTimeOffset.UnixEpoch.AddTicks(Microseconds * TimeSpan.TicksPerMicrosecond);

    /// <summary>The time of the next block: the leader's clock, or the microsecond after this one.</summary>
    internal Timestamp Next(Timestamp clock) => clock > this ? clock : new Timestamp(Microseconds + 1);

    /// <inheritdoc/>
    public int CompareTo(Timestamp other) => Microseconds.CompareTo(other.Microseconds);

    /// <summary>RFC 3339 with microseconds, in UTC.</summary>
    public override string ToString()
    {
        // The format "O" is many times faster than a custom one. Its last digit is always 0 here, and is cut off.
        Span<char> text = stackalloc char["yyyy-MM-ddTHH:mm:ss.fffffffZ".Length];
        ToDateTimeOffset().UtcDateTime.TryFormat(text, out _, "O", CultureInfo.InvariantCulture);
        return string.Concat(text[..^2], "Z");
    }

    /// <summary>True if <paramref name="left"/> is before <paramref name="right"/>.</summary>
    public static bool operator <(Timestamp left, Timestamp right) => left.Microseconds < right.Microseconds;

    /// <summary>True if <paramref name="left"/> is after <paramref name="right"/>.</summary>
    public static bool operator >(Timestamp left, Timestamp right) => left.Microseconds > right.Microseconds;

    /// <summary>True if <paramref name="left"/> is not after <paramref name="right"/>.</summary>
    public static bool operator <=(Timestamp left, Timestamp right) => left.Microseconds <= right.Microseconds;

    /// <summary>True if <paramref name="left"/> is not before <paramref name="right"/>.</summary>
    public static bool operator >=(Timestamp left, Timestamp right) => left.Microseconds >= right.Microseconds;

    /// <summary>A later time; <see cref="Max"/> at the latest.</summary>
    public static Timestamp operator +(Timestamp time, TimeSpan span) => Clamped(time.Microseconds + MicrosecondsOf(span));

    /// <summary>An earlier time; the start of 1970 at the earliest.</summary>
    public static Timestamp operator -(Timestamp time, TimeSpan span) => Clamped(time.Microseconds - MicrosecondsOf(span));

    /// <summary>The time from <paramref name="right"/> to <paramref name="left"/>.</summary>
    public static TimeSpan operator -(Timestamp left, Timestamp right) => left.ToDateTimeOffset() - right.ToDateTimeOffset();

    // There is no implicit conversion back, since it would make each comparison of the two types ambiguous.
    /// <summary>The same time in whole microseconds. Times before 1970 or after <see cref="Max"/> become the nearer of the two.</summary>
    public static implicit operator Timestamp(DateTimeOffset time) => From(time);

    private static Timestamp Clamped(long microseconds) => new(Math.Clamp(microseconds, 0, Max.Microseconds));

    private static long MicrosecondsOf(TimeSpan span) => span.Ticks / TimeSpan.TicksPerMicrosecond;
}
