using Synod.Server;
using Synod.Storage.Sqlite;

namespace Synod.Cli.Tests;

/// <content>Commands that repair a store, or finish its move.</content>
public sealed partial class AdviceTests
{
    [Fact]
    [Trait("Tier", "Long")]
    public async Task Advice_on_a_lost_acceptor_replaces_it()
    {
        await StartAsync(options => options with { Acceptors = 3 });
        await StopAsync();
        File.Delete(Path.Combine(Data, "acceptor-2.db"));
        await StartAsync();

        var replaced = await FollowAsync(await WarningAsync("It is not recreated"), "acceptors replace 2", "--json");

        Assert.Equal(
            ["1 ready", "3 ready", "4 ready"],
            replaced.Json.GetProperty("acceptors").EnumerateArray()
                .Select(one => $"{one.GetProperty("number")} {one.GetProperty("status")}"));
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task Advice_on_a_change_that_a_read_replica_cannot_make_withdraws_it()
    {
        await (await ReplicaDirectory.OpenOrCreateAsync(Data, TimeProvider.System)).DisposeAsync();
        var added = Ok(await CliRun.Of(["acceptors", "add", "--at", _scratch["2"], "--at", _scratch["3"], .. Location]));

        var cancelled = await FollowAsync(added.Error, "acceptors cancel", "--json");

        Assert.Single(cancelled.Json.GetProperty("acceptors").EnumerateArray());
    }

    [FactIf(Has.Linux)]
    [Trait("Tier", "Long")]
    public async Task Advice_on_a_copied_directory_promotes_it_and_forgets_a_retired_acceptor()
    {
        await StartAsync();
        await _server.OpenBankAsync();
        Ok(await CliRun.Of(["acceptors", "replace", "1", "--at", _scratch["disk"], .. Location]));
        Ok(await CliRun.Of(["acceptors", "replace", "2", "--at", Data, .. Location]));
        await StopAsync();
        await Tool.RunAsync("cp", "-r", Data, _scratch["my copy"]);
        _name = "my copy";
        Directory.Delete(_scratch["disk"], recursive: true);

        await FollowAsync((await Assert.ThrowsAsync<Storage.Sqlite.StoreDirectoryException>(() => StartAsync())).Message, "promote");
        await StartAsync();
        await FollowAsync(Ok(await _server.RunAsync("erase account customers:42")).Out, "acceptors forget");
        await StopAsync();

        await StartAsync();
        await DoAsync("transfer --debit cash --credit customers:42 --amount 1 --minor-units --id next");
        Assert.DoesNotMatch("is a copy|retired", Ok(await _server.RunAsync("status --json")).Out);
    }

    [FactIf(Has.Postgres)]
    [Trait("Tier", "Long")]
    public async Task Advice_on_PostgreSQL_prepares_a_schema_confirms_a_clone_and_rebuilds_an_index()
    {
        await using var postgres = await PostgresServer.CreateAsync();
        await postgres.SqlAsync($"create role app login password '{PostgresServer.Password}'");
        _connection = postgres.Url.Replace("//synod:", "//app:", Ordinal) + "?schema=app";
        var script = await FollowAsync(await RefusalOfStartAsync(), "store schema");
        await postgres.RunAsync("psql", "-v", "ON_ERROR_STOP=1", "-f", await postgres.WriteAsync("schema.sql", script.Out));
        await StartAsync();
        await _server.OpenBankAsync();
        await StopAsync();

        // A ledger this small has no blobs until a rebuild writes them.
        Ok(await CliRun.Of(["index", "rebuild", "bank", "--key", SigningKey, "--index-blobs", _connection, .. Location]));
        await postgres.SqlAsync("update app.piece set bytes = 'garbled' where name like '%bank%manifest'");
        await StartAsync(options => options with { IndexBlobs = _connection });
        await DoAsync("transaction show t-1");
        await FollowAsync(await WarningAsync("is damaged"), "index rebuild");
        await StopAsync();

        await postgres.SqlAsync("create database clone template books");
        _connection = _connection.Replace("/books", "/clone", Ordinal);
        await FollowAsync(await RefusalOfStartAsync(), "store confirm");

        await StartAsync(options => options with { IndexBlobs = _connection });
        await DoAsync("transaction show t-1");
        Assert.DoesNotContain("is damaged", Ok(await _server.RunAsync("status --json")).Out, Ordinal);
        await StopAsync();
    }

    [FactIf(Has.Postgres)]
    [Trait("Tier", "Long")]
    public async Task Advice_on_a_database_that_has_moved_renames_its_acceptor()
    {
        await using var postgres = await PostgresServer.CreateAsync();
        _connection = postgres.Url;
        await StartAsync();
        var place = postgres.NewUrl();
        Ok(await CliRun.Of(["acceptors", "replace", "1", "--at", place, .. Location]));
        await StopAsync();
        await using var moved = await postgres.CopyAsync();
        await postgres.StopAsync();
        await moved.StartAsync();
        _connection = place.Replace(postgres.Url, moved.Url, Ordinal);
        string[] change = ["acceptors", "replace", "2", "--no-wait", .. Location];

        await FollowAsync((await CliRun.Of(change)).Error, "acceptors rename");

        Ok(await CliRun.Of(change));
    }

    private async Task<string> RefusalOfStartAsync() => (await Assert.ThrowsAsync<ServerStartException>(() => StartAsync())).Message;
}
