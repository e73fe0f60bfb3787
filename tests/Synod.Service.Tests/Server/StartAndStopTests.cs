using System.Globalization;
using System.Net;
using Synod.Ledger;
using Synod.Storage.Sqlite;

namespace Synod.Server.Tests;

/// <summary>The parts put together, in this process: what the server says when it starts, and when it cannot.</summary>
public sealed class StartAndStopTests : IDisposable
{
    private const string AnyPort = "http://127.0.0.1:0";
    private static readonly LedgerName Bank = LedgerName.Parse("bank");

    private readonly string _root = Directory.CreateTempSubdirectory("synod-").FullName;
    private readonly StringWriter _output = new();

    private ServerOptions Options => new(Path.Combine(_root, "data"), AnyPort);

    [Fact]
    public async Task With_must_exist_it_opens_a_store_but_creates_none()
    {
        var careful = Options with { MustExist = true };
        var replica = careful with { Follows = [new(new Uri(AnyPort))], Trust = "keys" };
        foreach (var options in new[] { careful, replica })
        {
            var refusal = await Assert.ThrowsAsync<StoreDirectoryException>(() => StartAsync(options));
            Assert.Contains("--must-exist", refusal.Message, StringComparison.Ordinal);
            Assert.False(Directory.Exists(Options.Data));
        }

        await (await StartAsync(Options)).DisposeAsync();
        await (await StartAsync(careful)).DisposeAsync();
    }

    [Fact]
    public async Task It_says_where_it_listens_what_it_recovered_and_that_it_stopped()
    {
        await using (var first = await StartAsync(Options with { Acceptors = 3, Origin = "test.example" }))
        {
            using var http = HttpOf(first);
            await Patient.Client(http).CreateLedgerAsync(Bank, 2);
            await first.StopAsync();
        }

        var said = _output.ToString();
        Assert.Contains("3 acceptors, origin test.example", said, StringComparison.Ordinal);
        Assert.Contains("Created a new store", said, StringComparison.Ordinal);
        Assert.DoesNotContain("Recovered", said, StringComparison.Ordinal);
        Assert.Contains("Listening on http://127.0.0.1:", said, StringComparison.Ordinal);
        Assert.Contains("web console", said, StringComparison.Ordinal);
        Assert.EndsWith("Draining" + Environment.NewLine + "Stopped" + Environment.NewLine, said, StringComparison.Ordinal);

        // The directory remembers the options it was created with.
        _output.GetStringBuilder().Clear();
        await using var second = await StartAsync(Options);
        said = _output.ToString();
        Assert.Contains("3 acceptors, origin test.example", said, StringComparison.Ordinal);
        Assert.Contains("Recovered bank/1: block 1 (snapshot at 1), 1 entry, 0 accounts", said, StringComparison.Ordinal);
        Assert.DoesNotContain("Created", said, StringComparison.Ordinal);
        Assert.Contains("Recovered 3 shards in ", said, StringComparison.Ordinal);
    }

    [Fact]
    public async Task It_is_ready_once_it_listens()
    {
        await using var server = await StartAsync(Options);
        using var http = HttpOf(server);

        Assert.Null(await Patient.Client(http).WhyNotReadyAsync());
        Assert.Empty(await Patient.Client(http).FindLedgersAsync().ToListAsync());
    }

    [Fact]
    public async Task On_a_copy_of_a_data_directory_it_refuses_to_start()
    {
        await (await StartAsync(Options)).DisposeAsync();
        var copy = Directory.CreateDirectory(Path.Combine(_root, "copy")).FullName;
        var files = Directory.GetFiles(Options.Data!).Where(file => !file.Contains("index.db", StringComparison.Ordinal));
        foreach (var file in files)
        {
            LiveFile.Copy(file, Path.Combine(copy, Path.GetFileName(file)));
        }

        var refusal = await Assert.ThrowsAsync<Storage.Sqlite.StoreDirectoryException>(() => StartAsync(Options with { Data = copy }));

        Assert.StartsWith($"'{copy}' is a copy", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Its_metrics_tell_of_a_payment()
    {
        await using var server = await StartAsync(Options);
        using var http = HttpOf(server);
        await Patient.Client(http).CreateLedgerAsync(Bank);

        var metrics = await http.GetStringAsync("/metrics");

        foreach (var name in new[] { "synod_block_duration_seconds_count", "synod_vote_duration_seconds_count", "synod_shard_height" })
        {
            Assert.Contains("\n" + name, metrics, StringComparison.Ordinal);
        }

        // Not exactly one: a process counts for all of its servers, and other tests have theirs.
        Assert.Matches("\nsynod_gateway_requests_total{[^}]*kind=\"create-ledger\"[^}]*} [1-9]", metrics);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(0)]
    [InlineData(9)]
    public async Task It_does_not_start_with_a_number_of_acceptors_that_is_no_quorum_size(int acceptors)
    {
        await Assert.ThrowsAsync<StoreDirectoryException>(() => StartAsync(Options with { Acceptors = acceptors }));

        Assert.False(Directory.Exists(Options.Data));
    }

    [Fact]
    public async Task It_does_not_start_with_another_number_of_acceptors_than_the_directory_has()
    {
        await (await StartAsync(Options)).DisposeAsync();

        var e = await Assert.ThrowsAsync<StoreDirectoryException>(() => StartAsync(Options with { Acceptors = 3 }));

        Assert.Contains("acceptor", e.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task It_does_not_start_on_an_address_that_is_taken()
    {
        await using var first = await StartAsync(Options);

        var e = await Assert.ThrowsAsync<ServerStartException>(
            () => StartAsync(new ServerOptions(Path.Combine(_root, "other"), first.Addresses.Single())));

        Assert.Contains("in use", e.Message, StringComparison.Ordinal);
        Assert.False(Directory.Exists(Path.Combine(_root, "other")));
    }

    [Theory]
    [InlineData("{0}")]
    [InlineData("http://127.0.0.1:0;{0}")]
    [InlineData("http://192.0.2.1:1")]
    [InlineData("ftp://127.0.0.1:0")]
    [InlineData("not an address")]
    public async Task Where_it_cannot_listen_it_leaves_the_server_alone_that_has_the_data(string urls)
    {
        await using var first = await StartAsync(Options);
        using var http = HttpOf(first);
        var client = Patient.Client(http);
        var address = first.Addresses.Single();

        await Assert.ThrowsAsync<ServerStartException>(
            () => StartAsync(Options with { Urls = string.Format(CultureInfo.InvariantCulture, urls, address) }));

        Assert.Null(await client.WhyNotReadyAsync());
        Assert.True((await client.CreateLedgerAsync(Bank)).IsNew);
    }

    [FactIf(Has.Unix)]
    public async Task Until_it_is_ready_it_says_that_it_is_starting()
    {
        var socket = Path.Combine(_root, "socket");
        using var http = UnixHttp.Client(socket);
        var answers = new List<(HttpStatusCode, string)>();
        string[] paths = ["/health/live", "/health/ready", "/v1/ledgers"];
        var status = "";
        using var output = new Interruption("Data in ", async () =>
        {
            foreach (var path in paths)
            {
                var answer = await http.GetAsync(path);
                answers.Add((answer.StatusCode, await answer.Content.ReadAsStringAsync()));
            }

            status = await http.GetStringAsync("/v1/status");
        });

        await using var server = await SynodServer.StartAsync(Options with { Urls = "http://unix:" + socket }, output, default);

        Assert.Equal(
            [HttpStatusCode.OK, HttpStatusCode.ServiceUnavailable, HttpStatusCode.ServiceUnavailable], answers.Select(a => a.Item1));
        Assert.All(answers.Skip(1), a => Assert.Contains("urn:synod:problem:starting", a.Item2, StringComparison.Ordinal));
        Assert.Contains("\"height\":1", status, StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.OK, (await http.GetAsync("/health/ready")).StatusCode);
    }

    [Fact]
    public async Task It_does_not_start_on_an_address_that_is_none()
    {
        await Assert.ThrowsAsync<ServerStartException>(() => StartAsync(Options with { Urls = "not an address" }));
    }

    public void Dispose()
    {
        Directory.Delete(_root, recursive: true);
        _output.Dispose();
    }

    private Task<SynodServer> StartAsync(ServerOptions options) => SynodServer.StartAsync(options, _output, default);

    private static HttpClient HttpOf(SynodServer server) => new() { BaseAddress = new Uri(server.Addresses.Single()) };

    /// <summary>An output that does something in between when a line begins with these words.</summary>
    private sealed class Interruption(string words, Func<Task> interrupt) : StringWriter
    {
        public override async Task WriteLineAsync(string? value)
        {
            if (value?.StartsWith(words, StringComparison.Ordinal) == true)
            {
                await interrupt();
            }
        }
    }
}
