using Azure.Data.Tables;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Configuration;
using Orleans.Storage;
using Orleans.TestingHost;
using Synod.Azurite;
using Synod.Silo;

namespace Synod.Orleans.Tests.States;

/// <summary>Random states of many shapes, through each storage as a silo registers it. The silos are built, and never started.</summary>
/// <remarks>Version 2.0 stored state with Orleans' JSON serializer, which is still the one that a silo has for other storages.</remarks>
public sealed class StateRoundTripTests : IAsyncLifetime
{
    private const string Service = "shop";

    private static readonly Func<Dice, object>[] Shown =
        [Defaults.Of, Plan.Of, Encapsulated.Of, Aliased.Of, Nested.Of, Unchanging.Of, Payment.Of, WithSynodsTypes.Of];

    // Version 2.0 did not store all of these.
    private static readonly Func<Dice, object>[] All = [.. Shown, MoreSecretive.Of, Untyped.Of];

    private IHost _silo = null!;
    private IGrainStateStore? _place;
    private IStateRows _rows = null!;

    private IGrainStorage Storage => _silo.Services.GetRequiredService<IGrainStorage>();

    private IGrainStorageSerializer Released => _silo.Services.GetRequiredService<IGrainStorageSerializer>();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        _silo.Dispose();
        if (_place is not null)
        {
            await _place.DisposeAsync();
        }
    }

    [Fact]
    public Task States_come_back_from_memory()
    {
        StartInMemory();
        return CheckAsync(rounds: Effort.Of(100, 2_000));
    }

    [TheoryIf(Has.Azurite)]
    [Trait("Tier", "Thorough")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task States_come_back_from_tables(bool isOwnSilo)
    {
        var connection = (await SharedAzurite.NewTablesAsync()).ConnectionString;
        await StartAsync(connection, isOwnSilo ? silo => silo.AddSynodTableStorageAsDefault(new TableServiceClient(connection)) : null);
        await CheckAsync(rounds: Effort.Of(3, 50));
    }

    [FactIf(Has.Postgres)]
    [Trait("Tier", "Thorough")]
    public async Task States_come_back_from_Postgres()
    {
        await StartAsync((await SharedPostgresServer.NewDatabaseAsync()).Url);
        await CheckAsync(rounds: Effort.Of(10, 200));
    }

    [Fact]
    public async Task After_a_rollback_version_2_0_reads_a_row_at_least_as_well_as_its_own()
    {
        StartInMemory();
        foreach (var (grain, saved) in Draw(All, rounds: Effort.Of(100, 2_000), hasDefaults: true))
        {
            await Storage.WriteStateAsync("state", grain, new GrainState<object>(saved));
            if (saved is MoreSecretive)
            {
                // Version 2.0 cannot create this class, whoever has written the row.
                continue;
            }

            var read = StateText.Of(Released.Deserialize<object>(new BinaryData((await _rows.ReadAsync(new(grain, "state")))!.Data)));

            // Its own rows of these two shapes lose more: plans and the types of numbers.
            if (read != StateText.Of(saved) && ReloadAsReleased(saved) is { } own && saved is not (Aliased or Untyped))
            {
                Assert.Equal(own, read);
            }
        }
    }

    [FactIf(Has.Azurite)]
    [Trait("Tier", "Thorough")]
    public async Task A_state_that_Orleans_provider_has_cleared_does_not_exist_and_can_be_saved_again()
    {
        var tables = new TableServiceClient((await SharedAzurite.NewTablesAsync()).ConnectionString);
        var grain = GrainId.Create("order", "1");
        var builder = new InProcessTestClusterBuilder(1);
        builder.Options.ServiceId = Service;
        builder.ConfigureSilo((_, silo) => silo.AddAzureTableGrainStorageAsDefault(options => options.TableServiceClient = tables));
        await using (var before = builder.Build())
        {
            await before.DeployAsync();
            var orleans = before.Silos[0].ServiceProvider.GetRequiredService<IGrainStorage>();
            var cleared = new GrainState<int>(5);
            await orleans.WriteStateAsync("state", grain, cleared);
            await orleans.ClearStateAsync("state", grain, cleared);
        }

        Build(silo => silo.AddSynodTableStorageAsDefault(tables));
        var state = new GrainState<int>(5);
        await Storage.ReadStateAsync("state", grain, state);
        Assert.Equal((false, 0), (state.RecordExists, state.State));

        await Storage.WriteStateAsync("state", grain, state);
        var again = new GrainState<int>(5);
        await Storage.ReadStateAsync("state", grain, again);
        Assert.Equal((true, 0), (again.RecordExists, again.State));
    }

    private static IEnumerable<(GrainId Grain, object State)> Draw(Func<Dice, object>[] shapes, int rounds, bool hasDefaults)
    {
        var dice = new Dice(Effort.Seed, hasDefaults);
        return Enumerable.Range(0, rounds * shapes.Length)
            .Select(number => (GrainId.Create("state", $"{hasDefaults}-{number}"), shapes[number % shapes.Length](dice)));
    }

    private string? ReloadAsReleased(object saved)
    {
        try
        {
            // It writes a zero in a list with one decimal place.
            var text = StateText.Of(Released.Deserialize<object>(Released.Serialize(saved)));
            return text.Replace("Decimal 0.0", "Decimal 0", StringComparison.Ordinal);
        }
        catch (Newtonsoft.Json.JsonSerializationException)
        {
            return null;
        }
    }

    private async Task CheckAsync(int rounds)
    {
        foreach (var (grain, saved) in Draw(All, rounds, hasDefaults: true))
        {
            var text = StateText.Of(saved);
            await Storage.WriteStateAsync("state", grain, new GrainState<object>(saved));
            Assert.Equal(text, StateText.Of(saved));
            Assert.Equal(text, await ReadAsync(grain));
        }

        foreach (var (grain, saved) in Draw(Shown, rounds, hasDefaults: false))
        {
            await _rows.InsertAsync(new StateKey(grain, "state"), Released.Serialize(saved).ToArray());
            Assert.Equal(StateText.Of(saved), await ReadAsync(grain));
        }
    }

    private async Task<string> ReadAsync(GrainId grain)
    {
        var state = new GrainState<object>(new());
        await Storage.ReadStateAsync("state", grain, state);
        return StateText.Of(state.State);
    }

    private void StartInMemory()
    {
        var rows = new MemoryStateRows();
        _rows = rows;
        Build(rows.AddTo);
    }

    private async Task StartAsync(string connection, Action<ISiloBuilder>? addStorage = null)
    {
        _place = IGrainStateStore.Of(connection);
        await _place.CreateTablesAsync(default);
        _rows = _place.OpenRows(Service);
        Build(addStorage ?? (silo => _place.AddTo(silo)));
    }

    private void Build(Action<ISiloBuilder> addStorage) => _silo = new HostBuilder().UseOrleans(silo =>
    {
        silo.UseLocalhostClustering().Configure<ClusterOptions>(cluster => cluster.ServiceId = Service);
        AliasBinder.AddTo(silo.Services.AddSynodSerialization());
        addStorage(silo);
    }).Build();
}
