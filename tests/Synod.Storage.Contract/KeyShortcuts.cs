using Synod.Engine.Access;

namespace Synod.Runtime;

/// <summary>Creates API keys with fewer arguments.</summary>
public static class KeyShortcuts
{
    /// <summary>Creates a key without a rate or an expiry. It returns null if the key is refused.</summary>
    public static async Task<(AccessKey Key, string Secret)?> CreateAsync(
        this AccessControl access, string name, IReadOnlyList<Permission> may, CancellationToken cancellationToken)
    {
        try
        {
            return await access.CreateAsync(name, may, rate: null, cancellationToken);
        }
        catch (KeyRefusedException)
        {
            return null;
        }
    }

    /// <summary>Creates a key that does not expire.</summary>
    public static Task<(AccessKey Key, string Secret)> CreateAsync(
        this AccessControl access, string name, IReadOnlyList<Permission> may, int? rate, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(access);
        return access.CreateAsync(name, may, rate, expiresAt: null, cancellationToken);
    }
}
