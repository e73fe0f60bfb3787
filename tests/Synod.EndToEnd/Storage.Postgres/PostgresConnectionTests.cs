using Npgsql;
using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Storage.Contract;
using Synod.Storage.Tables;

namespace Synod.Storage.Postgres.Tests;

[Collection(nameof(SharedPostgres))]
[Trait("Tier", "Thorough")]
public sealed class PostgresConnectionTests(SharedPostgres postgres) : IAsyncLifetime
{
    private readonly string _url = postgres.Server.NewUrl();

    private string Schema => PostgresUrl.Parse(_url).Schema!;

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => postgres.DisconnectAsync();

    [TheoryIf(Has.Postgres)]
    [InlineData("default_transaction_read_only = on", "read-only", true)]
    [InlineData("default_transaction_isolation = serializable", "read committed", false)]
    public async Task A_refusal_ends_when_the_role_is_corrected(string setting, string words, bool isShared)
    {
        await postgres.ConnectAsync(_url);
        await postgres.Server.SqlAsync($"create role {Schema} login in role synod; alter role {Schema} set {setting}");
        await using var source = NpgsqlDataSource.Create($"{postgres.Server.Connection};Pooling=true;Username={Schema}");
        await using var backend = new PostgresBackend { DataSource = isShared ? source : null };
        var service = backend.Connect($"{source.ConnectionString};Schema={Schema}");
        Assert.Contains(words, (await Assert.ThrowsAsync<StoreException>(service.VoteAsync)).Message, StringComparison.Ordinal);

        await postgres.Server.SqlAsync($"alter role {Schema} reset all");

        await service.UntilVotedAsync();
    }

    [FactIf(Has.Postgres)]
    public async Task A_changed_password_fails_no_request_and_is_a_warning_until_the_passfile_has_it()
    {
        using var scratch = new Scratch();
        await postgres.ConnectAsync(_url);
        await postgres.Server.SqlAsync($"create role {Schema} login password 'old' in role synod");
        var passfile = scratch.Write("pgpass", "*:*:*:*:old");
        var url = $"Host=127.0.0.1;Port={postgres.Server.Port};Database=books;Username={Schema};Passfile={passfile};Schema={Schema}";
        await using var backend = new PostgresBackend();
        await backend.Connect(url).VoteAsync();
        await using var holder = new NpgsqlConnection(postgres.Server.Connection);
        await holder.OpenAsync();
        await using var hold = new NpgsqlCommand($"select pg_advisory_lock(1); alter role {Schema} password 'new'", holder);
        await hold.ExecuteNonQueryAsync();

        // These take every connection, so the vote needs a new one.
        var slow = Enumerable.Range(0, 9).Select(_ => backend.Open(url).ReadUnguardedAsync(new("select 1 from pg_advisory_xact_lock(1)")));
        var requests = Task.WhenAll([.. slow, backend.Connect(url).VoteAsync()]);
        await Eventually.TrueAsync(() => requests.IsCompleted || backend.Warnings.Any());
        await holder.CloseAsync();

        await requests;
        Assert.Matches("refuses new connections.*password", Assert.Single(backend.Warnings));
        scratch.Write("pgpass", "*:*:*:*:new");
        await Eventually.TrueAsync(() => !backend.Warnings.Any());
    }

    [FactIf(Has.Postgres)]
    public async Task An_application_that_holds_its_whole_pool_can_vote_also_after_a_disconnection()
    {
        await postgres.ConnectAsync(_url);
        var builder = new NpgsqlDataSourceBuilder(
            $"Host=127.0.0.1;Port={postgres.Server.Port};Username=synod;Database=books;MaxPoolSize=4;Timeout=0;ApplicationName={Schema}");
        await using var source = builder.UsePasswordProvider(_ => PostgresServer.Password, (_, _) => new(PostgresServer.Password)).Build();
        await using var backend = new PostgresBackend { DataSource = source };
        var service = backend.Connect($"{source.ConnectionString};Schema={Schema}");
        await service.VoteAsync();
        var held = await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => source.OpenConnectionAsync().AsTask()));
        await postgres.Server.SqlAsync(
            $"select count(pg_terminate_backend(pid, 60000)) from pg_stat_activity where application_name = '{Schema}'");
        await service.UntilVotedAsync();

        var last = source.OpenConnectionAsync().AsTask();
        await Task.WhenAll(
            Enumerable.Range(0, 20).Select(n => n % 2 == 0 ? service.VoteAsync() : service.Votes.HasVotesAsync(default).AsTask()));

        Assert.False(last.IsCompleted);
        await backend.DisposeAsync();
        Array.ForEach([.. held, await last], connection => connection.Dispose());
    }

    [FactIf(Has.Postgres)]
    public async Task A_reserve_that_hangs_at_a_lost_host_does_not_keep_the_next_one_out()
    {
        using var lost = new Scratch();
        var (server, socket) = (postgres.Server, $".s.PGSQL.{postgres.Server.Port}");
        File.CreateSymbolicLink(lost[socket], Path.Combine(server.Root, socket));
        await using var source = NpgsqlDataSource.Create($"{server.Connection};Pooling=true;MaxPoolSize=4;Host={lost.Root},{server.Root}");
        var url = PostgresUrl.Parse(source.ConnectionString);
        var hosts = ReservedConnections.ToEachHost(source, url);
        using ReservedConnections first = hosts[0], second = hosts[1];
        await using var pool = new ConnectionPool(url, hosts);
        await pool.SendAsync(Timeouts.Database, new Statement("select 1"));
        var hanging = pool.SendAsync(Timeouts.Database, new Statement("select pg_sleep('infinity')"));
        File.Delete(lost[socket]);

        await Eventually.TrueAsync(async () =>
        {
            pool.Renew(PostgresErrors.Explain(new TimeoutException()));
            return (await pool.RequireUndisputedAsync()).Host == second;
        });

        await pool.SendAsync(Timeouts.Database, new Statement("select 1"));
        var end = "select pg_terminate_backend(pid) from pg_stat_activity where wait_event = 'PgSleep'";
        await Eventually.TrueAsync(async () => await server.SqlAsync(end) == "True");
        await Assert.ThrowsAsync<RequestException>(() => hanging);
    }

    [FactIf(Has.Postgres)]
    public async Task No_request_waits_for_the_connection_of_an_abandoned_one()
    {
        using var lost = new Scratch();
        var (server, socket) = (postgres.Server, $".s.PGSQL.{postgres.Server.Port}");
        File.CreateSymbolicLink(lost[socket], Path.Combine(server.Root, socket));
        await using var host = new HostConnections(PostgresUrl.Parse(server.Connection), lost.Root);
        await AskAsync();
        await using var holder = new NpgsqlConnection(server.Connection);
        await holder.OpenAsync();
        await using var hold = new NpgsqlCommand("select pg_advisory_lock(2)", holder);
        await hold.ExecuteNonQueryAsync();
        var hanging = new Statement("select 1 from pg_advisory_xact_lock(2)");
        await Assert.ThrowsAsync<RequestException>(() => host.SendAsync(TimeSpan.Zero, hanging));
        File.Delete(lost[socket]);

        var next = AskAsync();
        await Eventually.TrueAsync(() => next.IsCompleted);
        var failure = await Assert.ThrowsAsync<RequestException>(() => next);

        Assert.Contains("cannot be reached", failure.Message, StringComparison.Ordinal);

        // A connection that was only slow serves again.
        await holder.CloseAsync();
        await Eventually.ReadAsync(() => Record.ExceptionAsync(AskAsync), error => error is null);
        await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => AskAsync()));

        Task AskAsync() => host.SendAsync(Timeouts.Database, new Statement("select 1"));
    }

    [FactIf(Has.Postgres)]
    public async Task A_pause_that_an_outage_has_used_up_is_repeated()
    {
        var service = await postgres.ConnectAsync(_url);
        await postgres.Server.SqlAsync($"alter table {Schema}.writer add constraint outage check (false)");
        await Assert.ThrowsAsync<StoreException>(service.VoteAsync);

        await postgres.Server.SqlAsync(
            $"update {Schema}.guard set paused = now() - interval '60 s'; alter table {Schema}.writer drop constraint outage");
        await service.UntilVotedAsync();

        Assert.Equal("True", await postgres.Server.SqlAsync($"select written - paused > '62.9 s' from {Schema}.writer, {Schema}.guard"));
    }

    [FactIf(Has.Postgres)]
    public async Task A_pool_without_a_connection_for_the_reserve_is_named()
    {
        await using var source = NpgsqlDataSource.Create($"{postgres.Server.Connection};Pooling=true;MaxPoolSize=1;Timeout=1");
        await using var held = source.CreateConnection();

        // The short timeout applies to this connection too.
        await Eventually.ReadAsync(() => Record.ExceptionAsync(held.OpenAsync), error => error is null);
        await using var backend = new PostgresBackend { DataSource = source };

        var failure = await Assert.ThrowsAsync<StoreException>(backend.Connect(source.ConnectionString).VoteAsync);

        Assert.Contains("Maximum Pool Size", failure.Message, StringComparison.Ordinal);
    }

    [FactIf(Has.Postgres)]
    public async Task A_failed_search_names_the_hosts_that_gave_no_connection()
    {
        using var lost = new Scratch();
        await using var source = NpgsqlDataSource.Create(
            $"{postgres.Server.Connection};Pooling=true;MaxPoolSize=1;Timeout=1;Host={lost.Root},{postgres.Server.Root}");
        await using var held = source.CreateConnection();
        await Eventually.ReadAsync(() => Record.ExceptionAsync(held.OpenAsync), error => error is null);
        var hosts = ReservedConnections.ToEachHost(source, PostgresUrl.Parse(source.ConnectionString));
        using ReservedConnections gone = hosts[0], full = hosts[1];

        var failure = await Assert.ThrowsAsync<RequestException>(() => PrimarySearch.RunAsync([gone, full], Schema));

        Assert.Equal([gone, full], failure.UnreachedHosts);
    }

    [FactIf(Has.Postgres)]
    public async Task A_server_that_hides_its_timeline_is_refused_by_name()
    {
        var service = await postgres.ConnectAsync(_url);
        await postgres.Server.SqlAsync($"""
            create or replace function {Schema}.timeline_1() returns text language plpgsql as
            $$ begin raise object_not_in_prerequisite_state using message = 'wal_level must be set to logical'; end $$
            """);

        var failure = await Assert.ThrowsAsync<StoreException>(service.VoteAsync);

        Assert.Contains("cannot notice lost commits", failure.Message, StringComparison.Ordinal);
    }

    [TheoryIf(Has.Postgres)]
    [InlineData("verify-full", "", "the server does not offer it")]
    [InlineData("verify-full", "&sslmode=disable", "already-open")]
    [InlineData("verify", "", "PGSSLMODE must be")]
    public async Task PGSSLMODE_applies_to_a_URL_without_sslmode(string mode, string query, string words)
    {
        await postgres.ConnectAsync(_url);
        var command = ServerProcess.Program("synod.dll", ["store", "confirm", "--nothing-lost", "--store", _url + query]);
        command.Environment["PGSSLMODE"] = mode;

        var (_, output, error) = await Tool.TryAsync(command);

        Assert.Contains(words, output + error, StringComparison.Ordinal);
    }
}

/// <summary>Votes whose slot and value do not matter.</summary>
internal static class AnyVote
{
    private static ulong LastSlot;

    public static Task VoteAsync(this ITableService service) => service.Votes.Of("synod", 1)
        .WriteAsync(Sample.Shard, new Slot(Interlocked.Increment(ref LastSlot)), Sample.Voted(1), SlotVersion.None, default).AsTask();

    public static Task UntilVotedAsync(this ITableService service) =>
        Eventually.ReadAsync(() => Record.ExceptionAsync(service.VoteAsync), error => error is null);

    public static Task UntilWarnsAsync(this ITableService service, string words) =>
        Eventually.ReadAsync(() => Task.FromResult(service.Warning ?? ""), text => text.Contains(words, StringComparison.Ordinal), words);
}
