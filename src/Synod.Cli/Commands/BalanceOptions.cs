using System.CommandLine;
using System.Numerics;
using Synod.Client;

namespace Synod.Cli;

/// <summary>The options for balances in events.</summary>
internal sealed class BalanceOptions
{
    public Option<bool> Balances { get; } = new("--balances") { Description = "Include account balances in events." };

    public Option<TypedThreshold?> Crosses { get; } = Parsed.Option<TypedThreshold?>(
        "--crosses", "N", "Only events that take a balance below this amount, such as 2.00, or back up. Implies --balances.",
        text => new TypedThreshold(text.StartsWith('-') ? -1 : 1, TypedAmount.Parse(text is ['-' or '+', .. var rest] ? rest : text)));

    /// <summary>The threshold in minor units of the accounts with a prefix; null if none is given.</summary>
    /// <exception cref="CliException">The threshold is not the same number of minor units for all of these accounts.</exception>
    public async Task<BigInteger?> ThresholdAsync(CommandSession session, string prefix)
    {
        if (session.Get(Crosses) is not { } threshold)
        {
            return null;
        }

        var size = threshold.Size.OfAnyAsset(session.InMinorUnits) ?? await ConvertAsync(session, threshold.Size, prefix);
        return threshold.Sign * (BigInteger)size.Value;
    }

    private static async Task<Amount> ConvertAsync(CommandSession session, TypedAmount typed, string prefix)
    {
        const string Advice = "Give --crosses in minor units, with --minor-units.";
        var assets = await session.Client
            .SumBalancesAsync(session.Ledger, new BalanceQuery { Prefix = prefix }, cancellationToken: session.Cancel)
            .Select(sum => sum.Asset).ToArrayAsync(session.Cancel);
        return assets.Select(asset => typed.Of(asset, inMinorUnits: false)).Distinct().ToArray() switch
        {
            [var only] => only,
            [] => throw CliException.Usage($"No account begins with '{prefix}' yet, so the asset of '{typed}' is unknown. {Advice}"),
            _ => throw CliException.Usage($"These accounts hold {string.Join(" and ", assets)}, which differ in their decimals. {Advice}"),
        };
    }
}

/// <summary>A balance as a person types it. Unlike an amount, it may be negative.</summary>
internal sealed record TypedThreshold(int Sign, TypedAmount Size);
