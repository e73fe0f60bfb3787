using System.Net;
using Synod.Server;

namespace Synod.Cli.Tests;

/// <summary>Servers that fail for a while.</summary>
[Trait("Tier", "Long")]
public class PostgresOutageTests
{
    private const string Disconnect = "select count(pg_terminate_backend(pid, 60000)) from pg_stat_activity where usename = 'synod'";

    [FactIf(Has.Postgres)]
    public async Task Payments_survive_a_crash_without_synchronous_commit_and_a_start_waits()
    {
        await using var server = await PostgresServer.CreateAsync();
        await server.StopAsync();
        await server.StartAsync("synchronous_commit=off", "wal_writer_delay=10s");
        await using var bank = new PostgresBank(server.Url);
        await bank.OpenAsync();

        await server.KillAsync();
        await bank.AssertUnavailableAsync("cannot be reached");
        await using var other = new PostgresBank(server.NewUrl());
        using var output = new WaitLine();
        var start = SynodServer.StartAsync(other.Options, output, default);
        Assert.Contains("cannot be reached", await output.Text, StringComparison.Ordinal);
        await server.StartAsync();

        await using var started = await start;
        await bank.PayAsync("next");
        Assert.True(await bank.HasAsync("t-1"));
        await bank.RunAsync("audit");
    }

    [FactIf(Has.Postgres)]
    public async Task A_server_that_refuses_work_is_named_with_the_cause()
    {
        await using var server = await PostgresServer.CreateAsync();
        await using var bank = new PostgresBank(server.Url);
        await bank.OpenAsync();

        // Filling a real disk would need a mount.
        await server.SqlAsync("create function no_space() returns trigger language plpgsql as 'begin raise disk_full; end'");
        (string Fault, string Words, string Cure)[] faults =
        [
            ("alter role synod set default_transaction_read_only = on", "read-only", "alter role synod reset all"),
            ("alter role synod connection limit 0", "too many connections", "alter role synod connection limit -1"),
            ("create trigger t before update on synod.writer execute function no_space()", "disk space", "drop function no_space cascade"),
        ];
        foreach (var (number, (fault, words, cure)) in faults.Index())
        {
            await server.SqlAsync(fault);
            await server.SqlAsync(Disconnect);
            await bank.AssertUnavailableAsync(words);
            await server.SqlAsync(cure);
            await bank.PayAsync($"after-{number}");
        }

        await bank.RunAsync("audit");
    }

    [FactIf(Has.Postgres)]
    public async Task One_of_three_is_killed_returns_set_back_and_is_replaced()
    {
        await using var first = await PostgresServer.CreateAsync();
        await using var others = await PostgresServer.CreateAsync();
        await using var bank = new PostgresBank(first.Url, others.Url, others.Url + "?schema=third");
        await bank.OpenAsync();
        await using var snapshot = await first.CopyAsync();
        await bank.PayAsync("t-2");
        await bank.Server.WhenIdleAsync();

        await first.KillAsync();
        Assert.Equal(HttpStatusCode.Created, (await bank.TryPayAsync("t-3")).Status);
        snapshot.Port = first.Port;
        await snapshot.StartAsync();
        await bank.UntilStatusSaysAsync("was set back");
        await bank.StopAsync();
        await bank.StartAsync();
        Assert.Equal(HttpStatusCode.Created, (await bank.TryPayAsync("t-4")).Status);

        await bank.RunAsync($"acceptors replace 1 --at {snapshot.Url}?schema=fourth", "delete the schema");

        await bank.PayAsync("t-5");
        await bank.RunAsync("audit");
        await others.SqlAsync("alter role postgres set bytea_output = escape");
        var dump = await others.RunAsync("pg_dump");
        Assert.Contains("Schema=fourth", dump, StringComparison.Ordinal);
        Assert.DoesNotContain(PostgresServer.Password, dump, StringComparison.Ordinal);
        await bank.StopAsync();
    }
}
