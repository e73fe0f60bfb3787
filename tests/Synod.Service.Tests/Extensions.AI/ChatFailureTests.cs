using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;
using Synod.Client;
using Synod.Ledger;
using static Synod.Extensions.AI.Tests.ChatBooks;
using static Synod.Extensions.AI.Tests.FakeModel;

namespace Synod.Extensions.AI.Tests;

/// <summary>The provider, the caller or the ledger fails, and the call is billed at most once.</summary>
public class ChatFailureTests
{
    private static readonly TimeSpan RenewalPeriod = TimeSpan.FromSeconds(40);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_error_before_any_output_costs_nothing_also_after_the_timeout(bool isLate)
    {
        await using var books = await OpenAsync();
        Action wait = () => books.Time.Advance(TimeSpan.FromMinutes(isLate ? 3 : 0));
        books.Model.Play("", wait, new HttpRequestException("Overloaded."));

        await Assert.ThrowsAsync<HttpRequestException>(() => books.Chat.GetStreamingResponseAsync("Hello").ToChatResponseAsync());

        Assert.Equal((0, 0), await books.ReadAsync());
        Assert.Empty(books.Charges);
        Assert.False(books.HasLogged(LogLevel.Warning, "cannot be released"));
    }

    [Fact]
    public async Task A_broken_stream_pays_its_reports_and_an_estimate_of_the_rest()
    {
        await using var books = await OpenAsync();
        books.Model.Play(Usage(10, 1), "Twelve bytes", new IOException("Reset."));

        await Assert.ThrowsAsync<IOException>(() => books.Chat.GetStreamingResponseAsync("Hello").ToChatResponseAsync());

        Assert.Equal("small in=10 cached=0 out=4 estimated", await books.ReadReferenceAsync());
        Assert.Equal((18, 0), await books.ReadAsync());
    }

    [Theory]
    [InlineData(1, "small in=6 cached=0 out=2 estimated")]
    [InlineData(2, "small in=10 cached=0 out=20")]
    public async Task A_caller_who_stops_reading_pays_for_the_updates_so_far(int updates, string reference)
    {
        await using var books = await OpenAsync();

        await books.Chat.GetStreamingResponseAsync("Hello").Take(updates).ToListAsync();

        Assert.Equal(reference, await books.ReadReferenceAsync());
        Assert.Equal(0, (await books.ReadAsync()).Reserved);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_cancelled_call_pays_for_its_input(bool streams)
    {
        await using var books = await OpenAsync();
        using var cancel = new CancellationTokenSource();
        books.Model.Play(new Action(cancel.Cancel), "Never sent");

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => streams
            ? books.Chat.GetStreamingResponseAsync("Hello").ToChatResponseAsync(cancel.Token)
            : books.Chat.GetResponseAsync("Hello", cancellationToken: cancel.Token));

        Assert.Equal("small in=6 cached=0 out=0 estimated", await books.ReadReferenceAsync());
        Assert.Equal((6, 0), await books.ReadAsync());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_reservation_whose_response_is_lost_or_unwanted_is_released(bool cancels)
    {
        await using var books = await OpenAsync();
        using var cancel = new CancellationTokenSource();
        books.Faults.OnWrite = async (request, send) =>
        {
            var written = await send();
            if (request is SubmitTransaction && cancels)
            {
                await cancel.CancelAsync();
            }

            return request is SubmitTransaction && !cancels ? throw new SynodOutcomeUnknownException("Lost.") : written;
        };

        var failure = await Record.ExceptionAsync(() => books.Chat.GetResponseAsync("Hello", cancellationToken: cancel.Token));

        Assert.IsType(cancels ? typeof(OperationCanceledException) : typeof(SynodOutcomeUnknownException), failure);
        Assert.Empty(books.Model.Calls);
        Assert.Equal((0, 0), await books.ReadAsync());
    }

    // With four shards, the cap is on another shard than the credits.
    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public async Task A_long_stream_keeps_its_reservation_although_that_fills_the_cap(int shards)
    {
        await using var books = await OpenAsync(cap: 209, shards: shards);
        await using var stream = await BeginStreamAsync(books);
        Assert.Equal(shards == 1, Placement.ShardOf(Credits, shards) == Placement.ShardOf(Team, shards));
        var renewals = 0;
        books.Faults.OnWrite = async (_, send) =>
        {
            var written = await send();
            Interlocked.Increment(ref renewals);
            return written;
        };

        for (var number = 1; number <= 5; number++)
        {
            books.Time.Advance(RenewalPeriod);
            await Eventually.TrueAsync(() => Volatile.Read(ref renewals) == number);
        }

        Assert.Equal((0, 209), await books.ReadAsync());
        await FinishAsync(stream);
        Assert.Equal((50, 0), await books.ReadAsync());
    }

    [Fact]
    public async Task The_charge_does_not_wait_for_a_renewal_which_then_reserves_nothing()
    {
        await using var books = await OpenAsync();
        await using var stream = await BeginStreamAsync(books);
        var held = new TaskCompletionSource<Func<Task>>(TaskCreationOptions.RunContinuationsAsynchronously);
        books.Faults.OnWrite = (request, send) => request is SubmitTransaction && held.TrySetResult(send)
            ? new TaskCompletionSource<Written<TransactionDetails>>().Task
            : send();

        books.Time.Advance(RenewalPeriod);
        var sendRenewal = await held.Task;
        await FinishAsync(stream);
        var refusal = await Assert.ThrowsAsync<SynodProblemException>(sendRenewal);

        Assert.Equal(ProblemCodes.AlreadyReplaced, refusal.Problem.Code);
        Assert.Equal((50, 0), await books.ReadAsync());
    }

    [Fact]
    public async Task The_charge_finds_a_renewal_whose_response_was_lost()
    {
        await using var books = await OpenAsync();
        await using var stream = await BeginStreamAsync(books);
        books.Faults.OnWrite = async (request, send) =>
        {
            var written = await send();
            return request is SubmitTransaction { Pending: not null } ? throw new SynodOutcomeUnknownException("Lost.") : written;
        };

        books.Time.Advance(RenewalPeriod);
        await Eventually.TrueAsync(() => books.HasLogged(LogLevel.Warning, "cannot be renewed"));
        Assert.EndsWith(":1", Assert.Single(await books.ListPendingAsync()).Value, StringComparison.Ordinal);
        await FinishAsync(stream);

        Assert.Equal((50, 0), await books.ReadAsync());
        Assert.Equal("small in=10 cached=0 out=20", await books.ReadReferenceAsync());
    }

    [Fact]
    public async Task A_reservation_without_renewals_expires_and_its_call_is_still_charged_once()
    {
        await using var books = await OpenAsync();
        await using var stream = await BeginStreamAsync(books);
        books.Faults.OnWrite = (request, send) =>
            request is SubmitTransaction { Pending: not null } ? throw new SynodUnavailableException("Down.") : send();

        books.Time.Advance(TimeSpan.FromMinutes(2));
        Assert.Equal((0, 0), await books.ReadAsync());
        await FinishAsync(stream);
        var byStaff = await books.Books.SettleAsync(Name, new SettlePending(Assert.Single(books.Charges).Reservation, new Amount(50)));

        Assert.False(byStaff.IsNew);
        Assert.Equal((50, 0), await books.ReadAsync());
        Assert.Equal("small in=10 cached=0 out=20", await books.ReadReferenceAsync());
    }

    [Fact]
    public async Task A_part_that_staff_have_captured_is_not_charged_again()
    {
        await using var books = await OpenAsync();
        await using var stream = await BeginStreamAsync(books);
        var reservation = Assert.Single(await books.ListPendingAsync());

        await books.Books.CaptureAsync(Name, new CapturePending(TransactionId.Parse("part"), reservation, [new(30), new(30)]));
        await FinishAsync(stream);

        Assert.Equal((50, 0), await books.ReadAsync());
        Assert.Equal("small in=10 cached=0 out=20", await books.ReadReferenceAsync());
    }

    [Fact]
    public async Task A_reservation_that_staff_have_voided_is_not_charged()
    {
        await using var books = await OpenAsync();
        await using var stream = await BeginStreamAsync(books);

        await books.Books.VoidAsync(Name, Assert.Single(await books.ListPendingAsync()));
        await FinishAsync(stream);

        Assert.Equal((0, 0), await books.ReadAsync());
        Assert.Null(Assert.Single(books.Charges).Id);
        Assert.True(books.HasLogged(LogLevel.Error, "is given up"));
    }

    [Fact]
    public async Task A_key_that_may_no_longer_settle_gets_no_further_responses()
    {
        await using var books = await OpenAsync();
        await books.Chat.GetResponseAsync("Hello");
        var forbidden = new SynodProblemException(403, Problem.Of(ProblemCodes.Forbidden, "The key lacks past-overdraft."));
        books.Faults.OnWrite = (request, send) => request is SettlePending ? throw forbidden : send();

        await books.Chat.GetResponseAsync("Hello");
        var refusal = await Assert.ThrowsAsync<SynodProblemException>(() => books.Chat.GetResponseAsync("Hello"));

        Assert.Same(forbidden, refusal);
        Assert.Equal(2, books.Model.Calls.Count);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task During_an_outage_the_caller_gets_the_response_and_the_charge_follows_once(bool hasArrived)
    {
        await using var books = await OpenAsync();
        await using var stream = await BeginStreamAsync(books);
        var failed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var recovered = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var isRetrying = false;
        books.Faults.OnWrite = async (_, send) =>
        {
            if (failed.Task.IsCompleted)
            {
                Volatile.Write(ref isRetrying, true);
                await recovered.Task;
                return await send();
            }

            if (hasArrived)
            {
                await send();
            }

            failed.SetResult();
            throw new SynodOutcomeUnknownException("Lost.");
        };

        var finishing = FinishAsync(stream);
        await failed.Task;
        await Eventually.RepeatAsync(
            () => books.Time.Advance(TimeSpan.FromSeconds(1)), () => finishing.IsCompleted && Volatile.Read(ref isRetrying));
        await finishing;
        books.Lifetime.NotifyStopped();

        var charge = Assert.Single(books.Charges);
        Assert.Null(charge.Id);
        Assert.True(books.HasLogged(LogLevel.Warning, $"0.000050 for '{charge.Reservation}' in the ledger 'acme' is delayed"));
        Assert.True(books.HasLogged(LogLevel.Error, $"The host stops before the charge of 0.000050 for '{charge.Reservation}'"));
        Assert.Equal(HealthStatus.Degraded, await books.CheckHealthAsync());

        recovered.SetResult();
        await Eventually.TrueAsync(() => books.HasLogged(LogLevel.Information, "is recorded"));
        Assert.Equal((50, 0), await books.ReadAsync());
        Assert.Equal(HealthStatus.Healthy, await books.CheckHealthAsync());
    }

    [Fact]
    public async Task A_charge_is_given_up_after_its_retry_time_and_can_be_settled_by_hand()
    {
        await using var books = await OpenAsync(retryTime: TimeSpan.FromMinutes(3));
        await using var stream = await BeginStreamAsync(books);
        var reservation = Assert.Single(await books.ListPendingAsync());
        var outcomes = new ConcurrentQueue<object?>();
        using var listener = ListenForOutcomes(outcomes);
        books.Faults.OnWrite = (_, _) =>
        {
            books.Time.Advance(TimeSpan.FromMinutes(3));
            throw new SynodUnavailableException("Down.");
        };

        await FinishAsync(stream);
        await Eventually.TrueAsync(() => books.HasLogged(LogLevel.Error, $"'{reservation}' in the ledger 'acme' is given up"));

        Assert.Null(Assert.Single(books.Charges).Id);
        Assert.Equal("lost", Assert.Single(outcomes));
        Assert.Equal(HealthStatus.Degraded, await books.CheckHealthAsync());

        await books.Books.SettleAsync(Name, new SettlePending(reservation, new Amount(50)) { WorkIsDone = true });
        books.Time.Advance(TimeSpan.FromMinutes(10));
        Assert.Equal((50, 0), await books.ReadAsync());
        await Eventually.ReadAsync(books.CheckHealthAsync, status => status == HealthStatus.Healthy);
    }

    /// <summary>Starts a stream that costs 50, and reads its first update.</summary>
    private static async Task<IAsyncEnumerator<ChatResponseUpdate>> BeginStreamAsync(ChatBooks books)
    {
        var stream = books.Chat.GetStreamingResponseAsync("Hello").GetAsyncEnumerator();
        Assert.True(await stream.MoveNextAsync());
        return stream;
    }

    private static async Task FinishAsync(IAsyncEnumerator<ChatResponseUpdate> stream)
    {
        Assert.True(await stream.MoveNextAsync());
        Assert.False(await stream.MoveNextAsync());
    }

    // All tests share the meter. The calling test's measurements are those that are made in its execution context.
    private static MeterListener ListenForOutcomes(ConcurrentQueue<object?> outcomes)
    {
        var isOwn = new AsyncLocal<bool> { Value = true };
        var listener = new MeterListener
        {
            InstrumentPublished = (instrument, self) =>
            {
                if (instrument is { Meter.Name: "Synod.Extensions.AI", Name: "synod.chat.calls" })
                {
                    self.EnableMeasurementEvents(instrument);
                }
            },
        };
        listener.SetMeasurementEventCallback<long>((_, _, tags, _) =>
        {
            if (isOwn.Value)
            {
                outcomes.Enqueue(tags[0].Value);
            }
        });
        listener.Start();
        return listener;
    }
}
