using Microsoft.Extensions.DependencyInjection;
using Orleans.TestingHost;
using Synod.Client;
using Synod.Grains;
using Synod.Ledger;

namespace Synod.Orleans.Tests.Tenants;

public static class TenantBooks
{
    public const string Prefix = "tenant-";

    public static readonly Asset Euro = Asset.Parse("EUR/2");

    public static readonly LedgerDeclaration Declaration = new()
    {
        TimeZone = "Europe/Berlin",
        Chart =
        [
            new("bank") { Asset = Euro, NormalSide = NormalSide.Debit, Overdraft = Overdraft.Unlimited },
            new("wallets:*") { Asset = Euro },
        ],
    };

    public static LedgerName Of(int tenant) => LedgerName.Parse($"{Prefix}{tenant}");
}

public interface IWalletHistory : ISynodSubscriber
{
    Task<string[]> ReadAsync();
}

public sealed class WalletHistory([PersistentState("history")] IPersistentState<Dictionary<string, string>> lines) : Grain, IWalletHistory
{
    public async Task OnEventAsync(LedgerEvent happened)
    {
        var (tenant, wallet) = SubscriberKey.Parse(this.GetPrimaryKeyString());

        // An event may come again, so its id is the key.
        lines.State[happened.Id] = $"{tenant}: {happened.Subject} has changed {wallet}";
        await lines.WriteStateAsync();
    }

    public Task<string[]> ReadAsync() => Task.FromResult(lines.State.Values.ToArray());
}

/// <summary>The code of docs/operate/tenants.md.</summary>
[Trait("Tier", "Thorough")]
public sealed class TenantExampleTests
{
    [Fact]
    public async Task A_tenant_signs_up_pays_and_leaves()
    {
        var builder = new InProcessTestClusterBuilder(1).AddSynodLedger();
        builder.ConfigureSilo((_, silo) =>
        {
            silo.AddMemoryGrainStorageAsDefault().AddSynodLedger(options => options.DeletionGrace = TimeSpan.Zero);

            silo.AddSynodLedger(options => options.SleepAfter = TimeSpan.FromMinutes(10)).AddSynodClient();
            silo.Services.DeclareSynodLedgers(TenantBooks.Prefix, TenantBooks.Declaration);
            silo.AddSynodSubscriptions<IWalletHistory>(
                TenantBooks.Prefix, new() { Query = new() { Prefix = "wallets:", Types = [EventType.Posted] } });
        });
        await using var cluster = builder.Build();
        await cluster.DeployAsync();
        var ledger = cluster.Silos[0].ServiceProvider.GetRequiredService<ISynodClient>();
        var grains = cluster.Client;

        var books = TenantBooks.Of(4711);
        await ledger.CreateLedgerAsync(books);

        var topUp = new Transfer(AccountId.Parse("bank"), AccountId.Parse("wallets:ada"), TenantBooks.Euro.ToAmount(20m));
        await ledger.SubmitAsync(books, new SubmitTransaction(TransactionId.Parse("top-up-1"), topUp));

        await cluster.WaitForSynodEventsAsync(Timeout.InfiniteTimeSpan);

        var history = await grains.GetGrain<IWalletHistory>(SubscriberKey.Of(books, "wallets:ada")).ReadAsync();

        Assert.Equal(["tenant-4711: top-up-1 has changed wallets:ada"], history);
        Assert.Equal("Europe/Berlin", (await ledger.ReadLedgerAsync(books)).TimeZone);

        var deletion = await ledger.DeleteLedgerAsync(books);

        // Later, when deletion.PurgeAfter has passed and the books are exported:
        await ledger.PurgeLedgerAsync(books);

        Assert.Equal(LedgerState.Sealed, deletion.State);
        Assert.True((await ledger.ReadDeletionAsync(books)).State >= LedgerState.Deleted);
    }

    [Fact]
    public async Task A_tenant_changes_its_plan()
    {
        await using var tenants = new TenantCluster();
        await tenants.StartSiloAsync();
        await tenants.SignUpAndPayAsync(1, "top-up");
        var ledger = tenants.Client;
        var books = TenantBooks.Of(1);

        var plan = new LimitPlan("wallets:", TenantBooks.Euro, [new(LimitPeriod.Day, TenantBooks.Euro.ToAmount(50m))]);
        var result = await ledger.ChangeLimitsAsync(books, plan);

        Assert.Equal(new LimitPlanResult(Accounts: 1, Changed: 1), result);
        Assert.Equal(new Amount(5000), (await ledger.ReadAccountAsync(books, AccountId.Parse("wallets:ada"))).DebitLimits![0].Amount);
    }

    [Fact]
    public async Task A_new_version_adds_a_rule()
    {
        ChartRule[] firstChart = [.. TenantBooks.Declaration.Chart!];

        var declaration = TenantBooks.Declaration with
        {
            Version = 1,
            Chart = [.. firstChart, new("fees") { Asset = TenantBooks.Euro }],
        };

        await using var tenants = new TenantCluster { Declaration = TenantBooks.Declaration };
        await tenants.StartSiloAsync();
        await tenants.SignUpAndPayAsync(1);
        tenants.Declaration = declaration;
        var newer = TenantCluster.ClientOf(await tenants.StartSiloAsync());

        Assert.True((await newer.SubmitAsync(TenantBooks.Of(1), TenantCluster.Pay("fee-1", to: "fees"))).IsNew);
    }
}
