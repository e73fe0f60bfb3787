using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Synod.Proofs;

/// <summary>Writes a value as the JSON string of its text, and reads only such strings.</summary>
/// <typeparam name="T">The value.</typeparam>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class TextConverter<T> : JsonConverter<T>
    where T : struct, ITextValue<T>
{
    /// <inheritdoc/>
    public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        reader.TokenType == JsonTokenType.String ? Parse(reader.GetString()) : throw NotAText();

    /// <inheritdoc/>
    public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options)
    {
        ArgumentNullException.ThrowIfNull(writer);
        writer.WriteStringValue(value.ToString());
    }

    /// <inheritdoc/>
    public override T ReadAsPropertyName(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        Parse(reader.GetString());

    /// <inheritdoc/>
    public override void WriteAsPropertyName(Utf8JsonWriter writer, T value, JsonSerializerOptions options)
    {
        ArgumentNullException.ThrowIfNull(writer);
        writer.WritePropertyName(value.ToString()!);
    }

    private static T Parse(string? text) => T.TryParse(text, out var value) ? value : throw NotAText();

    private static JsonException NotAText() => new($"Expected a string with a valid {typeof(T).Name}.");
}

/// <summary>A value that is written as one text, which its <see cref="object.ToString"/> gives.</summary>
/// <remarks>
/// Orleans stores grain state with Newtonsoft.Json, which skips a property without a setter. So a value without a public setter is a data
/// contract, whose member has a private one.
/// </remarks>
/// <typeparam name="TSelf">The value.</typeparam>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface ITextValue<TSelf> : IParsable<TSelf>
    where TSelf : struct, ITextValue<TSelf>
{
    /// <summary>Reads the text; false if it is not that of a value.</summary>
    static abstract bool TryParse(string? text, out TSelf value);

    // These two are explicit. Beside a public overload with a format provider, the rule CA1305 would flag each call of Parse(text).
    /// <inheritdoc/>
    static TSelf IParsable<TSelf>.Parse(string s, IFormatProvider? provider)
    {
        ArgumentNullException.ThrowIfNull(s);
        return TSelf.TryParse(s, out var value) ? value : throw new FormatException($"The text is not a valid {typeof(TSelf).Name}.");
    }

    /// <inheritdoc/>
    static bool IParsable<TSelf>.TryParse([NotNullWhen(true)] string? s, IFormatProvider? provider, out TSelf result)
    {
        result = default;
        return s is not null && TSelf.TryParse(s, out result);
    }
}

/// <summary>Writes an enum as the words of its <see cref="JsonStringEnumMemberNameAttribute"/>s, and reads no numbers.</summary>
/// <typeparam name="T">The enum.</typeparam>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class WordConverter<T>() : JsonStringEnumConverter<T>(namingPolicy: null, allowIntegerValues: false)
    where T : struct, Enum;

/// <summary>Reads a value from its text, for keys of dictionaries in Newtonsoft.Json and for configuration.</summary>
/// <typeparam name="T">The value.</typeparam>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class TextTypeConverter<T> : TypeConverter
    where T : struct, ITextValue<T>
{
    /// <inheritdoc/>
    public override bool CanConvertFrom(ITypeDescriptorContext? context, Type sourceType) => sourceType == typeof(string);

    /// <summary>False, since Newtonsoft.Json would otherwise refuse the objects that stored state has.</summary>
    public override bool CanConvertTo(ITypeDescriptorContext? context, Type? destinationType) => false;

    /// <inheritdoc/>
    public override object ConvertFrom(ITypeDescriptorContext? context, CultureInfo? culture, object value) =>
        T.TryParse(value as string, out var parsed) ? parsed : throw new FormatException($"'{value}' is not a valid {typeof(T).Name}.");
}
