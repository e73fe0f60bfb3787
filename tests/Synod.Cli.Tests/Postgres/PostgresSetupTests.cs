namespace Synod.Cli.Tests;

/// <summary>Roles, settings, TLS and a pooler.</summary>
public class PostgresSetupTests
{
    [FactIf(Has.PgBouncer)]
    [Trait("Tier", "Long")]
    public async Task A_role_without_DDL_works_through_PgBouncer_with_a_verified_certificate()
    {
        await using var server = await PostgresServer.CreateAsync();
        await server.SqlAsync($"create role app login password '{PostgresServer.Password}'");
        var (port, certificate) = (Ports.Free(), await server.WriteCertificateAsync("right"));
        using var bouncer = server.Launch(ThisMachine.PgBouncer, await server.WriteAsync("pgbouncer.ini", $"""
            [databases]
            books = host=127.0.0.1 port={server.Port}
            [pgbouncer]
            listen_addr = 127.0.0.1
            listen_port = {port}
            unix_socket_dir =
            pool_mode = transaction
            default_pool_size = 2
            server_round_robin = 1
            auth_type = scram-sha-256
            auth_file = {await server.WriteAsync("users", $"\"app\" \"{PostgresServer.Password}\"\n")}
            client_tls_sslmode = require
            client_tls_cert_file = {certificate}
            client_tls_key_file = {certificate}.key

            """));
        try
        {
            await Eventually.TrueAsync(() => Ports.IsOpen(port));
            var url = $"postgres://app:{PostgresServer.Password}@127.0.0.1:{port}/books?sslmode=verify-full&sslrootcert=";
            await using var bank = new PostgresBank(url + await server.WriteCertificateAsync("wrong"));
            await bank.AssertNoStartAsync("TLS failed");
            bank.Stores = [url.Replace("127.0.0.1", "localhost") + certificate];
            await bank.AssertNoStartAsync("TLS failed");
            bank.Stores = [url + certificate];
            await bank.AssertNoStartAsync("synod store schema");

            var script = await server.WriteAsync("schema.sql", (await CliRun.Of("store schema --role app")).Out);
            await server.RunAsync("psql", "-v", "ON_ERROR_STOP=1", "-f", script);

            await bank.OpenAsync();
            await Task.WhenAll(Enumerable.Range(0, 20).Select(number => bank.PayAsync($"p-{number}")));
            Assert.Contains("dead rows", (await bank.Server.RunAsync("erase account customers:42")).Out, StringComparison.Ordinal);
            await bank.RunAsync($"index rebuild bank --key {bank.Options.Key} --index-blobs {bank.Stores[0]}");
            await bank.RunAsync("mend");
            await bank.RunAsync("key create admin --may administer");
            await bank.RunAsync("store upgrade", "already-upgraded");
            await bank.RunAsync("delete-old-index");
            await bank.RunAsync("audit");
        }
        finally
        {
            bouncer.Kill();
        }
    }

    [FactIf(Has.Postgres)]
    [Trait("Tier", "Long")]
    public async Task A_refused_start_names_the_remedy()
    {
        await using var server = await PostgresServer.CreateAsync();
        await using var bank = new PostgresBank(server.Url.Replace("@", "x@"));
        await bank.AssertNoStartAsync("Check the user and its password");
        bank.Stores = [server.Url + "x"];
        await bank.AssertNoStartAsync("Create the database");
        bank.Stores = [server.Url + "?sslmode=verify-full"];
        await bank.AssertNoStartAsync("connect with sslmode=disable");

        bank.Stores = [server.Url];
        await server.SqlAsync("alter role synod set default_transaction_isolation = serializable");
        await bank.AssertNoStartAsync("read committed");
        await server.StopAsync();
        await server.StartAsync("fsync=off");
        await bank.AssertNoStartAsync("Set fsync=on");
        await server.SqlAsync("update synod.guard set version = 2");
        await bank.AssertNoStartAsync("Use the version of Synod");
        await server.SqlAsync("revoke all on synod.guard from synod");
        await bank.AssertNoStartAsync("its grants");
    }

    [Theory]
    [InlineData("serve --store-failover maybe", "lossless or confirm")]
    [InlineData("serve --store-failover lossless", "needs a --store on PostgreSQL")]
    [InlineData("store schema --schema A", "A schema has")]
    [InlineData("store confirm --nothing-lost --store UseDevelopmentStorage=true", "postgres://")]
    [InlineData("restore backup --store URL --max-format 11", "at least 12")]
    [InlineData("audit URL", "as --store")]
    [InlineData("store confirm URL", "--store")]
    [InlineData("audit --store URL --stroe URL", "--help")]
    [InlineData("backup --data URL -o backup", "local path")]
    public async Task A_wrong_command_line_is_refused_without_the_password(string line, string words)
    {
        var run = await CliRun.Of(line.Replace("URL", "postgres://me:secret@%2Fno%2Fsuch%2Ffolder/books"));

        Assert.Equal(ExitCode.Usage, run.Code);
        Assert.Contains(words, run.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", run.ToString(), StringComparison.Ordinal);
    }
}
