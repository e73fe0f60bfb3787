using Synod.Ledger;

namespace Synod.Extensions.AI;

/// <summary>The prices of one model, in major units of an asset, such as dollars.</summary>
/// <param name="InputPerMillion">The price of a million input tokens.</param>
/// <param name="OutputPerMillion">The price of a million output tokens. Reasoning tokens are output tokens.</param>
public sealed record TokenPrices(decimal InputPerMillion, decimal OutputPerMillion)
{
    private const int MaxDecimalScale = 28;

    /// <summary>The price of a million input tokens from the provider's cache; null for that of other input tokens.</summary>
    public decimal? CachedInputPerMillion { get; init; }

    /// <summary>The price of some tokens, rounded up to the asset's minor unit, so that no short call is free.</summary>
    internal Amount PriceOf(BilledTokens tokens, Asset asset)
    {
        var millionths = ((tokens.Input - tokens.CachedInput) * InputPerMillion)
            + (tokens.CachedInput * (CachedInputPerMillion ?? InputPerMillion))
            + (tokens.Output * OutputPerMillion);
        var scale = Math.Min(asset.Scale, MaxDecimalScale);
        return asset.ToAmount(decimal.Round(millionths / 1_000_000, scale, MidpointRounding.ToPositiveInfinity));
    }
}
