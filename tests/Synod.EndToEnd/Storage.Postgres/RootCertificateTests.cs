namespace Synod.Storage.Postgres.Tests;

/// <summary><c>PGSSLROOTCERT</c>, in processes of their own, with a server whose certificate is its own authority.</summary>
[Trait("Tier", "Long")]
public sealed class RootCertificateTests
{
    private const string Connected = "already-open";
    private const string Refused = "TLS failed";

    [FactIf(Has.Postgres)]
    public async Task The_variable_counts_as_in_libpq()
    {
        await using var server = await PostgresServer.CreateAsync();
        var (right, wrong) = (await server.WriteCertificateAsync("right"), await server.WriteCertificateAsync("wrong"));
        await server.StopAsync();
        await server.StartAsync("ssl=on", $"ssl_cert_file={right}", $"ssl_key_file={right}.key");
        await server.SqlAsync(PostgresSchema.Script("synod", "synod"));

        await AssertAsync(Refused, server.Url + "?sslmode=require", root: wrong);
        await AssertAsync(Connected, server.Url + "?sslmode=require", root: right);
        await AssertAsync(Connected, server.Url + "?sslmode=require", root: right + ".missing");
        await AssertAsync(Connected, server.Url + "?sslmode=require&sslrootcert=" + right, root: wrong);
        await AssertAsync(Refused, server.Url, root: "system");
        await AssertAsync(Connected, server.Url + "?sslmode=disable", root: "system");
        await AssertAsync(Connected, server.Url + "?sslmode=verify-full", root: "system", machineTrusts: right);
        await AssertAsync(Refused, server.Url.Replace("127.0.0.1", "localhost"), root: "system", machineTrusts: right);
    }

    private static async Task AssertAsync(string words, string url, string root, string? machineTrusts = null)
    {
        var command = ServerProcess.Program("synod.dll", ["store", "confirm", "--nothing-lost", "--store", url]);
        command.Environment["PGSSLROOTCERT"] = root;
        if (machineTrusts is not null)
        {
            command.Environment["SSL_CERT_FILE"] = machineTrusts;
        }

        var (_, output, error) = await Tool.TryAsync(command);

        Assert.True((output + error).Contains(words, StringComparison.Ordinal), $"{url} with {root}: {output}{error}");
    }
}
