namespace Synod.Grains;

/// <summary>Authenticates the callers of grains: silos by a secret derived from the signing key, and client apps by an API key.</summary>
internal sealed class GrainCallers(ClusterPorts ports)
{
    private OwnSecrets _own = new(ports.Signer.Keys);

    /// <summary>The secret or key of the current call; null if it has none.</summary>
    public static string? Sent => RequestContext.Get(SynodKey.ContextName) as string;

    /// <summary>Marks the next call as one of a silo.</summary>
    public void SendSiloSecret()
    {
        // Setting a value copies the whole context. A shard's loop has inherited the secret, and calls a slot for each block.
        var secret = Own().All[0];
        if (Sent != secret)
        {
            RequestContext.Set(SynodKey.ContextName, secret);
        }
    }

    public bool IsSilo(string? sent) => sent is not null && Own().All.Contains(sent);

    /// <summary>Finds the key of a client app.</summary>
    /// <exception cref="UnauthorizedAccessException">It is missing, unknown or expired.</exception>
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

    // During a change of the signing key, some silos use the new key and others the old.
    private OwnSecrets Own() => ports.Signer.Keys is var keys && ReferenceEquals(keys, _own.Keys) ? _own : _own = new OwnSecrets(keys);

    private sealed record OwnSecrets(SigningKeys Keys)
    {
        public string[] All { get; } = [.. Keys.SecretsFor("silos").Select(Convert.ToBase64String)];
    }
}
