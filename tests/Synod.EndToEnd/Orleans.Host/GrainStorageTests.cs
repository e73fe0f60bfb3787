using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Configuration;
using Orleans.Serialization.Serializers;
using Orleans.Storage;
using Orleans.TestingHost;
using Synod.Engine.Ports;
using Synod.Orleans;
using Synod.Storage.AzureTables;
using static Synod.Silo.Tests.GrainBackend;

namespace Synod.Silo.Tests;

/// <summary>The grain storage and the reminder table of <c>SynodHost</c>, without a running silo.</summary>
[Trait("Tier", "Thorough")]
public sealed class GrainStorageTests : IAsyncLifetime
{
    private const string Service = "shop";
    private const string Origin = "shop.example";
    private const Has Both = Has.Azurite | Has.Postgres;

    private static readonly GrainId Ada = Wallet("ada");
    private static readonly string[] Infixes = ["/", "_", "\\", "#", "?", "%2F", "\0", "\u0085", "😀"];

    private readonly Stack<IAsyncDisposable> _owned = new();
    private GrainBackend _server = null!;
    private IGrainStateStore _place = null!;
    private IGrainStorage _storage = null!;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (var owned in _owned)
        {
            await owned.DisposeAsync();
        }
    }

    [TheoryIf(Both)]
    [InlineData(Tables, "ada")]
    [InlineData(Tables, "a\0da")]
    [InlineData(Postgres, "ada")]
    [InlineData(Postgres, "a\0da")]
    public async Task Only_an_activation_that_has_read_the_newest_state_can_write_or_clear_it(string kind, string key)
    {
        await StartAsync(kind);
        var grain = Wallet(key);
        var first = await ReadAsync(grain);
        var rival = await ReadAsync(grain);
        Assert.False(first.RecordExists);
        await WriteAsync(grain, first, "one");
        await Assert.ThrowsAsync<InconsistentStateException>(() => WriteAsync(grain, rival, "rival"));

        var outdated = await ReadAsync(grain);
        await WriteAsync(grain, first, "two");
        await Assert.ThrowsAsync<InconsistentStateException>(() => WriteAsync(grain, outdated, "rival"));
        await Assert.ThrowsAsync<InconsistentStateException>(() => _storage.ClearStateAsync("notes", grain, outdated));
        Assert.Equal(["one", "two"], (await ReadAsync(grain)).State);

        await _storage.ClearStateAsync("notes", grain, first);
        Assert.False((await ReadAsync(grain)).RecordExists);
        await WriteAsync(grain, first, "anew");
        await Assert.ThrowsAsync<InconsistentStateException>(() => WriteAsync(grain, outdated, "rival"));
        Assert.Equal(["anew"], (await ReadAsync(grain)).State);
    }

    [TheoryIf(Both)]
    [InlineData("memory", 1)]
    [InlineData(Tables, 1)]
    [InlineData(Postgres, 1)]
    public async Task No_two_random_keys_share_a_state(string kind, int seed)
    {
        await (kind == "memory" ? StartInMemoryAsync() : StartAsync(kind));
        var random = new Random(seed);
        var keys = RandomKeys(random);
        var expected = keys.ToDictionary(key => key, _ => new List<string>());
        for (var step = 0; step < keys.Length * Effort.Of(2, 20); step++)
        {
            var key = keys[random.Next(keys.Length)];
            var state = await ReadAsync(key);
            Assert.Equal(expected[key], state.State);
            if (random.Next(4) == 0)
            {
                await _storage.ClearStateAsync("notes", key, state);
                expected[key].Clear();
                continue;
            }

            await WriteAsync(key, state, $"{step}");
            expected[key].Add($"{step}");
        }

        foreach (var key in keys)
        {
            Assert.Equal(expected[key], (await ReadAsync(key)).State);
        }
    }

    [FactIf(Has.Azurite)]
    public async Task A_row_of_Orleans_provider_goes_to_the_first_key_that_loads_it()
    {
        await StartAsync(Tables);
        var ours = _storage;
        var random = new Random(2);
        var large = new string('x', 100_000);
        var groups = RandomKeys(random).Where(key => key.Key.ToString() is { Length: < 400 } text && !text.Any(char.IsControl))
            .GroupBy(key => string.Join('_', key.ToString().Split('/', '\\', '#', '?'))).ToArray();
        Assert.Contains(groups, group => group.Count() > 2);
        _storage = await StartOrleansProviderAsync();
        foreach (var group in groups)
        {
            await WriteAsync(group.First(), new([]), group == groups[0] ? large : group.Key);
        }

        _storage = ours;
        foreach (var group in groups)
        {
            var states = await Task.WhenAll(group.Select(ReadAsync));
            var heir = Assert.Single(states, state => state.RecordExists);
            Assert.Equal([group == groups[0] ? large : group.Key], heir.State);
            await Task.WhenAll(group.Zip(states, (key, state) => WriteAsync(key, state, $"{key}")));
            foreach (var (key, state) in group.Zip(states))
            {
                Assert.Equal(state.State, (await ReadAsync(key)).State);
            }
        }
    }

    [FactIf(Has.Azurite)]
    public async Task Orleans_provider_reads_a_plain_row_whatever_a_colliding_key_has_written()
    {
        await StartAsync(Tables);
        await WriteAsync(Wallet("north/ada"), new([]), "first");

        var other = await ReadAsync(Wallet("north_ada"));
        Assert.Empty(other.State!);
        await WriteAsync(Wallet("north_ada"), other, "second");

        _storage = await StartOrleansProviderAsync();
        Assert.Equal(["first"], (await ReadAsync(Wallet("north/ada"))).State);
    }

    [FactIf(Has.Azurite)]
    public async Task A_key_keeps_its_hashed_row_when_the_plain_row_is_free_again()
    {
        await StartAsync(Tables);
        var outdated = await ReadAsync(Wallet("a_b"));
        await WriteAsync(Wallet("a/b"), new([]), "plain");
        await WriteAsync(Wallet("a_b"), new([]), "hashed");

        await _storage.ClearStateAsync("notes", Wallet("a/b"), await ReadAsync(Wallet("a/b")));

        await Assert.ThrowsAsync<InconsistentStateException>(() => WriteAsync(Wallet("a_b"), outdated, "rival"));
        Assert.Equal(["hashed"], (await ReadAsync(Wallet("a_b"))).State);
    }

    [FactIf(Has.Postgres)]
    public async Task On_Postgres_every_key_that_fits_the_columns_stays_in_them()
    {
        await StartAsync(Postgres);
        var compressible = Wallet(new string('a', 5_000));
        await _server.SqlAsync(
            "insert into synod_grains.grain_state values ('shop', 'wallet', repeat('a', 5000), 'notes', 'e', '[\"old\"]')");

        await WriteAsync(compressible, await ReadAsync(compressible), "new");
        await WriteAsync(Wallet(new string('b', 5_000)), new([]), "new");

        Assert.Equal(["old", "new"], (await ReadAsync(compressible)).State);
        Assert.Equal("2", await _server.SqlAsync("select count(*) from synod_grains.grain_state where grain_type = 'wallet'"));
    }

    [TheoryIf(Both)]
    [InlineData(Tables)]
    [InlineData(Postgres)]
    public async Task Reminders_are_found_by_name_grain_and_range_and_removed_only_in_their_newest_version(string kind)
    {
        await StartAsync(kind);
        var table = await OpenRemindersAsync(Service);
        GrainId[] grains = [.. new[] { Ada, Wallet("north/ada"), Wallet("north_ada") }.OrderBy(grain => grain.GetUniformHashCode())];
        var hashes = Array.ConvertAll(grains, grain => grain.GetUniformHashCode());
        var outdated = await table.UpsertRow(Reminder(Ada, days: 1));
        await Task.WhenAll(grains.Select(grain => table.UpsertRow(Reminder(grain, days: 30))));
        await (await OpenRemindersAsync("other")).UpsertRow(Reminder(Ada, days: 2));

        var read = Assert.Single((await table.ReadRows(Ada)).Reminders);
        Assert.Equal(
            (Ada, "fee", Reminder(Ada, 30).StartAt, TimeSpan.FromDays(30)), (read.GrainId, read.ReminderName, read.StartAt, read.Period));
        Assert.Equal([grains[1]], await InRangeAsync(hashes[0], hashes[1]));
        Assert.Equal([grains[0], grains[2]], await InRangeAsync(hashes[1], hashes[0]));
        Assert.Equal(grains, await InRangeAsync(0, 0));
        Assert.False(await table.RemoveRow(Ada, "fee", outdated!));
        Assert.True(await table.RemoveRow(Ada, "fee", read.ETag!));
        Assert.Null(await table.ReadRow(Ada, "fee"));

        async Task<IEnumerable<GrainId>> InRangeAsync(uint begin, uint end) =>
            (await table.ReadRows(begin, end)).Reminders.Select(one => one.GrainId).OrderBy(grain => grain.GetUniformHashCode());
    }

    [TheoryIf(Both)]
    [InlineData(Tables)]
    [InlineData(Postgres)]
    public async Task The_rows_of_one_service_are_restored_under_another_id(string kind)
    {
        await StartAsync(kind);
        var keys = RandomKeys(new Random(3))[^20..];
        await Task.WhenAll(keys.Select(key => WriteAsync(key, new([]), $"{key}")));
        await (await OpenRemindersAsync(Service)).UpsertRow(Reminder(Ada, days: 30));
        _storage = OpenStorage("shop.2");
        await WriteAsync(Ada, new([]), "of another service");

        List<GrainRow> rows = [];
        await _place.ReadAsync(Service, rows.Add, default);
        Assert.Equal(GrainTables.Both, (await GrainTables.OfAsync(_place, "copy", default)).Lost);
        await _place.RestoreAsync("copy", GrainTables.Both, rows, default);

        Assert.Equal(keys.Length + 1, rows.Count);
        Assert.Equal(new(TableContent.Filled, TableContent.Filled), await GrainTables.OfAsync(_place, "copy", default));
        Assert.Equal(TimeSpan.FromDays(30), (await (await OpenRemindersAsync("copy")).ReadRow(Ada, "fee"))!.Period);
        _storage = OpenStorage("copy");
        foreach (var key in keys)
        {
            Assert.Equal([$"{key}"], (await ReadAsync(key)).State);
        }
    }

    [FactIf(Has.Azurite)]
    public async Task On_tables_a_backup_reads_watches_and_then_positions_before_other_state()
    {
        await StartAsync(Tables);
        var rows = _place.OpenRows(Service);
        string[] names = ["inbox", "synodposition", "synodwatch"];
        foreach (var (name, key) in names.SelectMany(name => new[] { (name, $"{name}/"), (name, $"{name}_") }))
        {
            await rows.InsertAsync(new StateKey(Wallet(key), name), Encoding.UTF8.GetBytes(name));
        }

        List<string> read = [];
        var byData = names.ToDictionary(name => Convert.ToBase64String(Encoding.UTF8.GetBytes(name)));
        await _place.ReadAsync(Service, row => read.Add(byData.Single(one => row.Json.Contains(one.Key)).Value), default);

        Assert.Equal(["synodwatch", "synodwatch", "synodposition", "synodposition", "inbox", "inbox"], read);
    }

    [TheoryIf(Both)]
    [InlineData(Tables, "has not finished")]
    [InlineData(Postgres, "has no table of grain state")]
    public async Task No_silo_starts_on_an_interrupted_restore_and_its_repeat_leaves_only_its_own_rows(string kind, string refusal)
    {
        await StartAsync(kind);
        var note = new Note();
        await _place.PrepareAsync(Service, Origin, note, Assert.Fail, default);
        await Parallel.ForAsync(0, 200, async (number, _) => await WriteAsync(Wallet($"{number}"), new([]), "saved"));
        List<GrainRow> rows = [];
        await _place.ReadAsync(Service, rows.Add, default);
        await _server.DropGrainTablesAsync();
        await _place.PrepareAsync("other", Origin, new Note(), Assert.Fail, default);
        _storage = OpenStorage("other");
        await WriteAsync(Ada, new([]), "of another service");

        var failing = rows.Select((row, number) => number < 150 ? row : throw new NotSupportedException());
        await Assert.ThrowsAsync<NotSupportedException>(() => _place.RestoreAsync(Service, GrainTables.Both, failing, default));
        var refused = await Assert.ThrowsAsync<GrainStateException>(() => _place.PrepareAsync(Service, Origin, note, Assert.Fail, default));
        Assert.Contains(refusal, refused.Message, StringComparison.Ordinal);

        await _place.RestoreAsync(Service, (await GrainTables.OfAsync(_place, Service, default)).Lost, [rows[^1]], default);
        await _place.PrepareAsync(Service, Origin, note, Assert.Fail, default);
        List<GrainRow> restored = [];
        await _place.ReadAsync(Service, restored.Add, default);
        Assert.Equal([rows[^1]], restored);
        Assert.Equal(["of another service"], (await ReadAsync(Ada)).State);
    }

    [TheoryIf(Both)]
    [InlineData(Tables)]
    [InlineData(Postgres)]
    public async Task A_service_without_rows_starts_on_its_place_under_another_name_but_not_on_the_tables_of_another_service(string kind)
    {
        await StartAsync(kind);
        var note = new Note();
        await note.WriteGrainStorageAsync("elsewhere", default);

        var refused = await Assert.ThrowsAsync<GrainStateException>(() => _place.PrepareAsync("other", Origin, note, Assert.Fail, default));
        Assert.Contains("had one in 'elsewhere'", refused.Message, StringComparison.Ordinal);
        Assert.Equal("elsewhere", await note.ReadGrainStorageAsync(default));

        List<string> reports = [];
        await _place.PrepareAsync(Service, Origin, note, reports.Add, default);
        Assert.Contains("has recorded 'elsewhere'", Assert.Single(reports), StringComparison.Ordinal);
        Assert.Equal(_place.Address, await note.ReadGrainStorageAsync(default));
        Assert.Equal(_place.Address, await _place.ReadMarkedAddressAsync(Service, default));
    }

    [TheoryIf(Both)]
    [InlineData(Tables)]
    [InlineData(Postgres)]
    public async Task A_place_admits_its_store_in_any_timeline_and_no_other(string kind)
    {
        await StartAsync(kind);

        var refused = await Assert.ThrowsAsync<GrainStateException>(
            () => _place.PrepareAsync(Service, "synod/copy", new Note(), Assert.Fail, default));

        Assert.Contains($"belongs to the store with the origin {Origin}", refused.Message, StringComparison.Ordinal);
        await _place.PrepareAsync(Service, Origin + "/timeline-7c41e0a9", new Note(), Assert.Fail, default);
    }

    [TheoryIf(Both)]
    [InlineData(Tables)]
    [InlineData(Postgres)]
    public async Task A_place_of_version_2_goes_to_the_store_that_has_used_it_although_a_copy_starts_first(string kind)
    {
        await StartAsync(kind);
        await _place.MarkAsync("other", default);
        var (original, copy) = (new Note(), new Note());
        await original.WriteGrainStorageAsync(_place.Address, default);

        await Assert.ThrowsAsync<GrainStateException>(() => _place.PrepareAsync("other", "synod/copy", copy, Assert.Fail, default));
        await copy.WriteGrainStorageAsync("its own", default);
        await Assert.ThrowsAsync<GrainStateException>(() => _place.PrepareAsync("other", "synod/copy", copy, Assert.Fail, default));
        await _place.PrepareAsync("other", Origin, original, Assert.Fail, default);

        Assert.Equal(Origin, await _place.ReadOwnerAsync("other", default));
    }

    [FactIf(Has.Postgres)]
    public async Task An_outage_fails_a_call_and_holds_up_a_start_but_a_wrong_password_ends_it()
    {
        await using var server = await PostgresServer.CreateAsync();
        await using var wrong = IGrainStateStore.Of(server.Url.Replace(PostgresServer.Password, "guess", StringComparison.Ordinal));
        var refusal = await Assert.ThrowsAsync<GrainStateException>(
            () => wrong.PrepareAsync(Service, Origin, new Note(), Assert.Fail, default));
        Assert.Contains("password authentication failed", refusal.Message, StringComparison.Ordinal);

        await OpenAsync(server.Url);
        await server.StopAsync();
        await Assert.ThrowsAsync<OrleansException>(() => ReadAsync(Ada));
        var waits = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var start = _place.PrepareAsync(Service, Origin, new Note(), _ => waits.TrySetResult(), default);
        await Task.WhenAny(waits.Task, start);
        await server.StartAsync();

        await start;
    }

    private static GrainId Wallet(string key) => GrainId.Create("wallet", key);

    private static ReminderEntry Reminder(GrainId grain, int days) => new()
    {
        GrainId = grain,
        ReminderName = "fee",
        StartAt = new DateTime(2030, 1, 2, 3, 4, 5, DateTimeKind.Utc),
        Period = TimeSpan.FromDays(days),
    };

    // Each ASCII character, and then families of keys that differ only in characters that tables replace or refuse, at lengths around
    // the limits of both backends.
    private static GrainId[] RandomKeys(Random random)
    {
        const string Letters = "abcXYZ019 .:@-+=%&~'\",()äß€漢";
        int[] lengths = [1, 1, 1, 3, 8, 40, 128, 500, 600, 1_020, 2_500, 9_000];
        var single = Enumerable.Range(0, 128).Select(code => $"k{(char)code}");
        var families =
            from length in lengths
            let stem = new string(random.GetItems<char>(Letters, length))
            let cut = random.Next(length + 1)
            from infix in Infixes
            select stem.Insert(cut, infix) + "z";
        return [.. single.Concat(families).Distinct().Select(Wallet), GrainId.Create("wallet_k", "x"), Wallet("k_x")];
    }

    private T Own<T>(T owned)
        where T : IAsyncDisposable
    {
        _owned.Push(owned);
        return owned;
    }

    private async Task StartAsync(string kind)
    {
        _server = await GrainBackend.StartAsync(kind);
        await OpenAsync(_server.Connection);
    }

    private async Task OpenAsync(string connection)
    {
        _place = Own(IGrainStateStore.Of(connection));

        // Silos may start at the same time.
        var note = new Note();
        await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => _place.PrepareAsync(Service, Origin, note, Assert.Fail, default)));
        _storage = OpenStorage(Service);
    }

    private async Task StartInMemoryAsync()
    {
        var builder = new InProcessTestClusterBuilder(1);
        builder.ConfigureSilo((_, silo) => silo.AddMemoryGrainStorageAsDefault());
        var cluster = Own(builder.Build());
        await cluster.DeployAsync();
        _storage = cluster.Silos[0].ServiceProvider.GetRequiredService<IGrainStorage>();
    }

    private async Task<IGrainStorage> StartOrleansProviderAsync()
    {
        var builder = new InProcessTestClusterBuilder(1);
        builder.Options.ServiceId = Service;
        builder.ConfigureSilo((_, silo) =>
            silo.AddAzureTableGrainStorageAsDefault(tables => tables.TableServiceClient = TableServices.Connect(_server.Connection)));
        var cluster = Own(builder.Build());
        await cluster.DeployAsync();
        return cluster.Silos[0].ServiceProvider.GetRequiredService<IGrainStorage>();
    }

    private IServiceProvider BuildSilo(string serviceId)
    {
        var host = new HostBuilder().UseOrleans(silo =>
        {
            silo.UseLocalhostClustering().Configure<ClusterOptions>(cluster => cluster.ServiceId = serviceId);
            _place.AddTo(silo);
        }).Build();
        Own((IAsyncDisposable)host);
        return host.Services;
    }

    private RowGrainStorage OpenStorage(string serviceId)
    {
        var silo = BuildSilo(serviceId);
        var rows = _place.OpenRows(serviceId);
        return new(rows, silo.GetRequiredService<IGrainStorageSerializer>(), silo.GetRequiredService<IActivatorProvider>());
    }

    private async Task<IReminderTable> OpenRemindersAsync(string serviceId)
    {
        var table = BuildSilo(serviceId).GetRequiredService<IReminderTable>();
        await table.StartAsync(default);
        return table;
    }

    private async Task<GrainState<List<string>>> ReadAsync(GrainId grain)
    {
        var state = new GrainState<List<string>>([]);
        await _storage.ReadStateAsync("notes", grain, state);
        return state;
    }

    private Task WriteAsync(GrainId grain, GrainState<List<string>> state, string note)
    {
        state.State!.Add(note);
        return _storage.WriteStateAsync("notes", grain, state);
    }

    private sealed class Note : IBackupNote
    {
        private string? _address;

        public ValueTask<Ledger.Timestamp?> ReadAsync(CancellationToken cancellationToken) => throw new NotSupportedException();

        public ValueTask WriteAsync(Ledger.Timestamp began, CancellationToken cancellationToken) => throw new NotSupportedException();

        public ValueTask<string?> ReadGrainStorageAsync(CancellationToken cancellationToken) => new(_address);

        public ValueTask WriteGrainStorageAsync(string? address, CancellationToken cancellationToken)
        {
            _address = address;
            return default;
        }
    }
}
