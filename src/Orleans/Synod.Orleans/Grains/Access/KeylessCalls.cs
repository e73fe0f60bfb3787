namespace Synod.Grains;

/// <summary>
/// Decides which client apps a cluster without keys serves (docs/operate/access.md, "A service without keys"). It is asked about
/// each call that would need a key if the cluster had one.
/// </summary>
/// <param name="findSilos">Gives the cluster's silos. Orleans needs its call filters before it can build that service.</param>
internal sealed class KeylessCalls(Func<LedgerSilos> findSilos)
{
    /// <summary>
    /// The request context entry that <see cref="RemoteConnections"/> puts into each message from another machine or user. A client can add
    /// it, but cannot remove it.
    /// </summary>
    public const string RemoteMark = "synod.remote";

    /// <summary>
    /// True if the silo's application lets its users call Synod, outside Development. A client app would get around that login.
    /// </summary>
    public bool HasLogin { get; set; }

    /// <summary>Says why the current call is refused while the cluster has no keys; null if it is admitted.</summary>
    /// <param name="access">Null for a cluster without access control.</param>
    public string? FindRefusal(AccessControl? access)
    {
        if (access is null || access.Keyless == KeylessCallers.Everyone)
        {
            return null;
        }

        if (HasLogin)
        {
            return "This application has a login and no API key, so it serves no client app and no silo without the ledger. "
                + access.FirstKeyAdvice;
        }

        // Such a silo does not mark the messages of its clients.
        if (findSilos().HasReachableForeignSilo)
        {
            return "This cluster has no API key, and has a silo without the ledger, through which other machines could call. "
                + $"{access.FirstKeyAdvice} To give every caller full access instead, set SynodSiloOptions.Open.";
        }

        return access.FindKeylessRefusal(isOwnMachine: RequestContext.Get(RemoteMark) is null);
    }

    /// <summary>Requires that the current call is admitted while the cluster has no keys.</summary>
    /// <param name="hasKey">True if the call has an API key.</param>
    /// <exception cref="UnauthorizedAccessException">It is not.</exception>
    public void Require(AccessControl? access, bool hasKey)
    {
        var refusal = hasKey ? access?.UnexpectedKeyRefusal : FindRefusal(access);
        if (refusal is not null)
        {
            throw new UnauthorizedAccessException(refusal);
        }
    }
}
