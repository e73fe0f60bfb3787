using System.Net;
using System.Net.Sockets;

namespace Synod.Orleans;

/// <summary>Gateways that the app names. Their hosts are resolved at each refresh, because Orleans takes only IP addresses.</summary>
internal sealed class NamedGateways(IReadOnlyList<DnsEndPoint> gateways) : IGatewaySource
{
    // The list keeps a stopped silo, and each attempt to connect to it delays a call.
    public TimeSpan AvoidFor => TimeSpan.FromSeconds(10);

    /// <summary>Reads <c>host:port</c> or <c>hash@host:port</c>; null for any other text.</summary>
    public static DnsEndPoint? Parse(string? text) =>
        Uri.TryCreate($"tcp://{text}", UriKind.Absolute, out var uri)
        && uri is { Port: > 0, IdnHost: not ("" or "0.0.0.0" or "::"), PathAndQuery: "/", Fragment: "" }
        && (CertificateHashIn(text) is not { } hash || GatewayTls.IsHash(hash))
            ? new DnsEndPoint(uri.IdnHost, uri.Port)
            : null;

    /// <summary>The text before the @ of an address; null without one.</summary>
    public static string? CertificateHashIn(string? text) => text?.Split('@') is [var hash, _, ..] ? hash : null;

    public async Task<Uri[]> FindAsync(CancellationToken cancellationToken)
    {
        var resolved = await Task.WhenAll(gateways.Select(gateway => ResolveAsync(gateway, cancellationToken)));
        Uri[] found = [.. resolved.SelectMany(uris => uris).Distinct()];
        return found.Length > 0 ? found : throw new SiloUnavailableException("None of these host names has an address.");
    }

    private static async Task<IEnumerable<Uri>> ResolveAsync(DnsEndPoint gateway, CancellationToken cancellationToken)
    {
        try
        {
            // A name with several addresses stands for several silos, unless they are one host's IPv4 and IPv6 addresses.
            var addresses = await Dns.GetHostAddressesAsync(gateway.Host, cancellationToken);
            var ipv4 = Array.FindAll(addresses, address => address.AddressFamily == AddressFamily.InterNetwork);
            return (ipv4.Length > 0 ? ipv4 : addresses).Select(address => new IPEndPoint(address, gateway.Port).ToGatewayUri());
        }
        catch (SocketException)
        {
            return [];
        }
    }
}
