using Synod.Client;
using Synod.Ledger;

namespace Synod.Silo.Tests;

/// <summary>Three nodes whose hosts have different time zones installed. Each reads them from a folder of its own.</summary>
[Collection(nameof(ProcessCluster))]
[Trait("Tier", "Long")]
public sealed class MissingTimeZoneTests : IDisposable
{
    private const string FormerName = "Asia/Calcutta";
    private const string CurrentName = "Asia/Kolkata";
    private const string Warning = $"does not know the time zone {FormerName}";

    private static readonly AccountId Wallet = AccountId.Parse("wallet");
    private static readonly AccountId Shop = AccountId.Parse("shop");

    private readonly Scratch _scratch = new();
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });

    public void Dispose()
    {
        _http.Dispose();
        _scratch.Dispose();
    }

    [FactIf(Has.Linux)]
    public async Task The_only_node_with_the_zone_leads_its_ledgers_under_the_former_name_and_the_others_warn()
    {
        await using var machines = ProcessCluster.OfNodes(_scratch.Root);
        var withZone = machines[2];
        var zones = Directory.CreateDirectory(_scratch["zones/Asia"]).Parent!.FullName;
        File.Copy($"/usr/share/zoneinfo/{CurrentName}", Path.Combine(zones, CurrentName));
        machines.Launcher = machine => ["env", $"TZDIR={(machine == withZone ? zones : _scratch["no-zones"])}"];
        await machines[1].StartAsync("Waiting for all nodes");
        await machines.RecoverAsync("whole");
        var client = new SynodClient(_http, new SynodClientOptions { Addresses = [new Uri(withZone.Url)] });
        LedgerName[] tenants = [.. Enumerable.Range(0, 6).Select(number => LedgerName.Parse($"tenant-{number}"))];

        foreach (var tenant in tenants)
        {
            await PayUnderLimitAsync(client, tenant);
        }

        var status = await Eventually.ReadAsync(
            () => client.ReadStatusAsync(),
            now => now.Shards.Count(shard => tenants.Contains(shard.Ledger) && shard.Leader == NameOf(withZone)) == tenants.Length
                && now.Warnings.Any(warning => warning.Contains(Warning, StringComparison.Ordinal)));
        Assert.Equal("ready", status.Status);
        foreach (var machine in machines.Members)
        {
            await Eventually.ReadAsync(
                () => _http.GetStringAsync($"{machine.Url}/health/ready"),
                health => health.Contains(Warning, StringComparison.Ordinal) == (machine != withZone));
        }

        Assert.Equal(FormerName, (await client.ReadLedgerAsync(tenants[0])).TimeZone);
        var repeated = await client.CreateLedgerAsync(new CreateLedger(tenants[0], 1) { TimeZone = CurrentName });
        Assert.Equal(FormerName, repeated.Value.TimeZone);
    }

    private static string NameOf(ClusterMachine machine) => $"{machine.Address}:{machine.SiloPort}";

    // A leader without the zone would fail this first debit, which begins the limit's day.
    private static async Task PayUnderLimitAsync(SynodClient client, LedgerName ledger)
    {
        await client.CreateLedgerAsync(new CreateLedger(ledger, 1) { TimeZone = FormerName });
        foreach (var id in new[] { Wallet, Shop })
        {
            await client.OpenAccountAsync(ledger, new OpenAccount(id, Asset.Parse("INR/2")) { Overdraft = Overdraft.Unlimited });
        }

        await client.ChangeAccountAsync(ledger, new ChangeAccount(Wallet, null) { DebitLimits = [new(LimitPeriod.Day, new Amount(100))] });
        await client.SubmitAsync(ledger, new SubmitTransaction(TransactionId.Parse("first"), [new Transfer(Wallet, Shop, new Amount(1))]));
    }
}
