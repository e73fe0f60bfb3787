using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Npgsql;
using Synod.Engine.Ports;
using Synod.Storage.Tables;

namespace Synod.Storage.Postgres.Tests;

/// <summary>Two servers that change their roles. At first, the second is a standby of the first.</summary>
[Trait("Tier", "Long")]
public sealed class PostgresPrimaryTests : IAsyncLifetime
{
    private PostgresServer _first = null!;
    private PostgresServer _second = null!;

    private string Both => _first.Url.Replace("/books", $",127.0.0.1:{_second.Port}/books");

    public async Task InitializeAsync()
    {
        _first = await PostgresServer.CreateAsync();
        await using var backend = new PostgresBackend();
        await backend.Connect(_first.Url).Votes.CreateIfMissingAsync(default);
        _second = await _first.CopyAsync(asStandby: true);
        await _second.StartAsync();
        await Eventually.ReadAsync(() => _first.SqlAsync("select state from pg_stat_replication"), state => state == "streaming");
    }

    public async Task DisposeAsync()
    {
        await _first.DisposeAsync();
        await _second.DisposeAsync();
    }

    [TheoryIf(Has.Postgres)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_process_leaves_a_standby_when_its_address_leads_to_the_primary(bool isShared)
    {
        // Like a DNS name, the link decides only where new connections go.
        using var scratch = new Scratch();
        await PointAtAsync(_first);
        await using var source = NpgsqlDataSource.Create($"Host={scratch.Root};Username=synod;Database=books");
        await using var backend = new PostgresBackend { LosslessFailover = true, DataSource = isShared ? source : null };
        var service = backend.Connect(source.ConnectionString);
        await service.VoteAsync();
        await SwitchOverAsync();
        await _first.WriteAsync("data/standby.signal", "");
        await _first.StartAsync();
        await service.UntilWarnsAsync("read-only standby");

        await PointAtAsync(_second);

        await service.UntilVotedAsync();

        Task PointAtAsync(PostgresServer server) =>
            Tool.RunAsync("ln", "-sf", $"{server.Root}/.s.PGSQL.{server.Port}", scratch[".s.PGSQL.5432"]);
    }

    [FactIf(Has.Postgres)]
    public async Task A_data_source_follows_a_switchover()
    {
        await using var source = NpgsqlDataSource.Create(PostgresUrl.Parse(Both).Settings);
        await using var backend = new PostgresBackend { LosslessFailover = true, DataSource = source };
        var service = backend.Connect(source.ConnectionString);
        await service.VoteAsync();

        await SwitchOverAsync();

        await service.UntilVotedAsync();
        Assert.Null(service.Warning);
    }

    [FactIf(Has.Postgres)]
    public async Task A_former_primary_gets_no_request_whether_it_is_silent_or_returns()
    {
        await using var backend = new PostgresBackend { LosslessFailover = true };
        var service = backend.Connect(Both);
        await service.VoteAsync();
        await SwitchOverAsync();
        await service.UntilVotedAsync();

        using (var silent = new TcpListener(IPAddress.Loopback, int.Parse(_first.Port, CultureInfo.InvariantCulture)))
        {
            // The beats go on for longer than a driver remembers a dead host.
            silent.Start();
            var beaten = $"select max(written) > '{await _second.SqlAsync("select (now() + '3 s')::text")}' from synod.writer";
            await Eventually.TrueAsync(async () => silent.Pending() || await _second.SqlAsync(beaten) == "True");
            Assert.False(silent.Pending());
        }

        await _first.StartAsync();
        await service.Table("Newest").CreateIfMissingAsync(default);
        await _second.SqlAsync("insert into synod.item values ('Newest', 'a', 'b', 1, now(), '{}')");
        foreach (var isBackup in new[] { false, true })
        {
            await using var command = new PostgresBackend { ReadsClosed = isBackup };
            Assert.Single(await command.Connect(Both).Table("Newest").ReadPartitionAsync("a", default));
        }
    }

    [TheoryIf(Has.Postgres)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_backup_doubts_a_former_primary_whose_successor_is_down_or_in_recovery(bool isInRecovery)
    {
        await using (var backend = new PostgresBackend { LosslessFailover = true })
        {
            await backend.Connect(Both).VoteAsync();
            await SwitchOverAsync();
            await backend.Connect(Both).UntilVotedAsync();
        }

        await _second.StopAsync();
        await _second.WriteAsync("data/standby.signal", "");
        await Task.WhenAll(_first.StartAsync(), isInRecovery ? _second.StartAsync() : Task.CompletedTask);

        Assert.Matches($"may lack commits.*{_second.Port}.*--after-loss", await WarningOfBackupAsync(Both));
    }

    [FactIf(Has.Postgres)]
    public async Task A_backup_trusts_a_primary_if_all_named_hosts_answer_or_a_service_writes_to_it()
    {
        Assert.Null(await WarningOfBackupAsync(Both));
        await _second.StopAsync();
        Assert.Null(await WarningOfBackupAsync(_first.Url));

        // This beat stays recent on a slow machine.
        await _first.SqlAsync("insert into synod.writer values (gen_random_uuid(), 1, '00000001', 'infinity')");

        Assert.Null(await WarningOfBackupAsync(Both));
    }

    [TheoryIf(Has.Postgres)]
    [InlineData("", false)]
    [InlineData("*", true)]
    public async Task A_data_source_passes_over_a_former_primary_whether_or_not_that_commits_alone(string standbys, bool hasTarget)
    {
        await using (var before = new PostgresBackend { LosslessFailover = true })
        {
            await before.Connect(Both).VoteAsync();
            await SwitchOverAsync();
            await before.Connect(Both).UntilVotedAsync();
        }

        await _first.StartAsync($"synchronous_standby_names={standbys}");
        var builder = new NpgsqlDataSourceBuilder($"Host=127.0.0.1:{_first.Port},127.0.0.1:{_second.Port};Username=synod;Database=books");
        builder.UsePasswordProvider(_ => PostgresServer.Password, (_, _) => new(PostgresServer.Password));
        await using var hosts = builder.BuildMultiHost();
        var source = hasTarget ? hosts.WithTargetSession(TargetSessionAttributes.Primary) : hosts;
        await using var backend = new PostgresBackend { DataSource = source };

        await backend.Connect(source.ConnectionString).VoteAsync();

        Assert.Equal("1", await _first.SqlAsync("select count(*) from synod.vote"));
    }

    [FactIf(Has.Postgres)]
    public async Task A_wrongly_promoted_standby_gets_no_vote_and_stops_backups_and_confirmations()
    {
        var url = _second.Url.Replace("/books", $",127.0.0.1:{_first.Port}/books");
        await _second.SqlAsync("select pg_promote()");
        await using var backend = new PostgresBackend { LosslessFailover = true };
        using var scratch = new Scratch();

        await backend.Connect(url).VoteAsync();

        Assert.Equal("1", await _first.SqlAsync("select count(*) from synod.vote"));
        foreach (var command in new[] { $"backup -o {scratch.Data}", "store confirm --nothing-lost" })
        {
            var run = await CliRun.Of($"{command} --store {url}");
            Assert.NotEqual(Cli.ExitCode.Ok, run.Code);
            Assert.Matches($"{_first.Port} on timeline 1, but .*{_second.Port} was promoted to timeline 2", run.Error);
        }
    }

    [FactIf(Has.Postgres)]
    public async Task Without_a_primary_each_host_is_named()
    {
        await _first.StopAsync();
        await using var backend = new PostgresBackend();

        var failure = await Assert.ThrowsAsync<StoreException>(backend.Connect(Both).VoteAsync);

        Assert.Matches($"{_first.Port}: it cannot be reached.*{_second.Port}: it is a read-only standby", failure.Message);
    }

    [FactIf(Has.Postgres)]
    public async Task A_synchronous_standby_is_a_warning_until_a_policy_is_declared()
    {
        await _first.StopAsync();
        await _first.StartAsync("synchronous_standby_names=*");
        await using var careful = new PostgresBackend { LosslessFailover = false };
        await using var undecided = new PostgresBackend();
        await using var lossless = new PostgresBackend { LosslessFailover = true };
        await careful.Connect(Both).VoteAsync();
        await undecided.Connect(Both).VoteAsync();

        await undecided.Connect(Both).UntilWarnsAsync("--store-failover lossless");
        Assert.Null(careful.Connect(Both).Warning);

        await lossless.Connect(Both).VoteAsync();
        await Eventually.TrueAsync(() => undecided.Connect(Both).Warning is null);
    }

    private static async Task<string?> WarningOfBackupAsync(string url)
    {
        await using var backup = new PostgresBackend { ReadsClosed = true };
        await backup.Connect(url).Votes.HasVotesAsync(default);
        return backup.Connect(url).Warning;
    }

    private async Task SwitchOverAsync()
    {
        await _first.StopAsync();
        await _second.SqlAsync("select pg_promote()");
    }
}
