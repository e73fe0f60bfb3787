using Synod.Engine.Ports;
using Synod.Storage.Tables;

namespace Synod.Storage.Postgres.Tests;

/// <summary>Votes use a prepared statement wherever that is safe.</summary>
[Collection(nameof(SharedPostgres))]
[Trait("Tier", "Thorough")]
public sealed class PreparedVotesTests(SharedPostgres postgres)
{
    private const int Votes = 20;

    private static readonly Statement CountPreparedGroups = new(
        "select coalesce(sum(generic_plans + custom_plans), 0)::int from pg_prepared_statements where statement like '%cast_1%'");

    [FactIf(Has.Postgres)]
    public async Task A_direct_connection_prepares_its_votes()
    {
        var url = PostgresUrl.Parse(await CreateSchemaAsync());
        await using var pool = new ConnectionPool(url, null);

        await VoteAsync(GroupsOf(pool, url), "bank/0");

        // The first group has other statements, and the second finds out that the connection is direct.
        Assert.Equal(Votes - 2, Assert.Single(await pool.SendAsync(Timeouts.Database, CountPreparedGroups))[0]);
    }

    [FactIf(Has.Postgres)]
    public async Task A_prepared_vote_notices_that_the_table_of_votes_was_replaced()
    {
        var url = PostgresUrl.Parse(await CreateSchemaAsync());
        await using var pool = new ConnectionPool(url, null);
        var groups = GroupsOf(pool, url);
        await VoteAsync(groups, "bank/0");

        await postgres.Server.SqlAsync($"""
            alter table {url.Schema}.vote rename to former;
            create table {url.Schema}.vote (like {url.Schema}.former including all);
            alter table {url.Schema}.vote owner to synod
            """);

        var refusal = await Assert.ThrowsAsync<RequestException>(() => VoteAsync(groups, "bank/1"));
        Assert.Equal(Verdicts.Explain("copied").Message, refusal.Message);
    }

    [FactIf(Has.Postgres)]
    public async Task Frequent_requests_stay_on_one_connection_and_others_use_all_in_turn()
    {
        await using var pool = new ConnectionPool(PostgresUrl.Parse(postgres.Server.Url), null);
        var other = PreparedStatements.ReadProcess;
        var frequent = other with { IsFrequent = true };
        await Eventually.TrueAsync(async () => (await Task.WhenAll(ProcessOfAsync(other), ProcessOfAsync(other))).Distinct().Count() == 2);

        Assert.NotEqual(await ProcessOfAsync(other), await ProcessOfAsync(other));
        Assert.Equal(await ProcessOfAsync(frequent), await ProcessOfAsync(frequent));

        async Task<int> ProcessOfAsync(Statement query) => (int)Assert.Single(await pool.SendAsync(Timeouts.Database, query))[0];
    }

    // Both clients share one server process, on which the names of their prepared statements would collide.
    [FactIf(Has.PgBouncer)]
    public async Task Behind_PgBouncer_in_transaction_mode_votes_are_not_prepared()
    {
        var server = postgres.Server;
        var direct = await CreateSchemaAsync();
        var port = Ports.Free();
        var users = await server.WriteAsync("prepared-users", $"\"synod\" \"{PostgresServer.Password}\"\n");
        using var bouncer = server.Launch(ThisMachine.PgBouncer, await server.WriteAsync("prepared.ini", $"""
            [databases]
            books = host=127.0.0.1 port={server.Port}
            [pgbouncer]
            listen_addr = 127.0.0.1
            listen_port = {port}
            unix_socket_dir =
            pool_mode = transaction
            default_pool_size = 1
            auth_type = scram-sha-256
            auth_file = {users}

            """));
        try
        {
            await Eventually.TrueAsync(() => Ports.IsOpen(port));
            var url = PostgresUrl.Parse(direct.Replace($":{server.Port}/", $":{port}/", StringComparison.Ordinal));
            await using var first = new ConnectionPool(url, null);
            await using var second = new ConnectionPool(url, null);

            await VoteAsync(GroupsOf(first, url), "bank/0");
            await VoteAsync(GroupsOf(second, url), "bank/1");

            Assert.Equal(0, Assert.Single(await first.SendAsync(Timeouts.Database, CountPreparedGroups))[0]);
        }
        finally
        {
            bouncer.Kill();
        }
    }

    private static VoteGroups GroupsOf(ConnectionPool pool, PostgresUrl url) =>
        new(pool, url.Schema!, new WriterRow(url.Schema!, Guid.NewGuid(), []), isLossless: null);

    private static async Task VoteAsync(VoteGroups groups, string chain)
    {
        for (var slot = 1; slot <= Votes; slot++)
        {
            Assert.True(await groups.CommitAsync(new CastVote(1, chain, slot, Old: 0, New: 1, [1]), default));
        }
    }

    // The schema gets a store's row, since groups ask for that row until it exists.
    private async Task<string> CreateSchemaAsync()
    {
        var url = postgres.Server.NewUrl();
        await postgres.ConnectAsync(url);
        await postgres.DisconnectAsync();
        await postgres.Server.SqlAsync(
            $"insert into {PostgresUrl.Parse(url).Schema}.item values ('{SharedTables.StoreTable}', '', '', 1, now(), '{{}}')");
        return url;
    }
}
