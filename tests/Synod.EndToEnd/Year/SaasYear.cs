namespace Synod.Scenarios.Year;

/// <summary>The story of a year in six periods. Each has one day of business, after which the clocks jump to the next period.</summary>
internal sealed partial class SaasYear : IAsyncDisposable
{
    public static readonly TimeSpan Period = TimeSpan.FromDays(61);

    private const int Periods = 6;

    // A replica of up to 64 shards polls each of them, which keeps them awake.
    private const int IdleLedgers = 62;

    // The year ends before the real present, which is the time of the backups: the CLI runs in this process.
    private readonly DateTimeOffset _start = new DateTimeOffset(DateTime.UtcNow.Date) - (Periods * Period) - TimeSpan.FromDays(1);
    private readonly List<WebhookReceiver> _receivers = [];
    private readonly List<Tenant> _open = [];
    private readonly List<Tenant> _left = [];
    private readonly Random _random;
    private readonly Action<string> _log;
    private readonly Deployment _deployment;
    private readonly Copies _copies;
    private readonly Erasures _erasures;

    public SaasYear(int seed, Action<string> log)
    {
        (_random, _log, _deployment) = (new Random(seed), log, new Deployment(_start));
        _copies = new Copies(_deployment);
        _erasures = new Erasures(_copies);
    }

    public string Logs => _deployment.Logs;

    private Tenant Large => Named("large");

    public async Task RunAsync()
    {
        await OpenAsync();
        var newKey = (await _deployment.EditKeysAsync("add")).Json.EnumerateArray()
            .Single(key => !key.GetProperty("signs").GetBoolean()).GetProperty("id").ToString();

        // A restore cannot go back before the change of the key.
        var (keyPeriod, cutPeriod, killParity) = (_random.Next(1, 3), _random.Next(3, 5), _random.Next(2));
        for (var period = 0; period < Periods; period++)
        {
            var today = _start + (period * Period);
            _log($"Period {period} begins on {today:yyyy-MM-dd}.");
            await (period == keyPeriod ? _deployment.EditKeysAsync("use", newKey) : Task.CompletedTask);
            await WorkAsync(period, today, kills: period % 2 == killParity);
            if (period == cutPeriod)
            {
                await Eventually.ReadAsync(_deployment.StatusAsync, status => status["sleep.sweptKey"] == newKey);
                ChooseCut(today + TimeSpan.FromMinutes(_random.Next(12 * 60, 24 * 60)));
            }

            await RestAsync(today);
        }

        await CloseAsync();
        await RestoreAsync(_start + (Periods * Period));
    }

    public async ValueTask DisposeAsync()
    {
        await _deployment.DisposeAsync();
        await Task.WhenAll(_receivers.Select(receiver => receiver.DisposeAsync().AsTask()));
    }

    private Tenant Named(string name) => _open.Single(tenant => tenant.Name == name);

    private Task EachAsync(Func<Tenant, Task> act) => Task.WhenAll(_open.Select(act));

    private async Task OpenAsync()
    {
        await _deployment.InitializeAsync();
        _log("The silos are ready.");

        // One of these is the oldest ledger, which never sleeps.
        await Parallel.ForAsync(0, IdleLedgers, new ParallelOptions { MaxDegreeOfParallelism = 8 }, async (number, _) =>
            Assert.InRange((await _deployment.CreateAsync($"idle-{number}", "")).Status, 200, 201));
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
        var work = Task.WhenAll(EachAsync(tenant => tenant.TradeAsync(today)), _deployment.BackUpAsync());
        var restart = kills ? await _deployment.KillLeaderAsync(_open[_random.Next(2)].Name) : () => Task.CompletedTask;
        await work;
        _log(kills ? "The tenants have traded, and a silo was killed meanwhile." : "The tenants have traded.");
        Assert.Empty(_copies.InBackup(_erasures.Gone));
        await EachAsync(tenant => tenant.CheckBalancesAsync());
        await EachAsync(tenant => tenant.CheckEventsAsync());

        await Task.WhenAll(restart(), ForgetAsync(period));
        await _deployment.UntilWholeAsync();
        _log("The erasures are done, and all silos are ready.");
        await EachAsync(tenant => tenant.RepeatInvoicesAsync());
        await EachAsync(tenant => tenant.UntilReplicaAgreesAsync());
        await _erasures.UntilReplicaHasErasedAsync();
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

    /// <summary>All tenants fall asleep. Their grants must then lapse without a call, as the webhooks and the replica show.</summary>
    private async Task RestAsync(DateTimeOffset today)
    {
        string[] names = [.. _open.Select(tenant => tenant.Name)];
        _log("The replica agrees.");

        // A ledger stays awake until its webhook has saved its position, which happens when the clock's minute changes. The seconds
        // shorten the wait for a webhook that has just moved to another silo.
        await _deployment.AdvanceAsync(today + TimeSpan.FromDays(1, seconds: 52));
        await _deployment.UntilAsleepAsync(names);
        _log($"All {names.Length} tenants sleep.");

        await _deployment.AdvanceAsync(today + Period, due: names);
        _log("Their alarms have woken them.");
        await EachAsync(async tenant =>
        {
            var lapsed = tenant.Books.Lapsed;
            tenant.Books = tenant.Books.At(today + Period);
            Assert.True(tenant.Books.Lapsed > lapsed);
            await tenant.UntilReplicaAgreesAsync();
            await tenant.CheckEventsAsync();
            await tenant.CheckBalancesAsync();
        });
    }

    /// <summary>Takes the last backup, loses the service, and examines what it has left.</summary>
    private async Task CloseAsync()
    {
        _log($"The year ends. Lapsed: {_open.Sum(one => one.Books.Lapsed)}. Expired: {_open.Sum(one => one.Books.Expired.Count)}.");
        Assert.Contains(_open, tenant => !tenant.Books.Expired.IsEmpty);
        await EachAsync(tenant => tenant.CheckReceiptsAsync());
        Large.CheckKeyHasChanged();
        await _deployment.BackUpAsync();
        await _deployment.LoseAsync();
        await Task.WhenAll(_deployment.AuditAsync(), CliRun.AssertAuditAsync(_deployment.ReplicaFolder));
        await _erasures.CheckStoreAsync();
        Assert.Empty(_copies.InReplica(_erasures.Gone));
        Assert.Empty(_copies.InBackup(_erasures.Gone));
    }
}
