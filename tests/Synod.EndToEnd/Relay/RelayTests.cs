using System.Text;
using System.Text.Json;
using System.Threading.Channels;
using Confluent.Kafka;
using RabbitMQ.Client;
using RabbitMQ.Client.Events;
using Synod.Client;
using Synod.Ledger;
using Synod.Server;
using Xunit.Abstractions;

namespace Synod.EndToEnd;

/// <summary>samples/relay in a process of its own, between a real server and a broker.</summary>
[Trait("Tier", "Long")]
public sealed class RelayTests(ITestOutputHelper output) : IAsyncLifetime, IDisposable
{
    private const string Target = "bank-events";
    private const int Batches = 10;
    private const int PerBatch = 50;
    private static readonly int Kills = int.Parse(Environment.GetEnvironmentVariable("SYNOD_KILLS") ?? $"{Effort.Of(3, 5)}", null);
    private static readonly LedgerName Bank = LedgerName.Parse("bank");
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(3);

    private readonly Scratch _scratch = new();
    private readonly HttpClient _http = new();
    private SynodServer _server = null!;
    private SynodClient _client = null!;

    private string CursorFile => _scratch["cursor"];

    public async Task InitializeAsync()
    {
        _server = await SynodServer.StartAsync(new ServerOptions(_scratch.Data, "http://127.0.0.1:0"), TextWriter.Null, default);
        _client = new SynodClient(_http, new SynodClientOptions { Addresses = [new Uri(_server.Addresses.Single())] });
        await _client.CreateLedgerAsync(Bank);
        await _client.OpenAccountAsync(Bank, new(AccountId.Parse("a"), Asset.Parse("EUR/2")) { Overdraft = Overdraft.Unlimited });
        await _client.OpenAccountAsync(Bank, new(AccountId.Parse("b"), Asset.Parse("EUR/2")));
    }

    public async Task DisposeAsync() => await _server.DisposeAsync();

    public void Dispose()
    {
        _http.Dispose();
        _scratch.Dispose();
    }

    [FactIf(Has.RabbitMq)]
    public async Task RabbitMQ_gets_every_event_and_the_cursor_passes_none_that_it_refuses()
    {
        await using var rabbit = new RabbitMqServer();
        await rabbit.StartAsync();
        await using var connection = await new ConnectionFactory { Uri = new Uri(rabbit.Url) }.CreateConnectionAsync();
        await using var channel = await connection.CreateChannelAsync();
        await channel.QueueDeclareAsync(Target, durable: true, exclusive: false, autoDelete: false);
        var (messages, consumer) = (Channel.CreateUnbounded<string>(), new AsyncEventingBasicConsumer(channel));
        consumer.ReceivedAsync += (_, message) => messages.Writer.WriteAsync(Encoding.UTF8.GetString(message.Body.Span)).AsTask();
        await channel.BasicConsumeAsync(Target, autoAck: true, consumer);

        await KillUnderLoadAsync("rabbitmq", rabbit.Url, () => messages.Reader.ReadAsync().AsTask().WaitAsync(Timeout));

        var cursor = await File.ReadAllTextAsync(CursorFile);
        await using var relay = await StartAsync("rabbitmq", rabbit.Url);
        await channel.QueueDeleteAsync(Target);
        await PayAsync(Kills);
        await AssertStopsAsync(relay, "NO_ROUTE");
        Assert.Equal(cursor, await File.ReadAllTextAsync(CursorFile));
    }

    [Fact]
    public async Task Kafka_gets_every_event()
    {
        using var cluster = new AdminClientBuilder([new("test.mock.num.brokers", "3"), new("allow.auto.create.topics", "true")]).Build();
        var metadata = cluster.GetMetadata(Target, Timeout);
        var brokers = string.Join(',', metadata.Brokers.Select(broker => $"{broker.Host}:{broker.Port}"));
        using var consumer = new ConsumerBuilder<string, string>(
            new ConsumerConfig { BootstrapServers = brokers, GroupId = "test", EnableAutoCommit = false, FetchWaitMaxMs = 5 }).Build();
        consumer.Assign(metadata.Topics.Single().Partitions.Select(one => new TopicPartitionOffset(Target, one.PartitionId, 0)));

        await KillUnderLoadAsync(
            "kafka", brokers, () => Task.Run(() => consumer.Consume(Timeout)?.Message.Value ?? throw new TimeoutException()));
    }

    [Theory]
    [InlineData("")]
    [InlineData("damaged")]
    public async Task A_bad_cursor_stops_the_relay_and_stays(string cursor)
    {
        using var closed = new ClosedPort();
        await File.WriteAllTextAsync(CursorFile, cursor);

        await using var relay = await StartAsync("kafka", new Uri(closed.Url).Authority);

        await AssertStopsAsync(relay, "cursor");
        Assert.Equal(cursor, await File.ReadAllTextAsync(CursorFile));
    }

    private static async Task AssertStopsAsync(ServerProcess relay, string reason)
    {
        Assert.Equal(1, await relay.EndAsync().WaitAsync(Timeout));
        Assert.Contains(reason, relay.Output, StringComparison.Ordinal);
    }

    private async Task KillUnderLoadAsync(string kind, string broker, Func<Task<string>> receive)
    {
        var (received, repeats) = (new Dictionary<string, string>(), 0);

        // The first relay publishes and cannot save its cursor, so there are repeats wherever the kills fall.
        var obstacle = Directory.CreateDirectory(CursorFile);
        await using var first = await StartAsync(kind, broker);
        await AssertStopsAsync(first, CursorFile);
        obstacle.Delete();

        for (var life = 0; life < Kills; life++)
        {
            await using var relay = await StartAsync(kind, broker);
            var paying = PayAsync(life);
            await ReceiveAsync($"t-{life}-{life * 3 % Batches}-0");
            await relay.KillAsync();
            await paying;
        }

        await using var last = await StartAsync(kind, broker);
        var events = await _client.WatchAsync(Bank).Take(2 + (Kills * Batches * PerBatch)).ToArrayAsync();
        foreach (var happened in events)
        {
            Assert.Equal(JsonSerializer.Serialize(happened, SynodJson.Default.LedgerEvent), await ReceiveAsync(happened.Subject));
        }

        await Eventually.TrueAsync(() => File.Exists(CursorFile) && File.ReadAllText(CursorFile) == events[^1].Cursor);
        Assert.InRange(repeats, 1, Kills * 1_000);
        output.WriteLine($"{Kills} kills, {events.Length} events, {repeats} repeats");

        // A repeat has to be the same text, and so has the same id.
        async Task<string> ReceiveAsync(string awaited)
        {
            while (!received.ContainsKey(awaited))
            {
                var message = await receive();
                var subject = JsonElement.Parse(message).GetProperty("subject").GetString()!;
                repeats += received.TryAdd(subject, message) ? 0 : 1;
                Assert.Equal(received[subject], message);
            }

            return received[awaited];
        }
    }

    private Task<ServerProcess> StartAsync(string kind, string broker) => ServerProcess.StartProgramAsync(
        Checkout.PathOf($"samples/relay/bin/{Checkout.Configuration}/net10.0/relay.dll"),
        "Relaying ", _server.Addresses.Single(), Bank.Value, CursorFile, kind, broker, Target);

    private async Task PayAsync(int life)
    {
        var transfer = new Transfer(AccountId.Parse("a"), AccountId.Parse("b"), new Amount(1));
        for (var batch = 0; batch < Batches; batch++)
        {
            var ids = Enumerable.Range(0, PerBatch).Select(item => TransactionId.Parse($"t-{life}-{batch}-{item}"));
            await _client.SubmitManyAsync(Bank, [.. ids.Select(id => new SubmitTransaction(id, transfer))]);
        }
    }
}
