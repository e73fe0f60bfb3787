using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Globalization;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;
using Orleans.Serialization;
using Orleans.Storage;
using Orleans.Versions.Compatibility;
using Synod.Ledger;

namespace Synod.Orleans.Tests.States;

public sealed class StateSerializerTests(StateSerializerTests.Silo silo) : IClassFixture<StateSerializerTests.Silo>
{
    private static readonly Dictionary<string, Action<IGrainStorageSerializer>> Unfaithful = new()
    {
        ["State.Value.Owner would be lost"] = state => Save(state, new OwnedList { Owner = "ada" }),
        ["State.Value would lose private fields of Synod.Orleans.Tests.States.Opaque"] = state => Save(state, new Opaque().Add()),
        ["State.Value would lose private fields of System.ReadOnlyMemory"] = state => Save(state, new ReadOnlyMemory<byte>([1])),
        ["State.Value would come back with another comparer"] = state => Save(state, new HashSet<string>(StringComparer.OrdinalIgnoreCase)),
        ["State.Value would come back with other keys"] = state => Save(state, new Dictionary<object, int> { [1] = 1 }),
        ["State.Value is a System.Drawing.Point"] = state => Save<object>(state, new System.Drawing.Point(1, 2)),
        ["Value fails: Could not convert string '(1, 2)'"] = state => Save(state, new Dictionary<(int, int), int> { [(1, 2)] = 1 }),
        ["MoreUnmarked in state. Give it [GenerateSerializer]"] = state => Save<Unmarked>(state, new MoreUnmarked()),
        ["The member Holder`1.Value fails: A delegate"] = state => Save<Func<int>>(state, () => 1),
        ["nested more than 200 levels"] = state =>
            Save(state, Enumerable.Range(0, 10_000).Aggregate(new Node(), (parent, _) => new Node { Parent = parent })),
    };

    public static TheoryData<string> Refusals => new(Unfaithful.Keys);

    [Fact]
    public void Used_up_free_calls_stay_used_up_and_the_row_says_so()
    {
        var saved = silo.State.Serialize(new Defaults { FreeCalls = 0, IsSubscribed = false, Note = null, Tags = [] });

        var back = silo.State.Deserialize<Defaults>(saved)!;

        Assert.Equal((0, false, null, 0), (back.FreeCalls, back.IsSubscribed, back.Note, back.Tags!.Count));
        Assert.Contains("\"FreeCalls\":0,\"IsSubscribed\":false,\"Note\":null", saved.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_spent_amount_stays_spent() =>
        Assert.Equal(default, Reload(new WithSynodsTypes(AccountId.Parse("a"), null) { Credit = default }).Credit);

    [Fact]
    public void A_list_under_two_names_keeps_its_one_item_also_after_a_rollback()
    {
        var saved = new Aliased { Charges = [12.5m] };

        Assert.Equal([12.5m], Reload(Reload(saved)).Charges);
        Assert.Equal([12.5m], silo.Released.Deserialize<Aliased>(silo.State.Serialize(saved))!.Charges);
    }

    [Fact]
    public void A_row_of_version_2_0_yields_what_that_version_never_read_and_lacking_members_keep_their_initial_values()
    {
        const string Row = """
            {"$id":"1","$type":"Synod.Orleans.Tests.States.Encapsulated, Synod.Orleans.Tests","Owed":12.5,"Note":"late","HasDebt":true}
            """;

        var back = silo.State.Deserialize<Encapsulated>(new BinaryData(Row))!;

        Assert.Equal((12.5m, "late", 3), (back.Owed, back.Note, back.Free));
        Assert.Equal([1m], back.Charges);
    }

    [Fact]
    public void A_computed_property_of_an_old_row_is_not_taken_for_its_field()
    {
        var saved = new InCents();
        saved.Add(1_250);

        Assert.Equal(12.5m, Reload(saved).Owed);
        Assert.Equal(0, silo.State.Deserialize<InCents>(silo.Released.Serialize(saved))!.Owed);
    }

    [Fact]
    public void Shared_objects_and_lists_stay_shared_and_a_rollback_finds_those_that_a_private_field_had_first()
    {
        var root = new Node();
        root.Children.AddRange([new() { Parent = root }, new() { Parent = root, Children = root.Children }]);
        root.Children[0].Favour(root.Children[1]);

        var back = Reload(root);

        Assert.Same(back, back.Children[1].Parent);
        Assert.Same(back.Children, back.Children[1].Children);
        Assert.Same(back.Children[1], back.Children[0].Favourite());
        Assert.All(silo.Released.Deserialize<Node>(silo.State.Serialize(root))!.Children, child => Assert.NotNull(child));
    }

    [Fact]
    public void An_initial_value_that_all_states_share_is_not_changed()
    {
        var back = Reload(new WithSharedInitialValues { Tags = ["own"], Payment = new() { Digits = 7 } });

        Assert.Equal(("own", 7), (Assert.Single(back.Tags), back.Payment.Digits));
        Assert.Equal(("welcome", 4), (Assert.Single(WithSharedInitialValues.Welcome), WithSharedInitialValues.Card.Digits));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_collection_keeps_the_comparer_and_the_wrapper_that_its_constructor_gave_it(bool isOldRow)
    {
        var writer = isOldRow ? silo.Released : silo.State;
        var wired = new Wired();
        wired.Add(1);

        var back = silo.State.Deserialize<Wired>(writer.Serialize(wired))!;
        back.Add(2);

        Assert.Equal([1, 2], back.Items);
        Assert.Equal(1, silo.State.Deserialize<Encapsulated>(writer.Serialize(new Encapsulated()))!.Counts["FIRST"]);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_object_that_a_view_shows_comes_back_although_its_constructor_takes_members(bool isOldRow)
    {
        var saved = new WithViews();
        saved.Purse.Balance = 5;
        saved.Choose(new Plan(Calls: 9));

        var back = Reload(saved, isOldRow);

        Assert.Equal(("EUR", 5m, 9), (back.Purse.Currency, back.Purse.Balance, back.Current.Calls));
        Assert.Equal(new Plan(), WithViews.Free);
    }

    [Fact]
    public void A_private_list_can_still_change_after_an_old_row_has_shown_it_as_read_only()
    {
        var saved = new Guarded();
        saved.Add(1);

        var back = Reload(saved, isOldRow: true);
        back.Add(2);

        Assert.Equal("1,2", string.Join(',', back.Wrapped));
        Assert.Equal("1,2", string.Join(',', back.Copied));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_private_copy_of_an_argument_keeps_its_comparer(bool isOldRow) =>
        Assert.True(Reload(new Tagged(["new"]), isOldRow).Tags.IsSupersetOf(["NEW"]));

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_renamed_property_reaches_its_parameter(bool isOldRow) => Assert.Equal("a", Reload(new Sku("a"), isOldRow).Code);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Collections_with_the_factories_of_FSharp_or_a_marked_constructor_come_back(bool isOldRow)
    {
        Assert.Equal(7, Assert.Single(Reload(ChainModule.OfSeq(Enumerable.Repeat(7, 1)), isOldRow)));
        Assert.Equal(7, Reload(new TupleMap([Tuple.Create("a", 7)]), isOldRow)["a"]);
        Assert.Equal(7, Assert.Single(Reload(PrivatelyMade.Of(7), isOldRow)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Orleans_own_strategies_for_versions_come_back(bool isOldRow)
    {
        var wallet = GrainInterfaceType.Create("Shop.IWallet");
        var saved = new Dictionary<GrainInterfaceType, CompatibilityStrategy> { [wallet] = AllVersionsCompatible.Singleton };

        Assert.IsType<AllVersionsCompatible>(Reload(saved, isOldRow)[wallet]);
    }

    [Fact]
    public void A_stale_list_of_defaults_does_not_hide_a_value()
    {
        var row = new BinaryData("""{"Tier":"Platinum","$defaults":["Tier"]}""");

        Assert.Equal(Tier.Platinum, silo.State.Deserialize<Annotated>(row)!.Tier);
    }

    [Fact]
    public void A_callback_may_normalize_a_member() => Assert.Equal(1, Reload(new Normalized { Items = [2, 1] }).Items[0]);

    [Fact]
    public void Common_values_are_read_as_Newtonsoft_reads_them()
    {
        var saved = (true, int.MinValue, 1L, (long?)long.MaxValue, "2020-01-01T00:00:00Z", "\"é\\\n");

        Assert.Equal(saved, Reload(saved));
        Assert.Equal(7, silo.State.Deserialize<int>(new BinaryData("\"7\"")));
        Assert.Equal("7", silo.State.Deserialize<string>(new BinaryData("7")));
    }

    [Fact]
    public void Without_type_names_a_stored_one_counts_only_where_an_attribute_asks_for_it()
    {
        using var own = new Silo(services => services.Configure<OrleansJsonSerializerOptions>(
            options => options.JsonSerializerSettings.TypeNameHandling = TypeNameHandling.None));
        var renamed = new BinaryData("""{"$type":"Shop.Gone, Shop","FreeCalls":1}""");
        var marked = own.State.Serialize(new WithTypeNames { Payments = [new ByCard()] });
        var digits = own.State.Serialize(new Holder<object> { Value = "12" });

        Assert.Equal(1, own.State.Deserialize<Defaults>(renamed)!.FreeCalls);
        Assert.IsType<ByCard>(own.State.Deserialize<WithTypeNames>(marked)!.Payments[0]);
        Assert.DoesNotContain("$type", digits.ToString(), StringComparison.Ordinal);
        Assert.Throws<OrleansException>(() => Save<Payment>(own.State, new ByCard()));
    }

    [Fact]
    public void Harmless_oddities_are_not_refused()
    {
        var buyer = silo.Services.GetRequiredService<IGrainFactory>().GetGrain<IEventCounter>("ada");
        int[,] grid = { { 1, 2 }, { 3, 4 } };
        Dictionary<string, string> likeMetadata = new() { ["$id"] = "1", ["$type"] = "x", ["$ref"] = "1", ["$values"] = "" };

        Assert.Empty(Reload(new Wired()).Items);
        Assert.Equal("12", Reload(12m).ToString(CultureInfo.InvariantCulture));
        Assert.Equal(likeMetadata, Reload(likeMetadata));
        Assert.Equal("\uFFFD", Reload("😀"[..1]));
        Assert.IsType<object>(Reload(new Holder<object> { Value = new() }).Value);
        Assert.Equal(buyer, Reload(new Holder<IEventCounter> { Value = buyer }).Value);
        Assert.Null(silo.Released.Deserialize<Order>(silo.State.Serialize(new Order(1, Buyer: null)))!.Buyer);
        Assert.Equal([1], Reload(new Holder<FrozenSet<int>> { Value = [1] }).Value!);
        Assert.Equal([2, 1], Reload(ImmutableStack.Create(1, 2)).ToList());
        Assert.Equal(4, Reload(grid)[1, 1]);
        Assert.Equal(Tuple.Create(0, "a"), Reload(Tuple.Create(0, "a")));
        Assert.Equal(UInt128.MaxValue, Reload(new Holder<UInt128> { Value = UInt128.MaxValue }).Value);
        Assert.Equal(buyer.GetGrainId(), Reload(new Holder<GrainId?> { Value = buyer.GetGrainId() }).Value);
    }

    [Theory]
    [MemberData(nameof(Refusals))]
    public void A_state_that_would_change_is_refused_by_name(string reason)
    {
        var refusal = Assert.Throws<OrleansException>(() => Unfaithful[reason](silo.State));

        Assert.StartsWith("A grain state of the type Synod.Orleans.Tests.States.Holder`1[", refusal.Message, StringComparison.Ordinal);
        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_row_with_an_array_that_contains_itself_is_refused()
    {
        var row = new BinaryData("""{"Value":{"$id":"2","$type":"System.Object[], System.Private.CoreLib","$values":[{"$ref":"2"}]}}""");

        Assert.Throws<OrleansException>(() => silo.State.Deserialize<Holder<object>>(row));
    }

    [Fact]
    public void A_row_cannot_name_a_type_that_Orleans_does_not_allow()
    {
        var row = new BinaryData("""{"Value":{"$type":"System.IO.MemoryStream, System.Private.CoreLib"}}""");

        var refusal = Assert.Throws<OrleansException>(() => silo.State.Deserialize<Holder<object>>(row));

        Assert.Contains("The stored type 'System.IO.MemoryStream", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Such_a_type_is_stored_without_its_name_where_it_is_the_declared_one()
    {
        List<Unmarked> saved = [new() { Number = 7 }];

        Assert.Equal(7, Reload(saved)[0].Number);
        Assert.Equal(7, silo.Released.Deserialize<List<Unmarked>>(silo.State.Serialize(saved))![0].Number);
        Assert.Equal(7, silo.State.Deserialize<List<Unmarked>>(silo.Released.Serialize(saved))![0].Number);
    }

    [Fact]
    public void The_attributes_of_Newtonsoft_apply()
    {
        var saved = silo.State.Serialize(new Annotated { Number = 0, Tier = Tier.Platinum, Secret = "pin", Rest = { ["more"] = 1 } });

        var back = silo.State.Deserialize<Annotated>(saved)!;

        Assert.EndsWith("\"n\":0,\"Tier\":\"Platinum\",\"Loads\":0,\"more\":1}", saved.ToString(), StringComparison.Ordinal);
        Assert.Equal((0, Tier.Platinum, null, 1, 1), (back.Number, back.Tier, back.Secret, back.Loads, (int)back.Rest["more"]));
    }

    [Fact]
    public void The_applications_settings_apply()
    {
        using var own = new Silo(services => services.Configure<OrleansJsonSerializerOptions>(options =>
        {
            var settings = options.JsonSerializerSettings;
            settings.ContractResolver = new DefaultContractResolver { NamingStrategy = new SnakeCaseNamingStrategy() };
            settings.TypeNameHandling = TypeNameHandling.None;
            settings.PreserveReferencesHandling = PreserveReferencesHandling.None;
            settings.DefaultValueHandling = DefaultValueHandling.IgnoreAndPopulate;
        }));

        var saved = own.State.Serialize(new Defaults { FreeCalls = 0 });

        Assert.StartsWith("{\"free_calls\":0,", saved.ToString(), StringComparison.Ordinal);
        Assert.Equal(0, own.State.Deserialize<Defaults>(saved)!.FreeCalls);
        Assert.Equal(0, own.State.Deserialize<Defaults>(own.Released.Serialize(new Defaults { FreeCalls = 0 }))!.FreeCalls);
    }

    [Fact]
    public void The_applications_own_serializer_stays_and_so_does_that_of_other_storages()
    {
        var theirs = new JsonGrainStorageSerializer(silo.Services.GetRequiredService<OrleansJsonSerializer>());
        using var own = new Silo(services => services.AddSingleton<IGrainStorageSerializer>(theirs));

        Assert.Same(theirs, own.State);
        Assert.IsType<JsonGrainStorageSerializer>(silo.Released);
    }

    private static void Save<T>(IGrainStorageSerializer state, T value) => state.Serialize(new Holder<T> { Value = value });

    private T Reload<T>(T value, bool isOldRow = false) =>
        silo.State.Deserialize<T>((isOldRow ? silo.Released : silo.State).Serialize(value))!;

    // Orleans allows every type of an assembly that has its name in it, as this one has.
    private sealed class NoUnmarkedTypes : ITypeNameFilter
    {
        public bool? IsTypeNameAllowed(string typeName, string assemblyName) =>
            typeName.EndsWith(nameof(Unmarked), StringComparison.Ordinal) ? false : null;
    }

    /// <summary>A silo with Synod's storage that is built, and never started.</summary>
    public sealed class Silo : IDisposable
    {
        private readonly IHost _host;

        public Silo()
            : this(_ => { })
        {
        }

        internal Silo(Action<IServiceCollection> configure)
        {
            IServiceCollection registered = null!;
            _host = new HostBuilder().UseOrleans(builder =>
            {
                new MemoryStateRows().AddTo(builder.UseLocalhostClustering());
                registered = builder.Services.AddSynodSerialization().AddSingleton<ITypeNameFilter, NoUnmarkedTypes>();
                configure(registered);
            }).Build();
            State = StateSerializer.Choose(registered, Services);
        }

        public IServiceProvider Services => _host.Services;

        public IGrainStorageSerializer State { get; }

        /// <summary>Orleans' JSON serializer, with which version 2.0 stored state.</summary>
        public IGrainStorageSerializer Released => Services.GetRequiredService<IGrainStorageSerializer>();

        public void Dispose() => _host.Dispose();
    }
}
