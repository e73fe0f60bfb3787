using System.ComponentModel;
using System.Runtime.Serialization;
using System.Text;
using System.Text.Json.Serialization;
using System.Text.Unicode;

namespace Synod.Ledger;

/// <summary>
/// A client's own reference for a transaction (an invoice number, a payment order): at most 256 bytes of UTF-8 without control
/// characters. It is a part of the leaf and cannot be erased: personal data belongs in the metadata.
/// </summary>
[JsonConverter(typeof(TextConverter<Reference>)), TypeConverter(typeof(TextTypeConverter<Reference>)), DataContract]
public readonly record struct Reference : ITextValue<Reference>
{
    /// <summary>The most bytes that a reference may have.</summary>
    public const int MaxBytes = 256;

    private readonly string? _value;

    private Reference(string value) => _value = value;

    /// <summary>The reference as text; empty for none.</summary>
    [DataMember(IsRequired = true)]
    public string Value { get => _value ?? ""; private init => _value = value.Length == 0 ? null : Parse(value)._value; }

    /// <summary>How many bytes of UTF-8 it has.</summary>
    internal int Size => _value is null ? 0 : Encoding.UTF8.GetByteCount(_value);

    /// <summary>Reads a reference; false if <paramref name="text"/> cannot be one. Null and "" mean none.</summary>
    public static bool TryParse(string? text, out Reference reference)
    {
        reference = default;
        if (string.IsNullOrEmpty(text))
        {
            return true;
        }

        if (!WellFormedText.IsValid(text) || text.AsSpan().ContainsAnyInRange('\0', '\x1f') || text.Contains('\x7f')
            || Encoding.UTF8.GetByteCount(text) > MaxBytes)
        {
            return false;
        }

        reference = new Reference(text);
        return true;
    }

    /// <summary>True if the bytes, as UTF-8, are a reference.</summary>
    internal static bool IsValid(ReadOnlySpan<byte> utf8) =>
        utf8.Length <= MaxBytes && Utf8.IsValid(utf8) && !utf8.ContainsAnyInRange<byte>(0, 0x1f) && !utf8.Contains<byte>(0x7f);

    /// <summary>Reads a reference.</summary>
    /// <exception cref="FormatException">The text cannot be a reference.</exception>
    public static Reference Parse(string text) => TryParse(text, out var reference)
        ? reference
        : throw new FormatException("A reference must have at most 256 bytes of UTF-8, without control characters.");

    /// <inheritdoc/>
    public override string ToString() => Value;

    // Null and "" both mean none, and are equal.
    /// <inheritdoc/>
    public bool Equals(Reference other) => string.Equals(Value, other.Value, StringComparison.Ordinal);

    /// <inheritdoc/>
    public override int GetHashCode() => Value.GetHashCode(StringComparison.Ordinal);
}
