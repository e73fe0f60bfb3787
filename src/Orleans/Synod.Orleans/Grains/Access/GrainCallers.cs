namespace Synod.Grains;

/// <summary>Authenticates the callers of grains: silos by a secret derived from the signing key, and client apps by an API key.</summary>
/// <remarks>A client app chooses the sender that its messages name, so that name proves nothing.</remarks>
internal sealed class GrainCallers(ClusterPorts ports, KeylessCalls keyless)
{
    private OwnSecrets _own = new(ports.Signer.Keys);

    /// <summary>The API keys and their rate limits; null in a cluster without access control.</summary>
    public AccessControl? Access => ports.Access;

    /// <summary>The pass with which this silo calls one of Synod's grains for an author, or any grain on its own behalf.</summary>
    public SiloPass PassFor(AuthorId author) => author == AuthorId.None ? Own().Pass : new SiloPass(Own().All[0], author);

    /// <summary>The pass with which this silo calls one of the application's grains.</summary>
    public SiloPass PassFor(GrainCaller? caller) => caller is null ? Own().Pass : new SiloPass(Own().All[0], caller);

    /// <summary>Returns what a call has sent if that is a valid pass, and otherwise null.</summary>
    public SiloPass? FindPass(object? sent)
    {
        if (sent is not SiloPass pass)
        {
            return null;
        }

        foreach (var secret in Own().All)
        {
            if (pass.HasSecret(secret))
            {
                return pass;
            }
        }

        return null;
    }

    /// <summary>Returns the API key that a client app has sent, if it is accepted now; otherwise null.</summary>
    public AccessKey? FindKey(object? sent) =>
        sent is string secret && Access?.Keys?.Find(secret) is { } key && Access.Admits(key.Hash) ? key : null;

    /// <summary>True if a client app would be refused for a key that another silo may just have created.</summary>
    public bool MayBeNew(string secret) => Access?.MayBeNew(secret) == true;

    /// <summary>Returns the API key that a client app has sent; null if the store has never had a key, and so requires none.</summary>
    /// <exception cref="UnauthorizedAccessException">
    /// The key is missing, unknown or expired, or the store has no key and <see cref="KeylessCalls"/> refuses the client app.
    /// </exception>
    /// <exception cref="UnavailableException">The silo's keys may be outdated.</exception>
    public AccessKey? RequireKey(object? sent)
    {
        if (Access is not { Keys: { } keys } access)
        {
            keyless.Require(Access, hasKey: sent is string { Length: > 0 });
            return null;
        }

        var key = sent is string secret ? keys.Find(secret) : null;
        if (access.IsClosed || (key is null && access.IsBehind))
        {
            throw new UnavailableException(UnavailableReason.Starting, access.ClosedReason);
        }

        if (key is null)
        {
            throw new UnauthorizedAccessException(
                "The API key is missing or not valid. Give one to UseSynod as Key, or send it with the call filter SynodKey.");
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

    private sealed class OwnSecrets
    {
        public OwnSecrets(SigningKeys keys)
        {
            Keys = keys;
            All = [.. keys.SecretsFor("silos")];
            Pass = new SiloPass(All[0], AuthorId.None);
        }

        public SigningKeys Keys { get; }

        public byte[][] All { get; }

        /// <summary>The pass without an author. Most calls between silos have it.</summary>
        public SiloPass Pass { get; }
    }
}
