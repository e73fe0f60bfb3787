using System.Collections.Concurrent;
using System.Net;

namespace Synod.Grains;

/// <summary>The opaque names by which clients tell silos apart. All silos compute the same ones, also after a restart.</summary>
/// <remarks>
/// An alias is derived from the signing key, because a plain hash would reveal the silo's internal address to anyone who tries all
/// addresses.
/// </remarks>
internal sealed class SiloAliases(ICheckpointSigner signer)
{
    private const int AliasBytes = 6;

    // The cache is cleared at this size. Replaced silos get new addresses, so it would otherwise grow without bound.
    private const int MaxCached = 1024;

    private readonly ConcurrentDictionary<IPEndPoint, (ReadOnlyMemory<byte> Key, string Alias)> _cache = new();

    public string Of(SiloAddress silo)
    {
        var key = signer.PublicKey;
        if (_cache.TryGetValue(silo.Endpoint, out var cached) && cached.Key.Span.SequenceEqual(key.Span))
        {
            return cached.Alias;
        }

        if (_cache.Count >= MaxCached)
        {
            _cache.Clear();
        }

        var alias = Convert.ToHexStringLower(signer.SecretFor($"alias {silo.Endpoint}").AsSpan(0, AliasBytes));
        _cache[silo.Endpoint] = (key, alias);
        return alias;
    }
}
