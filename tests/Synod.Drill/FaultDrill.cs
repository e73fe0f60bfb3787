using System.Diagnostics;
using Synod.Client;
using Synod.Ledger;

namespace Synod.Drill;

/// <summary>
/// Strikes a cluster while clients record two histories: of a busy ledger with several shards, and of a tenant that sleeps between its
/// calls. The README lists what must hold under each strike, and afterwards.
/// </summary>
internal sealed partial class FaultDrill : IAsyncDisposable
{
    private const int AnswersUnderFault = 8;

    private readonly DrillPlan _plan;
    private readonly FaultLog _log;
    private readonly FaultyCluster _cluster;
    private readonly FaultInjector _injector;
    private readonly ResourceWatch _resources;
    private readonly KeyRotation _keys;
    private readonly TimedWork _timed;
    private readonly Payments _payments;
    private readonly CardRaces _cards;
    private readonly CaptureRaces[] _orders;
    private readonly Crowd _crowd;
    private readonly QuietLedger _quiet;
    private readonly RecordedClients _busy;
    private readonly RecordedClients _tenant;

    public FaultDrill(DrillPlan plan, FaultLog log)
    {
        (_plan, _log, _cluster) = (plan, log, new FaultyCluster(plan, log));
        (_injector, _resources) = (new(plan, _cluster), new(_cluster, log));
        (_keys, _timed, _payments) = (new(_cluster), new(_cluster), new(_cluster));
        (_cards, _crowd) = (new(_cluster), new(_cluster));
        _orders = [new(_cluster, shards: 1), new(_cluster, shards: 4)];
        _busy = Record("busy", shards: plan.Size > 6 ? 16 : 4, clients: 3, TimeSpan.FromSeconds(1));
        _quiet = new(_cluster, _busy.Shards);
        _tenant = Record("tenant", shards: 1, clients: 2, TimeSpan.FromMilliseconds(250));
    }

    public async Task RunAsync(IEnumerable<Strike> strikes)
    {
        await _cluster.StartAsync();
        await _cluster.SuperviseAsync(StartClientsAsync(), "the ledgers");
        await WorkAsync([]);
        await _resources.StartAsync();
        Report("warm-up");
        _resources.CheckLogs(faults: 1);

        // A cold machine may have been demoted, and would lead nothing when it is struck.
        await _cluster.Machines.RecoverAsync("whole");
        foreach (var (number, strike) in strikes.Index())
        {
            // So both forms of the keys meet faults.
            if (number == 2)
            {
                await _cluster.SuperviseAsync(_cluster.CallAsync(UpgradeKeysAsync), "the key log");
            }

            await StrikeAsync(strike);
        }

        await CheckAsync();
    }

    public async ValueTask DisposeAsync()
    {
        _busy.Dispose();
        _tenant.Dispose();
        await _payments.DisposeAsync();
        _cards.Dispose();
        Array.ForEach(_orders, races => races.Dispose());
        _crowd.Dispose();
        await _cluster.DisposeAsync();
        await _timed.DisposeAsync();
    }

    private static async Task<bool> UpgradeKeysAsync(SynodClient client)
    {
        await client.UpgradeKeysAsync();
        return true;
    }

    private RecordedClients Record(string ledger, int shards, int clients, TimeSpan pace) =>
        new(_cluster.Urls, _cluster.ApiKey, error => _log.Note($"  A call of {ledger}: {error.Message}"))
        {
            Ledger = LedgerName.Parse(ledger),
            Shards = shards,
            Clients = clients,
            Pace = pace,
            Random = new Random(_plan.Seed + shards),
            IsMeasured = url => _cluster.SoundUrls.Contains(url),
        };

    private void Report(string phase) => _log.Report($"{phase,-26} | busy: {_busy.Waits.Take()} | {_payments.TakeWaits()}");

    private async Task StartClientsAsync()
    {
        // In this order, since the oldest ledger never sleeps.
        await _cluster.CallAsync(client => client.CreateLedgerAsync(_busy.Ledger, _busy.Shards));
        await _cluster.CallAsync(client => client.CreateLedgerAsync(_tenant.Ledger));
        await _timed.HookAsync(_busy.Ledger);
        await _payments.StartAsync();
        await _crowd.StartAsync();
        await _quiet.StartAsync();
        await _cards.StartAsync();
        await Task.WhenAll(_orders.Select(races => races.StartAsync()));
        _busy.Start();
    }

    private async Task StrikeAsync(Strike strike)
    {
        // A replacement copies all votes, and would hide the gaps that earlier strikes have left.
        if (strike.Faults.Any(fault => fault.Kind == FaultKind.StoreLost || (fault.Kind == FaultKind.Lose && _plan.IsNodes)))
        {
            await ExpectNoneAsync(await WatchVotesAsync());
        }

        await PrepareVictimsAsync(strike);
        _crowd.Hurry(true);

        // No ledger sleeps on nodes, so a new one for each timer would look like a leak.
        await _cluster.SuperviseAsync(_timed.SetTimerAsync(mayShareLedger: _plan.IsNodes), "a timer to be set");
        _log.Note($"Beginning: {strike}");
        _cluster.Struck = [.. strike.Faults.SelectMany(_injector.StruckBy)];
        var healings = new List<Func<Task>>();
        foreach (var fault in strike.Faults)
        {
            healings.Add(fault.Kind == FaultKind.Replace ? () => Task.CompletedTask : await _injector.BeginAsync(fault));
        }

        _crowd.Hurry(false);
        await HoldAsync(strike);
        Report($"{strike}");
        await _keys.WatchAsync(HealAsync(strike, healings));
        await _cluster.SuperviseAsync(
            Task.WhenAll(_keys.CheckAsync(), _busy.MoreAsync(_busy.Clients), _payments.MoreAsync()), "all clients and keys");
        Report("  its healing");
        _resources.CheckLogs(strike.Faults.Sum(fault => fault.IsTotal ? _plan.Size : 1));
    }

    private async Task HoldAsync(Strike strike)
    {
        var (held, isTotal) = (Stopwatch.StartNew(), strike.Faults.Any(fault => fault.IsTotal));
        if (!isTotal)
        {
            await JudgeFailoverAsync(strike);
            await WorkAsync(strike.Faults);
        }

        while (held.Elapsed.TotalSeconds < strike.Seconds)
        {
            await PauseAsync(seconds: 1);
        }

        if (isTotal)
        {
            return;
        }

        await JudgeLastingCutsAsync(strike);
        foreach (var fault in strike.Faults.Where(fault => fault.Kind == FaultKind.Replace))
        {
            await ReplaceAsync(fault);
        }

        await _cluster.SuperviseAsync(_busy.MoreAsync(1), "a last response under the faults");
        _log.Fail(await FindAsync(() => _resources.FindGrowthAsync(isUnderFault: true)));
        if (strike.Faults.Any(_plan.TakesAnAcceptor))
        {
            await ExpectNoneAsync(async () => (await ReadWarningsAsync()).Any() ? [] : [$"The status has no warning under {strike}."]);
        }
    }

    private async Task WorkAsync(Fault[] faults)
    {
        // A ledger stays awake while its leader's clock differs from its own time.
        var mustSleep = !_plan.IsNodes && faults.All(fault => fault.Kind != FaultKind.Clock);
        var (tenant, keys) = (WakeAndSleepAsync(mustSleep), _keys.RotateAsync());
        await _cluster.SuperviseAsync(_busy.MoreAsync(AnswersUnderFault), "responses of the busy ledger");
        await _cluster.SuperviseAsync(tenant, "the tenant to wake and fall asleep");
        await _cluster.SuperviseAsync(keys, "a key to be replaced");
    }

    private async Task WakeAndSleepAsync(bool mustSleep)
    {
        _tenant.Start();
        await _tenant.MoreAsync(AnswersUnderFault);
        await _tenant.StopAsync();

        // The status asks every silo and account, so it is read rarely.
        using var pace = new PeriodicTimer(TimeSpan.FromSeconds(2));
        while (mustSleep && await pace.WaitForNextTickAsync())
        {
            if (await _cluster.TryAsync(client => client.ReadStatusAsync()) is { Sleep.Asleep: > 0 } status
                && status.Shards.All(shard => shard.Ledger != _tenant.Ledger))
            {
                return;
            }
        }
    }

    // The machines come first, so that they have to join and take their shards back without the storage server.
    private async Task HealAsync(Strike strike, List<Func<Task>> healings)
    {
        foreach (var machine in _cluster.Machines.Members.Where(machine => !machine.IsRunning))
        {
            _keys.ExpectRefusalsAt(new Uri(machine.Url));
        }

        var isLate = strike.Faults.Zip(healings).ToLookup(one => one.First is { IsOfStore: true, IsTotal: false }, one => one.Second);
        await HealUntilAsync(isLate[false], "ready");
        _cluster.Struck = [];
        await HealUntilAsync(isLate[true], "whole");
    }

    private async Task HealUntilAsync(IEnumerable<Func<Task>> healings, string health)
    {
        foreach (var heal in healings)
        {
            await heal();
        }

        _log.Note($"Waiting for machines that are {health}");
        await _cluster.Machines.RecoverAsync(health);
    }

    // The closing reads come after the healing, since they wake the tenant.
    private async Task CheckAsync()
    {
        await _cluster.SuperviseAsync(
            Task.WhenAll(
                [_busy.StopAsync(), _payments.EndAsync(), _cards.EndAsync(), _crowd.EndAsync(), .. _orders.Select(one => one.EndAsync())]),
            "the last payments");
        await ExpectNoneAsync(await WatchVotesAsync(), () => _resources.FindGrowthAsync(isUnderFault: false), ReadWarningsAsync);
        await ExpectNoneAsync(_timed.FindUndoneAsync);
        foreach (var clients in new[] { _busy, _tenant })
        {
            await _cluster.SuperviseAsync(clients.EndAsync(CancellationToken.None), "the closing reads");
            var result = clients.Check();
            _log.Report($"{clients.Ledger}: {result.Text}");
            _log.Fail(result.IsLinearizable && clients.ServerErrors == 0 ? [] : [$"{clients.Ledger} has given a wrong response or a 500."]);
        }

        await _cluster.SuperviseAsync(_keys.CheckAsync(), "the keys");
        _log.Report($"The running machines have gathered {await _crowd.CountGatheredAsync()} payments.");
        await _cluster.AuditAsync();
        _resources.CheckLogs(faults: 1);
        _log.Report($"{_keys} {_timed} {_cards} {string.Join<CaptureRaces>(' ', _orders)} {_crowd} The audit has passed.");
    }

    // It looks only at the slots that exist now, since the newest votes are always on their way.
    private async Task<Func<Task<IEnumerable<string>>>> WatchVotesAsync()
    {
        var slots = (await _cluster.ReadVotesAsync()).Values.SelectMany(votes => votes).Select(vote => (vote.Chain, vote.Slot)).ToHashSet();
        _log.Report($"Comparing {slots.Count} slots of {slots.DistinctBy(slot => slot.Chain).Count()} chains on all acceptors.");
        return async () => StoredVote.FindMissing((await _cluster.ReadVotesAsync())
            .ToDictionary(one => one.Key, one => one.Value.FindAll(vote => slots.Contains((vote.Chain, vote.Slot)))));
    }

    private async Task<IEnumerable<string>> ReadWarningsAsync()
    {
        var statuses = await Task.WhenAll(_cluster.SoundUrls.Select(url => Eventually.ReadAsync(
            () => _cluster.TryAsync(url, _cluster.ApiKey, client => client.ReadStatusAsync()), status => status is not null)));
        var absent =
            from status in statuses
            from process in status!.Processes
            from acceptor in process.Acceptors
            where !acceptor.Answers
            select $"Acceptor {acceptor.Number} does not answer {process.Name}.";
        return statuses.SelectMany(status => status!.Warnings.Concat(status.MissingVotes ?? [])).Union(absent)
            .Select(text => "The status warns: " + text);
    }

    /// <summary>Repeats each search until it finds nothing. Results that outlast the plan's patience are findings.</summary>
    private async Task ExpectNoneAsync(params Func<Task<IEnumerable<string>>>[] searches)
    {
        var waited = Stopwatch.StartNew();
        foreach (var search in searches)
        {
            string[] found;
            while ((found = await FindAsync(search)).Length > 0 && waited.Elapsed < _plan.Patience)
            {
                _log.Note("Not yet healed: " + string.Join(' ', found));
                await PauseAsync(seconds: 5);
            }

            _log.Fail(found);
        }
    }

    private async Task<string[]> FindAsync(Func<Task<IEnumerable<string>>> search)
    {
        var found = search();
        await _cluster.Machines.SuperviseAsync(found, "a check");
        return [.. await found];
    }

    private Task PauseAsync(int seconds) =>
        _cluster.Machines.SuperviseAsync(Pause.ForAsync(TimeSpan.FromSeconds(seconds), default), "time");
}
