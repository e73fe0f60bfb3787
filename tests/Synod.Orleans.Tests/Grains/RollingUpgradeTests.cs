using System.Globalization;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Orleans.Metadata;
using Orleans.TestingHost;
using Synod.Engine.Hosts;
using Synod.Engine.Ledgers;
using Synod.Engine.Ports;
using Synod.Engine.Shards;
using Synod.Ledger;
using Synod.Orleans.Tests;
using Synod.Runtime;

namespace Synod.Grains.Tests;

/// <summary>
/// A cluster of this build meets silos of the next release. It has the same protocol, reads one more store format, and has
/// <see cref="NextRequests">one more operation and some more fields</see>.
/// </summary>
[Trait("Tier", "Thorough")]
public sealed class RollingUpgradeTests : IAsyncLifetime
{
    private const int NextFormat = StoreFormats.Newest + 1;

    private readonly InProcessTestCluster _cluster;
    private readonly NextRelease _release = new();
    private int _paid;

    public RollingUpgradeTests()
    {
        var builder = SharedFormat.NewCluster();
        builder.ConfigureSilo((_, silo) =>
        {
            silo.AddSynodLedger().Services.AddSingleton<IGrainPropertiesProvider>(_release);
            NextRequests.AddTo(silo.Services, _release.IsStarting);
        });
        _cluster = builder.Build();
    }

    public Task InitializeAsync() => _cluster.DeployAsync();

    public Task DisposeAsync() => _cluster.DisposeAsync().AsTask();

    [Fact]
    public async Task Payments_go_on_through_a_roll_and_the_format_rises_only_after_the_last_old_silo_has_left()
    {
        List<InProcessSiloHandle> old = [_cluster.Silos[0], await StartAsync(isNext: false), await StartAsync(isNext: false)];
        await Bank.OpenAsync(GrainsOf(old[0]), shards: 4);

        var next = await StartAsync(isNext: true);
        while (old is [var leaving, ..])
        {
            await PayOnEachSiloAsync();
            await AssertRefusedAsync(next, old);
            Assert.NotEqual(NextFormat, (await LedgersOf(next).Health.StatusAsync(default)).Format);

            await _cluster.StopSiloAsync(leaving);
            old.Remove(leaving);
            next = old is [] ? next : await StartAsync(isNext: true);
        }

        await LedgersOf(next).RequireFormatAsync(NextFormat, "a test", default);
        await PayOnEachSiloAsync();

        Assert.Equal(NextFormat, (await LedgersOf(next).Health.StatusAsync(default)).Format);
        Assert.Equal(_paid, await Bank.TillAsync(GrainsOf(next)));
    }

    // Such a silo had opened the store before the raise, so nothing has refused its start.
    [Fact]
    public async Task An_old_silo_that_joins_after_the_raise_suspends_the_new_format()
    {
        var first = _cluster.Silos[0];
        var next = await StartAsync(isNext: true);
        await _cluster.StopSiloAsync(first);
        await LedgersOf(next).RequireFormatAsync(NextFormat, "a test", default);
        var gate = next.ServiceProvider.GetRequiredService<FormatGate>();
        await Eventually.TrueAsync(() => gate.HasAsync(NextFormat, default).AsTask());

        var late = await StartAsync(isNext: false);

        Assert.False(await gate.HasAsync(NextFormat, default));
        var refusal = await Assert.ThrowsAsync<UpgradeIncompleteException>(() => gate.CheckAsync(NextFormat, default).AsTask());
        Assert.Equal([NameOf(late)], refusal.Processes);
    }

    [Fact]
    public async Task An_old_leader_refuses_only_the_calls_that_it_does_not_know_and_their_retries_succeed_at_a_new_one()
    {
        var old = _cluster.Silos[0];
        InProcessSiloHandle[] next = [await StartAsync(isNext: true), await StartAsync(isNext: true)];
        var key = Enumerable.Range(0, 1_000).Select(number => new ShardKey(LedgerName.Parse($"bank-{number}"), 0))
            .First(shard => Leads(old, shard));
        await Bank.OpenAsync(GrainsOf(old).GetGrain<ILedgerGrain>(key.Ledger.Value));
        var tipped = Bank.Pay("tipped");
        tipped = tipped with { Transfers = [tipped.Transfers[0] with { Amount = new Amount(105) }] };

        var outcomes = await ShardGrainCalls.AllOverLinkAsync(
            next[0], key.ToString(),
            SubmitCall.OfCaller([Bank.Pay("before")], default),
            new OperationCall<string>(new ReadShardName()),
            new OperationCall<string>(new NextEcho(Times: 2, "a")),
            SubmitCall.OfCaller([tipped], default),
            new OperationCall<string>(new NextEcho(Text: "a")),
            SubmitCall.OfCaller([Bank.Pay("after")], default));

        Assert.All(outcomes[1..4], outcome => Assert.IsType<UnreadableCall>(outcome.Answer));
        Assert.Equal("a", outcomes[4].As<OperationResult<string>>().Value);
        Assert.All([outcomes[0], outcomes[5]], outcome => Assert.IsType<CommandResult.Done>(outcome.As<Submitted>().Results.Single()));
        await AssertRefusedWithoutEffectAsync(ShardSeenFrom(next[0], key), tipped);

        await _cluster.StopSiloAsync(old);
        await Eventually.TrueAsync(() => next.Count(silo => Leads(silo, key)) == 1);
        var retrying = ShardSeenFrom(next.Single(silo => !Leads(silo, key)), key);

        Assert.Equal(key.ToString(), await retrying.RunAsync(new ReadShardName(), default));
        Assert.Equal("aa", await retrying.RunAsync(new NextEcho(Times: 2, "a"), default));
        Assert.False(Assert.IsType<CommandResult.Done>(Assert.Single(await retrying.SubmitAsync([tipped], default, default))).IsRepeat);
        Assert.Equal(new Amount(107), (await retrying.RunAsync(new FindAccount(Bank.Till), default))!.Account.Totals.CreditsPosted);
    }

    // The caller gets "unavailable" and never "outcome unknown", whether its commands share a message or have their own.
    private static async Task AssertRefusedWithoutEffectAsync(RemoteShard shard, SubmitTransaction unknown)
    {
        Command[] many = [.. Enumerable.Range(0, LinkLimits.MaxItems).Select(number => Bank.Pay($"beside-{number}")), unknown];
        var few = await shard.SubmitAsync([unknown], default, default);
        var results = few.Concat(await shard.SubmitAsync(many, default, default));
        var operation = await Record.ExceptionAsync(() => shard.RunAsync(new ReadShardName(), default).AsTask());

        Assert.All(
            results.Select(result => Assert.IsType<CommandResult.Failed>(result).Why).Append(operation),
            why => Assert.Equal(UnavailableReason.Starting, Assert.IsType<UnavailableException>(why).Reason));
        Assert.Equal(new Amount(2), (await shard.RunAsync(new FindAccount(Bank.Till), default))!.Account.Totals.CreditsPosted);
    }

    private static bool Leads(InProcessSiloHandle silo, ShardKey shard) =>
        silo.SiloAddress.Equals(silo.ServiceProvider.GetRequiredService<ShardLocations>().LeaderOf(shard.ToString()));

    private static RemoteShard ShardSeenFrom(InProcessSiloHandle silo, ShardKey shard) => new(
        GrainsOf(silo), silo.ServiceProvider.GetRequiredService<ShardLocations>(), shard,
        silo.ServiceProvider.GetRequiredService<ShardOptions>(), NullLogger.Instance)
    {
        Links = silo.ServiceProvider.GetRequiredService<ShardLinks>(),
    };

    private static ILedgerService LedgersOf(InProcessSiloHandle silo) => silo.ServiceProvider.GetRequiredService<ILedgerService>();

    private static IGrainFactory GrainsOf(InProcessSiloHandle silo) => silo.ServiceProvider.GetRequiredService<IGrainFactory>();

    private static string NameOf(InProcessSiloHandle silo) => LedgerSilos.NameOf(silo.SiloAddress);

    private static async Task AssertRefusedAsync(InProcessSiloHandle asked, IEnumerable<InProcessSiloHandle> old)
    {
        var refusal = await Assert.ThrowsAsync<UpgradeIncompleteException>(
            () => LedgersOf(asked).RequireFormatAsync(NextFormat, "a test", default).AsTask());

        Assert.Equal(old.Select(NameOf).Order(StringComparer.Ordinal), refusal.Processes);
    }

    // Returns once all silos have each other's manifests.
    private async Task<InProcessSiloHandle> StartAsync(bool isNext)
    {
        _release.IsStarting = isNext;
        var started = await _cluster.StartAdditionalSiloAsync();
        var silos = _cluster.GetActiveSilos().ToArray();
        await Eventually.TrueAsync(
            () => silos.All(silo => silo.ServiceProvider.GetRequiredService<LedgerSilos>().Active.Count == silos.Length));
        return started;
    }

    private async Task PayOnEachSiloAsync()
    {
        foreach (var silo in _cluster.GetActiveSilos())
        {
            await Bank.SubmitAsync(GrainsOf(silo), Bank.Pay($"t-{++_paid}"));
        }
    }

    /// <summary>Makes the silo that is starting advertise the next format.</summary>
    private sealed class NextRelease : IGrainPropertiesProvider
    {
        public bool IsStarting { get; set; }

        public void Populate(Type grainClass, GrainType grainType, Dictionary<string, string> properties)
        {
            if (IsStarting && grainType == GrainType.Create(GrainTypes.Shard))
            {
                properties["synod.format"] = NextFormat.ToString(CultureInfo.InvariantCulture);
            }
        }
    }
}
