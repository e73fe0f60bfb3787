using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Core.Internal;
using Orleans.TestingHost;
using Synod.Grains;
using Synod.Ledger;

namespace Synod.Orleans.Tests;

/// <summary>The callers of an application's grains, on two silos with a ledger for each tenant.</summary>
[Trait("Tier", "Thorough")]
public sealed class GrainCallerTests(GrainCallerTests.Tenants tenants) : IClassFixture<GrainCallerTests.Tenants>
{
    private const string North = "key 'north' may north/call north/read";

    private InProcessTestCluster Cluster => tenants.Cluster;

    [Fact]
    public async Task A_tenants_key_pays_through_its_own_grain_and_is_the_author()
    {
        await Clerk("north", "north/till").PayAsync("t-1", "t-2");

        var admin = Cluster.CreateSynodClient(new() { ApiKey = tenants.Secrets["ops"] });
        Assert.Equal("north", (await admin.ReadAuthorAsync(LedgerName.Parse("north"), TransactionId.Parse("t-1"))).Name);
        Assert.Equal("north", (await admin.ReadAuthorAsync(LedgerName.Parse("north"), TransactionId.Parse("t-2"))).Name);
    }

    [Theory]
    [InlineData("north", "north", true)]
    [InlineData("north", "north/", true)]
    [InlineData("north", "north/a/b", true)]
    [InlineData("north", "south/till", false)]
    [InlineData("north", "northern/till", false)]
    [InlineData("north", "north:till", false)]
    [InlineData("north", "south/north/till", false)]
    [InlineData("north-admin", "north/till", true)]
    [InlineData("north-admin", "south/till", false)]
    [InlineData("writer", "north/till", false)]
    [InlineData("app", "wallets:ada", true)]
    [InlineData("ops", "wallets:ada", true)]
    public async Task The_permission_call_admits_the_grains_of_its_ledger(string key, string grain, bool isAdmitted)
    {
        var refusal = await Record.ExceptionAsync(() => Clerk(key, grain).DescribeCallerAsync());

        Assert.Equal(isAdmitted ? null : typeof(UnauthorizedAccessException), refusal?.GetType());
        Assert.True(isAdmitted || refusal!.Message.Contains("--may call", StringComparison.Ordinal));
    }

    [Fact]
    public async Task An_integer_key_belongs_to_no_ledger() =>
        await Assert.ThrowsAsync<UnauthorizedAccessException>(
            () => Grains("ten").GetGrain<INumberedClerk>(0x10).ReadContextOfActivationAsync());

    [Fact]
    public async Task A_key_reaches_a_method_that_streams_and_a_cast_of_its_reference()
    {
        var narrator = Grains("north").GetGrain<INarrator>("north/story");
        var untyped = Grains("north").GetGrain(narrator.GetGrainId());

        // Each item needs a call of its own.
        Assert.Equal([North, North, North], await narrator.StreamCallerAsync(3).WithBatchSize(1).ToListAsync());
        Assert.Equal([North], await untyped.AsReference<INarrator>().StreamCallerAsync(1).ToListAsync());
        foreach (var others in new IGrainFactory[] { Grains("writer"), Cluster.Client })
        {
            await Assert.ThrowsAsync<UnauthorizedAccessException>(
                async () => await others.GetGrain<INarrator>("north/story").StreamCallerAsync(1).ToListAsync());
        }
    }

    [Fact]
    public async Task The_clusters_own_client_has_no_key()
    {
        await Assert.ThrowsAsync<UnauthorizedAccessException>(() => Cluster.Client.GetGrain<IClerk>("north/till").DescribeCallerAsync());
        Assert.Throws<ArgumentException>("apiKey", () => Cluster.CreateGrainFactory(""));
    }

    [Fact]
    public async Task The_caller_is_known_behind_other_grains_and_not_in_a_timer_or_the_next_call()
    {
        var clerk = Clerk("north", "north/front");

        // Some of these are on the other silo.
        for (var i = 0; i < 10; i++)
        {
            Assert.Equal(North, await clerk.AskAsync($"shared-{i}"));
        }

        Assert.Equal("nobody", await clerk.DescribeCallerOfTimerAsync());
        Assert.Equal("nobody", await SiloGrains.GetGrain<IClerk>("north/front").AskAsync("shared-0"));
    }

    [Fact]
    public async Task Calls_with_two_keys_at_once_keep_their_callers()
    {
        var seen = await Task.WhenAll(
            Enumerable.Range(0, 200).Select(i => Clerk(i % 2 == 0 ? "north" : "app", "north/busy").AskAsync("x")));

        Assert.Equal(Enumerable.Range(0, 200).Select(i => i % 2 == 0 ? North : "key 'app' may call"), seen);
    }

    [Theory]
    [InlineData("north", "north/read", true)]
    [InlineData("north", "north/read:sellers:7", true)]
    [InlineData("north", "read", false)]
    [InlineData("north", "north/write", false)]
    [InlineData("sellers", "north/debit:sellers:7", true)]
    [InlineData("sellers", "north/debit:sellers:eu:*", true)]
    [InlineData("sellers", "north/debit:sell*", false)]
    [InlineData("sellers", "north/debit", false)]
    [InlineData("ops", "south/past-overdraft", true)]
    public async Task A_grain_can_ask_what_its_caller_may_do(string key, string permission, bool may) =>
        Assert.Equal(may, await Clerk(key, "north/till").CallerMayAsync(permission));

    [Fact]
    public async Task A_misspelled_permission_is_an_error() =>
        await Assert.ThrowsAsync<ArgumentException>(() => Clerk("ops", "north/till").CallerMayAsync("north/wrote"));

    [Fact]
    public async Task A_client_app_cannot_name_another_caller()
    {
        var boss = GrainCaller.OfUser("boss", [new Runtime.Permission(Runtime.Right.Administer, null, null)], new AuthorId(1));
        RequestContext.Set(SynodKey.ContextName, new SiloPass(new byte[32], boss));

        await Assert.ThrowsAsync<UnauthorizedAccessException>(() => Cluster.Client.GetGrain<IClerk>("north/till").DescribeCallerAsync());
        await Assert.ThrowsAsync<UnauthorizedAccessException>(() => Cluster.Client.GetGrain<ILedgerGrain>("north").FindAsync(default));
    }

    [Fact]
    public async Task No_key_and_no_pass_is_in_a_context_that_the_application_sees()
    {
        RequestContext.Set("theirs", "kept");
        await Clerk("north", "north/first").AskAsync("north/second");
        await Clerk("north", "north/first").PayAsync("c-1", "c-2");
        await Cluster.WaitForSynodEventsAsync();

        Assert.Equal(["theirs", "theirs"], await Clerk("north", "north/first").ReadContextsAsync());
        Assert.Equal(["theirs"], await Clerk("north", "north/second").ReadContextsAsync());
        Assert.Equal(["theirs"], await Grains("app").GetGrain<INumberedClerk>(1).ReadContextOfActivationAsync());
        Assert.Equal(["theirs"], await SiloGrains.GetGrain<INumberedClerk>(2).ReadContextOfActivationAsync());

        // An event has activated this one.
        Assert.NotEqual(0, await Clerk("north", "north/world").CountEventsAsync());
        Assert.Equal(["theirs"], await Clerk("north", "north/world").ReadContextsAsync());
        Assert.DoesNotContain(tenants.SeenByFilters.Keys, text => text.StartsWith("synod_", StringComparison.Ordinal));
        Assert.Contains("kept", tenants.SeenByFilters.Keys);
    }

    [Fact]
    public async Task Only_a_subscription_delivers_events()
    {
        var admin = Clerk("ops", "south/inbox");
        var subscription = SiloGrains.GetGrain<IPrefixSubscriptionGrain>("*:IClerk").GetGrainId();

        await Assert.ThrowsAsync<UnauthorizedAccessException>(() => admin.OnEventAsync(null!));
        await Assert.ThrowsAsync<UnauthorizedAccessException>(() => SiloGrains.GetGrain<IClerk>("south/inbox").OnEventAsync(null!));
        foreach (var sender in new[] { subscription, admin.GetGrainId() })
        {
            RequestContext.Set(DeliveryPass.ContextName, new DeliveryPass(sender));
            await Assert.ThrowsAsync<UnauthorizedAccessException>(() => admin.OnEventAsync(null!));
        }

        Assert.Equal(0, await admin.CountEventsAsync());
    }

    [Fact]
    public async Task A_stranger_cannot_deactivate_a_shard()
    {
        var shard = Cluster.Client.GetGrain<IShardGrain>("north/0").AsReference<IGrainManagementExtension>();

        await Assert.ThrowsAsync<UnauthorizedAccessException>(async () => await shard.DeactivateOnIdle(default));
    }

    [Fact]
    public async Task An_application_that_turns_the_check_off_still_knows_callers_with_a_key()
    {
        var builder = new InProcessTestClusterBuilder(1).AddSynodLedger();
        builder.ConfigureSilo((_, silo) => silo.Configure<SynodHostOptions>(host => host.RequireApiKeyForGrains = false));
        await using var cluster = builder.Build();
        await cluster.DeployAsync();
        var reader = cluster.CreateGrainFactory(await cluster.CreateSynodKeyAsync("reader", "read"));

        Assert.Equal("nobody", await cluster.Client.GetGrain<IClerk>("a").DescribeCallerAsync());
        Assert.Equal("key 'reader' may read", await reader.GetGrain<IClerk>("a").DescribeCallerAsync());

        await cluster.RevokeSynodKeyAsync("reader");
        Assert.Equal("nobody", await reader.GetGrain<IClerk>("a").DescribeCallerAsync());
    }

    private IGrainFactory SiloGrains => Cluster.Silos[0].ServiceProvider.GetRequiredService<IGrainFactory>();

    private IGrainFactory Grains(string key) => Cluster.CreateGrainFactory(tenants.Secrets[key]);

    private IClerk Clerk(string key, string grain) => Grains(key).GetGrain<IClerk>(grain);

    public sealed class Tenants : IAsyncLifetime
    {
        private static readonly Dictionary<string, string[]> Permissions = new()
        {
            ["ops"] = ["administer"],
            ["app"] = ["call"],
            ["writer"] = ["write"],
            ["north"] = ["north/call", "north/read"],
            ["north-admin"] = ["north/administer"],
            ["sellers"] = ["north/call", "north/debit:sellers:*"],
            ["ten"] = ["10/call"],
        };

        public Tenants()
        {
            var builder = new InProcessTestClusterBuilder(2);
            builder.ConfigureSilo((_, silo) => silo.AddIncomingGrainCallFilter(NoteAsync).AddOutgoingGrainCallFilter(NoteAsync));
            builder.AddSynodLedger();
            builder.ConfigureSilo((_, silo) => silo.AddMemoryGrainStorageAsDefault().AddSynodSubscriptions<IClerk>(""));
            Cluster = builder.Build();
        }

        public InProcessTestCluster Cluster { get; }

        public Dictionary<string, string> Secrets { get; } = [];

        /// <summary>Each value of a request context that the application's call filters have seen, as a text.</summary>
        public ConcurrentDictionary<string, bool> SeenByFilters { get; } = [];

        public async Task InitializeAsync()
        {
            await Cluster.DeployAsync();
            await Bank.OpenAsync(Cluster.Client.GetGrain<ILedgerGrain>("north"));
            foreach (var (name, may) in Permissions)
            {
                Secrets[name] = await Cluster.CreateSynodKeyAsync(name, may);
            }
        }

        public Task DisposeAsync() => Cluster.DisposeAsync().AsTask();

        private Task NoteAsync(IGrainCallContext call)
        {
            foreach (var (_, value) in RequestContext.Entries)
            {
                SeenByFilters[$"{value}"] = true;
            }

            return call.Invoke();
        }
    }
}
