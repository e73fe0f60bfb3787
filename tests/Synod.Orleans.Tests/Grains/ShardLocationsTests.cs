using System.Collections.Immutable;
using System.Net;
using Orleans.Metadata;

namespace Synod.Grains.Tests;

/// <summary>Which silos a shard belongs to, as silos come and go.</summary>
public class ShardPlacesTests
{
    private const int Shards = 300;

    private static readonly string[] Keys = [.. Enumerable.Range(0, Shards).Select(number => $"bank/{number}")];

    [Fact]
    public void Every_silo_finds_the_same_leader_and_each_leads_its_share()
    {
        var members = new Members(Silo(1), Silo(2), Silo(3));
        var leaders = Keys.Select(key => members.SeenFrom(Silo(1)).LeaderOf(key)).ToArray();

        Assert.Equal(leaders, Keys.Select(key => members.SeenFrom(Silo(3)).LeaderOf(key)));
        Assert.All(leaders.GroupBy(leader => leader), share => Assert.InRange(share.Count(), Shards / 6, Shards / 2));
    }

    [Fact]
    public async Task A_silos_format_counts_until_the_silo_is_dead()
    {
        var members = new Members(Silo(1), Silo(2), Silo(3));
        var silos = new LedgerSilos(members, new Manifests(members), new Here(Silo(1)));
        members.Set(Silo(2), SiloStatus.ShuttingDown);
        members.Set(Silo(3), SiloStatus.Dead);

        Assert.Equal([new Engine.Ledgers.FormatPeer($"silo {Silo(2).Endpoint}", 12, null)], await silos.ListAsync(default));
    }

    [Theory]
    [InlineData("192.0.2.1", true)]
    [InlineData("127.0.0.1", false)]
    public void A_reachable_silo_without_the_ledger_closes_a_cluster_without_keys(string address, bool isClosed)
    {
        var foreign = SiloAddress.New(IPAddress.Parse(address), 22222, generation: 1);
        var members = new Members(Silo(1), foreign);
        var silos = new LedgerSilos(members, new Manifests(members) { Foreign = foreign }, new Here(Silo(1)));

        var refusal = new KeylessCalls(() => silos).FindRefusal(new Engine.Access.AccessControl(entropy: null, TimeProvider.System));

        Assert.Equal(isClosed ? true : null, refusal?.Contains("a silo without the ledger", StringComparison.Ordinal));
    }

    [Fact]
    public void When_a_silo_goes_only_its_shards_move_and_each_to_the_silo_that_has_followed_it()
    {
        var members = new Members(Silo(1), Silo(2), Silo(3));
        var before = Keys.ToDictionary(key => key, key => members.SeenFrom(Silo(1)).LeaderOf(key));
        var held = Keys.ToDictionary(key => key, key => members.All.Where(silo => members.SeenFrom(silo).IsHeldHere(key)).ToArray());

        members.Set(Silo(2), SiloStatus.Dead);
        foreach (var key in Keys)
        {
            var after = members.SeenFrom(Silo(1)).LeaderOf(key);
            Assert.Equal(2, held[key].Length);
            Assert.Equal(before[key]!.Equals(Silo(2)) ? held[key].Single(silo => !silo.Equals(Silo(2))) : before[key], after);
        }
    }

    [Fact]
    public void A_silo_holds_its_shards_before_it_is_active_and_leads_them_only_then()
    {
        var members = new Members(Silo(1), Silo(2));
        members.Set(Silo(3), SiloStatus.Joining);
        var joining = members.SeenFrom(Silo(3));
        var held = Keys.Where(joining.IsHeldHere).ToArray();
        Assert.InRange(held.Length, Shards / 2, Shards * 5 / 6);
        Assert.DoesNotContain(Keys, key => joining.LeaderOf(key)!.Equals(Silo(3)));
        Assert.False(joining.IsActive);

        members.Set(Silo(3), SiloStatus.Active);
        Assert.Equal(held, Keys.Where(joining.IsHeldHere));
        Assert.Contains(Keys, key => joining.LeaderOf(key)!.Equals(Silo(3)));
    }

    [Fact]
    public void A_silo_that_starts_again_has_the_shards_again_that_it_had()
    {
        var members = new Members(Silo(1), Silo(2), Silo(3));
        var before = Keys.Select(key => members.SeenFrom(Silo(1)).LeaderOf(key)!.Endpoint).ToArray();

        // Its predecessor may still be on the list.
        members.Set(Silo(2, generation: 2), SiloStatus.Active);
        var after = Keys.Select(key => members.SeenFrom(Silo(1)).LeaderOf(key)!).ToArray();

        Assert.Equal(before, after.Select(leader => leader.Endpoint));
        Assert.DoesNotContain(Silo(2), after);
    }

    [Fact]
    public void The_two_silos_of_a_shard_change_places_while_its_first_is_demoted()
    {
        var places = new Members(Silo(1), Silo(2), Silo(3)).SeenFrom(Silo(1));
        var before = Keys.Select(key => (Leader: places.LeaderOf(key), Follower: places.StandbyOf(key))).ToArray();
        var moved = places.Moved;
        places.BeginCall(Keys.First(key => Silo(2).Equals(places.LeaderOf(key))), out var toDemoted);
        places.BeginCall(Keys.First(key => Silo(3).Equals(places.LeaderOf(key))), out var toOther);

        places.Avoid([Silo(2)], []);

        Assert.Equal(
            before.Select(both => Silo(2).Equals(both.Leader) ? (both.Follower, both.Leader) : both),
            Keys.Select(key => (places.LeaderOf(key), places.StandbyOf(key))));
        Assert.Equal((true, true, false), (moved.IsCompleted, IsAbandoned(toDemoted), IsAbandoned(toOther)));
    }

    [Fact]
    public void A_closed_connection_abandons_no_call_to_another_silo_at_the_same_IP_address()
    {
        var neighbour = SiloAddress.New(Silo(2).Endpoint.Address, 999, 1);
        var places = new Members(Silo(1), Silo(2), neighbour).SeenFrom(Silo(1));
        places.BeginCall(Keys.First(key => Silo(2).Equals(places.LeaderOf(key))), out var toClosed);
        places.BeginCall(Keys.First(key => neighbour.Equals(places.LeaderOf(key))), out var toOther);

        new SiloConnections(null!, places).NoteClosed(Silo(2));

        Assert.Equal((true, false), (IsAbandoned(toClosed), IsAbandoned(toOther)));
    }

    [Fact]
    public async Task A_call_that_is_not_delivered_counts_in_the_next_tick()
    {
        var calls = new SiloCalls();

        await Assert.ThrowsAsync<SiloUnavailableException>(() => calls.WaitAsync(Task.FromException<int>(new SiloUnavailableException())));

        Assert.Equal((true, false), (calls.Tick(), calls.Tick()));
    }

    [Fact]
    public async Task A_call_is_overdue_after_two_whole_ticks_until_it_ends()
    {
        var (places, answer) = (new Members(Silo(1), Silo(2)).SeenFrom(Silo(1)), new TaskCompletionSource<int>());
        places.BeginCall(Keys.First(key => Silo(2).Equals(places.LeaderOf(key))), out var calls);
        var call = calls.WaitAsync(answer.Task);

        Assert.Empty(places.TickCalls());
        Assert.Empty(places.TickCalls());
        Assert.Equal([Silo(2)], places.TickCalls());

        answer.SetResult(1);
        await call;
        Assert.Empty(places.TickCalls());
    }

    [Fact]
    public void A_third_silo_holds_and_leads_a_shard_whose_two_silos_are_demoted()
    {
        var places = new Members([.. Enumerable.Range(1, 5).Select(number => Silo(number))]).SeenFrom(Silo(1));
        var foreign = Keys.Where(key => !places.IsHeldHere(key)).ToArray();

        places.Avoid([Silo(2), Silo(3)], []);

        Assert.Contains(foreign, key => places.IsHeldHere(key) && Silo(1).Equals(places.LeaderOf(key)));
    }

    [Fact]
    public void A_cluster_without_an_active_silo_has_no_leaders() =>
        Assert.Null(new Members().SeenFrom(Silo(1)).LeaderOf("bank/0"));

    private static bool IsAbandoned(SiloCalls calls) => calls.WaitAsync(new TaskCompletionSource<int>().Task).IsCanceled;

    private static SiloAddress Silo(int number, int generation = 1) =>
        SiloAddress.New(IPAddress.Parse("10.0.0." + number), 11111, generation);

    private sealed class Members(params SiloAddress[] active) : IClusterMembershipService
    {
        private long _version = 1;

        private ImmutableDictionary<SiloAddress, ClusterMember> _members =
            active.ToImmutableDictionary(silo => silo, silo => new ClusterMember(silo, SiloStatus.Active, "silo"));

        public IEnumerable<SiloAddress> All => _members.Keys;

        public ClusterMembershipSnapshot CurrentSnapshot => new(_members, new MembershipVersion(_version));

        public IAsyncEnumerable<ClusterMembershipSnapshot> MembershipUpdates => throw new NotSupportedException();

        public void Set(SiloAddress silo, SiloStatus status)
        {
            _members = _members.SetItem(silo, new ClusterMember(silo, status, "silo"));
            _version++;
        }

        public ShardLocations SeenFrom(SiloAddress silo) => new(new LedgerSilos(this, new Manifests(this), new Here(silo)));

        public static GrainManifest CreateManifest()
        {
            var mark = ImmutableDictionary.Create<string, string>(StringComparer.Ordinal)
                .Add("synod.protocol", "1").Add("synod.format", "12");
            return new GrainManifest(
                ImmutableDictionary<GrainType, GrainProperties>.Empty.Add(GrainType.Create(GrainTypes.Shard), new GrainProperties(mark)),
                ImmutableDictionary<GrainInterfaceType, GrainInterfaceProperties>.Empty);
        }

        public ValueTask Refresh(MembershipVersion minimumVersion, CancellationToken cancellationToken) => default;

        public Task<bool> TryKill(SiloAddress siloAddress) => throw new NotSupportedException();
    }

    private sealed class Manifests(Members members) : IClusterManifestProvider
    {
        private static readonly GrainManifest WithoutLedger = new(
            ImmutableDictionary<GrainType, GrainProperties>.Empty, ImmutableDictionary<GrainInterfaceType, GrainInterfaceProperties>.Empty);

        /// <summary>The silo that has no ledger.</summary>
        public SiloAddress? Foreign { get; init; }

        public GrainManifest LocalGrainManifest => Members.CreateManifest();

        public ClusterManifest Current => new(
            new MajorMinorVersion(members.CurrentSnapshot.Version.Value, 0),
            members.All.ToImmutableDictionary(silo => silo, silo => silo.Equals(Foreign) ? WithoutLedger : LocalGrainManifest));

        public IAsyncEnumerable<ClusterManifest> Updates => throw new NotSupportedException();
    }

    private sealed record Here(SiloAddress SiloAddress) : ILocalSiloDetails
    {
        public string Name => "silo";

        public string ClusterId => "synod";

        public string DnsHostName => "localhost";

        public SiloAddress GatewayAddress => SiloAddress;
    }
}
