namespace Synod.Scenarios.Year;

/// <summary>The story of a year in six periods. Each has one day of business, after which the clocks jump to the next period.</summary>
internal sealed partial class SaasYear : IAsyncDisposable
{
    // A replica of up to 64 shards polls each of them, which keeps them awake.
    private static readonly string[] Idle = [.. Enumerable.Range(0, 62).Select(number => $"idle-{number}")];

    private readonly List<WebhookReceiver> _receivers = [];
    private readonly List<Tenant> _open = [];
    private readonly List<Tenant> _left = [];
    private readonly int _seed;
    private readonly Random _random;
    private readonly Action<string> _log;
    private readonly Deployment _deployment;
    private readonly Backups _backups;
    private readonly Copies _copies;
    private readonly Erasures _erasures;

    public SaasYear(int seed, Action<string> log)
    {
        _seed = seed;
        _random = new Random(seed);
        _log = log;
        _deployment = new Deployment(Periods.StartOf(0));
        _backups = new Backups(_deployment);
        _copies = new Copies(_deployment);
        _erasures = new Erasures(_copies);
    }

    public string Logs => _deployment.Logs;

    private Tenant Large => Named("large");

    private string[] Names => [.. _open.Select(tenant => tenant.Name)];

    public async Task RunAsync()
    {
        await OpenAsync();
        var keys = (await _deployment.EditKeysAsync("add")).Json.EnumerateArray()
            .ToDictionary(key => key.GetProperty("signs").GetBoolean(), key => key.GetProperty("id").ToString());

        // Until a sweep is done, a backup reads all votes.
        await _deployment.UntilSweptAsync(keys[true]);

        // A restore cannot go back before the change of the key.
        var (keyPeriod, cutPeriod, killParity) = (_random.Next(1, 3), _random.Next(3, 5), _random.Next(2));
        for (var period = 0; period <= Periods.Last; period++)
        {
            var today = Periods.StartOf(period);
            _log($"Period {period} begins on {today:yyyy-MM-dd}.");
            await _backups.ByHeadsAsync(unchanged: period == 0 ? [] : Idle);
            await (period == keyPeriod ? _deployment.EditKeysAsync("use", keys[false]) : Task.CompletedTask);
            await WorkAsync(period, today, kills: period % 2 == killParity);
            await (period == keyPeriod ? _deployment.UntilSweptAsync(keys[false]) : Task.CompletedTask);
            if (period == cutPeriod)
            {
                ChooseCut(today + TimeSpan.FromMinutes(_random.Next(12 * 60, 24 * 60)));
            }

            if (period < Periods.Last)
            {
                // A new key adds a block to every ledger.
                await RestAsync(today, unchanged: period == keyPeriod ? [] : Idle);
                await WakeAsync(Periods.StartOf(period + 1));
            }
        }

        await PassNewYearAsync(killsBeforeMidnight: _seed % 2 == 0);
        await CloseAsync();
        await RestoreAsync(NewYear + TimeSpan.FromDays(1));
    }

    public async ValueTask DisposeAsync()
    {
        await _deployment.DisposeAsync();
        await Task.WhenAll(_receivers.Select(receiver => receiver.DisposeAsync().AsTask()));
    }

    private Tenant Named(string name) => _open.Single(tenant => tenant.Name == name);

    private Task EachAsync(Func<Tenant, Task> act) => Task.WhenAll(_open.Select(async tenant =>
    {
        try
        {
            await act(tenant);
        }
        catch (Exception e)
        {
            throw new InvalidOperationException($"{tenant.Name} has failed at {_deployment.Now:s}. Its commands:\n{tenant.Journal}", e);
        }
    }));

    private async Task OpenAsync()
    {
        await _deployment.InitializeAsync();
        _log("The silos are ready.");

        // One of these is the oldest ledger, which never sleeps.
        await Parallel.ForEachAsync(Idle, new ParallelOptions { MaxDegreeOfParallelism = 8 }, async (name, _) =>
        {
            Assert.InRange((await _deployment.CreateAsync(name, "")).Status, 200, 201);

            // A ledger gets its first block when it first wakes. The replica would wake it at any time, also between two backups.
            await new Bank(_deployment, name, null).GetAsync("").Is(200);
        });
        await SignUpAsync("large", isLarge: true);
        await SignUpAsync("large-leaver", isLarge: true);
        await SignUpAsync("leaver");
        await _deployment.FollowAsync();
    }

    private async Task SignUpAsync(string name, bool isLarge = false)
    {
        _receivers.Add(await WebhookReceiver.StartAsync());
        _open.Add(new Tenant(_deployment, _receivers[^1], name, _random.Next()) { IsLarge = isLarge });
        await _open[^1].SignUpAsync();
    }

    /// <summary>The tenants trade during a backup. A killed silo returns with an empty disk during the erasures and purges.</summary>
    private async Task WorkAsync(int period, DateTimeOffset today, bool kills)
    {
        await SignUpAsync($"small-{period}");
        var work = Task.WhenAll(EachAsync(tenant => tenant.TradeAsync(today)), _backups.ByChangeRowsAsync(changed: [], unchanged: []));
        var victim = kills ? await _deployment.FindLeaderAsync(_open[_random.Next(2)].Name) : null;
        await (victim is null ? Task.CompletedTask : _deployment.KillAsync(victim));
        await work;
        await EachAsync(tenant => tenant.EndDayAsync(today));
        _log(victim is null ? "The tenants have traded." : $"The tenants have traded, and {victim} was killed meanwhile.");
        await EachAsync(tenant => tenant.CheckBalancesAsync());
        await EachAsync(tenant => tenant.CheckEventsAsync());

        await Task.WhenAll(victim is null ? Task.CompletedTask : _deployment.RestartAsync(victim), ForgetAsync(period));
        await _deployment.UntilWholeAsync();
        _log("The erasures are done, and all silos are ready.");
        await EachAsync(tenant => tenant.RepeatInvoicesAsync());
        await EachAsync(tenant => tenant.UntilReplicaAgreesAsync());
        await _erasures.UntilReplicaHasErasedAsync();
        _log("The replica agrees.");
    }

    private async Task ForgetAsync(int period)
    {
        if (period > 0)
        {
            await _erasures.EraseAsync(period is 2 or 5 ? Large : Named($"small-{period - 1}"), Books.Users[period % 2]);
        }

        if (period is 1 or 4)
        {
            var leaver = Named(period == 1 ? "leaver" : "large-leaver");
            await leaver.Ledger.PutAsync("deletion").Is(200, "state=sealed");
            await leaver.Ledger.PostAsync("purge").Refuses("409 grace-period");
            _open.Remove(leaver);
            _left.Add(leaver);
        }
        else if (period is 2 or 5)
        {
            await _left[^1].CheckReceiptsAsync();
            await _erasures.PurgeAsync(_left[^1]);
        }
    }

    /// <summary>On the next day all tenants sleep, each with a timer for its first expiry. A backup must find them all the same.</summary>
    private async Task RestAsync(DateTimeOffset today, string[] unchanged)
    {
        // A ledger stays awake until its webhook has saved its position, which happens when the clock's minute changes. The seconds
        // shorten the wait for a webhook that has just moved to another silo.
        await _deployment.MoveClocksAsync(today + TimeSpan.FromDays(1, seconds: 52));
        await _deployment.AcceptClockAsync();
        await _deployment.UntilAsleepAsync(Names);
        await Eventually.ReadAsync(ReadTimerProblemsAsync, problems => problems.Length == 0, $"the timers of {_deployment.Now:s}");
        _log($"All {_open.Count} tenants sleep.");

        await _backups.ByChangeRowsAsync(changed: Names, unchanged);
        Assert.Empty(_copies.InBackup(_erasures.Gone));
    }

    private async Task<string> ReadTimerProblemsAsync()
    {
        var rows = await _deployment.ReadSleepRowsAsync();
        return string.Join(' ', _open.Select(tenant => rows.TimerProblem(tenant.Name, tenant.Books.NextExpiry)).OfType<string>());
    }

    private async Task WakeAsync(DateTimeOffset today)
    {
        await _deployment.MoveClocksAsync(today, due: Names);
        await _deployment.AcceptClockAsync();
        _log("Their timers have woken them.");
        await CheckLapsesAsync(today);
        await EachAsync(tenant => tenant.UntilReplicaAgreesAsync());
    }

    /// <summary>Grants must lapse without a call, so the webhook's events come before the first read.</summary>
    private Task CheckLapsesAsync(DateTimeOffset today) => EachAsync(async tenant =>
    {
        var lapsed = tenant.Books.Lapsed;
        tenant.Books = tenant.Books.At(today);
        Assert.True(tenant.Books.Lapsed > lapsed, "The model has no lapse.");
        await tenant.CheckEventsAsync();
        await tenant.CheckBalancesAsync();
    });

    /// <summary>Takes the last backup, loses the service, and examines what it has left.</summary>
    private async Task CloseAsync()
    {
        _log($"The year ends. Lapsed: {_open.Sum(one => one.Books.Lapsed)}. Expired: {_open.Sum(one => one.Books.Expired.Count)}.");
        Assert.Contains(_open, tenant => !tenant.Books.Expired.IsEmpty);
        Assert.Contains(_open, tenant => tenant.HadDebt);
        await EachAsync(tenant => tenant.CheckReceiptsAsync());
        Large.CheckKeyHasChanged();
        await RestAsync(NewYear, unchanged: Idle);
        await _deployment.LoseAsync();
        await Task.WhenAll(_deployment.AuditAsync(), CliRun.AssertAuditAsync(_deployment.ReplicaFolder));
        await _erasures.CheckStoreAsync();
        Assert.Empty(_copies.InReplica(_erasures.Gone));

        // Each jump has made the weekly check of alarms due, and its repairs would hide a missing timer.
        Assert.DoesNotMatch("lost its (alarm|head)", Logs);
    }
}
