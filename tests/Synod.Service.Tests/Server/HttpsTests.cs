namespace Synod.Server.Tests;

/// <summary>What a client and an operator see of the certificate.</summary>
public sealed class HttpsTests : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("synod-").FullName;

    private string Certificate => Path.Combine(_root, "tls.pem");

    [Fact]
    public async Task The_next_connection_sees_the_certificate_that_is_there_then()
    {
        Write("first", 2026);
        await using var server = await StartAsync("https://127.0.0.1:0");
        Assert.Equal("CN=first", await SeenAsync(server));

        Write("second", 2027);
        Assert.Equal("CN=second", await SeenAsync(server));
    }

    [Fact]
    public async Task A_certificate_that_cannot_be_used_takes_nothing_over()
    {
        Assert.Contains(
            Certificate, (await Assert.ThrowsAsync<ServerStartException>(() => StartAsync("https://127.0.0.1:0"))).Message,
            StringComparison.Ordinal);
        Assert.False(Directory.Exists(Path.Combine(_root, "data")));
    }

    [Theory]
    [InlineData(91, -1, "expired at")]
    [InlineData(76, 14, "expires at")]
    [InlineData(74, 16, null)]
    [InlineData(336, 29, "expires at")]
    [InlineData(334, 31, null)]
    [InlineData(4, 2, null)]
    public async Task The_status_warns_once_the_renewal_is_overdue_and_until_it_has_happened(double daysOld, double daysLeft, string? said)
    {
        Write("first", 2026, daysOld, daysLeft);
        await using var server = await StartAsync("http://127.0.0.1:0;https://127.0.0.1:0");
        using var http = new HttpClient { BaseAddress = new Uri(server.Addresses.First()) };

        var warning = await FindWarningAsync();
        Assert.Equal(said is null, warning is null);
        Assert.Contains(said ?? "", warning ?? "", StringComparison.Ordinal);
        Assert.Contains("\nsynod_certificate_remaining_seconds{", await http.GetStringAsync("/metrics"), StringComparison.Ordinal);

        Write("renewed", 2027);
        Assert.Null(await FindWarningAsync());

        async Task<string?> FindWarningAsync() => (await Patient.Client(http).ReadStatusAsync()).Warnings
            .SingleOrDefault(text => text.Contains("TLS certificate", StringComparison.Ordinal));
    }

    public void Dispose() => Directory.Delete(_root, recursive: true);

    private static async Task<string?> SeenAsync(SynodServer server)
    {
        string? seen = null;
        using var handler = new HttpClientHandler
        {
            ServerCertificateCustomValidationCallback = (_, certificate, _, _) => (seen = certificate?.Subject) is not null,
        };
        using var http = new HttpClient(handler);
        http.BaseAddress = new Uri(server.Addresses.Single());
        Assert.Contains("[]", await http.GetStringAsync("/v1/ledgers"), StringComparison.Ordinal);
        return seen;
    }

    private Task<SynodServer> StartAsync(string urls) => SynodServer.StartAsync(
        new ServerOptions(Path.Combine(_root, "data"), urls) { Certificate = Certificate }, TextWriter.Null, default);

    private void Write(string name, int year, double daysOld = 1, double daysLeft = 1_000)
    {
        var now = DateTimeOffset.UtcNow;
        File.WriteAllText(Certificate, Certificates.CreatePem(name, now.AddDays(-daysOld), now.AddDays(daysLeft)));
        File.SetLastWriteTimeUtc(Certificate, new DateTime(year, 1, 1, 0, 0, 0, DateTimeKind.Utc));
    }
}
