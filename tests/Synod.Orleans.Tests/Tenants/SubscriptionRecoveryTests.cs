using System.Globalization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Synod.Cli;
using Synod.Client;
using static Synod.Orleans.Tests.TenantCluster;

namespace Synod.Orleans.Tests;

/// <summary>The ledger is restored from a backup, and the grain storage stays as it is.</summary>
[Trait("Tier", "Thorough")]
public sealed class SubscriptionRecoveryTests : IDisposable
{
    private readonly Scratch _scratch = new();
    private readonly Subscribers _app = new();

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public async Task The_operator_resumes_each_tenant_and_its_grains_can_tell_which_events_were_lost()
    {
        await using (var old = await StartAsync(_scratch.Data))
        {
            await PayAsync(old, "kept", 1, 2, 3);
            await WaitForEventsAsync(old);
            await CliRun.Of($"backup --data {_scratch.Data} -o {_scratch["backup"]} --key-kept-elsewhere");
            await PayAsync(old, "lost", 1, 3);
            await WaitForEventsAsync(old);
            await old.StopAsync();
        }

        await using var silo = await RestoreAsync();
        await PayAsync(silo, "after", 1, 2, 3);
        await WaitForListAsync(silo, "tenant-*:IBatchWatcher tenant-1 tenant-3", "tenant-1:IBatchWatcher tenant-1");
        await Eventually.TrueAsync(() => KeptBy("tenant-2/wallets:ada") is ["kept", "after"]);
        await Eventually.ReadAsync(
            () => RunAsync(silo, "status"), run => run.ToString().Contains("synod subscription resume", StringComparison.Ordinal));
        Assert.Matches("tenant-3 +history-lost", (await RunAsync(silo, "subscription list")).Out);

        Assert.Empty(await ResumeAsync(silo, "tenant-2"));
        Assert.Empty(await ResumeAsync(silo, "tenant-9"));
        Assert.Equal(["tenant-*:IBatchWatcher", "tenant-1:IBatchWatcher"], await ResumeAsync(silo, "tenant-1"));
        await Eventually.TrueAsync(() => _app.EventsOf("wallets:ada").Length + _app.EventsOf("tenant-1/wallets:ada").Length == 6);
        await WaitForListAsync(silo, "tenant-*:IBatchWatcher tenant-3", "tenant-1:IBatchWatcher");
        Assert.Empty(await ResumeAsync(silo, "tenant-1"));
        Assert.Equal(["tenant-*:IBatchWatcher"], await ResumeAsync(silo, "--all"));
        await WaitForListAsync(silo, "tenant-*:IBatchWatcher", "tenant-1:IBatchWatcher");
        await Eventually.TrueAsync(() => _app.EventsOf("tenant-3/wallets:ada").Length == 3);

        Assert.All(["wallets:ada", "tenant-1/wallets:ada", "tenant-3/wallets:ada"], key =>
        {
            Assert.Equal(["kept", "lost", "after"], _app.EventsOf(key).Select(happened => happened.Subject));
            Assert.Equal(["kept", "after"], KeptBy(key));
        });
        Assert.Equal(ExitCode.Usage, (await RunAsync(silo, "subscription resume")).Code);
        await silo.StopAsync();
    }

    [Fact]
    public async Task A_grain_can_tell_a_loss_that_the_saved_position_had_not_reached()
    {
        await using (var old = await StartAsync(_scratch.Data))
        {
            await PayAsync(old, "kept", 1);
            await WaitForEventsAsync(old);
            await CliRun.Of($"backup --data {_scratch.Data} -o {_scratch["backup"]} --key-kept-elsewhere");
            _app.IsStorageDown = true;
            await PayAsync(old, "lost", 1);
            await Eventually.TrueAsync(() => KeptBy("wallets:ada") is [_, "lost"] && KeptBy("tenant-1/wallets:ada") is [_, "lost"]);
            await old.StopAsync();
        }

        _app.IsStorageDown = false;
        await using var silo = await RestoreAsync();
        await PayAsync(silo, "after", 1);
        await WaitForEventsAsync(silo);

        Assert.Equal(["kept", "after"], KeptBy("wallets:ada"));
        Assert.Equal(["kept", "after"], KeptBy("tenant-1/wallets:ada"));
        await silo.StopAsync();
    }

    private static async Task PayAsync(WebApplication silo, string id, params int[] tenants)
    {
        var client = silo.Services.GetRequiredService<ISynodClient>();
        foreach (var tenant in tenants)
        {
            await client.CreateLedgerAsync(Tenant(tenant));
            await client.SubmitAsync(Tenant(tenant), Pay(id));
        }
    }

    private static Task WaitForEventsAsync(WebApplication silo) =>
        EventWait.UntilHandledAsync([silo.Services], Timeout.InfiniteTimeSpan, default);

    private static Task<CliRun> RunAsync(WebApplication silo, string command) => CliRun.Of($"{command} --server {silo.Urls.Single()}");

    private static async Task<IEnumerable<string?>> ResumeAsync(WebApplication silo, string which)
    {
        var run = await RunAsync(silo, $"subscription resume {which} --json");
        Assert.True(run.Code == ExitCode.Ok, run.ToString());
        return run.Json.EnumerateArray().SelectMany(one => one.GetProperty("resumed").EnumerateArray(), (_, name) => name.GetString());
    }

    /// <param name="expected">Each subscription, followed by its ledgers whose history is lost.</param>
    private static async Task WaitForListAsync(WebApplication silo, params string[] expected)
    {
        var client = (SynodClient)silo.Services.GetRequiredService<ISynodClient>();
        await Eventually.ReadAsync(() => client.ListSubscriptionsAsync(default), list => list.Select(Describe).SequenceEqual(expected));

        static string Describe(SubscriptionDetails one) => string.Join(
            ' ', one.Ledgers.Where(ledger => ledger.Status == "history-lost").Select(lost => $"{lost.Ledger}").Order().Prepend(one.Name));
    }

    private static int FreePort() => int.Parse(Ports.Free(), CultureInfo.InvariantCulture);

    /// <summary>The subjects of a grain's events, without those that its newest event shows as lost.</summary>
    private string[] KeptBy(string key)
    {
        var events = _app.EventsOf(key);
        return [.. events.Where(seen => !events[^1].History!.HasLost(seen.Id)).Select(seen => seen.Subject)];
    }

    private async Task<WebApplication> RestoreAsync()
    {
        var run = await CliRun.Of(
            $"restore {_scratch["backup"]} --replace --after-loss --data {_scratch["again"]} --key {_scratch["data/signing.key"]}");
        Assert.True(run.Code == ExitCode.Ok, run.ToString());
        return await StartAsync(_scratch["again"]);
    }

    private async Task<WebApplication> StartAsync(string data)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders();
        builder.Services.DeclareSynodLedgers("tenant-", new LedgerDeclaration { Chart = FirstChart, Shards = 2 });
        builder.UseOrleans(silo => _app.AddTo(silo.UseLocalhostClustering(FreePort(), FreePort()))
            .AddSynodLedger(ledger => ledger.Data = data).AddSynodClient()
            .AddSynodSubscriptions<IBatchWatcher>("tenant-", OfWallets).AddSynodSubscription<IBatchWatcher>(Tenant(1), OfWallets));
        var app = builder.Build();
        app.MapSynodGateway().AllowAnonymous();
        await app.StartAsync();
        return app;
    }
}
