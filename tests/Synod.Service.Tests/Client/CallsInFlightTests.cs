using System.Net;
using System.Threading.Channels;
using Microsoft.Extensions.DependencyInjection;
using Synod.Ledger;

namespace Synod.Client.Tests;

/// <summary>A client with one call in flight, and a service that answers only when the test says so.</summary>
public sealed class CallsInFlightTests : IDisposable
{
    private static readonly RetryPolicy Policy = new();
    private static readonly Uri Address = new("http://ledger.test");

    private readonly HoldingService _service = new();
    private readonly ManualTimeProvider _clock = new();

    private SynodClientOptions Options => new() { MaxCallsInFlight = 1, Clock = _clock, Jitter = () => 1 };

    public void Dispose() => _service.Dispose();

    [Fact]
    public async Task The_wait_counts_towards_the_total_time_but_not_towards_that_of_the_attempt()
    {
        var transport = new RecordingTransport(NewHttpClient());
        var client = new SynodClient(transport, Address, Options, declarations: null);
        Task[] calls = [Pay(client, "t-1"), Pay(client, "t-2"), Pay(client, "t-3"), Pay(client, "t-4")];

        foreach (var _ in calls)
        {
            var request = await _service.NextAsync();
            _clock.Advance(TimeSpan.FromSeconds(14));
            request.Answer();
        }

        await Task.WhenAll(calls);
        Assert.Equal([20, 20, 20, 18], transport.AttemptSeconds);
        Assert.Equal(calls.Length, _service.Count);
    }

    [Fact]
    public async Task A_write_that_was_never_sent_has_no_unknown_outcome()
    {
        var client = NewClient(Options with { Retry = Policy with { AttemptTime = Policy.TotalTime } });
        var sent = Pay(client, "t-1");
        var unsent = Pay(client, "t-2");
        await _service.NextAsync();

        _clock.Advance(Policy.TotalTime * 0.9);
        var failure = await Assert.ThrowsAsync<SynodUnavailableException>(() => unsent);
        _clock.Advance(Policy.TotalTime * 0.1);

        Assert.Contains(nameof(SynodClientOptions.MaxCallsInFlight), failure.Message, StringComparison.Ordinal);
        await Assert.ThrowsAsync<SynodOutcomeUnknownException>(() => sent);
        Assert.Equal(1, _service.Count);
    }

    [Fact]
    public async Task A_write_whose_retry_gets_no_place_keeps_its_unknown_outcome()
    {
        var client = NewClient(Options with { Retry = Policy with { AttemptTime = Policy.TotalTime } });
        var lost = Pay(client, "t-1");
        _ = Pay(client, "t-2");
        (await _service.NextAsync()).Answer(HttpStatusCode.GatewayTimeout);
        await _service.NextAsync();

        await _clock.PassAsync(Policy.FirstDelay);
        await _clock.PassAsync((Policy.TotalTime * 0.9) - Policy.FirstDelay);

        await Assert.ThrowsAsync<SynodOutcomeUnknownException>(() => lost);
        Assert.Equal(2, _service.Count);
    }

    [Fact]
    public async Task A_cancelled_call_is_not_sent()
    {
        var client = NewClient();
        using var caller = new CancellationTokenSource();
        var first = Pay(client, "t-1");
        var cancelled = client.SubmitAsync(Samples.Bank, Samples.Transaction("t-2", 1), caller.Token);

        await caller.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled);
        (await _service.NextAsync()).Answer();

        await first;
        Assert.Equal(1, _service.Count);
    }

    [Fact]
    public async Task The_end_of_a_reservation_is_sent_before_waiting_payments()
    {
        var client = NewClient();
        _ = Pay(client, "t-1");
        _ = Pay(client, "t-2");
        _ = client.VoidAsync(Samples.Bank, TransactionId.Parse("held"));

        (await _service.NextAsync()).Answer();

        Assert.EndsWith("/held/void", (await _service.NextAsync()).Target, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Waiting_reads_take_no_place()
    {
        var client = NewClient(Options with { Witnessed = true });
        _ = client.ReadEventPageAsync(Samples.Bank, null, new EventQuery(), waits: true, CancellationToken.None);
        _ = client.ReadBalanceProofAsync(Samples.Bank, AccountId.Parse("cash"));
        await _service.NextAsync();
        await _service.NextAsync();

        _ = Pay(client, "t-1");

        Assert.EndsWith("/transactions", (await _service.NextAsync()).Target, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Injected_clients_share_the_limit()
    {
        var services = new ServiceCollection();
        services.AddSynodClient("http://ledger.test", Options).ConfigurePrimaryHttpMessageHandler(() => _service);
        await using var provider = services.BuildServiceProvider();
        _ = Pay(provider.GetRequiredService<ISynodClient>(), "t-1");

        _ = Pay(provider.GetRequiredService<ISynodClient>(), "t-2");

        Assert.Equal(Policy.TotalTime * 0.9, await _clock.Waits.ReadAsync());
        Assert.InRange(_service.Count, 0, 1);
    }

    [Fact]
    public void A_limit_below_one_is_refused() => Assert.StartsWith(
        "MaxCallsInFlight must be at least 1, not 0",
        Assert.Throws<ArgumentException>(() => NewClient(Options with { MaxCallsInFlight = 0 })).Message, StringComparison.Ordinal);

    private static Task<Written<TransactionDetails>> Pay(ISynodClient client, string id) =>
        client.SubmitAsync(Samples.Bank, Samples.Transaction(id, 1));

    private SynodClient NewClient(SynodClientOptions? options = null) => new(NewHttpClient(), options ?? Options);

    private HttpClient NewHttpClient() => new(_service) { BaseAddress = Address, Timeout = Timeout.InfiniteTimeSpan };

    private sealed class RecordingTransport(HttpClient http) : IApiTransport
    {
        public List<double> AttemptSeconds { get; } = [];

        public Task<ApiAnswer> SendAsync(
            Uri server, ApiRequest request, string? apiKey, TimeSpan attemptTime, CancellationToken cancellationToken)
        {
            AttemptSeconds.Add(attemptTime.TotalSeconds);
            return HttpTransport.Of(http, options: null).SendAsync(server, request, apiKey, attemptTime, cancellationToken);
        }
    }

    private sealed record HeldRequest(string Target)
    {
        public TaskCompletionSource<HttpStatusCode> Status { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public void Answer(HttpStatusCode status = HttpStatusCode.Created) => Status.SetResult(status);
    }

    private sealed class HoldingService : HttpMessageHandler
    {
        private readonly Channel<HeldRequest> _requests = Channel.CreateUnbounded<HeldRequest>();
        private int _count;

        public int Count => Volatile.Read(ref _count);

        public ValueTask<HeldRequest> NextAsync() => _requests.Reader.ReadAsync();

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var held = new HeldRequest(request.RequestUri!.PathAndQuery);
            Interlocked.Increment(ref _count);
            await _requests.Writer.WriteAsync(held, cancellationToken);
            return new HttpResponseMessage(await held.Status.Task.WaitAsync(cancellationToken))
            {
                Content = new StringContent(Samples.TransactionJson()),
            };
        }
    }
}
