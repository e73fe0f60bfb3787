using System.Text.RegularExpressions;
using Synod.Azurite;
using Synod.Client;
using Synod.Silo.Tests;

namespace Synod.EndToEnd;

/// <summary>The sample of a client app, built from packages outside of the checkout.</summary>
[Collection(nameof(PackageFeed))]
[Trait("Tier", "Long")]
public sealed class GrainClientTests(PackedPackages packages) : IClassFixture<PackedPackages>
{
    [FactIf(Has.Azurite)]
    public async Task Every_payment_counts_once_while_gateways_and_the_leader_are_killed()
    {
        packages.CopySample("grain-client");
        await packages.RunAsync("dotnet", "build", "grain-client", "-o", "app");
        var azurite = await SharedAzurite.NewTablesAsync();
        await using var first = await StartSiloAsync("first");
        await using var second = await StartSiloAsync("second");
        await using var third = await StartSiloAsync("third");
        List<SiloProcess> silos = [first, second, third];
        await Task.WhenAll(silos.Select(UntilWholeAsync));
        await using var app = await ServerProcess.StartProgramAsync(
            packages["app/grain-client.dll"], "Paid 20", "--LEDGER_STORE", azurite.ConnectionString, "--payments", "400");

        // Orleans does not tell which gateway an app uses. So each silo is killed once, the leader first, and replaced.
        app.Suspend();
        using var http = new HttpClient { BaseAddress = new Uri(first.Url) };
        var leader = (await new SynodClient(http).ReadStatusAsync()).Shards.Single(shard => shard.Ledger.Value == "shop").Leader!;
        var leading = silos.Single(silo => Regex.IsMatch(leader, ":" + Regex.Match(silo.Output, "Silo on port ([0-9]+)").Groups[1].Value));
        silos.Remove(leading);
        await using var fourth = await ReplaceAsync(leading);
        await using var fifth = await ReplaceAsync(silos[0]);
        await silos[1].KillAsync();
        app.Resume();

        Assert.True(await app.EndAsync() == 0, app.Output);
        Assert.Contains("The refund is proved. Ada has 399000 cents, and 398500 are available.", app.Output, StringComparison.Ordinal);

        // Leaders move until the last silo has ended its rest after the start.
        static async Task UntilWholeAsync(SiloProcess silo)
        {
            using var health = new HttpClient { BaseAddress = new Uri(silo.Url) };
            await Eventually.ReadAsync(() => health.GetAsync("/health/whole"), whole => whole.IsSuccessStatusCode);
        }

        Task<SiloProcess> StartSiloAsync(string name) =>
            SiloProcess.StartAsync(azurite.ConnectionString, packages["signing.key"], "--data", packages[name]);

        // The app stands still while a silo starts, so that it has payments left for the next kill.
        async Task<SiloProcess> ReplaceAsync(SiloProcess silo)
        {
            var paid = app.HearAsync($"Paid {Regex.Count(app.Output, "Paid ") + 20}");
            app.Resume();
            await silo.KillAsync();
            Assert.True(await Task.WhenAny(paid, app.EndAsync()) == paid, app.Output);
            app.Suspend();
            return await silo.StartAgainAsync();
        }
    }
}
