namespace Synod.Grains;

/// <summary>Authenticates the callers of grains: silos by a secret derived from the signing key, and client apps by an API key.</summary>
internal sealed class GrainCallers(ClusterPorts ports)
{
    private OwnSecrets _own = new(ports.Signer.Keys);

    /// <summary>The silos' secret or the API key that came with the current call; null if neither did.</summary>
    public static string? Sent => RequestContext.Get(SynodKey.ContextName) as string;

    /// <summary>Puts the silos' secret into the request context, so that the next grain call authenticates as a silo's.</summary>
    public void SendSiloSecret()
    {
        // Skip the write if the secret is there already, since setting a value copies the whole context. That is the common case: a shard's
        // loop has inherited the secret, and calls a slot grain for each block.
        var secret = Own().All[0];
        if (Sent != secret)
        {
            RequestContext.Set(SynodKey.ContextName, secret);
        }
    }

    public bool IsSilo(string? sent) => sent is not null && Own().All.Contains(sent);

    /// <summary>Returns the API key that a client app has sent, after checking that it is valid.</summary>
    /// <exception cref="UnauthorizedAccessException">The key is missing, unknown or expired.</exception>
    /// <exception cref="UnavailableException">The silo's keys may be outdated.</exception>
    public AccessKey RequireKey(AccessKeys keys, string? sent)
    {
        var access = ports.Access!;
        var key = sent is null ? null : keys.Find(sent);
        if (access.IsClosed || (key is null && access.IsBehind))
        {
            throw new UnavailableException(UnavailableReason.Starting, access.ClosedReason);
        }

        if (key is null)
        {
            throw new UnauthorizedAccessException("This cluster requires an API key. Send one with SynodKey.");
        }

        if (access.FindExpiry(key) is { } expiry)
        {
            throw new UnauthorizedAccessException(expiry);
        }

        return key;
    }

    // Returns the secrets of all current signing keys, cached until those keys change. There can be several, because during a change of the
    // signing key some silos use the new key and others the old.
    private OwnSecrets Own() => ports.Signer.Keys is var keys && ReferenceEquals(keys, _own.Keys) ? _own : _own = new OwnSecrets(keys);

    private sealed record OwnSecrets(SigningKeys Keys)
    {
        public string[] All { get; } = [.. Keys.SecretsFor("silos").Select(Convert.ToBase64String)];
    }
}
