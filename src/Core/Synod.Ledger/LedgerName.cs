using System.Buffers;
using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.Serialization;
using System.Text.Json.Serialization;

namespace Synod.Ledger;

/// <summary>The name of a ledger: 1 to 63 of <c>a-z 0-9 -</c>, beginning with a letter or a digit (docs/reference/formats.md).</summary>
[JsonConverter(typeof(TextConverter<LedgerName>)), TypeConverter(typeof(TextTypeConverter<LedgerName>)), DataContract]
public readonly record struct LedgerName : ITextValue<LedgerName>
{
    /// <summary>The most characters that a name may have.</summary>
    public const int MaxLength = 63;

    /// <summary>The rule for names, as a sentence.</summary>
    public const string Rule = "A ledger's name is 1 to 63 of a-z 0-9 - and begins with a letter or a digit.";

    private static readonly SearchValues<char> Characters = SearchValues.Create("abcdefghijklmnopqrstuvwxyz0123456789-");

    private readonly string? _value;

    private LedgerName(string value) => _value = value;

    /// <summary>The ledger list, a ledger that records all others. Users can read it, but not create it.</summary>
    public static LedgerName Directory { get; } = new("synod");

    /// <summary>The name as text.</summary>
    [DataMember(IsRequired = true)]
    public string Value { get => _value ?? ""; private init => _value = value.Length == 0 ? null : Parse(value)._value; }

    /// <summary>Reads a name; false if <paramref name="text"/> is not one.</summary>
    public static bool TryParse([NotNullWhen(true)] string? text, out LedgerName name)
    {
        name = default;
        if (text is null || text.Length is 0 or > MaxLength || text[0] == '-' || text.AsSpan().ContainsAnyExcept(Characters))
        {
            return false;
        }

        name = new LedgerName(text);
        return true;
    }

    /// <summary>Reads a name.</summary>
    /// <exception cref="FormatException">The text is not a ledger's name.</exception>
    public static LedgerName Parse(string text) => TryParse(text, out var name)
        ? name
        : throw new FormatException(InvalidText.Message(text, Rule));

    /// <inheritdoc/>
    public override string ToString() => Value;
}
