namespace Synod.Gateway;

/// <summary>Warns the operator of a service without access control that others can reach.</summary>
public static class OpenDoor
{
    /// <summary>A warning if the service has no keys and other nodes can reach it; otherwise null.</summary>
    public static string? Warning(AccessControl access, IEnumerable<string> addresses) =>
        Danger(access, addresses, hasLogin: false) is { } danger ? "Warning: " + danger : null;

    /// <summary>The warning; null for none.</summary>
    /// <param name="hasLogin">True if the application's login guards these addresses.</param>
    internal static string? Danger(AccessControl access, IEnumerable<string> addresses, bool hasLogin)
    {
        ArgumentNullException.ThrowIfNull(access);
        ArgumentNullException.ThrowIfNull(addresses);
        if (access.Keys is null && hasLogin)
        {
            return "The store has no API key, so client apps and other silos have full access. The application's login guards only this "
                + "host's HTTP routes. " + FirstKeyAdvice(access);
        }

        return access.Keys is null && addresses.FirstOrDefault(IsReachable) is { } address
            ? $"Authentication is off: anyone who can reach {address} has full access. {FirstKeyAdvice(access)}"
            : null;
    }

    /// <summary>How this service gets its first key.</summary>
    internal static string FirstKeyAdvice(AccessControl access)
    {
        if (access.Store is null)
        {
            return "This service cannot keep API keys (docs/operate/access.md).";
        }

        // The keys of a read replica are in its directory, without acceptors.
        var store = (access.Store.Acceptors as StoreAcceptors)?.CommandArguments?.Store ?? "--data DIR";
        return $"Create the first key on the service's host: run 'synod key create NAME --may administer {store}'.";
    }

    // A Unix socket cannot be reached over the network.
    private static bool IsReachable(string address) =>
        !address.Contains("://unix:", StringComparison.Ordinal)
        && Uri.TryCreate(address, UriKind.Absolute, out var uri) && !uri.IsLoopback;
}
