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
                + "host's HTTP routes. Create a key in the console, or run 'synod key create' (docs/operate/access.md).";
        }

        return access.Keys is null && addresses.FirstOrDefault(IsReachable) is { } address
            ? $"Authentication is off: anyone who can reach {address} has full access. Run 'synod key create' (docs/operate/access.md)."
            : null;
    }

    // A Unix socket cannot be reached over the network.
    private static bool IsReachable(string address) =>
        !address.Contains("://unix:", StringComparison.Ordinal)
        && Uri.TryCreate(address, UriKind.Absolute, out var uri) && !uri.IsLoopback;
}
