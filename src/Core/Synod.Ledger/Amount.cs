using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Numerics;
using System.Text.Json.Serialization;

namespace Synod.Ledger;

/// <summary>
/// A quantity of minor units of an asset (cents, not euros), from 0 to 2^128 - 1. In JSON and on the command line it is a string
/// of decimal digits, never a floating-point number.
/// </summary>
/// <remarks>
/// Its arithmetic is exact: a result outside that range throws, even in unchecked code. A balance can be negative, so it is a
/// <see cref="BigInteger"/>. You can compare an amount with a balance, and add it to one. Neither knows its asset.
/// </remarks>
/// <param name="Value">The number of minor units.</param>
[JsonConverter(typeof(TextConverter<Amount>)), TypeConverter(typeof(TextTypeConverter<Amount>))]
public readonly record struct Amount(UInt128 Value) : ITextValue<Amount>, IComparable<Amount>
{
    /// <summary>The longest text of an amount: 2^128 - 1 has 39 digits.</summary>
    public const int MaxDigits = 39;

    // Numbers of this many digits always fit.
    private const int DigitsOf64Bits = 19;

    /// <summary>The amount 0.</summary>
    public static Amount Zero => default;

    /// <summary>True for 0.</summary>
    public bool IsZero => Value == UInt128.Zero;

    /// <summary>
    /// Reads decimal digits without a sign, a point, an exponent, white space or leading zeros; false for any other text, and for
    /// numbers over 2^128 - 1.
    /// </summary>
    public static bool TryParse([NotNullWhen(true)] string? text, out Amount amount)
    {
        amount = default;
        if (text is null || text.Length is 0 or > MaxDigits || (text[0] == '0' && text.Length > 1))
        {
            return false;
        }

        // .NET's parsers ignore NUL characters after a number.
        if (text[^1] == '\0' || !UInt128.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var value))
        {
            return false;
        }

        amount = new Amount(value);
        return true;
    }

    /// <summary>Reads an amount from ASCII digits, by the same rules.</summary>
    public static bool TryParse(ReadOnlySpan<byte> ascii, out Amount amount)
    {
        amount = default;
        if (ascii.Length is 0 or > MaxDigits || (ascii[0] == (byte)'0' && ascii.Length > 1) || ascii[^1] == 0)
        {
            return false;
        }

        // Fast path: nearly all amounts fit 64 bits, which parse much faster than 128.
        UInt128 value;
        bool isRead;
        if (ascii.Length <= DigitsOf64Bits)
        {
            isRead = ulong.TryParse(ascii, NumberStyles.None, CultureInfo.InvariantCulture, out var low);
            value = low;
        }
        else
        {
            isRead = UInt128.TryParse(ascii, NumberStyles.None, CultureInfo.InvariantCulture, out value);
        }

        amount = isRead ? new Amount(value) : default;
        return isRead;
    }

    /// <summary>Reads an amount.</summary>
    /// <exception cref="FormatException">The text is not an amount.</exception>
    public static Amount Parse(string text) => TryParse(text, out var amount)
        ? amount
        : throw new FormatException(InvalidText.Message(
            text, "An amount must be a whole number of minor units from 0 to 2^128 - 1, such as 2500 for 25.00 EUR."));

    /// <summary>The amount of at most 16 bytes, big-endian.</summary>
    internal static Amount Of(ReadOnlySpan<byte> digits)
    {
        var high = 0ul;
        var low = 0ul;
        foreach (var digit in digits)
        {
            high = (high << 8) | (low >> 56);
            low = (low << 8) | digit;
        }

        return new Amount(new UInt128(high, low));
    }

    /// <inheritdoc/>
    public int CompareTo(Amount other) => Value.CompareTo(other.Value);

    /// <summary>The amount in decimal digits.</summary>
    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);

    /// <summary>True if <paramref name="left"/> is less than <paramref name="right"/>.</summary>
    public static bool operator <(Amount left, Amount right) => left.Value < right.Value;

    /// <summary>True if <paramref name="left"/> is more than <paramref name="right"/>.</summary>
    public static bool operator >(Amount left, Amount right) => left.Value > right.Value;

    /// <summary>True if <paramref name="left"/> is not more than <paramref name="right"/>.</summary>
    public static bool operator <=(Amount left, Amount right) => left.Value <= right.Value;

    /// <summary>True if <paramref name="left"/> is not less than <paramref name="right"/>.</summary>
    public static bool operator >=(Amount left, Amount right) => left.Value >= right.Value;

    /// <summary>The sum of two amounts.</summary>
    /// <exception cref="OverflowException">It exceeds 2^128 - 1.</exception>
    public static Amount operator +(Amount left, Amount right) => new(checked(left.Value + right.Value));

    /// <summary>The difference of two amounts.</summary>
    /// <exception cref="OverflowException">It is negative.</exception>
    public static Amount operator -(Amount left, Amount right) => left >= right
        ? new Amount(left.Value - right.Value)
        : throw new OverflowException($"{left} less {right} is negative. For a signed difference, cast one of them to BigInteger.");

    /// <summary>The price of a number of units.</summary>
    /// <exception cref="OverflowException">The number is negative, or the product exceeds 2^128 - 1.</exception>
    public static Amount operator *(Amount price, long units) => new(checked(price.Value * (UInt128)units));

    /// <summary>The price of a number of units.</summary>
    /// <exception cref="OverflowException">The number is negative, or the product exceeds 2^128 - 1.</exception>
    public static Amount operator *(long units, Amount price) => price * units;

    /// <summary>The same number of minor units, in the type of a balance.</summary>
    public static implicit operator BigInteger(Amount amount) => amount.Value;

    /// <summary>A balance as an amount, for example to pay it out.</summary>
    /// <exception cref="OverflowException">It is negative, or exceeds 2^128 - 1.</exception>
    public static explicit operator Amount(BigInteger minorUnits) => minorUnits.Sign >= 0 && minorUnits <= UInt128.MaxValue
        ? new Amount((UInt128)minorUnits)
        : throw new OverflowException($"An amount must be from 0 to 2^128 - 1 minor units, not {minorUnits}.");
}

/// <summary>LINQ's <c>Sum</c> for amounts.</summary>
public static class AmountSums
{
    /// <summary>Adds up amounts of one asset; zero for none.</summary>
    /// <exception cref="OverflowException">The sum exceeds 2^128 - 1.</exception>
    public static Amount Sum(this IEnumerable<Amount> amounts) => amounts.Aggregate(Amount.Zero, (sum, amount) => sum + amount);

    /// <summary>Adds up an amount of each item, all of one asset; zero for none.</summary>
    /// <exception cref="OverflowException">The sum exceeds 2^128 - 1.</exception>
    public static Amount Sum<T>(this IEnumerable<T> items, Func<T, Amount> selector) => items.Select(selector).Sum();
}
