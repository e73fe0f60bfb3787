using System.Diagnostics;
using Synod.EndToEnd;
using Synod.Ledger;

namespace Synod.Silo.Tests;

/// <summary>
/// Strikes a cluster while clients record two histories: of a busy ledger with several shards, and of a tenant that sleeps between its
/// calls. Under each fault the busy ledger must answer, the tenant must wake and fall asleep, and a key must be replaced.
/// </summary>
internal sealed class FaultDrill : IAsyncDisposable
{
    private const int AnswersUnderFault = 8;

    private readonly FaultLog _log;
    private readonly FaultyCluster _cluster;
    private readonly KeyRotation _keys;
    private readonly RecordedClients _busy;
    private readonly RecordedClients _tenant;

    // The silos that no fault has touched since they were last ready.
    private volatile Uri[] _sound = [];

    public FaultDrill(int mostSilos, int shards, Func<Task<FaultyAccount>> startAccount, FaultLog log)
    {
        _log = log;
        _cluster = new FaultyCluster(mostSilos, startAccount, log);
        _keys = new KeyRotation(_cluster);
        _busy = Record("busy", shards, clients: 3, TimeSpan.FromMilliseconds(300));
        _tenant = Record("tenant", shards: 1, clients: 2, TimeSpan.FromMilliseconds(250));
    }

    public async Task StartAsync(int silos, int accounts)
    {
        await _cluster.StartAsync(silos, accounts);
        _sound = _cluster.Urls;

        // In this order, since the oldest ledger never sleeps.
        await _cluster.SuperviseAsync(CreateAsync(_busy), "the busy ledger");
        await _cluster.SuperviseAsync(CreateAsync(_tenant), "the tenant's ledger");
        _busy.Start();
        await WorkAsync(TimeSpan.Zero);
        Report("warm-up");

        Task CreateAsync(RecordedClients clients) => Eventually.ReadAsync(
            () => _cluster.TryAsync<object>(async client => await client.CreateLedgerAsync(clients.Ledger, clients.Shards)),
            ledger => ledger is not null);
    }

    /// <summary>Begins a fault, heals it, and reports what the clients saw in both phases.</summary>
    public async Task StrikeAsync(Strike strike)
    {
        _log.Note($"Beginning: {strike}");
        var healAccount = strike.OfAccount == AccountFault.None ? null : await _cluster.BeginAsync(strike.OfAccount, strike.Account);
        if (strike.OfSilo != SiloFault.None)
        {
            var silo = _cluster.Silos[strike.Silo - 1];
            _sound = [.. _sound.Where(url => url != silo.Url)];
            await silo.BeginAsync(strike.OfSilo);
        }

        await WorkAsync(strike.Hold);
        Report($"{strike}");
        if (strike != Strike.None)
        {
            await _keys.WatchAsync(HealAsync(strike, healAccount));
            await _cluster.SuperviseAsync(Task.WhenAll(_keys.CheckAsync(), _busy.MoreAsync(_busy.Clients)), "the keys in all silos");
            Report("  its healing");
        }
    }

    /// <summary>Moves the keys from their one document to the key log.</summary>
    public Task UpgradeKeysAsync() => Eventually.ReadAsync(
        () => _cluster.TryAsync(async client =>
        {
            await client.UpgradeKeysAsync();
            return await client.ListKeysAsync();
        }),
        keys => keys is not null);

    /// <summary>Ends the clients, and checks their histories and the store.</summary>
    public async Task CheckAsync()
    {
        foreach (var clients in new[] { _busy, _tenant })
        {
            await _cluster.SuperviseAsync(clients.EndAsync(CancellationToken.None), "the closing reads");
            var result = clients.Check();
            _log.Report($"{clients.Ledger}: {result.Text}");
            Assert.True(result.IsLinearizable && clients.ServerErrors == 0, result.Text);
        }

        await _cluster.AuditAsync();
        _log.Report($"{_keys} The audit has passed.");
    }

    public ValueTask DisposeAsync()
    {
        _busy.Dispose();
        _tenant.Dispose();
        return _cluster.DisposeAsync();
    }

    private RecordedClients Record(string ledger, int shards, int clients, TimeSpan pace) =>
        new([.. _cluster.Silos.Select(silo => silo.Url)], _cluster.ApiKey, error => _log.Note($"  A call of {ledger}: {error.Message}"))
        {
            Ledger = LedgerName.Parse(ledger),
            Shards = shards,
            Clients = clients,
            Pace = pace,
            IsMeasured = url => _sound.Contains(url),
        };

    private void Report(string phase) => _log.Report($"{phase,-36} | busy: {_busy.Waits.Take()} | tenant: {_tenant.Waits.Take()}");

    private async Task WorkAsync(TimeSpan hold)
    {
        var held = Stopwatch.StartNew();
        var (tenant, keys) = (WakeAndSleepAsync(), _keys.RotateAsync());
        await _cluster.SuperviseAsync(_busy.MoreAsync(AnswersUnderFault), "answers of the busy ledger");
        await _cluster.SuperviseAsync(tenant, "the tenant to wake and fall asleep");
        await _cluster.SuperviseAsync(keys, "a key to be replaced");
        await _cluster.SuperviseAsync(Eventually.TrueAsync(() => held.Elapsed >= hold), "the end of the fault");
        await _cluster.SuperviseAsync(_busy.MoreAsync(1), "a last answer under the fault");
    }

    private async Task WakeAndSleepAsync()
    {
        _tenant.Start();
        await _tenant.MoreAsync(AnswersUnderFault);
        await _tenant.StopAsync();

        // The status asks every silo and account, so it is read rarely.
        using var pace = new PeriodicTimer(TimeSpan.FromSeconds(2));
        while (await pace.WaitForNextTickAsync())
        {
            if (await _cluster.TryAsync(client => client.ReadStatusAsync()) is { Sleep.Asleep: > 0 } status
                && status.Shards.All(shard => shard.Ledger != _tenant.Ledger))
            {
                return;
            }
        }
    }

    // The silo comes first, so that it has to start and join without the account.
    private async Task HealAsync(Strike strike, Func<Task>? healAccount)
    {
        if (strike.OfSilo is SiloFault.Killed or SiloFault.Lost)
        {
            _keys.ExpectRefusalsAt(_cluster.Silos[strike.Silo - 1].Url);
        }

        if (strike.OfSilo != SiloFault.None)
        {
            _cluster.Silos[strike.Silo - 1].Heal(strike.OfSilo);
            await _cluster.UntilAllAreAsync("ready");
            _sound = _cluster.Urls;
        }

        await (healAccount?.Invoke() ?? Task.CompletedTask);
        await _cluster.UntilAllAreAsync("whole");
    }
}
