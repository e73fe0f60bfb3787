using System.Net;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Synod.Engine.Access;
using Synod.Engine.Ledgers;
using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Gateway.Tests;

/// <summary>One caller leaves room for the others, and reads leave room for payments.</summary>
public sealed class FairnessTests : IAsyncLifetime
{
    private const string Bank = "/v1/ledgers/bank/";
    private const string Payment = """{"id":"t","transfers":[{"debit":"cash","credit":"customers:42","amount":"5"}]}""";

    private readonly FakeTimeProvider _time = new();
    private GatewayHost? _host;
    private IServiceProvider _services = null!;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await (_host?.DisposeAsync() ?? default);

    [Theory]
    [InlineData("transactions", Payment, 1)]
    [InlineData("transactions", $"[{Payment},{Payment},{Payment}]", 3)]
    [InlineData("transactions/t/void", null, 1)]
    [InlineData("transactions/t/settle", """{"price":"5"}""", 1)]
    [InlineData("transactions/t/correct", """{"transfers":[{"debit":"cash","credit":"customers:42","amount":"4"}]}""", 1)]
    [InlineData("accounts", """{"id":"a","asset":"USD/2"}""", 1)]
    [InlineData("batches", $$"""{"preview":true,"items":[{"submit":{{Payment}}},{"submit":{{Payment}}}]}""", 2)]
    public async Task Items_over_the_rate_are_refused_together_before_the_ledger_sees_them(string path, string? body, int seconds)
    {
        var host = await StartAsync(new GatewayOptions(), rate: 1);
        var calls = host.Ledgers.Calls;
        Assert.Null(_services.GetRequiredService<AccessControl>().Rates.Charge("", null, TransactionRates.Burst - 3));

        var refused = await host.PostAsync(Bank + path, body);

        Assert.Contains("--transaction-rate", $"{await refused.ProblemAsync(429, "overloaded")}", StringComparison.Ordinal);
        Assert.Equal((TimeSpan.FromSeconds(seconds), calls), (refused.Headers.RetryAfter?.Delta, host.Ledgers.Calls));
        Assert.Equal(HttpStatusCode.OK, (await host.Client.GetAsync(Bank + "accounts/cash")).StatusCode);
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(HttpStatusCode.Created, (await host.PostAsync(Bank + "transactions", Payment)).StatusCode);
    }

    [Fact]
    public void The_reserve_of_readers_admits_callers_with_few_places_until_it_is_full_too()
    {
        var places = new ReaderPermits(new GatewayOptions { MaxEventReaders = 75 }, _time, NullLogger<ReaderPermits>.Instance);
        Assert.Null(places.Warning);

        Assert.Equal((75, 8, 64, 3, 0), (TakeAll("loud"), TakeAll("quiet"), TakeAll("follower", true), TakeAll("late"), TakeAll("last")));
        places.Release("loud");
        Assert.Equal((0, 0, 1), (TakeAll("loud"), TakeAll("quiet"), TakeAll("last")));

        int TakeAll(string caller, bool readsAll = false) => Enumerable.Range(0, 200).Count(_ => places.Take(caller, readsAll) is null);
    }

    [Fact]
    public async Task A_stream_takes_a_place_of_readers_and_a_page_that_does_not_wait_needs_none()
    {
        var host = await StartAsync(new GatewayOptions { MaxEventReaders = 1 });
        using var request = new HttpRequestMessage(HttpMethod.Get, Bank + "events?wait=0");
        request.Headers.Add("Accept", "text/event-stream");
        using var stream = await host.Client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);

        await (await host.Client.GetAsync(Bank + "events?wait=1")).ProblemAsync(429, "overloaded");
        Assert.Equal(HttpStatusCode.OK, (await host.Client.GetAsync(Bank + "events?wait=0")).StatusCode);
        Assert.Equal(HttpStatusCode.OK, (await host.Client.GetAsync(Bank + "shards/0/blocks?wait=0")).StatusCode);
        Assert.Contains("--max-readers", await host.Client.GetStringAsync("/v1/status"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("accounts?text=Ada")]
    [InlineData("accounts?limitUsedPercent=80")]
    [InlineData("transactions")]
    [InlineData("accounts/cash/entries")]
    [InlineData("balances?effectiveBefore=2026-01-01T00:00:00Z")]
    public async Task Scans_wait_for_their_turn_and_leave_a_quarter_of_the_places_to_payments(string scan)
    {
        var host = await StartAsync(new GatewayOptions { MaxConcurrentRequests = 4, MaxQueuedRequests = 0, MaxScans = 1 }, opens: false);
        using var other = new AnswerTurns.Turn(_services.GetRequiredService<AnswerTurns>(), default);
        await other.TakeAsync(LedgerName.Directory, "other");

        var scans = Enumerable.Range(0, 4).Select(_ => host.Client.GetAsync(Bank + scan)).ToArray();
        await (await await Task.WhenAny(scans)).ProblemAsync(429, "overloaded");
        await (await host.PostAsync(Bank + "transactions", Payment)).ProblemAsync(404, "ledger-not-found");
        Assert.Empty(host.Ledgers.Queries);

        _time.Advance(AnswerTurns.MaxTurn);
        Assert.Equal([404, 404, 404, 429], (await Task.WhenAll(scans)).Select(answer => (int)answer.StatusCode).Order());
    }

    [Fact]
    public async Task A_scan_waits_for_one_scan_of_each_other_caller_and_those_that_give_up_leave_nothing_behind()
    {
        var turns = new ScanTurns(1);
        using var gone = new CancellationTokenSource();
        Task[] loud = [.. Enumerable.Range(0, ScanTurns.MaxWaiting + 1).Select(_ => turns.TakeAsync("loud", gone.Token))];
        await Assert.ThrowsAsync<ProblemException>(() => turns.TakeAsync("loud", gone.Token));
        var quiet = turns.TakeAsync("quiet", CancellationToken.None);

        turns.Release();
        await loud[1];
        turns.Release();
        Assert.Same(quiet, await Task.WhenAny(loud[2], quiet));

        await gone.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Task.WhenAll(loud));
        turns.Release();
        Assert.True(turns.TakeAsync("loud", CancellationToken.None).IsCompletedSuccessfully);
    }

    [Theory]
    [InlineData("POST", 20)]
    [InlineData("GET", 15)]
    public async Task A_key_whose_slow_requests_take_all_places_does_not_hold_up_another(string method, int places)
    {
        await StartAsync(new GatewayOptions { MaxConcurrentRequests = 20 }, opens: false);
        var (slow, running) = (new TaskCompletionSource(), 0);
        var middleware = ActivatorUtilities.CreateInstance<ConcurrencyMiddleware>(_services, (RequestDelegate)Answer);

        Task[] loud = [.. Enumerable.Range(0, 50).Select(_ => Send("loud", method))];

        Assert.Equal(places + PermitPool.Few, running);
        Assert.All(Enumerable.Range(0, 50), _ => Assert.True(Send("quiet", "GET").IsCompletedSuccessfully));
        slow.SetResult();
        await Task.WhenAll(loud);
        Assert.Equal(100, running);

        Task Answer(HttpContext http)
        {
            Interlocked.Increment(ref running);
            return Caller.Of(http).Name == "loud" ? slow.Task : Task.CompletedTask;
        }

        Task Send(string key, string verb) => middleware.InvokeAsync(RequestOf(key, verb));
    }

    [Fact]
    public async Task A_request_whose_key_is_revoked_while_it_is_queued_is_refused()
    {
        await StartAsync(new GatewayOptions { MaxConcurrentRequests = 1 }, opens: false);
        var slow = new TaskCompletionSource();
        var middleware = ActivatorUtilities.CreateInstance<ConcurrencyMiddleware>(_services, (RequestDelegate)(_ => slow.Task));
        HttpContext[] requests = [.. Enumerable.Range(0, 3).Select(_ => RequestOf("loud", "DELETE"))];
        var answers = Task.WhenAll(requests.Select(middleware.InvokeAsync));

        Array.ForEach(requests, Revoke);
        slow.SetResult();
        await answers;

        Assert.Equal([200, 200, 401], requests.Select(http => http.Response.StatusCode));
    }

    [Fact]
    public async Task A_scan_whose_key_is_revoked_before_its_turn_is_refused()
    {
        await StartAsync(new GatewayOptions { MaxScans = 1 }, opens: false);
        var (first, second) = (new GatewayCall(RequestOf("loud", "GET")), new GatewayCall(RequestOf("loud", "GET")));
        await first.Turn.TakeAsync(LedgerName.Directory, "loud");
        var scan = second.RunInTurnAsync(LedgerName.Directory, new ReadJournal(default, null, 1, null));

        Revoke(second.Http);
        first.Turn.End();

        Assert.Equal(ProblemType.Unauthorized, (await Assert.ThrowsAsync<ProblemException>(() => scan)).Problem.Type);
    }

    private static void Revoke(HttpContext http) => http.Features.Set<KeyCheck>(() => new(ProblemType.Unauthorized, "It is revoked."));

    private DefaultHttpContext RequestOf(string key, string method)
    {
        var http = new DefaultHttpContext { Request = { Method = method }, RequestServices = _services };
        var doc = new OperationDoc { Id = "Any", Tag = "Any", Summary = "Any" };
        http.Features.Set(new Caller(key, new ValueList<Permission>([])));
        http.SetEndpoint(new Endpoint(null, new EndpointMetadataCollection(GatewayParts.From(_services), doc), null));
        return http;
    }

    private async Task<GatewayHost> StartAsync(GatewayOptions options, int? rate = null, bool opens = true)
    {
        var access = new AccessControl(entropy: null, _time) { Rates = new TransactionRates(_time, rate) };
        _host = await GatewayHost.StartAsync(
            options, time: _time, configure: builder => builder.Services.AddSingleton(access), ahead: app => _services = app.Services);
        await (opens ? _host.OpenBankAsync() : Task.CompletedTask);
        return _host;
    }
}
