using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Synod.Client;
using Synod.Client.Tests;
using Synod.Engine.Ports;
using Synod.Grains;
using Synod.Ledger;
using Synod.Runtime;
using static Synod.Grains.Tests.LedgerCluster;

namespace Synod.Orleans.Tests;

/// <summary>A silo whose running calls the test holds up, and a client app that sends more. Its queue has the test's clock.</summary>
public sealed class BackPressureTests : IAsyncLifetime, IDisposable
{
    private static readonly LedgerName Books = LedgerName.Parse("bank");

    private readonly Scratch _scratch = new();
    private readonly ManualTimeProvider _clock = new();
    private readonly Gate _gate = new();
    private TheirSilo _silo = null!;
    private IHost _app = null!;

    private ILedgerGrain Ledger => _app.Services.GetRequiredService<IGrainFactory>().GetGrain<ILedgerGrain>(Books.Value);

    private CallLimiter Limiter => _silo.Services.GetRequiredService<CallLimiter>();

    [Fact]
    public async Task A_burst_through_ISynodClient_waits_in_the_client_and_is_paid()
    {
        const int Burst = 5_000;
        await StartAsync(limits: null);
        var client = NewClient(Patient.Retry);

        var payments = Task.WhenAll(Enumerable.Range(0, Burst).Select(number => client.SubmitAsync(Books, Payment(number))));
        await Eventually.TrueAsync(() => _gate.Arrived.Count >= CallLimits.OfRemoteClient);
        Assert.Equal(0, Limiter.Waiting);
        _gate.Open();

        Assert.All(await payments, written => Assert.True(written.IsNew));
        Assert.Equal(Burst, _gate.Arrived.Count);
    }

    [Fact]
    public async Task A_burst_through_ILedgerGrain_waits_in_the_silo_and_is_paid()
    {
        const int Burst = 5_000;
        await StartAsync(limits: null);

        var payments = Task.WhenAll(Enumerable.Range(0, Burst).Select(number => PayAsync(number)));
        await UntilWaitingAsync(Burst - CallAdmission.MaxCallsOfLedger);
        Assert.Null(await _silo.Grains.GetGrain<ILedgerGrain>("other").FindAsync(default));
        _gate.Open();

        Assert.All(await payments, results => Assert.False(Assert.IsType<CommandResult.Done>(results[0]).IsRepeat));
    }

    [Fact]
    public async Task A_call_is_refused_before_the_response_timeout_of_its_caller_and_has_no_effect()
    {
        var running = await StartFullAsync();
        var measured = new ConcurrentBag<string>();
        using var metrics = ListenToMetrics(measured);
        var waiting = PayAsync(1);

        // The client app's timeout is a day, and the silo's own is 30 seconds.
        await _clock.PassAsync(CallAdmission.ReviewAfter);
        var patience = await _clock.Waits.ReadAsync();
        Assert.InRange(patience.TotalHours, 19, 20);
        _clock.Advance(patience);

        Assert.Equal(UnavailableReason.Overloaded, (await Assert.ThrowsAsync<UnavailableException>(() => waiting)).Reason);
        Assert.Contains("refuses some as overloaded", string.Concat(_silo.Ledgers.Health.Warnings), StringComparison.Ordinal);
        Assert.Superset(new HashSet<string> { "synod.calls.waiting", "synod.calls.refused" }, measured.ToHashSet());
        await AssertOnlyPaidAsync(running);
    }

    [Fact]
    public async Task A_request_is_refused_before_its_attempt_ends_and_has_no_unknown_outcome()
    {
        var running = await StartFullAsync();
        var retry = new RetryPolicy { AttemptTime = TimeSpan.FromHours(6), TotalTime = TimeSpan.FromDays(1), MaxAttempts = 1 };
        var waiting = NewClient(retry).SubmitAsync(Books, Payment(1));

        await _clock.PassAsync(CallAdmission.ReviewAfter);
        var patience = await _clock.Waits.ReadAsync();
        Assert.InRange(patience.TotalHours, 4, 5);
        _clock.Advance(patience);

        var refusal = await Assert.ThrowsAsync<SynodProblemException>(() => waiting);
        Assert.Equal(Gateway.ProblemType.Overloaded.Urn, refusal.Type);
        Assert.Equal(Gateway.ProblemType.Overloaded.Title, refusal.Title);
        await AssertOnlyPaidAsync(running);
    }

    [Fact]
    public async Task A_full_queue_refuses_a_released_client_at_once_and_asks_it_to_wait()
    {
        var running = await StartFullAsync(waitingBytes: 0);
        var call = new ApiCall("GET", "/v1/ledgers/bank", null, "application/json", null, []);

        var reply = await _app.Services.GetRequiredService<IGrainFactory>().GetGrain<IApiGrain>(0).SendAsync(call, default);

        Assert.Equal(429, reply.Status);
        Assert.Equal($"{RouterCall.RetryAfterSeconds}", reply.RetryAfter);
        Assert.Contains("urn:synod:problem:overloaded", Encoding.UTF8.GetString(reply.Body), StringComparison.Ordinal);
        await AssertOnlyPaidAsync(running);
    }

    [Fact]
    public async Task Waiting_calls_that_their_callers_cancel_are_dropped()
    {
        var running = await StartFullAsync();
        var client = NewClient(Patient.Retry);
        using var caller = new CancellationTokenSource();
        Task[] calls =
        [
            .. Enumerable.Range(1, 50).Select(number => PayAsync(number, caller.Token)),
            .. Enumerable.Range(51, 50).Select(number => client.SubmitAsync(Books, Payment(number), caller.Token)),
        ];
        await UntilWaitingAsync(calls.Length);

        await caller.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Task.WhenAll(calls));
        await UntilWaitingAsync(0);
        Assert.Equal(0, _gate.Cancellations);
        Assert.Empty(_silo.Services.GetRequiredService<RefusedCalls>().Warnings);
        await AssertOnlyPaidAsync(running);
    }

    [Fact]
    public async Task Ends_of_reservations_go_first_and_waiting_reads_need_no_place()
    {
        var running = await StartFullAsync();
        var client = NewClient(Patient.Retry);
        var payment = PayAsync(1);
        await UntilWaitingAsync(1);
        var id = TransactionId.Parse("none");
        Task[] ends = [Ledger.SubmitAsync([new VoidPending(id)], default), client.VoidAsync(Books, id)];
        await UntilWaitingAsync(3);

        var page = await Ledger.ReadEventsAsync(new EventFilter("", EventKinds.AccountOpened), [], 10, TimeSpan.FromSeconds(1), default);
        Assert.NotEmpty(page.Events);
        _gate.Open();

        await Task.WhenAll([running, payment, .. ends.Select(end => Record.ExceptionAsync(() => end))]);
        Assert.Equal([CallKind.Ordinary, CallKind.Urgent, CallKind.Urgent, CallKind.Ordinary], _gate.Arrived);
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        _gate.Open();
        await _app.StopAsync();
        _app.Dispose();
        await _silo.DisposeAsync();
    }

    public void Dispose() => _scratch.Dispose();

    private static SubmitTransaction Payment(int number) => Pay($"t-{number}", "world", "a", 1);

    private static MeterListener ListenToMetrics(ConcurrentBag<string> measured)
    {
        var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Meter.Name == ShardTracing.Name)
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<long>((instrument, _, _, _) => measured.Add(instrument.Name));
        listener.Start();
        return listener;
    }

    private Task<IReadOnlyList<CommandResult>> PayAsync(int number, CancellationToken cancellationToken = default) =>
        Ledger.SubmitAsync([Payment(number)], cancellationToken);

    private SynodClient NewClient(RetryPolicy retry) => new ApiConnection().CreateClient(_app.Services, new() { Retry = retry });

    private Task UntilWaitingAsync(int calls) => Eventually.TrueAsync(() => Limiter.Waiting == calls);

    /// <param name="limits">Null for those of the product.</param>
    private async Task StartAsync(CallLimits? limits)
    {
        _silo = await TheirSilo.StartAsync(null, silo =>
        {
            silo.AddSynodLedger(options => options.Data = _scratch.Data).AddSynodClient().AddIncomingGrainCallFilter(_gate);
            silo.Services.AddSingleton(new CallLimiter(limits ?? CallAdmission.CreateLimiter(() => 0).Limits, _clock));
        });
        _app = await _silo.ConnectAsync();
        await Ledger.CreateAsync(1, default);
        await Ledger.SubmitAsync([Open("world", Overdraft.Unlimited), Open("a", Overdraft.None)], default);
        _gate.Close();
    }

    /// <summary>Starts a silo with one place, and returns the payment that has it.</summary>
    private async Task<Task> StartFullAsync(long waitingBytes = long.MaxValue)
    {
        await StartAsync(new CallLimits(Calls: 1, CallsOfLedger: 1, () => waitingBytes));
        var running = PayAsync(0);
        await Eventually.TrueAsync(() => !_gate.Arrived.IsEmpty);
        return running;
    }

    private async Task AssertOnlyPaidAsync(Task running)
    {
        _gate.Open();
        await running;
        var account = await Ledger.FindAccountAsync(AccountId.Parse("a"), null, ReadConsistency.Strong, default);
        Assert.Equal(new Amount(1), account!.Account.Totals.CreditsPosted);
    }

    /// <summary>Holds up the bank's calls that have got a place. It is the last of the silo's call filters.</summary>
    private sealed class Gate : IIncomingGrainCallFilter
    {
        private volatile TaskCompletionSource? _opened;
        private int _cancellations;

        /// <summary>The calls since it was closed.</summary>
        public ConcurrentQueue<CallKind> Arrived { get; } = new();

        /// <summary>How many cancellations were left to Orleans.</summary>
        public int Cancellations => Volatile.Read(ref _cancellations);

        public void Close() => _opened = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);

        public void Open() => _opened?.TrySetResult();

        public async Task Invoke(IIncomingGrainCallContext context)
        {
            if (context.Grain is RouterGrain && context.MethodName == "CancelRequestAsync")
            {
                Interlocked.Increment(ref _cancellations);
            }
            else if (_opened is { } opened && context.Grain is RouterGrain
                && new RouterCall(context) is { Ledger: "bank", Kind: not CallKind.Unlimited and var kind })
            {
                Arrived.Enqueue(kind);
                await opened.Task;
            }

            await context.Invoke();
        }
    }
}
