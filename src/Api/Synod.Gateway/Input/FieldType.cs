using System.Text.Json;

namespace Synod.Gateway;

/// <summary>Reads the value of a field. After an error the result has no meaning.</summary>
internal delegate T FieldReader<out T>(ref Utf8JsonReader json, ref JsonFields fields, int field, BodyContext context);

/// <summary>The parts of a request that some types of field depend on. A caller sets those that its table needs.</summary>
internal readonly record struct BodyContext(LedgerDates? Dates = null, LedgerName Ledger = default, ListCursor? Cursors = null);

/// <summary>The types of JSON Schema. A value may have several.</summary>
[Flags]
internal enum JsonKind
{
    Null = 1,
    Boolean = 2,
    Integer = 4,
    String = 8,
    Object = 16,
    Array = 32,
}

/// <summary>Describes the values of a field for the OpenAPI document. The rule completes the error for a missing field.</summary>
internal record FieldType(JsonKind Json, string Rule = "")
{
    public string? Pattern { get; init; }

    public string? Format { get; init; }

    public string[]? Words { get; init; }

    /// <summary>The range of a number, or of the length of a string or an array.</summary>
    public (long? Min, long? Max) Range { get; init; }

    /// <summary>The items of an array, or the values of a map.</summary>
    public FieldType? Items { get; init; }

    /// <summary>The .NET type whose schema describes the values instead.</summary>
    public Type? Model { get; init; }
}

/// <summary>A type of field with its reader.</summary>
internal sealed record FieldType<T>(JsonKind Json, string Rule, FieldReader<T> Read) : FieldType(Json, Rule);
