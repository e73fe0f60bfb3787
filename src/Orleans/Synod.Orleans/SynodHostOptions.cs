namespace Synod.Orleans;

/// <summary>The choices of an application with grains. Set them with <c>services.Configure</c>.</summary>
public sealed class SynodHostOptions
{
    /// <summary>
    /// True, the default, if a client app needs an API key with the permission <c>call</c> for the application's grains, once the store has
    /// a key. Those grains may use the whole ledger. Turn it off only if they authorize their callers themselves.
    /// </summary>
    /// <remarks>Your own silo enforces it after <c>CheckSynodCallers</c>. With false, it starts without that call.</remarks>
    public bool RequireApiKeyForGrains { get; set; } = true;

    /// <summary>
    /// True if <c>SynodHost</c> is to leave each request's scheme and host as they arrive, as an application with several host names needs.
    /// By default, requests get those of <c>--public-url</c> if that is given.
    /// </summary>
    public bool KeepRequestHost { get; set; }
}
