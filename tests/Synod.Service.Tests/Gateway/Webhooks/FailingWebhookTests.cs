using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Text.Json;
using Microsoft.Extensions.Logging.Abstractions;
using Synod.Engine.Hosts;
using Synod.Engine.Ledgers;
using Synod.Engine.Ports;
using Synod.Engine.Shards;
using Synod.Engine.Votes;
using Synod.Ledger;
using Synod.Runtime;
using Synod.Simulation;
using Synod.Storage.Memory;

namespace Synod.Gateway.Tests;

/// <summary>docs/guides/webhooks.md: what becomes of events that an address does not take. Days pass in no time here.</summary>
/// <remarks>Tests that call the HTTP API need real threads, and assert no durations. All others are simulated.</remarks>
[SuppressMessage("Reliability", "CA1001", Justification = "The asynchronous end disposes of them.")]
public sealed partial class FailingWebhookTests : IAsyncLifetime
{
    private const string Failed = "/v1/ledgers/bank/webhooks/orders/failed";
    private static readonly TimeSpan Soon = TimeSpan.FromSeconds(8);
    private static readonly LedgerName Bank = LedgerName.Parse("bank");

    private readonly TimeProvider _time = Simulated.IsRunning ? Simulated.Time : new LeapingTime();
    private readonly MemoryStore _store = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly List<Task> _sending = [];
    private readonly Address _address;
    private LocalLedgers _ledgers = null!;
    private GatewayHost _host = null!;
    private SharedLedgers _shared = null!;

    public FailingWebhookTests() => _address = new Address(_time);

    private Webhooks Webhooks => _shared.Webhooks;

    private Shard Shard => _ledgers.Shards.Single(shard => shard.Key.Ledger == Bank);

    public async Task InitializeAsync()
    {
        var clock = Simulated.IsRunning ? _time : TimeProvider.System;
        var ports = new HostPorts(
            [.. _store.Acceptors.Select(StoredAcceptor.Over)], _store.Index, _store.Signer, new SeededEntropy(1), clock, _store.Origin);
        _ledgers = new LocalLedgers(ports, new ShardOptions(), NullLoggerFactory.Instance);
        _shared = new SharedLedgers(_ledgers, _store.Signer) { Time = clock };
        await _ledgers.StartAsync(default);
        await _ledgers.CreateLedgerAsync(Bank, 1, default);
        await DoAsync([Open("cash"), Open("customers:42"), Open("customers:43")]);
        await Webhooks.CreateAsync(Bank, new("orders", "https://shop.example", new EventFilter("", EventKinds.All), false), default);
        if (!Simulated.IsRunning)
        {
            // Without the background sender, so that each test controls the sending itself.
            _host = await GatewayHost.StartAsync(service: _shared, sendsWebhooks: false);
        }

        static OpenAccount Open(string id) =>
            new(AccountId.Parse(id), Asset.Parse("USD/2"), NormalSide.Credit, Overdraft.Unlimited, Metadata.None);
    }

    public async Task DisposeAsync()
    {
        _stop.Cancel();
        await Task.WhenAny(Task.WhenAll(_sending));
        _stop.Dispose();
        _address.Dispose();
        await (_host?.DisposeAsync() ?? default);
        await _ledgers.DisposeAsync();
        _store.Dispose();
    }

    [SimulatedFact]
    public async Task An_event_that_is_refused_does_not_hold_up_others_nor_does_another_process_repeat_them()
    {
        var (asked, answer) = (new TaskCompletionSource(), new TaskCompletionSource());
        _address.WhenAsked = async subject =>
        {
            if (subject == "t-0")
            {
                asked.TrySetResult();
                await answer.Task;
            }

            return subject != "t-0";
        };
        await PayAsync("t-0");
        using var end = new CancellationTokenSource();
        var sending = Send(await FindAsync(), end.Token);
        await asked.Task;
        await PayAsync([.. Enumerable.Range(1, 40).Select(n => $"t-{n}")]);
        await _address.UntilTakenAsync("t-40");
        answer.SetResult();
        var failed = (await UntilAsync(state => state.Failed.Count == 1 && state.Progress.FailingSince is null)).Failed[0];

        // The ledger shows the refusal before the sender learns that it is saved. It has learned it when it sends again.
        await PayAsync("t-41");
        await _address.UntilTakenAsync("t-41");
        end.Cancel();
        await Task.WhenAny(sending);

        _address.Attempts.Clear();
        await PayAsync("t-42");
        _ = Send(await FindAsync());
        await _address.UntilTakenAsync("t-42");

        Assert.Equal(("t-0", "It answered with status 500.", false), (failed.Subject, failed.Problem, failed.IsGivenUp));
        Assert.Equal(["t-42"], _address.Attempts.Select(attempt => attempt.Subject));
        Assert.Equal(Enumerable.Range(1, 42).Select(n => $"t-{n}").Order(), _address.Taken.Order());
    }

    [SimulatedTheory]
    [InlineData(17)]
    [InlineData(7_200)]
    public async Task Deliveries_resume_within_8_seconds_after_an_outage_which_takes_few_entries(int seconds)
    {
        var (end, slips) = (_time.GetUtcNow() + TimeSpan.FromSeconds(seconds), 1);
        _address.Takes = subject => _time.GetUtcNow() >= end && (subject != "t-2" || Interlocked.Decrement(ref slips) < 0);
        var before = await EntriesAsync();
        await PayAsync("t-1", "t-2");

        _ = Send(await FindAsync());
        await _address.UntilTakenAsync("t-1");
        await UntilAsync(state => state.Noted is not null && state.Progress.FailingSince is null);

        Assert.InRange(_address.Attempts.Single(one => (one.Subject, one.IsTaken) == ("t-1", true)).Time - end, default, Soon);
        Assert.InRange(await EntriesAsync() - before, 4ul, 6ul);
    }

    [SimulatedFact]
    public async Task A_refused_event_is_sent_twice_as_late_each_time_and_leaves_the_list_when_it_is_taken()
    {
        _address.Takes = _ => _address.Attempts.Count == 5;
        await RefuseAsync("t-1", _time.GetUtcNow());

        await RetryAsync();

        var times = _address.Attempts.Select(attempt => attempt.Time).ToList();
        Assert.Equal([1, 1, 2, 4, 8], times.Zip(times.Skip(1), (one, next) => (int)(next - one).TotalSeconds));
        Assert.Empty((await FindAsync()).Failed);
    }

    [Fact]
    public async Task After_three_days_it_is_given_up_until_somebody_has_it_sent_again_or_forgets_it()
    {
        _address.Takes = _ => false;
        await RefuseAsync("t-1", _time.GetUtcNow().AddDays(-4));
        await RefuseAsync("t-2", _time.GetUtcNow().AddDays(-4));
        await RetryAsync();
        var listed = (await (await _host.Client.GetAsync(Failed)).JsonAsync()).GetProperty("events").EnumerateArray().ToList();
        var (one, other) = (listed[0].GetProperty("id").GetString(), listed[1].GetProperty("id").GetString());

        Assert.Equal(["t-1 dead", "t-2 dead"], listed.Select(e => $"{e.GetProperty("subject")} {e.GetProperty("status")}"));
        await (await _host.PostAsync($"{Failed}/0.0/retry")).ProblemAsync(404, "event-not-found");
        await (await _host.Client.DeleteAsync($"{Failed}/x")).ProblemAsync(404, "event-not-found");
        await (await _host.PostAsync("/v1/ledgers/bank/webhooks/none/failed/retry")).ProblemAsync(404, "webhook-not-found");

        Assert.Equal(HttpStatusCode.OK, (await _host.Client.DeleteAsync($"{Failed}/{other}")).StatusCode);
        Assert.Equal(HttpStatusCode.OK, (await _host.PostAsync($"{Failed}/{one}/retry")).StatusCode);
        Assert.Equal(["t-1"], (await FindAsync()).Failed.Where(failed => !failed.IsGivenUp).Select(failed => failed.Subject));
        _address.Takes = _ => true;
        await RetryAsync();
        Assert.Equal(["t-1"], _address.Taken);
    }

    [SimulatedFact]
    public async Task After_an_outage_refused_events_do_not_wait_for_their_time()
    {
        await NoteAsync(_time.GetUtcNow());
        await RefuseAsync("t-1", _time.GetUtcNow().AddHours(-6));
        _address.WhenAsked = async _ =>
        {
            await NoteAsync(null);
            return _address.Attempts.Count == 1;
        };

        await RetryAsync();

        var times = _address.Attempts.Select(attempt => attempt.Time).ToList();
        Assert.InRange(times[1] - times[0], default, Soon);
    }

    [SimulatedFact]
    public async Task An_address_that_refuses_more_than_there_is_room_for_is_in_trouble_as_a_whole()
    {
        await PayAsync([.. Enumerable.Range(0, 102).Select(n => $"t-{n}")]);
        var state = await FindAsync();
        var events = (await _shared.RunAsync(Bank, new ReadEvents(state.Webhook.Filter, state.Progress.Next, 1_000), default)).Events;
        FailedEvent[] refused = [.. events.Select(happened => FailedOf(happened, _time.GetUtcNow()))];
        Assert.Equal(100, await Webhooks.AddFailedAsync(Bank, state, refused[..101], default));
        Assert.Equal(0, await Webhooks.AddFailedAsync(Bank, state, refused[100..], default));

        // At the fourth attempt there is room again.
        var (attempts, before) = (0, state);
        _address.WhenAsked = async subject =>
        {
            if (subject == "t-101" && ++attempts == 4)
            {
                before = await FindAsync();
                await Webhooks.ForgetFailedAsync(Bank, "orders", refused[0].Id, default);
            }

            return subject != "t-101";
        };
        _ = Send(state);
        var after = await UntilAsync(now => now.Failed[^1].Subject == "t-101" && now.Progress.FailingSince is null);

        Assert.NotNull(before.Progress.FailingSince);
        Assert.Equal((4, 100), (attempts, after.Failed.Count));
    }

    [SimulatedFact]
    public async Task An_address_that_takes_nothing_for_three_days_is_dead()
    {
        var start = _time.GetUtcNow();
        _address.Takes = _ => false;
        await NoteAsync(start.AddDays(-3).AddHours(1));
        await PayAsync("t-1", "t-2");

        _ = Send(await FindAsync());
        var dead = await UntilAsync(state => state.Progress.IsDead);

        Assert.Empty(dead.Failed);
        Assert.InRange(_address.Attempts.Last().Time - start, TimeSpan.FromHours(1), TimeSpan.FromHours(1) + Soon);
    }

    [SimulatedFact]
    public async Task New_webhooks_send_cloud_events_and_old_ones_what_their_receivers_know()
    {
        const string old = """{"url":"https://old.example","prefix":"","kinds":null,"receipts":false,"from":[0]}""";
        await Shard.SubmitAsync([new ChangeSetting("webhooks/old", old, null)], default, default);

        _ = Send((await Webhooks.ReplayAsync(Bank, "orders", [], default))!);
        _ = Send((await Webhooks.FindAsync(Bank, "old", default))!);
        await _address.UntilTakenAsync("customers:43");
        await _address.UntilTakenAsync("customers:43");

        var sent = _address.Attempts.Where(attempt => attempt.Subject == "cash").ToDictionary(attempt => attempt.Host);
        Assert.Equal("application/cloudevents+json", sent["shop.example"].ContentType);
        Assert.Equal("application/json", sent["old.example"].ContentType);
        Assert.Equal(sent["shop.example"].Body, sent["old.example"].Body);
    }

    private static FailedEvent FailedOf(LedgerEvent happened, DateTimeOffset since) => new(
        0, happened.Place.Index, happened.Kind, happened.Creation!.Id.Value, new([happened.Place.Index + 1]), Timestamp.From(since), "No.");

    private async Task RefuseAsync(string id, DateTimeOffset since)
    {
        await PayAsync(id);
        var events = await _shared.RunAsync(Bank, new ReadEvents((await FindAsync()).Webhook.Filter, [], 1_000), default);
        Assert.Equal(1, await Webhooks.AddFailedAsync(Bank, await FindAsync(), [FailedOf(events.Events[^1], since)], default));
    }

    private async Task NoteAsync(DateTimeOffset? failingSince)
    {
        var state = await FindAsync();
        var since = failingSince is { } time ? Timestamp.From(time) : (Timestamp?)null;
        await Webhooks.NoteAsync(Bank, state, state.Progress with { FailingSince = since }, default);
    }

    private async Task<WebhookState> FindAsync() => (await Webhooks.FindAsync(Bank, "orders", default))!;

    private async Task<WebhookState> UntilAsync(Func<WebhookState, bool> isSo)
    {
        WebhookState state = null!;
        await (Simulated.IsRunning ? Simulated.RepeatAsync(IsSoAsync) : Eventually.TrueAsync(IsSoAsync));
        return state;

        async Task<bool> IsSoAsync() => isSo(state = await FindAsync());
    }

    private async Task<ulong> EntriesAsync() => (await _shared.FindLedgerAsync(Bank, default))!.Heads[0].Entries;

    private Task Send(WebhookState state, CancellationToken? stop = null)
    {
        var sending = new WebhookDelivery(_shared, Webhooks, Bank, state, _address.Sender, _time).RunAsync(stop ?? _stop.Token);
        _sending.Add(sending);
        return sending;
    }

    private async Task RetryAsync() => await new WebhookRetries(_shared, Webhooks, Bank, await FindAsync(), _address.Sender, _time)
        .RunAsync(_stop.Token);

    private Task PayAsync(params string[] ids) => DoAsync([.. ids.Select(id => new SubmitTransaction(
        TransactionId.Parse(id), new Transfer(AccountId.Parse("cash"), AccountId.Parse("customers:43"), new Amount(7))))]);

    private async Task DoAsync(Command[] commands) =>
        Assert.All(await _ledgers.SubmitAsync(Bank, commands, default), result => Assert.IsType<CommandResult.Done>(result));

    private sealed record Attempt(
        string Subject, string Host, string? ContentType, string Body, DateTimeOffset Time, bool IsTaken, string[] Signatures);

    /// <summary>Answers as a test says, and remembers what came.</summary>
    private sealed class Address : HttpMessageHandler
    {
        private readonly ConcurrentDictionary<string, SemaphoreSlim> _taken = new();
        private readonly HttpMessageInvoker _invoker;
        private readonly TimeProvider _time;

        public Address(TimeProvider time)
        {
            (_time, _invoker) = (time, new HttpMessageInvoker(this, disposeHandler: false));
            Sender = new WebhookSender(_invoker, time);
        }

        public WebhookSender Sender { get; }

        /// <summary>True for what is taken.</summary>
        public Func<string, bool> Takes
        {
            set => WhenAsked = subject => Task.FromResult(value(subject));
        }

        public Func<string, Task<bool>> WhenAsked { get; set; } = _ => Task.FromResult(true);

        /// <summary>The answer to what is not taken.</summary>
        public (int Status, string? RetryAfter) Refusal { get; set; } = (500, null);

        /// <summary>What was answered.</summary>
        public ConcurrentQueue<Attempt> Attempts { get; } = new();

        public ConcurrentQueue<string> Taken { get; } = new();

        public Task UntilTakenAsync(string subject) => TakenOf(subject).WaitAsync();

        protected override void Dispose(bool disposing)
        {
            _invoker.Dispose();
            base.Dispose(disposing);
        }

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var body = await request.Content!.ReadAsStringAsync(cancellationToken);
            var subject = JsonDocument.Parse(body).RootElement.GetProperty("subject").GetString()!;
            var (time, isTaken) = (_time.GetUtcNow(), await WhenAsked(subject));
            Attempts.Enqueue(new Attempt(
                subject, request.RequestUri!.Host, request.Content.Headers.ContentType?.ToString(), body, time, isTaken,
                request.Headers.GetValues("webhook-signature").Single().Split(' ')));
            if (isTaken)
            {
                Taken.Enqueue(subject);
                TakenOf(subject).Release();
            }

            var response = new HttpResponseMessage(isTaken ? HttpStatusCode.NoContent : (HttpStatusCode)Refusal.Status);
            response.Headers.TryAddWithoutValidation("Retry-After", Refusal.RetryAfter);
            return response;
        }

        private SemaphoreSlim TakenOf(string subject) => _taken.GetOrAdd(subject, _ => new SemaphoreSlim(0));
    }
}
