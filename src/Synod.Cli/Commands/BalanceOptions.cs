using System.CommandLine;
using System.Globalization;
using System.Numerics;

namespace Synod.Cli;

/// <summary>The options for balances in events.</summary>
internal sealed class BalanceOptions
{
    public Option<bool> Balances { get; } = new("--balances") { Description = "Include account balances in events." };

    public Option<BigInteger?> Crosses { get; } = Parsed.Option<BigInteger?>(
        "--crosses", "N", "Only events that take a balance below N minor units, or back up. Implies --balances.",
        text => BigInteger.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var limit)
            ? limit
            : throw new FormatException("Use a whole number of minor units, such as 200 for 2.00."));
}
