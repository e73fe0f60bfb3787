using System.Buffers;
using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Numerics;
using System.Runtime.Serialization;
using System.Text.Json.Serialization;

namespace Synod.Ledger;

/// <summary>
/// The unit that an account counts, <c>CODE/scale</c>: <c>USD/2</c> counts cents, <c>JPY/0</c> whole yen. Fixed for the life of
/// an account. The code is 1 to 12 of <c>A-Z 0-9</c> and begins with a letter; the scale is 0 to 38.
/// </summary>
[JsonConverter(typeof(TextConverter<Asset>)), TypeConverter(typeof(TextTypeConverter<Asset>)), DataContract]
public readonly record struct Asset : ITextValue<Asset>
{
    private const int MaxCodeLength = 12;
    private const int MaxScale = 38;
    private const int MaxDecimalScale = 28;

    private static readonly SearchValues<char> CodeCharacters = SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789");

    private readonly string? _value;

    private Asset(string value) => _value = value;

    /// <summary>The asset as text, <c>CODE/scale</c>.</summary>
    [DataMember(IsRequired = true)]
    public string Value { get => _value ?? ""; private init => _value = value.Length == 0 ? null : Parse(value)._value; }

    /// <summary>How many decimal places one major unit has.</summary>
    public int Scale => int.Parse(Value.AsSpan(Value.IndexOf('/') + 1), provider: null);

    /// <summary>An amount in major units: 123456 of USD/2 is <c>1234.56</c>.</summary>
    public string ToMajor(BigInteger minor)
    {
        var scale = Scale;
        var digits = BigInteger.Abs(minor).ToString(CultureInfo.InvariantCulture).PadLeft(scale + 1, '0');
        var sign = minor.Sign < 0 ? "-" : "";
        return scale == 0 ? sign + digits : $"{sign}{digits[..^scale]}.{digits[^scale..]}";
    }

    /// <summary>Reads an asset; false if <paramref name="text"/> is not one.</summary>
    public static bool TryParse([NotNullWhen(true)] string? text, out Asset asset)
    {
        asset = default;
        var slash = text?.IndexOf('/') ?? -1;
        if (slash is < 1 or > MaxCodeLength || !char.IsAsciiLetterUpper(text![0])
            || text.AsSpan(0, slash).ContainsAnyExcept(CodeCharacters) || !IsScale(text.AsSpan(slash + 1)))
        {
            return false;
        }

        asset = new Asset(text);
        return true;
    }

    /// <summary>Reads an asset.</summary>
    /// <exception cref="FormatException">The text is not an asset.</exception>
    public static Asset Parse(string text) => TryParse(text, out var asset)
        ? asset
        : throw new FormatException(ProblemOf(text));

    /// <summary>Why a text is not an asset, with the asset that was probably meant; null if it is one.</summary>
    public static string? ProblemOf(string? text)
    {
        var quoted = InvalidText.Quote(text);
        var upper = text?.ToUpperInvariant();
        return TryParse(text, out _) ? null
            : TryParse(upper, out var meant) ? $"{quoted} is not in upper case. Did you mean {meant}?"
            : TryParse(upper + "/2", out meant) ? $"{quoted} has no number of decimal places. Did you mean {meant}, for two of them?"
            : InvalidText.Message(text, "An asset is a code and its number of decimal places, such as USD/2. "
                + "The code has 1 to 12 characters (A-Z 0-9) and begins with a letter. The number is 0 to 38.");
    }

    /// <summary>Converts major units to an amount: 25.00 of <c>EUR/2</c> is 2500. Nothing is rounded.</summary>
    /// <exception cref="ArgumentOutOfRangeException">It is negative, has more decimals than the asset, or is too large.</exception>
    public Amount ToAmount(decimal value)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(value);
        var bits = decimal.GetBits(value);
        var minorUnits = (BigInteger)new decimal(bits[0], bits[1], bits[2], isNegative: false, scale: 0);
        var missing = Scale - value.Scale;
        if (missing >= 0)
        {
            minorUnits *= BigInteger.Pow(10, missing);
        }
        else
        {
            minorUnits = BigInteger.DivRem(minorUnits, BigInteger.Pow(10, -missing), out var rest);
            if (!rest.IsZero)
            {
                throw new ArgumentOutOfRangeException(
                    nameof(value), value, $"{Value} allows at most {Scale} decimal places. Round the amount first.");
            }
        }

        return minorUnits <= UInt128.MaxValue
            ? new Amount((UInt128)minorUnits)
            : throw new ArgumentOutOfRangeException(nameof(value), value, $"An amount of {Value} is at most 2^128 - 1 minor units.");
    }

    /// <summary>Converts an amount to major units: 2500 of <c>EUR/2</c> is 25.00.</summary>
    /// <exception cref="OverflowException">It has more digits than a decimal.</exception>
    public decimal ToDecimal(Amount amount) => ToDecimal((BigInteger)amount.Value);

    /// <summary>Converts a balance from minor to major units.</summary>
    /// <exception cref="OverflowException">It has more digits than a decimal.</exception>
    public decimal ToDecimal(BigInteger minorUnits)
    {
        // Trailing zeros are dropped if a decimal has too few digits.
        var scale = Scale;
        while (scale > 0 && (scale > MaxDecimalScale || BigInteger.Abs(minorUnits) > (BigInteger)decimal.MaxValue))
        {
            minorUnits = BigInteger.DivRem(minorUnits, 10, out var rest);
            scale = rest.IsZero ? scale - 1 : throw new OverflowException($"The amount of {Value} has more digits than a decimal.");
        }

        var bits = decimal.GetBits((decimal)minorUnits);
        return new decimal(bits[0], bits[1], bits[2], minorUnits.Sign < 0, (byte)scale);
    }

    /// <inheritdoc/>
    public override string ToString() => Value;

    private static bool IsScale(ReadOnlySpan<char> text) => text.Length switch
    {
        1 => char.IsAsciiDigit(text[0]),
        2 => text[0] is >= '1' and <= '3' && char.IsAsciiDigit(text[1])
            && ((text[0] - '0') * 10) + (text[1] - '0') <= MaxScale,
        _ => false,
    };
}
