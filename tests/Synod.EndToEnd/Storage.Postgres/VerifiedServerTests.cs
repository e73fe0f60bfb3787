using System.Diagnostics;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Npgsql;
using Synod.Silo.Tests;
using Synod.Storage.Tables;

namespace Synod.Storage.Postgres.Tests;

/// <summary>Everything that connects to PostgreSQL on another host verifies its certificate.</summary>
public sealed class VerifiedServerTests
{
    private const string Name = "db.test";
    private const string NoTls = "connect with sslmode=disable";
    private const string Untrusted = "as sslrootcert=FILE";

    [Theory]
    [InlineData("Host=db", true)]
    [InlineData("Server=localhost,10.0.0.4:7", true)]
    [InlineData("Host=localhost.example.com", true)]
    [InlineData("Host=db;sslmode=require", true)]
    [InlineData("Host=db;SslMode=VerifyFull", false)]
    [InlineData("Host=db;ssl mode=Prefer", false)]
    [InlineData("Host=localhost:7,127.0.0.2,[::1]:7", false)]
    [InlineData("Host=/run/pg", false)]
    public async Task The_data_source_of_a_silo_or_a_client_app_must_name_a_mode_for_another_host(string connection, bool isRefused)
    {
        await using var source = NpgsqlDataSource.Create(connection);

        var ofSilo = await Record.ExceptionAsync(async () => await new PostgresBackend { DataSource = source }.DisposeAsync());
        var ofApp = Record.Exception(
            () => new ServiceCollection().AddOrleansClient(client => client.UseSynod(cluster => cluster.Databases = [source])));

        Assert.Equal(isRefused ? typeof(TableStoreException) : null, ofSilo?.GetType());
        Assert.Equal(isRefused ? typeof(ArgumentException) : null, ofApp?.GetType());
        Assert.All(
            new[] { ofSilo, ofApp }.OfType<Exception>(),
            refusal => Assert.Matches("Add SSL Mode=VerifyFull.*callback.*UseRootCertificate.*VerifyCA", refusal.Message));
    }

    [FactIf(Has.Postgres)]
    [Trait("Tier", "Thorough")]
    public async Task The_advice_in_place_of_a_callback_accepts_only_the_given_authority()
    {
        await using var server = await PostgresServer.CreateAsync();
        var certificate = await server.WriteCertificateAsync(Name);
        await server.StopAsync();
        await server.StartAsync("ssl=on", $"ssl_cert_file={certificate}", $"ssl_key_file={certificate}.key");

        await ConnectAsync(certificate);
        await Assert.ThrowsAsync<NpgsqlException>(async () => await ConnectAsync(await server.WriteCertificateAsync("other.test")));

        // The certificate lacks the name localhost.
        async Task ConnectAsync(string authority)
        {
            using var root = X509CertificateLoader.LoadCertificateFromFile(authority);
            var settings = $"Host=localhost;Port={server.Port};Database=books;Username=synod;Password={PostgresServer.Password}";
            await using var source = new NpgsqlDataSourceBuilder(settings + ";SSL Mode=VerifyCA").UseRootCertificate(root).Build();
            await using var connection = await source.OpenConnectionAsync();
        }
    }

    [FactIf(Has.Postgres | Has.Namespaces)]
    [Trait("Tier", "Long")]
    public async Task The_store_the_mirror_and_the_grain_storage_refuse_a_server_that_they_cannot_verify()
    {
        using var scratch = new Scratch();
        var hosts = scratch.Write("hosts", $"127.0.0.1 localhost {Name} other.test\n");
        await using var server = await PostgresServer.CreateAsync();
        await server.SqlAsync(PostgresSchema.Script("synod", "synod"));
        await using var ledger = await ServerProcess.StartAsync(scratch.Data);
        await CliRun.Of($"ledger create bank --server {ledger.Url}");
        var url = server.Url.Replace("127.0.0.1", Name, StringComparison.Ordinal);
        var keywords = $"Host={Name};Port={server.Port};Database=books;Username=synod;Password={PostgresServer.Password}";

        await AssertAsync(NoTls, Confirm(url));
        await AssertAsync(NoTls, Confirm(keywords));
        await AssertAsync("already-open", Confirm(url + "?sslmode=disable"));

        // The addresses in a plan of acceptors have this form.
        var byVariable = Confirm(keywords);
        byVariable.Environment["PGSSLMODE"] = "disable";
        await AssertAsync("already-open", byVariable);

        var certificate = await server.WriteCertificateAsync(Name);
        await server.StopAsync();
        await server.StartAsync("ssl=on", $"ssl_cert_file={certificate}", $"ssl_key_file={certificate}.key");
        var trusting = $"{url}?sslrootcert={certificate}";

        await AssertAsync(Untrusted, Confirm(url));
        await AssertAsync(Untrusted, Confirm(url + "?sslmode=require"));
        await AssertAsync("already-open", Confirm(url + "?sslmode=prefer"));
        await AssertAsync(Untrusted, Confirm(trusting.Replace("@" + Name, "@other.test", StringComparison.Ordinal)));
        await AssertAsync("already-open", Confirm(trusting));
        await AssertAsync(Untrusted, Mirror(url));
        Assert.Equal(0, (await RunAsync(Mirror(trusting))).ExitCode);
        await AssertAsync(Untrusted, HostedSilo.Command("",
        [
            "--store", server.NewUrl(), "--grain-storage", url, "--key", scratch["signing.key"], "--alone", "--urls", "http://127.0.0.1:0",
            "--silo-port", Ports.Free(), "--gateway-port", Ports.Free(),
        ]));

        static ProcessStartInfo Confirm(string store) =>
            ServerProcess.Program("synod.dll", ["store", "confirm", "--nothing-lost", "--store", store]);

        ProcessStartInfo Mirror(string target) =>
            ServerProcess.Program("synod.dll", ["mirror", "--once", "--ledger", "bank", "--server", ledger.Url, "--to", target]);

        async Task AssertAsync(string words, ProcessStartInfo command)
        {
            var (_, output, error) = await RunAsync(command);
            Assert.True((output + error).Contains(words, StringComparison.Ordinal), $"Expected '{words}' in: {output}{error}");
        }

        // Only this process resolves the names, to the server on loopback.
        Task<(int ExitCode, string Output, string Error)> RunAsync(ProcessStartInfo command)
        {
            string[] launcher = ["--mount", "sh", "-c", "mount --bind \"$0\" /etc/hosts && exec \"$@\"", hosts, command.FileName];
            foreach (var (index, word) in launcher.Index())
            {
                command.ArgumentList.Insert(index, word);
            }

            command.FileName = "unshare";
            return Tool.TryAsync(command);
        }
    }

    [FactIf(Has.Postgres)]
    [Trait("Tier", "Thorough")]
    public async Task A_client_app_that_cannot_verify_the_server_is_told_what_to_set()
    {
        await using var server = await PostgresServer.CreateAsync();
        var certificate = await server.WriteCertificateAsync(Name);
        await server.StopAsync();
        await server.StartAsync("ssl=on", $"ssl_cert_file={certificate}", $"ssl_key_file={certificate}.key");
        await using var source = NpgsqlDataSource.Create(PostgresUrl.Parse(server.Url + "?sslmode=verify-full").Settings);
        using var app = new HostBuilder().UseOrleansClient(client => client.UseSynod(cluster =>
        {
            cluster.Databases = [source];
            cluster.StartTimeout = TimeSpan.Zero;
        })).Build();

        var failure = await Assert.ThrowsAsync<SiloUnavailableException>(() => app.StartAsync());

        Assert.Contains("Set Root Certificate", failure.Message, StringComparison.Ordinal);
    }
}
