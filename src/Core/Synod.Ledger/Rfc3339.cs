using System.ComponentModel;
using System.Globalization;

namespace Synod.Ledger;

/// <summary>Reads times as RFC 3339 has them. The parsers of .NET refuse some of them, and round others up.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class Rfc3339
{
    private const int Decimals = 6;

    private static readonly TimeSpan MaxOffset = TimeSpan.FromHours(14);

    /// <summary>
    /// Reads a time with <c>Z</c> or an offset, cut to microseconds. Letters may be in lower case, and a space may stand for the
    /// <c>T</c>. A leap second is read as the last microsecond before it.
    /// </summary>
    /// <param name="text">Such as <c>2026-01-31T13:00:00.123456789+01:00</c>.</param>
    /// <param name="time">The time with its offset; in UTC if <see cref="DateTimeOffset"/> cannot hold that offset.</param>
    public static bool TryParse(ReadOnlySpan<char> text, out DateTimeOffset time)
    {
        time = default;
        if (text is not [_, _, _, _, '-', _, _, '-', _, _, 'T' or 't' or ' ', _, _, ':', _, _, ':', _, _, .. var rest]
            || !DateOnly.TryParseExact(text[..10], "O", CultureInfo.InvariantCulture, DateTimeStyles.None, out var day)
            || !TryReadClock(text[11..16], out var clock) || !TryRead(text[17..19], 60, out var second))
        {
            return false;
        }

        var decimals = rest is ['.', .. var after] ? after[..Math.Max(0, after.IndexOfAnyExceptInRange('0', '9'))] : [];
        if (!TryReadOffset(rest is ['.', ..] ? rest[(1 + decimals.Length)..] : rest, out var offset))
        {
            return false;
        }

        long microseconds = second;
        for (var i = 0; i < Decimals; i++)
        {
            microseconds = (10 * microseconds) + (i < decimals.Length ? decimals[i] - '0' : 0);
        }

        var utc = (day.DayNumber * TimeSpan.TicksPerDay) + (clock - offset).Ticks
            + (Math.Min(microseconds, 59_999_999) * TimeSpan.TicksPerMicrosecond);
        var isHeld = offset.Duration() <= MaxOffset && utc >= 0 && utc <= DateTime.MaxValue.Ticks;
        time = isHeld ? new(utc + offset.Ticks, offset) : new(Math.Clamp(utc, 0, DateTime.MaxValue.Ticks), TimeSpan.Zero);
        return true;
    }

    private static bool TryReadOffset(ReadOnlySpan<char> text, out TimeSpan offset)
    {
        offset = default;
        var isRead = text is ['Z' or 'z'] || (text is ['+' or '-', _, _, ':', _, _] && TryReadClock(text[1..], out offset));
        if (text is ['-', ..])
        {
            offset = -offset;
        }

        return isRead;
    }

    // HH:mm
    private static bool TryReadClock(ReadOnlySpan<char> text, out TimeSpan clock)
    {
        var isRead = TryRead(text[..2], 23, out var hours) & TryRead(text[3..], 59, out var minutes);
        clock = new TimeSpan(hours, minutes, 0);
        return isRead;
    }

    private static bool TryRead(ReadOnlySpan<char> pair, int most, out int number)
    {
        number = (10 * (pair[0] - '0')) + pair[1] - '0';
        return char.IsAsciiDigit(pair[0]) && char.IsAsciiDigit(pair[1]) && number <= most;
    }
}
