using System.CommandLine;

namespace Synod.Cli;

/// <summary>
/// An amount as a person types it: in major units, such as <c>25.00</c> or <c>25 USD</c>. Digits alone could also mean minor units, as in
/// the API. So for an asset with decimals, they are an amount only with <c>--minor-units</c>.
/// </summary>
internal sealed record TypedAmount
{
    private const string Rule = "Write 25.00 or 25USD, or 2500 with --minor-units.";

    private readonly string _text;
    private readonly string _whole;
    private readonly string _fraction;
    private readonly string _currency;

    private TypedAmount(string text, string whole, string fraction, string currency)
    {
        _text = text;
        _whole = whole;
        _fraction = fraction;
        _currency = currency;
    }

    /// <summary>True for zero, in any asset.</summary>
    public bool IsZero => (_whole + _fraction).All(digit => digit == '0');

    // Null if the amount has a decimal point or a currency.
    private Amount? DigitsAlone { get; init; }

    /// <summary>Reads an amount.</summary>
    /// <exception cref="FormatException">The text is not an amount; the message says why.</exception>
    public static TypedAmount Parse(string text)
    {
        var end = text.Length - text.AsSpan().TrimStart("0123456789.,'_ +-").Length;
        var number = text[..end].TrimEnd(' ');
        var currency = text[end..];
        if (number is ['+' or '-', ..])
        {
            throw new FormatException("An amount cannot have a sign. To move money the other way, swap the debited and credited accounts.");
        }

        if (number.AsSpan().ContainsAny(",'_ ") || number.Count(c => c == '.') > 1)
        {
            throw new FormatException("Use a decimal point and no thousands separators, as in 1234.56.");
        }

        var point = number.IndexOf('.', StringComparison.Ordinal);
        var (whole, fraction) = point < 0 ? (number, "") : (number[..point], number[(point + 1)..]);
        if (!IsDigits(whole) || (point >= 0 && !IsDigits(fraction)))
        {
            throw new FormatException(Rule);
        }

        if (currency.Length > 0 && !Asset.TryParse(currency + "/0", out _))
        {
            throw new FormatException(
                $"'{currency}' is not a currency code. Use the code of the account's asset in capitals, such as USD for USD/2. {Rule}");
        }

        return new TypedAmount(text, whole, fraction, currency)
        {
            DigitsAlone = point < 0 && currency.Length == 0 ? Amount.Parse(number) : null,
        };
    }

    /// <summary>The amount in minor units; null if it depends on the asset.</summary>
    /// <param name="inMinorUnits">True with <c>--minor-units</c>.</param>
    /// <exception cref="CliException">It is in major units, despite <c>--minor-units</c>.</exception>
    public Amount? OfAnyAsset(bool inMinorUnits)
    {
        if (inMinorUnits)
        {
            return DigitsAlone
                ?? throw CliException.Usage($"'{_text}' is in major units. Leave out --minor-units, or write all amounts as digits alone.");
        }

        return IsZero ? DigitsAlone : null;
    }

    /// <summary>The amount in minor units of an asset.</summary>
    /// <exception cref="CliException">It is ambiguous, is in another currency, or cannot be expressed in this one.</exception>
    public Amount Of(Asset asset, bool inMinorUnits)
    {
        if (OfAnyAsset(inMinorUnits) is { } minor)
        {
            return minor;
        }

        if (DigitsAlone is { } number && asset.Scale > 0)
        {
            throw CliException.Usage(
                $"'{_text}' has no decimal point, so it could mean major or minor units of {asset}. "
                + $"Write {_text}.{new string('0', asset.Scale)} or {asset.ToMajor(number.Value)}. "
                + $"With --minor-units, {_text} means {Texts.Money(number, asset)}.");
        }

        if (_currency.Length > 0 && !asset.Value.StartsWith(_currency + "/", StringComparison.Ordinal))
        {
            throw CliException.Usage($"'{_text}' is in another currency than the account, which holds {asset}.");
        }

        if (_fraction.Length > asset.Scale)
        {
            throw CliException.Usage($"'{_text}' has {_fraction.Length} decimal places, but {asset} allows only {asset.Scale}.");
        }

        var digits = (_whole + _fraction.PadRight(asset.Scale, '0')).TrimStart('0');
        return Amount.TryParse(digits.Length == 0 ? "0" : digits, out var amount)
            ? amount
            : throw CliException.Usage($"'{_text}' is too large: the maximum is 2^128 - 1 minor units of {asset}.");
    }

    /// <inheritdoc/>
    public override string ToString() => _text;

    private static bool IsDigits(string text) => text.Length > 0 && text.All(char.IsAsciiDigit);
}

/// <summary>Options whose value is one amount or several, where a currency may be a word of its own: <c>--amount 25 USD</c>.</summary>
internal static class AmountsOption
{
    /// <summary>An option that takes a limited number of amounts, and is empty if not given.</summary>
    public static Option<TypedAmount[]> Create(string name, string description, int most) => new(name)
    {
        Description = description,
        HelpName = "N",
        Arity = new ArgumentArity(1, 2 * most),
        AllowMultipleArgumentsPerToken = true,
        CustomParser = result =>
        {
            var texts = new List<string>();
            foreach (var token in result.Tokens.Select(token => token.Value))
            {
                if (texts.Count > 0 && token is [>= 'A' and <= 'Z', ..])
                {
                    texts[^1] += " " + token;
                }
                else
                {
                    texts.Add(token);
                }
            }

            if (texts.Count > most)
            {
                result.AddError($"{name} takes only {most} amount.");
            }

            return [.. texts.Select(text => Read(text, result.AddError)).OfType<TypedAmount>()];
        },
    };

    private static TypedAmount? Read(string text, Action<string> refuse)
    {
        try
        {
            return TypedAmount.Parse(text);
        }
        catch (FormatException exception)
        {
            refuse(Parsed.Describe(text, exception));
            return null;
        }
    }
}

/// <summary>A transfer.</summary>
internal sealed record TransferReport(string Debit, string Credit, string Amount);
