using System.ComponentModel;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Synod.Ledger;

/// <summary>The period of a debit limit, by the calendar of the ledger's time zone.</summary>
[JsonConverter(typeof(LimitPeriodConverter))]
public enum LimitPeriod
{
    /// <summary>In a response: a period that only a later version knows. No request may have it.</summary>
    Unknown = -1,

    /// <summary>From midnight to midnight.</summary>
    Day = 0,

    /// <summary>A month, which begins on the limit's start day.</summary>
    Month = 1,

    /// <summary>Seven days, which begin on the limit's start day.</summary>
    Week = 2,
}

/// <summary>The names and the lengths of the periods.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class LimitPeriods
{
    private const long MicrosecondsPerDay = 24 * 3_600_000_000L;

    /// <summary>The known periods, the shortest first. Lists of limits have this order.</summary>
    internal static readonly LimitPeriod[] InOrder = [LimitPeriod.Day, LimitPeriod.Week, LimitPeriod.Month];

    /// <summary>The period's word in the API: <c>day</c>, <c>week</c> or <c>month</c>.</summary>
    public static string NameOf(LimitPeriod period) => period switch
    {
        LimitPeriod.Day => "day",
        LimitPeriod.Week => "week",
        LimitPeriod.Month => "month",
        _ => "unknown",
    };

    /// <summary>Reads a period's word. For any other text it returns false, with <see cref="LimitPeriod.Unknown"/>.</summary>
    public static bool TryParse(string? text, out LimitPeriod period)
    {
        period = text switch
        {
            "day" => LimitPeriod.Day,
            "week" => LimitPeriod.Week,
            "month" => LimitPeriod.Month,
            _ => LimitPeriod.Unknown,
        };
        return period != LimitPeriod.Unknown;
    }

    internal static bool IsKnown(LimitPeriod period) => period is LimitPeriod.Day or LimitPeriod.Week or LimitPeriod.Month;

    /// <summary>True if a period that contains a time can have this end in some time zone. Some zones have repeated a whole day.</summary>
    internal static bool MayEndAt(LimitPeriod period, Timestamp end, Timestamp time)
    {
        var days = period switch
        {
            LimitPeriod.Day => 2,
            LimitPeriod.Week => 9,
            _ => 33,
        };
        return time < end && end.Microseconds - time.Microseconds <= days * MicrosecondsPerDay;
    }
}

/// <summary>Writes a period as its word, and reads a word of a later version as <see cref="LimitPeriod.Unknown"/>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class LimitPeriodConverter : JsonConverter<LimitPeriod>
{
    /// <inheritdoc/>
    public override LimitPeriod Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        if (reader.TokenType != JsonTokenType.String)
        {
            throw new JsonException("Expected a string with the period of a limit.");
        }

        return LimitPeriods.TryParse(reader.GetString(), out var period) ? period : LimitPeriod.Unknown;
    }

    /// <inheritdoc/>
    public override void Write(Utf8JsonWriter writer, LimitPeriod value, JsonSerializerOptions options)
    {
        ArgumentNullException.ThrowIfNull(writer);
        writer.WriteStringValue(LimitPeriods.NameOf(value));
    }

    /// <inheritdoc/>
    public override LimitPeriod ReadAsPropertyName(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        LimitPeriods.TryParse(reader.GetString(), out var period) ? period : LimitPeriod.Unknown;

    /// <inheritdoc/>
    public override void WriteAsPropertyName(Utf8JsonWriter writer, LimitPeriod value, JsonSerializerOptions options)
    {
        ArgumentNullException.ThrowIfNull(writer);
        writer.WritePropertyName(LimitPeriods.NameOf(value));
    }
}
