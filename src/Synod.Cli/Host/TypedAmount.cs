using System.CommandLine;

namespace Synod.Cli;

/// <summary>
/// An amount as a person types it. Digits alone are minor units, as everywhere in the API. A decimal point or a currency means major
/// units, and then the account's asset says how many minor units that is: <c>2500</c>, <c>25.00</c> and <c>25 USD</c> are the same of
/// <c>USD/2</c>.
/// </summary>
internal sealed record TypedAmount
{
    private const string Rule = "Write 25.00 or 25USD for major units, or 2500 for minor units.";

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

    /// <summary>The amount if it was typed in minor units; null if an asset is needed to know it.</summary>
    public Amount? Minor { get; private init; }

    /// <summary>True for zero, in any asset.</summary>
    public bool IsZero => (_whole + _fraction).All(digit => digit == '0');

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
            Minor = point < 0 && currency.Length == 0 ? Amount.Parse(number) : null,
        };
    }

    /// <summary>The amount in minor units of an asset.</summary>
    /// <exception cref="CliException">It is in another currency, or cannot be expressed in this one.</exception>
    public Amount Of(Asset asset)
    {
        if (Minor is { } minor)
        {
            return minor;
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

    /// <summary>The amount as <see cref="Of(Asset)"/>, with the warning of <see cref="WarnIfMinor"/>.</summary>
    public Amount Of(Asset asset, CommandOutput output)
    {
        WarnIfMinor(asset, output);
        return Of(asset);
    }

    /// <summary>Warns if the amount was typed as digits alone, which people often mean as major units.</summary>
    public void WarnIfMinor(Asset asset, CommandOutput output)
    {
        if (AmbiguityIn(asset) is { } ambiguity)
        {
            output.Note($"Warning: {ambiguity}");
        }
    }

    /// <summary>Explains an amount that could be meant as major units; null for any other.</summary>
    /// <param name="asset">Its asset; null if that is not known.</param>
    public string? AmbiguityIn(Asset? asset) =>
        Minor is not { IsZero: false } minor || asset?.Scale == 0 ? null
        : asset is not { } known ? $"{_text} has no decimal point, so it means minor units, such as cents."
        : $"{_text} has no decimal point, so it means minor units: {Texts.Money(minor, known)}. "
            + $"For {_text} {Currencies.CodeOf(known)}, write {_text}.{new string('0', known.Scale)}.";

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
