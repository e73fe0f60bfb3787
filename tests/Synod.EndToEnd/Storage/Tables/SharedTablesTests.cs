using Azure.Data.Tables;
using Microsoft.Extensions.Time.Testing;
using Synod.Azurite;
using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Hosting;
using Synod.Ledger;
using Synod.Storage.AzureTables;
using Synod.Storage.Contract;

namespace Synod.Storage.Tables.Tests;

/// <summary>
/// How a store, by default with a home, is made, and opened as it was made. Each test has an emulator of its own: a store's tables have
/// fixed names.
/// </summary>
[Trait("Tier", "Thorough")]
public sealed class SharedTablesTests : IAsyncLifetime, IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("synod-tables-").FullName;
    private readonly List<PemCheckpointSigner> _signers = [];
    private EmulatedAccount? _azurite;
    private bool _hasHome = true;

    private string Connection => _azurite!.ConnectionString;

    public async Task InitializeAsync() => _azurite = await SharedAzurite.NewTablesAsync();

    public Task DisposeAsync() => Task.CompletedTask;

    public void Dispose()
    {
        _signers.ForEach(signer => signer.Dispose());
        Directory.Delete(_folder, recursive: true);
    }

    [TheoryIf(Has.Azurite)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task It_is_opened_as_it_was_made(bool hasHome)
    {
        _hasHome = hasHome;
        var made = await OpenAsync(acceptors: 3, origin: "test.example");
        Assert.Equal(3, made.Acceptors.Count);
        foreach (var acceptor in made.Acceptors)
        {
            await acceptor.Store!.WriteAsync(Sample.Shard, new Slot(1), Sample.Voted((uint)acceptor.Number), SlotVersion.None, default);
        }

        var again = await OpenAsync();
        Assert.Equal((made.StoreId, made.Origin), (again.StoreId, again.Origin));
        Assert.Equal("test.example", again.Origin);
        Assert.Empty(again.Warnings);
        foreach (var acceptor in again.Acceptors)
        {
            Assert.Equal(
                Sample.Voted((uint)acceptor.Number), (await acceptor.Store!.ReadAsync(Sample.Shard, new Slot(1), default))!.State);
        }

        await RefusedAsync("has 3 acceptors; 5 were asked for", acceptors: 5);
        await RefusedAsync("has the origin 'test.example'; 'other' was asked for", origin: "other");
        await RefusedAsync("not that of the store", key: "other.key", makesKey: true);
        File.Delete(Path.Combine(_folder, "signing.key"));
        await Assert.ThrowsAsync<KeyFileException>(() => OpenAsync());
    }

    [FactIf(Has.Azurite)]
    public async Task The_format_is_raised_in_every_row_and_the_store_opens_as_before()
    {
        var made = await OpenAsync(acceptors: 3);

        // At once, as two silos may.
        await Task.WhenAll(made.Format.RaiseAsync(12, default).AsTask(), made.Format.RaiseAsync(13, default).AsTask());

        var rows = new TableClient(Connection, "SynodStore").Query<TableEntity>().ToArray();
        Assert.Equal([13L, 13L, 13L], rows.Select(row => row.GetInt64("Format")!.Value));
        Assert.Equal(made.StoreId, (await OpenAsync()).StoreId);
    }

    [TheoryIf(Has.Azurite)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Its_service_is_the_one_it_was_made_with_and_another_is_refused(bool hasHome)
    {
        _hasHome = hasHome;
        var made = await OpenAsync(serviceId: "books");
        await made.Acceptors[0].Store!.WriteAsync(Sample.Shard, new Slot(1), Sample.Voted(1), SlotVersion.None, default);
        await RefusedAsync("has the service id 'books'; 'synod' was asked for", serviceId: "synod");

        foreach (var serviceId in new[] { "books", null })
        {
            var again = await OpenAsync(serviceId: serviceId);
            Assert.Equal("books", again.ServiceId);
            Assert.NotNull(await again.Acceptors[0].Store!.ReadAsync(Sample.Shard, new Slot(1), default));
        }
    }

    [FactIf(Has.Azurite)]
    public async Task A_store_from_before_its_service_could_be_chosen_is_of_the_default_one()
    {
        await OpenAsync();
        var table = new AzureTable(TableServices.Connect(Connection), StoreRow.TableName);
        var row = (await table.GetAsync("store", "acceptor-1", default))!;
        row["ServiceId"] = null;
        Assert.NotNull(await table.WriteAsync(row, row.Version, default));
        Assert.Equal("synod", (await OpenAsync(serviceId: "synod")).ServiceId);
        await RefusedAsync("has the service id 'synod'; 'books' was asked for", serviceId: "books");
    }

    [TheoryIf(Has.Azurite)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Processes_that_make_it_at_the_same_time_make_one(bool hasHome)
    {
        _hasHome = hasHome;
        SigningKeyFile.Open(Path.Combine(_folder, "signing.key"), storeIsNew: true).Dispose();
        var stores = await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => OpenAsync(acceptors: 3)));
        Assert.Single(stores.Select(store => store.StoreId).Distinct());
        Assert.All(stores, store => Assert.Empty(store.Warnings));
    }

    [FactIf(Has.Azurite)]
    [Trait("Tier", "Long")]
    public async Task Three_services_hold_an_acceptor_each_and_one_may_be_gone()
    {
        var second = await SharedAzurite.NewTablesAsync();
        var third = await AzuriteServer.StartAsync();
        string[] connections = [Connection, second.ConnectionString, third.ConnectionString];
        var store = await OpenAsync(connections);
        Assert.Equal(3, store.Acceptors.Select(acceptor => acceptor.Endpoint).Distinct().Count());

        await RefusedAsync("There are 3 connections and 5 acceptors", connections, acceptors: 5);
        await RefusedAsync("holds acceptor 2 of store", [connections[1], connections[2]]);
        var reordered = await OpenAsync([connections[1], connections[0], connections[2]]);
        Assert.Equal(store.Acceptors.Select(acceptor => acceptor.Endpoint), reordered.Acceptors.Select(acceptor => acceptor.Endpoint));
        Assert.Equal((store.Place, 0), (reordered.Place, reordered.Warnings.Count()));
        var swapped = await OpenAsync([connections[0], connections[1], connections[1]]);
        Assert.Contains("Acceptor 3 of 3 is lost until the next start.", Assert.Single(swapped.Warnings), StringComparison.Ordinal);

        await third.DisposeAsync();

        // The clock stands still, so the start waits for the account's own error.
        var rest = await OpenAsync(connections, clock: new FakeTimeProvider());
        Assert.Contains("cannot be reached", Assert.Single(rest.Warnings), StringComparison.Ordinal);
        Assert.Contains("until its account answers", rest.Acceptors[2].Lost, StringComparison.Ordinal);

        await RefusedAsync("has 3 acceptors and needs 2 to work", [Connection, Connection, third.ConnectionString]);
    }

    [FactIf(Has.Azurite)]
    [Trait("Tier", "Long")]
    public async Task New_acceptors_that_are_away_do_not_keep_a_store_from_starting()
    {
        var store = await OpenAsync();
        await using (var other = await AzuriteServer.StartAsync())
        {
            await store.Sets.RequestChangeAsync([], [other.ConnectionString, other.ConnectionString], default);
        }

        var again = await OpenAsync();

        Assert.NotNull(Assert.Single(again.Acceptors).Store);
        Assert.Equal(2, again.Warnings.Count());
    }

    [FactIf(Has.Azurite)]
    public async Task A_retired_account_is_erased_while_it_answers_and_then_named_until_it_is_forgotten()
    {
        var sets = (await OpenAsync()).Sets;
        SlotErasure[] erasure = [new(new Slot(1), value => value[..1])];
        await using (var other = await AzuriteServer.StartAsync())
        {
            await sets.RequestChangeAsync([1], [other.ConnectionString], default);
            var (votes, ballot) = (sets.VotesOf(2)!, new Ballot(1, new ProposerId(1)));
            await votes.WriteAsync(ShardKey.Directory, new Slot(1), new(ballot, new Vote(ballot, new byte[9])), SlotVersion.None, default);
            await sets.CancelAsync(default);

            Assert.Empty(await sets.EraseRetiredAsync(ShardKey.Directory, erasure));
            Assert.Equal(1, (await votes.ReadAsync(ShardKey.Directory, new Slot(1), default))!.State.Vote!.Value.Length);
        }

        var named = Assert.Single(await sets.EraseRetiredAsync(ShardKey.Directory, erasure)).Value;
        Assert.StartsWith("Acceptor 2 is retired", named, StringComparison.Ordinal);
        Assert.DoesNotContain("AccountKey", named, StringComparison.Ordinal);
        await sets.ForgetAsync([2], default);
        Assert.Empty((await OpenAsync()).Sets.Plan.Retired);
    }

    [FactIf(Has.Azurite)]
    [Trait("Tier", "Long")]
    public async Task A_home_that_was_left_out_is_not_moved_for_another_acceptor()
    {
        var second = await SharedAzurite.NewTablesAsync();
        var third = await SharedAzurite.NewTablesAsync();
        var fresh = await SharedAzurite.NewTablesAsync();
        string[] others = [second.ConnectionString, third.ConnectionString];
        await OpenAsync([Connection, .. others]);

        var refusal = await Assert.ThrowsAsync<TableStoreException>(
            () => SharedTables.MoveHomeAsync(new AzureBackend(), others, fresh.ConnectionString, lost: 2, default));

        Assert.Contains("the account of acceptor 1", refusal.Message, StringComparison.Ordinal);
        await RefusedAsync("whose first is in none of the connections", [fresh.ConnectionString, .. others]);
        Assert.True(await SharedTables.MoveHomeAsync(new AzureBackend(), others, fresh.ConnectionString, lost: 1, default));
    }

    // Version 1.5 wrote no row access/locked.
    [FactIf(Has.Azurite)]
    [Trait("Tier", "Long")]
    public async Task A_garbled_row_of_keys_locks_a_store_that_has_no_marker()
    {
        var keys = (await OpenAsync()).Access;
        Assert.False(await keys.IsLockedAsync(default));

        await new TableClient(Connection, "SynodStore").AddEntityAsync(new TableEntity("access", "keys") { ["Text"] = -1L });

        Assert.Null(await keys.ReadAsync(default));
        Assert.True(await keys.IsLockedAsync(default));
    }

    [FactIf(Has.Azurite)]
    public async Task Invalid_store_options_are_refused()
    {
        _hasHome = false;
        await RefusedAsync("not 2", acceptors: 2);
        await RefusedAsync("cannot be an origin", origin: "with space");
        await RefusedAsync("A store must have 1, 3, 5 or 7 acceptors, not 2", [Connection, Connection]);
        await RefusedAsync("name=value", ["nonsense"]);
        await RefusedAsync("A store needs a connection", []);
        foreach (var serviceId in new[] { "", "my_books", "my books", "books/eu", "bücher", new string('x', 64) })
        {
            await RefusedAsync("cannot be a service id: it must be 1 to 63 ASCII letters, digits, '-' and '.'", serviceId: serviceId);
        }
    }

    private Task<SharedTables> OpenAsync(int? acceptors = null, string? origin = null, string? serviceId = null) =>
        OpenAsync([Connection], acceptors, origin, serviceId: serviceId);

    private Task<SharedTables> OpenAsync(
        string[] connections, int? acceptors = null, string? origin = null, string key = "signing.key", bool makesKey = false,
        string? serviceId = null, TimeProvider? clock = null) =>
        _hasHome
            ? HomeStore.OpenAsync(
                new AzureBackend(), connections, storeIsNew => Signer(key, makesKey || storeIsNew), clock ?? TimeProvider.System, acceptors,
                origin, serviceId)
            : SharedTables.OpenOrCreateAsync(
                new AzureBackend(), connections, acceptors, origin, serviceId, storeIsNew => Signer(key, makesKey || storeIsNew),
                clock ?? TimeProvider.System, default, maxFormat: 12);

    private async Task RefusedAsync(
        string words, string[]? connections = null, int? acceptors = null, string? origin = null, string key = "signing.key",
        bool makesKey = false, string? serviceId = null)
    {
        var error = await Assert.ThrowsAsync<TableStoreException>(
            () => OpenAsync(connections ?? [Connection], acceptors, origin, key, makesKey, serviceId));
        Assert.Contains(words, error.Message, StringComparison.Ordinal);
    }

    private PemCheckpointSigner Signer(string key, bool storeIsNew)
    {
        var signer = SigningKeyFile.Open(Path.Combine(_folder, key), storeIsNew);
        lock (_signers)
        {
            _signers.Add(signer);
        }

        return signer;
    }
}
