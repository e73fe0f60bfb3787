namespace Synod.Cli.Tests;

/// <summary>A database that gets a new identity, and loses nothing.</summary>
[Trait("Tier", "Long")]
public class PostgresMoveTests
{
    private const string Confirm = "store confirm --nothing-lost";

    [FactIf(Has.Postgres)]
    public async Task A_planned_promotion_needs_a_confirmation_unless_it_was_declared_lossless()
    {
        await using var server = await PostgresServer.CreateAsync();
        await server.SqlAsync("grant pg_monitor to synod");
        await using var standby = await server.CopyAsync(asStandby: true);
        await standby.StartAsync();
        var both = server.Url.Replace("/books", $",127.0.0.1:{standby.Port}/books");
        await using var careful = new PostgresBank(both);
        await using var declared = new PostgresBank(both + "?schema=declared") { IsLossless = true };
        await Task.WhenAll(careful.OpenAsync(), declared.OpenAsync());
        await careful.UntilStatusSaysAsync("replicas are asynchronous");
        await declared.StopAsync();
        declared.IsLossless = null;
        await declared.StartAsync();

        await server.StopAsync();
        await standby.SqlAsync("select pg_promote()");

        await declared.PayAsync("next");
        await careful.AssertUnavailableAsync("synod store confirm");
        await careful.RunAsync("store confirm", "Add --nothing-lost", ExitCode.Usage);
        await careful.RunAsync(Confirm, "confirmed");
        await careful.PayAsync("next");
        await careful.RunAsync(Confirm, "already-open");
        await careful.RunAsync("audit");
    }

    [FactIf(Has.Postgres)]
    public async Task A_clone_and_an_upgraded_server_are_closed_until_they_are_confirmed()
    {
        await using var server = await PostgresServer.CreateAsync();
        await using var upgraded = await PostgresServer.InitializeAsync();
        await using var bank = new PostgresBank(server.Url);
        await bank.OpenAsync();
        await bank.StopAsync();

        await server.SqlAsync("create database clone template books");
        bank.Stores = [server.Url.Replace("/books", "/clone")];
        await bank.AssertNoStartAsync("was copied");

        await server.SqlAsync("drop database clone with (force)");
        await server.StopAsync();
        await upgraded.RunAsync(
            "pg_upgrade", "-b", ThisMachine.PostgresPrograms!, "-d", server.Data, "-D", upgraded.Data, "--link", "--no-sync");
        await upgraded.StartAsync();
        bank.Stores = [upgraded.Url];
        await bank.AssertNoStartAsync("synod store confirm");
        await bank.RunAsync(Confirm, "confirmed");
        await bank.StartAsync();
        Assert.True(await bank.HasAsync("t-1"));
    }
}
