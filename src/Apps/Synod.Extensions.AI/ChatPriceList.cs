using System.Collections.Concurrent;
using System.Text;
using Synod.Ledger;

namespace Synod.Extensions.AI;

/// <summary>The prices of models, by their ids. You may change a price while calls are running.</summary>
/// <param name="asset">The asset of the prices, and of the accounts that pay them, such as <c>USD/6</c>.</param>
public sealed class ChatPriceList(Asset asset)
{
    // The rest of a reference is for the token counts.
    private const int MaxModelBytes = 160;

    private readonly ConcurrentDictionary<string, TokenPrices> _prices = new(StringComparer.Ordinal);

    /// <summary>The asset of the prices, and of the accounts that pay them.</summary>
    public Asset Asset { get; } = asset == default ? throw new ArgumentException("Give an asset, such as USD/6.", nameof(asset)) : asset;

    /// <summary>The prices of a model.</summary>
    /// <param name="model">The model's id, as calls name it. It becomes a part of each charge's reference, which cannot be erased.</param>
    /// <exception cref="KeyNotFoundException">The list has no prices for the model.</exception>
    /// <exception cref="ArgumentException">A price is negative, or the id does not fit into a reference.</exception>
    public TokenPrices this[string model]
    {
        get => Find(model) ?? throw new KeyNotFoundException(
            $"The model '{model}' has no prices. Add it to the ChatPriceList, with prices of 0 if it is free.");
        set
        {
            ArgumentException.ThrowIfNullOrWhiteSpace(model);
            ArgumentNullException.ThrowIfNull(value);
            if (Encoding.UTF8.GetByteCount(model) > MaxModelBytes || !Reference.TryParse(model, out _))
            {
                throw new ArgumentException($"Give a model's id at most {MaxModelBytes} bytes, and no control characters.", nameof(model));
            }

            if (value.InputPerMillion < 0 || value.OutputPerMillion < 0 || value.CachedInputPerMillion < 0)
            {
                throw new ArgumentException($"A price of the model '{model}' is negative. Give 0 or more.", nameof(value));
            }

            _prices[model] = value;
        }
    }

    internal TokenPrices? Find(string model) => _prices.TryGetValue(model, out var prices) ? prices : null;
}
