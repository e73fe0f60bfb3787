using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Synod.Gateway;

/// <summary>
/// Restricts where webhooks may be sent. A webhook's creator chooses an address that this machine connects to, so private addresses must be
/// refused. The check applies to the resolved address at connection time, since a name can resolve differently at any moment.
/// </summary>
/// <param name="allowsPrivate">True to allow every address, and http.</param>
/// <param name="resolve">Finds the addresses of a host.</param>
/// <param name="connect">Connects to the first of some addresses that answers, at a port.</param>
internal sealed class WebhookTargets(
    bool allowsPrivate, Func<string, CancellationToken, Task<IPAddress[]>> resolve,
    Func<IPAddress[], int, CancellationToken, Task<Stream>> connect)
{
    // IANA's registries of special addresses, and the one at which Azure serves its machines.
    private static readonly IPNetwork[] Special =
    [
        .. new[]
        {
            "0.0.0.0/8", "10.0.0.0/8", "100.64.0.0/10", "127.0.0.0/8", "168.63.129.16/32", "169.254.0.0/16", "172.16.0.0/12",
            "192.0.0.0/24", "192.0.2.0/24", "192.88.99.0/24", "192.168.0.0/16", "198.18.0.0/15", "198.51.100.0/24", "203.0.113.0/24",
            "224.0.0.0/3", "2001::/23", "2001:db8::/32", "2002::/16", "3fff::/20",
        }.Select(IPNetwork.Parse),
    ];

    // All other IPv6 addresses are local to a machine or network, or embed an IPv4 address.
    private static readonly IPNetwork Global6 = IPNetwork.Parse("2000::/3");

    /// <summary>Creates the targets for these options, with the system's DNS resolver.</summary>
    public static WebhookTargets Of(GatewayOptions options) => new(options.AllowsPrivateWebhooks, Dns.GetHostAddressesAsync, ConnectAsync);

    /// <summary>An error message for a webhook's address; null if it is valid.</summary>
    public static string? ProblemOf(string? url, bool allowsPrivate)
    {
        var isAddress = Uri.TryCreate(url, UriKind.Absolute, out var uri) && Encoding.UTF8.GetByteCount(url!) <= Webhook.MaxUrlBytes
            && (uri.Scheme == Uri.UriSchemeHttps || (allowsPrivate && uri.Scheme == Uri.UriSchemeHttp))
            && uri.UserInfo.Length == 0 && uri.Fragment.Length == 0;
        return isAddress
            ? null
            : $"A webhook's URL must begin with https://, have at most {Webhook.MaxUrlBytes} bytes, and contain no password.";
    }

    /// <summary>
    /// Creates the HTTP client for deliveries. It uses neither redirects nor proxies, since both lead to another address.
    /// </summary>
    public HttpMessageInvoker CreateClient() => new(new SocketsHttpHandler
    {
        AllowAutoRedirect = false,
        UseProxy = false,
        UseCookies = false,
        ActivityHeadersPropagator = null,
        ConnectTimeout = Timeouts.WebhookConnect,
        PooledConnectionLifetime = TimeSpan.FromMinutes(5),
        ConnectCallback = async (context, cancellationToken) => await connect(
            await FindAsync(context.DnsEndPoint.Host, cancellationToken), context.DnsEndPoint.Port, cancellationToken),
    });

    private async Task<IPAddress[]> FindAsync(string host, CancellationToken cancellationToken)
    {
        var addresses = await resolve(host, cancellationToken);
        var allowed = allowsPrivate ? addresses : [.. addresses.Where(IsPublic)];

        // The message omits the host, because it is saved in the chain, and the host's name may be the receiver's secret.
        return allowed.Length > 0
            ? allowed
            : throw new HttpRequestException("Its host has no address that webhooks may be sent to: private ones are not allowed here.");
    }

    private static bool IsPublic(IPAddress address)
    {
        var plain = address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;
        return (plain.AddressFamily == AddressFamily.InterNetwork || Global6.Contains(plain))
            && !Special.Any(network => network.Contains(plain));
    }

    private static async Task<Stream> ConnectAsync(IPAddress[] addresses, int port, CancellationToken cancellationToken)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(addresses, port, cancellationToken);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
