using Synod.Client;

namespace Synod.Benchmarks;

/// <summary>
/// The payers whose waits are measured: three through <see cref="SynodClient"/>, which begin at the victim, its peer and a sound machine;
/// an Orleans client app at a sound gateway; and one at the victim's gateway.
/// </summary>
internal sealed class PayerGroup : IAsyncDisposable
{
    // The period in which an app fetches its list of gateways.
    private static readonly TimeSpan GatewayRefresh = TimeSpan.FromSeconds(1);

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false }) { Timeout = Timeout.InfiniteTimeSpan };
    private readonly BenchMachines _machines;
    private readonly PayerLedgers _ledgers;
    private readonly HttpRoute[] _clients;
    private readonly GatewayRoute _soundApp;
    private readonly GatewayRoute _hitApp;
    private readonly (PayerKind Kind, Payer Payer)[] _payers;

    public PayerGroup(BenchMachines machines)
    {
        _machines = machines;
        _ledgers = new PayerLedgers(machines, new SynodClient(_http, new SynodClientOptions { Addresses = machines.Urls }));
        _clients = [.. Enumerable.Range(0, 3).Select(_ => new HttpRoute(_http, machines.Urls))];
        (_soundApp, _hitApp) = (new GatewayRoute(machines.Urls), new GatewayRoute(machines.Urls));
        _payers =
        [
            .. _clients.Select((route, number) => (PayerKind.SynodClient, new Payer($"client-{number + 1}", route))),
            (PayerKind.SoundGateway, new Payer("sound-app", _soundApp)),
            (PayerKind.HitGateway, new Payer("hit-app", _hitApp)),
        ];
    }

    private IEnumerable<Payer> All => _payers.Select(payer => payer.Payer);

    public Task CreateLedgersAsync(CancellationToken cancellationToken) =>
        _ledgers.CreateAsync(All.Select(payer => payer.Payee), cancellationToken);

    /// <summary>Moves the apps to their gateways for a fault.</summary>
    public Task ChooseGatewaysAsync(Strike strike) => Task.WhenAll(
        _soundApp.UseOnlyAsync(_machines.GatewayOf(strike.Sound)), _hitApp.UseOnlyAsync(_machines.GatewayOf(strike.Victim)));

    /// <summary>After <see cref="ChooseGatewaysAsync"/>: moves all payers to the ledgers that a fault will hit.</summary>
    public async Task AimAsync(Strike strike, CancellationToken cancellationToken)
    {
        foreach (var (number, client) in _clients.Index())
        {
            client.BeginAt((strike.Victim + number) % _machines.Count);
        }

        foreach (var payer in All)
        {
            payer.PayIn([.. strike.Touched.Select(_ledgers.LedBy)]);
        }

        // The first answer may be for a payment in the previous ledger.
        await PayMoreAsync(2);

        // The pause has a fixed length, so that the fault does not always begin just after a refresh.
        await Task.WhenAll(
            _hitApp.UseAllAsync(), Pause.ForAsync(GatewayRefresh, cancellationToken),
            _ledgers.AwaitLeaderAsync(strike.Victim, cancellationToken));
        await Task.WhenAll(All.Select(payer => payer.Open.Answered));
        _ = TakeLongest();
    }

    public Task PayMoreAsync(int payments) => Task.WhenAll(All.Select(payer => payer.PayMoreAsync(payments)));

    /// <summary>The payments under way.</summary>
    public IReadOnlyList<(PayerKind Kind, TimeSpan Waited, Task Answered)> FindOpen() =>
        [.. from payer in _payers let open = payer.Payer.Open select (payer.Kind, open.Waited, open.Answered)];

    /// <summary>The longest wait of each kind of payer since the last call, in seconds.</summary>
    public Dictionary<PayerKind, double> TakeLongest() => _payers.GroupBy(payer => payer.Kind)
        .ToDictionary(kind => kind.Key, kind => kind.Max(payer => payer.Payer.TakeLongest().TotalSeconds));

    /// <summary>Ends the payers, and compares their counts with the ledgers.</summary>
    public async Task<Finding> CheckAsync(CancellationToken cancellationToken)
    {
        var paid = await Task.WhenAll(All.Select(payer => payer.EndAsync()));
        var received = await Task.WhenAll(All.Select(payer => _ledgers.ReadCreditsAsync(payer.Payee, cancellationToken)));
        return paid.SequenceEqual(received)
            ? new Finding(IsAnomaly: false, $"All {paid.Sum():N0} acknowledged payments are in the ledgers, each once.")
            : new Finding(IsAnomaly: true, $"Acknowledged payments: {string.Join(", ", paid)}. Received: {string.Join(", ", received)}.");
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var payer in All)
        {
            payer.Dispose();
        }

        _http.Dispose();
        await _soundApp.DisposeAsync();
        await _hitApp.DisposeAsync();
    }
}
