namespace Synod.Cli.Tests;

/// <summary>A database that loses a payment, under an awake ledger, a sleeping one, and a stopped service.</summary>
[Trait("Tier", "Long")]
public class PostgresLossTests
{
    [TheoryIf(Has.Postgres)]
    [InlineData("promotion")]
    [InlineData("point in time")]
    [InlineData("dump")]
    [InlineData("snapshot")]
    public async Task No_second_history_is_signed_and_the_advice_works(string loss)
    {
        await using var server = await PostgresServer.CreateAsync();
        await using var awake = new PostgresBank(server.NewUrl()) { IsLossless = true };
        await using var asleep = new PostgresBank(server.NewUrl()) { Sleeps = true };
        await using var stopped = new PostgresBank(server.NewUrl()) { IsLossless = true };

        // A snapshot keeps the identity, so only a running process notices it.
        PostgresBank[] banks = loss == "snapshot" ? [awake, asleep] : [awake, asleep, stopped];
        await Task.WhenAll(banks.Select(bank => bank.OpenAsync()));
        await using var copy = await server.CopyAsync(asStandby: loss == "promotion");
        await server.SqlAsync("select pg_create_restore_point('before')");
        await server.RunAsync("pg_dump", "--clean", "-f", Path.Combine(copy.Root, "dump"));
        await Task.WhenAll(banks.Select(bank => bank.PayAsync("lost")));
        await asleep.UntilStatusSaysAsync("\"asleep\":1");
        await stopped.StopAsync();

        await server.CrashAsync();
        await TakeOverAsync(server, copy, loss);

        await Task.WhenAll(banks.Select(async bank =>
        {
            if (bank == stopped)
            {
                await (loss == "dump" ? bank.AssertNoStartAsync("store confirm") : bank.AssertStartWaitsAsync("store confirm"));
            }
            else
            {
                await bank.AssertUnavailableAsync("was set back");
                await bank.RunAsync("store confirm --nothing-lost", "--after-loss", ExitCode.Unavailable);
            }

            await bank.RunAsync("audit", "lost commits", ExitCode.VerificationFailed);
            await bank.RecoverAsync(copy.NewUrl());
            await bank.PayAsync("next");
            Assert.Equal((true, false, false), (await bank.HasAsync("t-1"), await bank.HasAsync("lost"), await bank.HasAsync("refused")));
            await bank.StopAsync();
            await bank.RunAsync("audit");
        }));
    }

    [FactIf(Has.Postgres)]
    public async Task A_stopped_service_with_its_disk_refuses_a_base_backup_and_an_emptied_database()
    {
        await using var server = await PostgresServer.CreateAsync();
        await using var bank = new PostgresBank(server.Url) { KeepsDisk = true };
        using var backup = new Scratch();
        await bank.OpenAsync();
        await using var copy = await server.CopyAsync();
        await bank.PayAsync("lost");
        await bank.RunAsync("key create admin --may administer");
        await bank.UntilStatusSaysAsync("\"status\":401");
        await bank.StopAsync();
        await server.StopAsync();

        await TakeOverAsync(server, copy, "snapshot");
        await bank.AssertNoStartAsync("commits.json");
        await bank.RunAsync($"backup -o {backup.Data} --key-kept-elsewhere", "only with --after-loss");
        await copy.SqlAsync("drop schema synod cascade");
        await bank.AssertNoStartAsync("remembers the store");

        await bank.RunAsync($"restore {backup.Data} --replace --after-loss --key {bank.Options.Key}", "new timeline");
        await bank.StartAsync();
        await bank.PayAsync("next");
    }

    private static async Task TakeOverAsync(PostgresServer server, PostgresServer copy, string loss)
    {
        if (loss == "dump")
        {
            await copy.StartAsync();
            await copy.RunAsync("psql", "-v", "ON_ERROR_STOP=1", "-1f", "dump");
            await copy.StopAsync();
        }

        copy.Port = server.Port;
        if (loss == "point in time")
        {
            await copy.WriteAsync("data/recovery.signal", "");
            await copy.StartAsync(
                $"restore_command=cp '{server.Data}/pg_wal/%f' %p", "recovery_target_name=before", "recovery_target_action=promote",
                "hot_standby=off");
            return;
        }

        await copy.StartAsync();
        if (loss == "promotion")
        {
            await copy.SqlAsync("select pg_promote()");
        }
    }
}
