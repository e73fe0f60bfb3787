using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Configuration;
using Orleans.Messaging;

namespace Synod.Grains;

/// <summary>One node of <c>synod serve --machines</c>, as a client app reaches it.</summary>
/// <param name="Api">The address of its HTTP API, such as <c>http://a.lan:5080</c>.</param>
/// <param name="GatewayPort">Its port for client apps, on the same host.</param>
public sealed record SynodMachine(Uri Api, int GatewayPort = 30000);

/// <summary>Connects a client app to a ledger on several nodes.</summary>
public static class SynodMachines
{
    /// <summary>Uses the gateways, on port 30000, of those nodes that are ready.</summary>
    /// <param name="addresses">The address of each node's HTTP API, such as <c>http://a.lan:5080</c>.</param>
    /// <exception cref="ArgumentException">There is no address, or one is not a URL.</exception>
    public static IClientBuilder UseSynodMachines(this IClientBuilder client, params string[] addresses) => client.UseSynodMachines(
        [.. addresses.Select(address => new SynodMachine(new Uri(address, UriKind.RelativeOrAbsolute)))]);

    /// <summary>
    /// Uses the gateways of those nodes whose <c>/health/ready</c> is 200, asked every second. With a fixed list of gateways, a client
    /// never leaves one that stands still. It also sets the ids of cluster and service to <c>synod</c>.
    /// </summary>
    /// <param name="machines">The nodes.</param>
    /// <param name="transport">Asks the nodes, for certificates that this machine does not trust; null for the default.</param>
    /// <exception cref="ArgumentException">There is no node, or an address is not a URL.</exception>
    public static IClientBuilder UseSynodMachines(
        this IClientBuilder client, IReadOnlyList<SynodMachine> machines, HttpMessageHandler? transport = null)
    {
        ArgumentNullException.ThrowIfNull(client);
        ArgumentNullException.ThrowIfNull(machines);
        if (machines.Count == 0 || !machines.All(
            machine => machine is { Api: { IsAbsoluteUri: true, Scheme: "http" or "https" }, GatewayPort: > 0 and <= IPEndPoint.MaxPort }))
        {
            throw new ArgumentException("Each node needs a URL such as http://a.lan:5080, and a valid port.", nameof(machines));
        }

        client.Services.AddSingleton<IGatewayListProvider>(_ => new ReadyGateways(machines, transport));
        client.Services.Configure<GatewayOptions>(gateways => gateways.GatewayListRefreshPeriod = ReadyGateways.Period);
        client.Services.Configure<ClusterOptions>(cluster =>
        {
            cluster.ClusterId = "synod";
            cluster.ServiceId = "synod";
        });
        return client;
    }
}

/// <summary>The gateways of the nodes that are ready.</summary>
internal sealed class ReadyGateways(IReadOnlyList<SynodMachine> machines, HttpMessageHandler? transport) : IGatewayListProvider, IDisposable
{
    public static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    private readonly HttpClient _http = new(transport ?? new SocketsHttpHandler { UseProxy = false }, disposeHandler: transport is null)
    {
        Timeout = ClientTimeouts.NodeProbe,
    };

    public TimeSpan MaxStaleness => Period;

    public bool IsUpdatable => true;

    public Task InitializeGatewayListProvider() => Task.CompletedTask;

    public async Task<IList<Uri>> GetGateways()
    {
        var found = (await Task.WhenAll(machines.Select(FindAsync))).Where(machine => machine.Gateway is not null).ToArray();

        // During a failover none may be ready. Those that answer are then better than one that stands still.
        var best = found.Select(machine => machine.State).DefaultIfEmpty().Max();
        return [.. found.Where(machine => machine.State == best).Select(machine => machine.Gateway!)];
    }

    public void Dispose() => _http.Dispose();

    private async Task<(Uri? Gateway, State State)> FindAsync(SynodMachine machine)
    {
        Uri? gateway = null;
        try
        {
            // Orleans takes IP addresses only.
            var addresses = await Dns.GetHostAddressesAsync(machine.Api.IdnHost);
            var address = addresses.OrderBy(one => one.AddressFamily != AddressFamily.InterNetwork).First();
            gateway = new IPEndPoint(address, machine.GatewayPort).ToGatewayUri();
            using var answer = await _http.GetAsync(new Uri(machine.Api, "/health/ready"));
            return (gateway, answer.StatusCode == HttpStatusCode.OK ? State.Ready : State.NotReady);
        }
        catch (Exception e) when (e is HttpRequestException or SocketException or OperationCanceledException)
        {
            return (gateway, State.Silent);
        }
    }

    // From the worst to the best.
    private enum State
    {
        Silent,
        NotReady,
        Ready,
    }
}
