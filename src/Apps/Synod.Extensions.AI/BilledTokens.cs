namespace Synod.Extensions.AI;

/// <summary>The tokens of one call of a model.</summary>
/// <param name="Input">All input tokens, including the cached ones.</param>
/// <param name="CachedInput">The input tokens from the provider's cache.</param>
/// <param name="Output">All output tokens, including those of reasoning.</param>
/// <param name="IsEstimate">True if the provider has not reported all of them, for example because a stream broke.</param>
public sealed record BilledTokens(long Input, long CachedInput, long Output, bool IsEstimate);
