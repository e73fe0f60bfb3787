namespace Synod.Gateway;

/// <summary>Warns the operator of a service without access control that others can reach.</summary>
public static class OpenDoor
{
    /// <summary>A warning if the service has no keys and other nodes can reach it; otherwise null.</summary>
    public static string? Warning(AccessControl access, IEnumerable<string> addresses) =>
        Danger(access, addresses) is { } danger ? "Warning: " + danger : null;

    /// <summary>The warning; null for none.</summary>
    internal static string? Danger(AccessControl access, IEnumerable<string> addresses)
    {
        ArgumentNullException.ThrowIfNull(access);
        ArgumentNullException.ThrowIfNull(addresses);
        return access.Keys is null && addresses.FirstOrDefault(IsReachable) is { } address
            ? $"Authentication is off: anyone who can reach {address} has full access. Run 'synod key create' (docs/operate/access.md)."
            : null;
    }

    // A Unix socket cannot be reached over the network.
    private static bool IsReachable(string address) =>
        !address.Contains("://unix:", StringComparison.Ordinal)
        && Uri.TryCreate(address, UriKind.Absolute, out var uri) && !uri.IsLoopback;
}
