using System.Globalization;
using System.Transactions;
using Npgsql;
using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Ledger;
using Synod.Storage.Contract;
using Synod.Storage.Tables;

namespace Synod.Storage.Postgres.Tests;

[Collection(nameof(SharedPostgres))]
[Trait("Tier", "Thorough")]
public sealed class PostgresBackendTests(SharedPostgres postgres) : IAsyncLifetime
{
    private readonly string _url = postgres.Server.NewUrl();

    private string Schema => PostgresUrl.Parse(_url).Schema!;

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => postgres.DisconnectAsync();

    [FactIf(Has.Postgres)]
    public async Task Concurrent_votes_share_commits_and_a_conflict_fails_only_its_own()
    {
        var (one, other) = (await postgres.ConnectAsync(_url), await postgres.ConnectAsync(_url));

        var writes = await Task.WhenAll(Enumerable.Range(1, 600).SelectMany(n => new[] { VoteAsync(one, n), VoteAsync(other, 601 - n) }));

        Assert.Equal(600, writes.Count(write => write.Written));
        Assert.Equal("True", await postgres.Server.SqlAsync($"select count(distinct xmin::text) < 600 from {Schema}.vote"));
        await postgres.DisconnectAsync();
        Assert.Equal("0", await postgres.Server.SqlAsync($"select count(*) from {Schema}.writer"));
    }

    [FactIf(Has.Postgres)]
    public async Task With_a_local_index_erasures_and_purges_delete_their_shard_from_the_former_shared_one()
    {
        using var scratch = new Scratch();
        await using var backend = new PostgresBackend();
        ShardKey[] shards = [new(Sample.Shard.Ledger, 1), new(Sample.Shard.Ledger, 10)];
        await using (var shared = await OpenAsync(isLocal: false))
        {
            foreach (var shard in shards)
            {
                await shared.Index.AppendAsync(shard, Sample.Empty(1, 1), default);
                await shared.Index.SaveSnapshotAsync(shard, 1, stream => stream.WriteByte(1), default);
            }
        }

        await using var local = await OpenAsync(isLocal: true);
        Assert.Equal("1 10", await ListShardsAsync());

        await postgres.Server.SqlAsync($"alter table {Schema}.piece rename to away");
        await Assert.ThrowsAsync<StoreException>(async () => await local.Index.DeleteUnusedCopyAsync(shards[0], default));
        await Assert.ThrowsAsync<StoreException>(async () => await local.Index.DropAsync(shards[1], default));
        await postgres.Server.SqlAsync($"alter table {Schema}.away rename to piece");

        await local.Index.DeleteUnusedCopyAsync(shards[0], default);
        Assert.Equal("10", await ListShardsAsync());
        await local.Index.DropAsync(shards[1], default);
        Assert.Equal("none", await ListShardsAsync());

        Task<TablesStore> OpenAsync(bool isLocal) => TablesStore.OpenAsync(
            backend, [_url], null, null, null, scratch["signing.key"], id => scratch[id], ownsIndex: isLocal, new IndexSettings(), null,
            new CreationRules(Data: null, MustExist: false), default);

        async Task<string?> ListShardsAsync() => await postgres.Server.SqlAsync(
            $"select coalesce(string_agg(distinct nullif(split_part(name, '/', 4), ''), ' '), 'none') from {Schema}.piece");
    }

    [FactIf(Has.Postgres)]
    public async Task A_range_of_the_size_that_a_catch_up_asks_for_comes_whole()
    {
        const int BlockBytes = 8 << 10;
        var count = (int)(new ShardOptions().CatchUpBytes / BlockBytes);
        var votes = (await postgres.ConnectAsync(_url)).Votes.Of("synod", 1);
        var slots = Enumerable.Range(1, count).Select(n => new NewSlot(Sample.Shard, new Slot((ulong)n), Sample.Voted(1, BlockBytes)));
        Assert.Equal(count, await votes.InsertAsync([.. slots], default));

        var range = await votes.ReadRangeAsync(Sample.Shard, new Slot(1), count, default);

        Assert.Equal(count, range.Count);
    }

    [FactIf(Has.Postgres)]
    public async Task A_long_transaction_does_not_make_groups_read_more_pages()
    {
        var service = await postgres.ConnectAsync(_url);
        await VoteAsync(service, 1);

        // Statistics of a small table invite a plan that scans it.
        await postgres.Server.SqlAsync($"alter table {Schema}.writer set (autovacuum_enabled = off); analyze {Schema}.writer");
        await using var dump = new NpgsqlConnection(postgres.Server.Connection);
        await dump.OpenAsync();
        await using var snapshot = new NpgsqlCommand("begin isolation level repeatable read; select 1", dump);
        await snapshot.ExecuteNonQueryAsync();
        for (var slot = 2; slot <= 2_000; slot++)
        {
            await VoteAsync(service, slot);
        }

        await postgres.DisconnectAsync();

        var statistics = $"from pg_statio_user_tables join pg_stat_user_tables using (relid) where relid = '{Schema}.writer'::regclass";
        await Eventually.TrueAsync(async () => await postgres.Server.SqlAsync($"select n_tup_upd >= 2000 {statistics}") == "True");
        var pages = await postgres.Server.SqlAsync($"select (heap_blks_hit + heap_blks_read) / n_tup_upd {statistics}");
        Assert.InRange(int.Parse(pages, CultureInfo.InvariantCulture), 1, 10);
        Assert.Equal("0", await postgres.Server.SqlAsync($"select count(*) from {Schema}.writer"));
    }

    [FactIf(Has.Postgres)]
    public async Task Votes_without_their_primary_key_are_neither_written_nor_confirmed()
    {
        var service = await postgres.ConnectAsync(_url);
        await postgres.Server.SqlAsync($"alter table {Schema}.vote drop constraint vote_pkey");
        var write = await Assert.ThrowsAsync<StoreException>(() => VoteAsync(service, 1));
        await postgres.Server.SqlAsync($"update {Schema}.guard set votes = 1");
        await using var command = new PostgresBackend();

        var confirmation = await Assert.ThrowsAsync<StoreException>(() => command.ConfirmAsync(_url, default));

        Assert.Contains("lost its primary key", write.Message, StringComparison.Ordinal);
        Assert.Contains("'vote' has no primary key", confirmation.Message, StringComparison.Ordinal);
        Assert.Equal("1", await postgres.Server.SqlAsync($"select votes from {Schema}.guard"));
    }

    [FactIf(Has.Postgres)]
    public async Task An_idle_process_marks_tables_whose_rows_were_reloaded()
    {
        var service = await postgres.ConnectAsync(_url);
        await VoteAsync(service, 1);
        await postgres.Server.SqlAsync($"create table {Schema}.saved as table {Schema}.writer");
        await VoteAsync(service, 2);

        await postgres.Server.SqlAsync(
            $"truncate {Schema}.writer; insert into {Schema}.writer table {Schema}.saved; delete from {Schema}.vote where slot = 2");

        await Eventually.TrueAsync(() => service.Warning?.Contains("was set back", StringComparison.Ordinal) == true);
        var fresh = await postgres.ConnectAsync(_url);
        await Assert.ThrowsAsync<StoreException>(() => VoteAsync(fresh, 2));
        await Assert.ThrowsAsync<StoreException>(() => fresh.Votes.HasVotesAsync(default).AsTask());
    }

    [FactIf(Has.Postgres)]
    public async Task A_vote_does_not_join_the_transaction_of_an_application()
    {
        var socket = $"{postgres.Server.Connection};Schema={Schema}";
        var reader = await postgres.ConnectAsync(socket);
        await using var source = NpgsqlDataSource.Create(postgres.Server.Connection);
        await using var backend = new PostgresBackend { DataSource = source };

        using (new TransactionScope(TransactionScopeAsyncFlowOption.Enabled))
        {
            await VoteAsync(backend.Connect(socket), 1);
        }

        Assert.True(await reader.Votes.HasVotesAsync(default));
    }

    [FactIf(Has.Postgres)]
    public async Task The_types_that_an_application_chooses_for_its_arrays_do_not_matter()
    {
        await using var source = NpgsqlDataSource.Create(postgres.Server.Connection + ";Array Nullability Mode=Always");
        await using var backend = new PostgresBackend { DataSource = source };
        var service = backend.Connect($"{postgres.Server.Connection};Schema={Schema}");
        await service.Votes.CreateIfMissingAsync(default);

        Assert.True((await VoteAsync(service, 1)).Written);
    }

    [FactIf(Has.Postgres)]
    public async Task A_slim_data_source_without_arrays_is_refused_by_name()
    {
        var socket = $"{postgres.Server.Connection};Schema={Schema}";
        await postgres.ConnectAsync(socket);
        await using var source = new NpgsqlSlimDataSourceBuilder(postgres.Server.Connection).Build();
        await using var backend = new PostgresBackend { DataSource = source };

        var refusal = await Assert.ThrowsAsync<StoreException>(() => VoteAsync(backend.Connect(socket), 1));

        Assert.Contains("Call EnableArrays on a slim one", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_backend_calls_no_property_that_Npgsql_11_has_removed() =>
        Assert.Equal(-1, File.ReadAllBytes(typeof(PostgresBackend).Assembly.Location).AsSpan().IndexOf("et_Multiplexing\0"u8));

    [FactIf(Has.Postgres)]
    public async Task A_lost_table_is_not_created_again()
    {
        var service = await postgres.ConnectAsync(_url);
        await VoteAsync(service, 1);
        await postgres.Server.SqlAsync($"drop table {Schema}.vote");

        await service.Votes.CreateIfMissingAsync(default);

        await Assert.ThrowsAsync<StoreException>(() => VoteAsync(service, 1));
        var refusal = await Assert.ThrowsAsync<StoreException>(() => postgres.ConnectAsync(_url));
        Assert.Contains("in a new schema", refusal.Message, StringComparison.Ordinal);
    }

    [TheoryIf(Has.Postgres)]
    [InlineData("data_corrupted")]
    [InlineData("index_corrupted")]
    public async Task A_corrupt_page_is_named_with_its_remedy(string condition)
    {
        var service = await postgres.ConnectAsync(_url);
        await postgres.Server.SqlAsync(
            $"create function {Schema}.fail() returns trigger language plpgsql as 'begin raise {condition}; end'; "
            + $"create trigger fail before insert on {Schema}.vote for each row execute function {Schema}.fail()");

        var failure = await Assert.ThrowsAsync<StoreException>(() => VoteAsync(service, 1));

        Assert.Contains("Its files are damaged.", failure.Message, StringComparison.Ordinal);
    }

    [FactIf(Has.Postgres)]
    public async Task A_query_reads_all_pages_and_a_damaged_row_has_no_values()
    {
        var table = (await postgres.ConnectAsync(_url)).Table("Rows");
        await table.CreateIfMissingAsync(default);
        await postgres.Server.SqlAsync($"insert into {Schema}.item select 'Rows', n % 2, n, 1, now(), '?' from generate_series(1, 2500) n");

        var rows = await table.QueryAsync(KeyRange.All, int.MaxValue, row => row, default);

        Assert.Equal(2500, rows.ToDictionary(row => row.RowKey).Count);
        Assert.Empty(rows[0].Values);
        Assert.Equal(1250, (await table.ReadPartitionAsync("1", default)).Count);
    }

    [FactIf(Has.Postgres)]
    public async Task The_index_has_ranges_versions_and_folders()
    {
        await using var backend = new PostgresBackend();
        var blobs = backend.ConnectIndex(_url);
        foreach (var name in "a/b a/b-c a/b/1 a/b/2 a/bc a/d/e/f b/x".Split(' '))
        {
            await blobs.WriteAsync(name, new byte[] { 1, 2, 3 }, default);
        }

        var read = (await blobs.ReadAsync("b/x", (1, 9), default))!;
        Assert.Equal([2, 3], read.Bytes.ToArray());
        Assert.Null(await blobs.WriteIfAsync("b/x", default, null, default));
        Assert.NotNull(await blobs.WriteIfAsync("b/x", default, read.Version, default));
        Assert.Null(await blobs.WriteIfAsync("b/x", default, read.Version, default));
        Assert.Equal(["a/b", "a/b-c", "a/b/", "a/bc", "a/d/"], await blobs.ListAsync("a/", default));
        await blobs.DeleteAsync("b/x", default);
        Assert.Null(await blobs.ReadAsync("b/x", null, default));
        Assert.Empty(await blobs.ListAsync("b/", default));
    }

    [FactIf(Has.Postgres)]
    [Trait("Tier", "Long")]
    public async Task A_cancelled_wait_for_a_synchronous_replica_is_no_vote()
    {
        await using var server = await PostgresServer.CreateAsync();
        await postgres.ConnectAsync(server.Url);
        await server.SqlAsync("alter role synod set synchronous_commit = off; alter role synod set client_min_messages = error");
        await server.SqlAsync("alter system set synchronous_standby_names = absent");
        await server.SqlAsync("select pg_reload_conf()");

        // The checkpointer applies that setting.
        await server.SqlAsync("checkpoint");
        await server.SqlAsync("checkpoint");
        var service = await postgres.ConnectAsync(server.Url);

        await AssertCancelledAsync(VoteAsync(service, 1));
        Assert.Equal("1", await server.SqlAsync("select count(*) from synod.vote"));
        await AssertCancelledAsync(service.Votes.HasVotesAsync(default).AsTask());

        async Task AssertCancelledAsync(Task request)
        {
            const string Cancel = "select pg_cancel_backend(pid) from pg_stat_activity where wait_event = 'SyncRep'";
            await Eventually.TrueAsync(async () => request.IsCompleted || await server.SqlAsync(Cancel) == "True");
            Assert.Contains("was cancelled", (await Assert.ThrowsAsync<StoreException>(() => request)).Message, StringComparison.Ordinal);
        }
    }

    private static Task<SlotWrite> VoteAsync(ITableService service, int slot) =>
        service.Votes.Of("synod", 1).WriteAsync(Sample.Shard, new Slot((ulong)slot), Sample.Voted(1), SlotVersion.None, default).AsTask();
}
