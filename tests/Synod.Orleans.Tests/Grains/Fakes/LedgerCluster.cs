using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Orleans.Configuration;
using Orleans.TestingHost;
using Synod.Engine.Access;
using Synod.Engine.Ports;
using Synod.Engine.Shards;
using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Grains.Tests;

/// <summary>Silos in this process, each with its own grains, over disks that outlive them.</summary>
internal sealed class LedgerCluster : IAsyncDisposable
{
    public static readonly LedgerName Bank = LedgerName.Parse("bank");
    private static readonly string[] Names = ["world", "a", "b", "c", "d"];

    private readonly InProcessTestCluster _cluster;

    private LedgerCluster(InProcessTestCluster cluster, ClusterStore disks, LedgerName name) =>
        (_cluster, Disks, Name) = (cluster, disks, name);

    public ClusterStore Disks { get; }

    /// <summary>The name of the bank's ledger: <see cref="Bank"/>, unless the cluster is shared.</summary>
    public LedgerName Name { get; }

    public IClusterClient Client => _cluster.Client;

    public ILedgerGrain Ledger => Client.GetGrain<ILedgerGrain>(Name.Value);

    public IReadOnlyList<InProcessSiloHandle> Silos => [.. _cluster.GetActiveSilos()];

    public static async Task<LedgerCluster> StartAsync(
        ClusterStore disks, short silos = 3, ShardOptions? options = null, Action<ISiloBuilder>? configure = null,
        AccessControl? access = null, bool probesFast = false, bool losesNoSilo = false)
    {
        var builder = new InProcessTestClusterBuilder(silos);
        builder.ConfigureHost(host => host.Logging.SetMinimumLevel(LogLevel.Error).Services.ShrinkDirectoryCaches());
        if (losesNoSilo)
        {
            builder.ConfigureHost(host => host.Services.LiftOrleansTimeouts());
        }
        else
        {
            // A silo that is killed inside this process is disposed of only when its calls have given up.
            options = (options ?? new ShardOptions()) with { SubmitTimeout = TimeSpan.FromSeconds(20) };
        }

        builder.ConfigureSilo((_, silo) =>
        {
            silo.Configure<ClusterMembershipOptions>(membership =>
            {
                membership.TableRefreshTimeout = TimeSpan.FromSeconds(2);

                // Only for tests that kill a silo: on a busy machine, such probes may declare a healthy silo dead.
                if (probesFast)
                {
                    membership.ProbeTimeout = TimeSpan.FromMilliseconds(500);
                    membership.NumMissedProbesLimit = 2;
                }
            });

            // No silo leads before it knows all others. Otherwise the directory may begin with two leaders that depose each other.
            silo.AddStartupTask(
                (services, _) => Eventually.TrueAsync(() => services.GetRequiredService<LedgerSilos>().Active.Count == silos),
                ServiceLifecycleStage.Active - 1);

            // Orleans finds every grain of this assembly. Those of TheirGrains.cs have the names of ours, on purpose.
            silo.Services.PostConfigure<GrainTypeOptions>(
                grains => grains.Classes.RemoveWhere(grain => grain.Assembly == typeof(LedgerCluster).Assembly));

            // The longest limit: a busy machine must not cause a failover.
            silo.AddSynodGrains(_ => disks.NewPorts() with { Access = access, FailoverAfter = FailoverLimit.Max }, options);
            configure?.Invoke(silo);
        });
        var cluster = builder.Build();
        using var time = new FixtureTime("A test cluster of grains");
        await cluster.DeployAsync();
        return new LedgerCluster(cluster, disks, Bank);
    }

    /// <summary>The same silos, with another ledger as the bank.</summary>
    public LedgerCluster WithBank(LedgerName name) => new(_cluster, Disks, name);

    /// <summary>Creates the bank's ledger with the accounts "world", which may owe, and "a" to "d".</summary>
    public async Task OpenBankAsync(int shards = 1)
    {
        var created = (await Ledger.CreateAsync(shards, default)).Result;
        Assert.True(created is CommandResult.Done, $"{created}");
        var opened = await Ledger.SubmitAsync(
            [.. Names.Select(name => Open(name, name == "world" ? Overdraft.Unlimited : Overdraft.None))], default);
        Assert.All(opened, r => Assert.IsType<CommandResult.Done>(r));
    }

    public static OpenAccount Open(string id, Overdraft overdraft) =>
        new(AccountId.Parse(id), Asset.Parse("USD/2"), NormalSide.Credit, overdraft, Metadata.None);

    public static SubmitTransaction Pay(string id, string debit, string credit, ulong amount, PendingTerms? pending = null) => new(
        TransactionId.Parse(id), [Move(debit, credit, amount)], pending, Metadata.None, default);

    public static Transfer Move(string debit, string credit, ulong amount) =>
        new(AccountId.Parse(debit), AccountId.Parse(credit), new Amount(amount));

    /// <summary>The accounts of <see cref="OpenBankAsync"/> as they were together at one moment.</summary>
    public async Task<IReadOnlyDictionary<string, AccountView>> ReadBankAsync()
    {
        var accounts = await Ledger.ReadAccountsAsync([.. Names.Select(AccountId.Parse)], default);
        return accounts.ToDictionary(a => a!.Account.Id.Value, a => a!);
    }

    /// <summary>The height of the bank's shard 0, as soon as all disks have it: two decide, and the third vote comes later.</summary>
    public async Task<ulong> HeightOnAllAsync(Disks disks)
    {
        var height = (await Ledger.FindAsync(default))!.Heads[0].Seen.Height;
        await Task.WhenAll(disks.Votes.Select(votes => votes.UntilVotedAsync(new ShardKey(Name, 0), height)));
        return height;
    }

    /// <summary>The silo that leads the shard 0 of the bank; null while it has none.</summary>
    public InProcessSiloHandle? LeaderOfBank()
    {
        var id = Client.GetGrain<IShardGrain>($"{Name}/0").GetGrainId();
        return _cluster.TryGetGrainContext(id, out var context)
            ? Silos.SingleOrDefault(s => s.SiloAddress.Equals(context.Address.SiloAddress))
            : null;
    }

    public Task KillAsync(InProcessSiloHandle silo) => _cluster.KillSiloAsync(silo);

    public Task StopAsync(InProcessSiloHandle silo) => _cluster.StopSiloAsync(silo);

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();
}
