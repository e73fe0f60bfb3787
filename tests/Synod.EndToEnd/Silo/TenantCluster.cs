using System.Diagnostics;
using System.Globalization;
using Synod.Azurite;
using Synod.Cli;
using Synod.Client;
using Synod.Ledger;
using Synod.Scenarios;

namespace Synod.Silo.Tests;

/// <summary>
/// Silos and a read replica whose requests to tables are counted. The tenants sign up by a clock that is two hours behind, so their
/// change rows are old. Each then has a grant for a month, and sleeps.
/// </summary>
internal sealed class TenantCluster : IAsyncDisposable
{
    private static readonly AccountId Giver = AccountId.Parse("promotions");
    private static readonly AccountId Holder = AccountId.Parse("ada");
    private static readonly LedgerName Oldest = LedgerName.Parse("bank");

    private readonly Scratch _scratch = new();
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly ProcessCluster _silos;
    private readonly Uri _first;
    private readonly Uri _second;
    private readonly Uri _replica = new("http://127.0.0.1:" + Ports.Free());
    private readonly EmulatedAccount _azurite;
    private readonly TablesProxy _proxy;
    private int _tenants;
    private int _payments;

    public TenantCluster(EmulatedAccount azurite)
    {
        _azurite = azurite;
        _silos = ProcessCluster.OfSilos(_scratch.Root, size: 2);
        _silos.Options = ["--acceptors", "1", "--sleep-after", "1s"];
        (_first, _second) = (new Uri(_silos[1].Url), new Uri(_silos[2].Url));
        Counter = new TableCounter(azurite.ConnectionString);
        _proxy = new TablesProxy(azurite.Endpoint) { Observe = Counter.Add };
    }

    /// <summary>The tenant that pays.</summary>
    public static LedgerName Payer { get; } = LedgerName.Parse("payer");

    /// <summary>The tenant whose grant expires before the counted start.</summary>
    public static LedgerName Lapsing { get; } = LedgerName.Parse("lapsing");

    public TableCounter Counter { get; }

    private int Polls => Counter.Requests.Count(request => request.Text.Contains("_timer_", StringComparison.Ordinal));

    /// <summary>Makes the store and the replica's copy. No process runs afterwards.</summary>
    public async Task FillAsync(int tenants)
    {
        _tenants = tenants;
        _silos.Stores = [await _proxy.StartAsync(_azurite.ConnectionString)];
        var clock = new WallClock(_scratch["clock"]);
        var now = DateTimeOffset.UtcNow;
        clock.Set(now.AddHours(-2));
        await StartSiloAsync(1, clock);
        await SignUpAsync(Oldest, now.AddDays(30));
        await SignUpAsync(Payer, now.AddDays(30));
        await SignUpAsync(Lapsing, now.AddHours(-1));
        await Parallel.ForAsync(0, tenants, new ParallelOptions { MaxDegreeOfParallelism = 4 }, async (i, _) =>
            await SignUpAsync(LedgerName.Parse(string.Create(CultureInfo.InvariantCulture, $"tenant-{i}")), now.AddDays(30)));
        await RunAsync($"signing-key history --ledger synod -o {_scratch["service.keys"]} --server {_first}");
        await RunReplicaAsync(clock);
        await UntilAsleepAsync(_first);
        Assert.Equal(0, await _silos[1].Process.StopAsync());
        await _silos[1].DestroyAsync();
    }

    /// <summary>Starts a silo with an empty disk, and waits until the grant that is due has lapsed.</summary>
    public async Task StartAsync()
    {
        await StartSiloAsync(1);
        await Eventually.TrueAsync(() => Counter.Requests.Any(request => IsDeletedAlarmOf(Lapsing, request)));

        // The lapse is the first block for two hours, so the silo notes its time. That request must not fall into the next count.
        await Eventually.TrueAsync(() => Counter.Requests.Any(IsWrittenSweepNote));
        await UntilAsleepAsync(_first);
    }

    /// <summary>Waits for at least a minute, and for a poll in it.</summary>
    public async Task IdleAsync()
    {
        var idle = Stopwatch.StartNew();
        await Eventually.TrueAsync(() => idle.Elapsed > TimeSpan.FromMinutes(1) && Polls > 0);
    }

    /// <summary>Wakes a tenant with a payment, and waits until it sleeps again.</summary>
    public async Task PayAsync()
    {
        await PayAsync(_first, Payer);
        await Eventually.TrueAsync(() => Counter.Requests.Any(request => IsDeletedAlarmOf(Payer, request)));
        await UntilAsleepAsync(_first);
    }

    public Task BackUpAsync() => RunAsync($"backup --store {_silos.Stores[0]} -o {_scratch["backup"]} --key-kept-elsewhere");

    /// <summary>Runs the replica until it has all that the source has, and a payment from after that.</summary>
    public async Task RunReplicaAsync(WallClock? clock = null)
    {
        await using var replica = ServerProcess.Start(ServerProcess.Through(
            clock?.Launcher ?? [], "Synod.Server.dll",
            ["--data", _scratch["copy"], "--follow", $"{_first}", "--trust", _scratch["service.keys"], "--urls", _replica.OriginalString]));
        await UntilReadyAsync(replica, _replica);
        for (var round = 0; round < 2; round++)
        {
            var height = await PayAsync(_first, Oldest);
            await Eventually.ReadAsync(
                async () => (await ClientOf(_replica).ReadHeadsAsync()).Heads,
                heads => heads.Any(head => head.Ledger == Oldest && head.Height >= height) && heads.Count(IsWholeTenant) == _tenants);
        }

        Assert.Equal(0, await replica.StopAsync());
        await UntilAsleepAsync(_first);
    }

    /// <summary>Starts a second silo, and kills the first. So the second takes over each awake shard once, at either event.</summary>
    public async Task ReplaceAsync()
    {
        await StartSiloAsync(2);
        await _silos[1].KillAsync();
        var polls = Polls;
        await PayAsync(_second, Oldest);
        await Eventually.ReadAsync(() => ClientOf(_second).ReadStatusAsync(), status => status.Processes.Count == 1 && Polls > polls);
        await UntilAsleepAsync(_second);
    }

    public async ValueTask DisposeAsync()
    {
        await _silos.DisposeAsync();
        await _proxy.DisposeAsync();
        _http.Dispose();
        _scratch.Dispose();
    }

    // One block each opens the shard, opens the accounts and gives the grant.
    private static bool IsWholeTenant(HeadSummary head) =>
        head.Ledger.Value.StartsWith("tenant-", StringComparison.Ordinal) && head.Height == 3;

    // The last step of falling asleep.
    private static bool IsDeletedAlarmOf(LedgerName ledger, TableRequest request) =>
        request.Text.StartsWith("DELETE", StringComparison.Ordinal)
        && request.Text.Contains($"_alarm_1',RowKey='{ledger}_", StringComparison.Ordinal);

    private static bool IsWrittenSweepNote(TableRequest request) =>
        request.Text.StartsWith("PUT", StringComparison.Ordinal) && request.Text.Contains("RowKey='sweep'", StringComparison.Ordinal);

    private static async Task RunAsync(string line)
    {
        var run = await CliRun.Of(line);
        Assert.True(run.Code == ExitCode.Ok, run.Out + run.Error);
    }

    private SynodClient ClientOf(Uri address) =>
        new(_http, new SynodClientOptions { Addresses = [address], Retry = Patient.Retry with { MaxAttempts = 100 } });

    private async Task StartSiloAsync(int number, WallClock? clock = null)
    {
        _silos.Launcher = _ => clock?.Launcher ?? [];
        await _silos[number].LaunchAsync();
        await UntilReadyAsync(_silos[number].Process, new Uri(_silos[number].Url));
    }

    private async Task UntilReadyAsync(ServerProcess process, Uri address)
    {
        await Eventually.ReadAsync(() => ClientOf(address).WhyNotReadyAsync(), why => why is null || process.HasEnded);
        Assert.False(process.HasEnded, process.Output);
    }

    private async Task SignUpAsync(LedgerName ledger, DateTimeOffset expiry)
    {
        var client = ClientOf(_first);
        await client.CreateLedgerAsync(ledger);
        await client.OpenAccountsAsync(ledger, [Open(Giver, Overdraft.Unlimited), Open(Holder, Overdraft.None)]);
        await client.SubmitAsync(ledger, NewPayment() with { Expiries = [new TransferExpiry(0, Timestamp.From(expiry))] });

        static OpenAccount Open(AccountId id, Overdraft overdraft) => new(id, Asset.Parse("USD/2")) { Overdraft = overdraft };
    }

    private SubmitTransaction NewPayment() => new(
        TransactionId.Parse(string.Create(CultureInfo.InvariantCulture, $"t{Interlocked.Increment(ref _payments)}")),
        new Transfer(Giver, Holder, new Amount(500)));

    /// <returns>The height of its block.</returns>
    private async Task<ulong> PayAsync(Uri silo, LedgerName ledger) =>
        (await ClientOf(silo).SubmitAsync(ledger, NewPayment())).Value.Height;

    private Task<ServiceDetails> UntilAsleepAsync(Uri silo) =>
        Eventually.ReadAsync(() => ClientOf(silo).ReadStatusAsync(), status => status.Sleep is { Awake: 1, SweptKey: not null });
}
