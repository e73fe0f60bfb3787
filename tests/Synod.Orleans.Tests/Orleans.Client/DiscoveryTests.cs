using System.Net;
using System.Net.Sockets;
using System.Text;
using Azure.Core.Pipeline;
using Azure.Data.Tables;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using Orleans.Clustering.AzureStorage;
using Orleans.Messaging;
using Orleans.Runtime.Messaging;
using Synod.Gateway.Tests;

namespace Synod.Orleans.Tests;

/// <summary>How a client app finds silos, and what it says when it finds none.</summary>
public sealed class DiscoveryTests : IDisposable
{
    private const string OwnSilos = "For silos of your own, use their clustering and AddSynodClient() instead of UseSynod.";
    private const string Active = """{"PartitionKey":"synod","Status":"Active","Address":"127.0.0.1","ProxyPort":"7","Generation":"9"}""";

    private readonly LogSink _log = new();
    private readonly TableService _service = new();
    private readonly FakeTimeProvider _time = new();

    private string[] Warnings =>
        [.. _log.Lines.Select(line => line.Text).Where(text => text.Contains(" through the ", StringComparison.Ordinal))];

    public void Dispose()
    {
        _log.Dispose();
        _service.Dispose();
    }

    [Theory]
    [InlineData(404, "TableNotFound", "The table does not exist. Start `synod silo` on this store.")]
    [InlineData(200, """{"PartitionKey":"synod"}""", "The table is empty. Start `synod silo` on this store.")]
    [InlineData(
        200, """{"PartitionKey":"bank","Status":"Active"}""", "No silo has the cluster id 'synod'. The table has 'bank'. Set ClusterId.")]
    [InlineData(200, """{"PartitionKey":"synod","Status":"Dead"}""", "All silos of the cluster 'synod' have stopped.")]
    [InlineData(200, """{"PartitionKey":"synod","Status":"Joining"}""", "No silo of the cluster 'synod' is active and has a gateway port.")]
    [InlineData(503, "ServerBusy", "The query failed (HTTP 503 ServerBusy).")]
    [InlineData(0, "Connection refused", "Nothing answers at that address: Connection refused.")]
    public async Task The_first_attempt_logs_the_place_and_the_cause(int status, string content, string cause)
    {
        (_service.Status, _service.Content) = (status, content);
        using var app = OnTable(startTimeout: TimeSpan.Zero);

        var error = await Assert.ThrowsAsync<SiloUnavailableException>(() => app.StartAsync());

        Assert.Equal($"Found no silo through the table http://127.0.0.1:1/acme/SynodMembers. {cause} {OwnSilos}", error.Message);
        Assert.Single(Warnings, error.Message);
    }

    [Theory]
    [InlineData(401)]
    [InlineData(403)]
    public async Task A_refusal_names_the_role_and_is_not_retried(int status)
    {
        (_service.Status, _service.Content) = (status, "Denied");
        using var app = OnTable(startTimeout: TimeSpan.FromMinutes(1));

        var error = await Assert.ThrowsAsync<SiloUnavailableException>(() => app.StartAsync());

        Assert.Contains("needs the role Storage Table Data Reader", error.Message, StringComparison.Ordinal);
        Assert.Equal(1, _service.Requests);
    }

    [Fact]
    public async Task Several_accounts_give_the_gateways_of_those_that_answer()
    {
        SlowSource[] sources = [new(), new(), new(), new()];
        Uri[] gateways = [new("gwy.tcp://127.0.0.1:1/1"), new("gwy.tcp://127.0.0.1:2/1")];
        sources[1].Answer.SetException(new SiloUnavailableException("Nothing answers."));
        sources[2].Answer.SetResult(gateways[..1]);
        sources[3].Answer.SetResult(gateways);

        var search = new UnitedGateways(sources, _time).FindAsync(default);
        _time.Advance(TimeSpan.FromSeconds(1));

        Assert.Equal(gateways, await search);
    }

    [Theory]
    [InlineData(403, true)]
    [InlineData(503, false)]
    public async Task Only_a_refusal_by_every_account_ends_the_start(int status, bool isRefusal)
    {
        SlowSource[] sources = [new(), new()];
        sources[0].Answer.SetException(new SiloUnavailableException("One.", new Azure.RequestFailedException(403, "")));
        sources[1].Answer.SetException(new SiloUnavailableException("Two.", new Azure.RequestFailedException(status, "")));

        var error = await Assert.ThrowsAsync<SiloUnavailableException>(() => new UnitedGateways(sources, _time).FindAsync(default));

        Assert.Equal(("One. Two.", isRefusal), (error.Message, TableGateways.IsRefusal(error.InnerException)));
    }

    [Theory]
    [InlineData("UseDevelopmentStorage=true", "UseDevelopmentStorage=true", "Name either one Store")]
    [InlineData(null, " ", "One of Stores is empty.")]
    public void Unusable_stores_are_refused(string? store, string listed, string why)
    {
        var error = Assert.Throws<ArgumentException>(
            () => Build(client => client.UseSynod(options => (options.Store, options.Stores) = (store, [listed]))));

        Assert.StartsWith(why, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_last_list_is_kept_while_the_table_fails_and_each_outage_is_logged_once()
    {
        using var app = OnTable(TimeSpan.Zero);
        var list = app.Services.GetRequiredService<IGatewayListProvider>();

        foreach (var status in new[] { 200, 503, 503, 200, 503 })
        {
            (_service.Status, _service.Content, _service.IsActive) = (status, status == 200 ? Active : "ServerBusy", true);
            Assert.Equal("127.0.0.1:7", Assert.Single(await list.GetGatewaysAsync(default)).Authority);
        }

        Assert.Equal(2, Warnings.Count(text => text.Contains("keeps the last one. The query failed", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task A_source_that_hangs_is_logged_after_five_seconds_and_may_still_answer()
    {
        var source = new SlowSource();
        var search = new GatewayList(source, Log(), _time).GetGatewaysAsync(default);

        _time.Advance(TimeSpan.FromSeconds(5));
        Assert.Equal([$"Found no silo through the place. There is no response after 5 seconds. {OwnSilos}"], Warnings);

        source.Answer.SetResult([new IPEndPoint(IPAddress.Loopback, 7).ToGatewayUri()]);
        Assert.Single(await search);
    }

    [Fact]
    public async Task The_start_is_retried_every_second_until_its_timeout()
    {
        var retries = new StartRetries(TimeSpan.FromSeconds(20), Log(), _time);

        for (var second = 0; second < 20; second++)
        {
            var retry = retries.ShouldRetryConnectionAttempt(new ConnectionFailedException($"Attempt {second}."), default);
            Assert.False(retry.IsCompleted);
            _time.Advance(TimeSpan.FromSeconds(1));
            Assert.True(await retry);
        }

        Assert.False(await retries.ShouldRetryConnectionAttempt(new SiloUnavailableException("None."), default));
        Assert.Contains("Attempt 0.", Assert.Single(Warnings), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Gateways_that_refuse_connections_are_named()
    {
        using var closed = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        closed.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var gateway = $"localhost:{((IPEndPoint)closed.LocalEndPoint!).Port}";
        using var app = Build(client => client.UseSynod(o => (o.Gateways, o.StartTimeout) = ([gateway], TimeSpan.Zero)));

        await Assert.ThrowsAsync<ConnectionFailedException>(() => app.StartAsync());

        Assert.Matches($"through the gateways {gateway}. No gateway accepts a connection: .*TlsHost.*AddSynodClient", Warnings[^1]);
    }

    private DiscoveryLog Log() => new("the place", _log.CreateLogger("Synod.Orleans"));

    private IHost Build(Action<IClientBuilder> configure) =>
        new HostBuilder().ConfigureLogging(logging => logging.AddProvider(_log)).UseOrleansClient(configure).Build();

    private IHost OnTable(TimeSpan startTimeout) => Build(client => client
        .UseSynod("UseDevelopmentStorage=true", options => options.StartTimeout = startTimeout)
        .Configure<AzureStorageGatewayOptions>(table => table.TableServiceClient = new TableServiceClient(
            new Uri("http://127.0.0.1:1/acme"), new TableSharedKeyCredential("acme", "c3lub2Qg"),
            new TableClientOptions { Transport = new HttpClientTransport(_service), Retry = { MaxRetries = 0 } })));

    private sealed class SlowSource : IGatewaySource
    {
        public TaskCompletionSource<Uri[]> Answer { get; } = new();

        public TimeSpan AvoidFor => TimeSpan.Zero;

        public Task<Uri[]> FindAsync(CancellationToken cancellationToken) => Answer.Task;
    }

    /// <summary>Responds with one row or with an error code. The status 0 refuses the connection.</summary>
    private sealed class TableService : HttpMessageHandler
    {
        public int Status { get; set; }

        public string Content { get; set; } = "";

        /// <summary>True if the row passes the filter for active silos.</summary>
        public bool IsActive { get; set; }

        public int Requests { get; private set; }

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            Requests++;
            var row = IsActive || !request.RequestUri!.Query.Contains("filter", StringComparison.Ordinal) ? Content : "";
            var body = Status switch
            {
                0 => throw new HttpRequestException(Content),
                200 => $$"""{"value":[{{row}}]}""",
                _ => $$$$"""{"odata.error":{"code":"{{{{Content}}}}","message":{"lang":"en-US","value":"No."}}}""",
            };
            return Task.FromResult(
                new HttpResponseMessage((HttpStatusCode)Status) { Content = new StringContent(body, Encoding.UTF8, "application/json") });
        }
    }
}
