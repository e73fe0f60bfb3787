using System.Diagnostics;
using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Shop;
using Synod.Client;
using Synod.Ledger;
using Synod.Silo.Tests;
using Xunit.Abstractions;

namespace Synod.EndToEnd;

/// <summary>The template, built from packages, with a ledger for each tenant as in docs/operate/tenants.md.</summary>
[Collection(nameof(PackageFeed))]
[Trait("Tier", "Long")]
public sealed class TenantApplicationTests(PackageFeed feed, ITestOutputHelper log) : IDisposable
{
    private const string FirstKey = "synod_first";
    private const string Tick = "A reminder has fired for ";

    private static readonly int[] Tenants = [.. Enumerable.Range(0, 200)];
    private static readonly ParallelOptions EightAtOnce = new() { MaxDegreeOfParallelism = 8 };
    private static readonly AccountId Ada = AccountId.Parse("wallets:ada");

    private readonly GeneratedApp _app = new(feed);

    public void Dispose() => _app.Dispose();

    [FactIf(Has.Linux | Has.Postgres)]
    public async Task New_keys_pay_at_once_and_after_a_kill_each_reminder_charges_once_and_each_inbox_has_its_own_events()
    {
        await BuildAsync();
        var postgres = await SharedPostgresServer.NewDatabaseAsync();
        await using var first = await StartSiloAsync(postgres);
        await using var second = await StartSiloAsync(postgres);
        await using var third = await StartSiloAsync(postgres);
        HostedSilo[] silos = [first, second, third];
        HostedSilo[] survivors = [second, third];
        using var app = await third.ConnectAsync(FirstKey);
        var grains = app.Services.GetRequiredService<IGrainFactory>();
        var watch = Stopwatch.StartNew();

        // One euro does not cover the fee, so only a later tick can charge it.
        await ForEachTenantAsync(async tenant =>
        {
            await SignUpAndPayAsync(tenant, silos[tenant % 3], silos[(tenant + 1) % 3]);
            await grains.GetGrain<IWallet>(KeyOf(tenant)).StartPlanAsync();
        });
        log.WriteLine($"All have signed up after {watch.Elapsed}.");
        await Eventually.TrueAsync(() => TicksOf([first]).Count > 0);

        // The oldest silo is killed while events and fees are on their way.
        using var repeating = await third.ConnectAsync(FirstKey, hasDeadlines: true);
        var timedGrains = repeating.Services.GetRequiredService<IGrainFactory>();
        await ForEachTenantAsync(async tenant =>
        {
            if (tenant == Tenants.Length / 2)
            {
                await first.Process.KillAsync();
            }

            await RepeatAsync(() => timedGrains.GetGrain<IWallet>(KeyOf(tenant)).TopUpAsync($"{tenant}", 20m));
        });
        log.WriteLine($"All have topped up after {watch.Elapsed}.");

        // The first of these ticks may have begun before the top-up.
        var before = TicksOf(survivors);
        await Eventually.TrueAsync(() => TicksOf(survivors) is var ticks
            && Tenants.Select(KeyOf).All(key => ticks.GetValueOrDefault(key) >= before.GetValueOrDefault(key) + 3));
        log.WriteLine($"Each reminder has fired three more times after {watch.Elapsed}.");

        await ForEachTenantAsync(async tenant =>
        {
            // An inbox gets its events in order, so this one comes after any second fee.
            var wallet = grains.GetGrain<IWallet>(KeyOf(tenant));
            await wallet.TopUpAsync($"last-{tenant}", 1m);
            var last = $"Posted ada:top-up:last-{tenant}";
            var inbox = await Eventually.ReadAsync(grains.GetGrain<IInbox>(KeyOf(tenant)).ReadAsync, messages => messages.Contains(last));

            Assert.Equal(
                [$"AccountOpened {Ada}", $"Posted first-{tenant}", $"Posted ada:top-up:{tenant}", "Posted ada:fee:month", last], inbox);
            Assert.Equal(1_00 + 20_00 - 5_00 + 1_00, (await wallet.ReadAsync()).Balance);
        });
        log.WriteLine($"All inboxes are complete after {watch.Elapsed}.");
    }

    private static string KeyOf(int tenant) => $"tenant-{tenant}/{Ada}";

    private static Task ForEachTenantAsync(Func<int, Task> run) =>
        Parallel.ForEachAsync(Tenants, EightAtOnce, async (tenant, _) => await run(tenant));

    private static async Task SignUpAndPayAsync(int tenant, HostedSilo issuer, HostedSilo other)
    {
        var books = LedgerName.Parse($"tenant-{tenant}");
        var admin = new SynodClient(issuer.Http, new SynodClientOptions { ApiKey = FirstKey });
        await admin.CreateLedgerAsync(books);
        var key = await admin.CreateKeyAsync(new NewKey($"{books}", [$"{books}/write"]));

        // The client does not repeat a request that gets 401.
        var payment = new Transfer(WalletLedger.Bank, Ada, WalletLedger.Euro.ToAmount(1m));
        await new SynodClient(other.Http, new SynodClientOptions { ApiKey = key.Secret })
            .SubmitAsync(books, new SubmitTransaction(TransactionId.Parse($"first-{tenant}"), payment));
    }

    // The failures that the template's client app repeats. Any other ends the test.
    private static Task RepeatAsync(Func<Task> call) => Eventually.TrueAsync(async () =>
    {
        try
        {
            await call();
            return true;
        }
        catch (Exception e) when (e is OrleansException or TimeoutException or SynodUnavailableException or SynodOutcomeUnknownException)
        {
            return false;
        }
    });

    private static Dictionary<string, int> TicksOf(HostedSilo[] silos) => silos.SelectMany(silo => silo.Process.Lines)
        .Where(line => line.StartsWith(Tick, StringComparison.Ordinal)).CountBy(line => line[Tick.Length..]).ToDictionary();

    private async Task BuildAsync()
    {
        const string Setup = "Shop.Silo/WalletSetup.cs";
        const string Wallet = "Shop.Silo/WalletGrain.cs";
        await _app.CreateShopAsync("postgres");

        // Each tenant has a ledger, with whose name its grains' keys begin.
        _app.Edit(
            Setup, "DeclareSynodLedger(WalletLedger.Declaration)",
            """DeclareSynodLedgers("tenant-", new() { Chart = WalletLedger.Declaration.Chart })""");
        _app.Edit(Setup, "AddSynodSubscription<IInbox>(WalletLedger.Name", "AddSynodSubscriptions<IInbox>(\"tenant-\"");
        _app.Edit(Wallet, "LedgerClient books", "ISynodClient client");
        _app.Edit(Wallet, "books.", "client.ForLedger(WalletLedger.Name).");
        _app.Edit(Wallet, "WalletLedger.Name", "SubscriberKey.Parse(this.GetPrimaryKeyString()).Ledger");
        _app.Edit(Wallet, "private static void RequireAccessToBank", "private void RequireAccessToBank");
        _app.Edit(Wallet, "^{WalletLedger.WalletPrefix}", "^tenant-[0-9]+/{WalletLedger.WalletPrefix}");

        // Orleans places grains by the silos' load, which may leave no wallet on the silo that is killed.
        _app.Edit(Wallet, "public sealed partial class", "[Orleans.Placement.HashBasedPlacement] public sealed partial class");

        // A day takes ten seconds, the month never ends, and each finished tick prints a line.
        _app.Edit(Setup, "return silo.", "return silo.Configure<ReminderOptions>(all => all.MinimumReminderPeriod = TimeSpan.Zero).");
        _app.Edit(Wallet, "TimeSpan.FromDays(1)", "TimeSpan.FromSeconds(10)");
        _app.Edit(Wallet, "\"yyyy-MM\"", "\"'month'\"");
        _app.Edit(
            Wallet, "await ChargeFeeAsync();\n        }",
            $"await ChargeFeeAsync(); Console.WriteLine(\"{Tick}\" + this.GetPrimaryKeyString()); }}");
        await _app.RunAsync("dotnet nuget update source synod -s \"$PWD/packages\" && dotnet build Shop.Silo -p:NuGetAudit=false -o silo");
    }

    private Task<HostedSilo> StartSiloAsync(PostgresDatabase postgres) => HostedSilo.StartAsync(
        options => ServerProcess.Program(_app["silo/Shop.Silo.dll"], options),
        [
            "--store", postgres.Url, "--grain-storage", postgres.Url, "--key", _app["signing.key"],
            "--first-key", Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(FirstKey))),
        ]);
}
