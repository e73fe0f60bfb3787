namespace Synod.Orleans;

/// <summary>The choices of an application that <see cref="SynodHost"/> runs. Set them with <c>services.Configure</c>.</summary>
public sealed class SynodHostOptions
{
    /// <summary>
    /// True, the default, if a client app needs a valid API key to call the application's grains, once the store has a key. Those grains
    /// may use the whole ledger. Turn it off only if they authenticate their callers themselves.
    /// </summary>
    public bool RequireApiKeyForGrains { get; set; } = true;
}
