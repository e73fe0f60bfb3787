using System.Security.Cryptography;

namespace Synod.Grains;

/// <summary>
/// Proves that a call comes from a silo, and names the caller on whose behalf the silo makes it. It takes the place of an API key in the
/// request context.
/// </summary>
/// <remarks>It has no public member, because an application's call filter may log the request context.</remarks>
[GenerateSerializer, Immutable, Alias("synod.SiloPass")]
internal sealed class SiloPass
{
    [Id(0)]
    private readonly byte[] _secret;

    [Id(1)]
    private readonly UInt128 _author;

    // Only calls of the application's grains have these three.
    [Id(2)]
    private readonly string? _name;

    [Id(3)]
    private readonly bool _isUser;

    [Id(4)]
    private readonly string[]? _permissions;

    /// <summary>A pass for one of Synod's grains, which need only the author.</summary>
    internal SiloPass(byte[] secret, AuthorId author)
    {
        _secret = secret;
        _author = author.Value;
    }

    /// <summary>A pass for one of the application's grains.</summary>
    internal SiloPass(byte[] secret, GrainCaller caller)
        : this(secret, caller.Author)
    {
        _name = caller.Name;
        _isUser = caller.IsUser;
        _permissions = caller.PermissionTexts;
    }

    internal AuthorId Author => new(_author);

    internal GrainCaller? Caller => _name is null ? null : new GrainCaller(_name, _isUser, _permissions!, Author);

    internal bool HasSecret(byte[] secret) => CryptographicOperations.FixedTimeEquals(_secret, secret);
}
