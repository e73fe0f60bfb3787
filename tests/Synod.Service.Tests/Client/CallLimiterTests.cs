using Microsoft.Extensions.Time.Testing;

namespace Synod.Client.Tests;

/// <summary>The order in which waiting calls get places, and the bounds of their wait.</summary>
public class CallLimiterTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    private readonly FakeTimeProvider _clock = new();

    [Fact]
    public async Task A_short_queue_serves_the_oldest_call_and_a_congested_one_the_newest()
    {
        var limiter = FullLimiter(calls: 1);
        Task<bool>[] calls = [Wait(limiter), Wait(limiter), Wait(limiter)];

        limiter.Leave("bank");
        Assert.Same(calls[0], await Task.WhenAny(calls));

        _clock.Advance(CallLimiter.Congestion * 2);
        limiter.Leave("bank");
        Assert.Same(calls[2], await Task.WhenAny(calls[1..]));

        limiter.Leave("bank");
        Assert.All(await Task.WhenAll(calls), Assert.True);
    }

    [Fact]
    public async Task An_urgent_call_goes_first()
    {
        var limiter = FullLimiter(calls: 1);
        var ordinary = Wait(limiter);
        var urgent = Wait(limiter, isUrgent: true);

        limiter.Leave("bank");

        Assert.Same(urgent, await Task.WhenAny(ordinary, urgent));
    }

    [Fact]
    public async Task A_place_goes_to_the_ledger_with_the_fewest_calls_in_flight()
    {
        var limiter = FullLimiter(calls: 3);
        var flooded = Wait(limiter);
        var quiet = Wait(limiter, "shop");

        limiter.Leave("bank");

        Assert.Same(quiet, await Task.WhenAny(flooded, quiet));
    }

    [Fact]
    public async Task A_ledger_at_its_own_limit_leaves_the_other_places_free()
    {
        var limiter = new CallLimiter(new CallLimits(Calls: 2, CallsOfLedger: 1, () => long.MaxValue), _clock);
        Assert.True(limiter.TryEnter("bank"));
        var second = Wait(limiter);

        Assert.True(limiter.TryEnter("shop"));
        limiter.Leave("shop");
        Assert.Equal(1, limiter.Waiting);

        limiter.Leave("bank");
        Assert.True(await second);
    }

    [Fact]
    public async Task Calls_that_give_up_leave_nothing_behind()
    {
        var limiter = FullLimiter(calls: 1, waitingCalls: 2);
        using var caller = new CancellationTokenSource();
        var cancelled = limiter.WaitAsync(new WaitingCall("bank", false, 0, TimeSpan.MaxValue), caller.Token);
        var late = Wait(limiter, "shop");

        await caller.CancelAsync();
        _clock.Advance(Patience);

        Assert.False(await cancelled);
        Assert.False(await late);
        Task<bool>[] later = [Wait(limiter), Wait(limiter)];
        Assert.Equal(2, limiter.Waiting);
        limiter.Leave("bank");
        limiter.Leave("bank");
        Assert.All(await Task.WhenAll(later), Assert.True);
    }

    [Fact]
    public async Task A_review_keeps_as_many_calls_as_the_queue_can_still_serve()
    {
        var limiter = FullLimiter(calls: 1);
        var reviewed = new WaitingCall("bank", false, 0, Patience) { ReviewAfter = Patience / 2 };
        var calls = Enumerable.Range(0, 10).Select(_ => limiter.WaitAsync(reviewed, CancellationToken.None)).ToArray();

        // Three calls are served in the first half of the patience.
        limiter.Leave("bank");
        limiter.Leave("bank");
        limiter.Leave("bank");
        await Task.WhenAll(calls[..3]);
        _clock.Advance(Patience / 2);
        await Eventually.TrueAsync(() => limiter.Waiting <= 3);

        Assert.Equal(3, limiter.Waiting);
    }

    [Fact]
    public async Task A_full_queue_refuses_at_once_but_keeps_room_for_urgent_calls_and_other_ledgers()
    {
        var limiter = FullLimiter(calls: 1, waitingCalls: 800);

        var flood = Enumerable.Range(0, 1_000).Select(_ => Wait(limiter)).ToArray();

        Assert.Equal(700, limiter.Waiting);
        Assert.All(await Task.WhenAll(flood[700..]), Assert.False);
        Assert.False(Wait(limiter, isUrgent: true).IsCompleted);
        Assert.False(Wait(limiter, "shop").IsCompleted);
    }

    [Fact]
    public async Task No_place_is_lost_or_given_twice_while_callers_cancel()
    {
        const int Places = 3;
        var limiter = new CallLimiter(new CallLimits(Places, CallsOfLedger: 2, () => long.MaxValue), _clock);
        var inFlight = 0;

        await Task.WhenAll(Enumerable.Range(0, 5_000).Select(number => Task.Run(() => CallAsync(number))));

        Assert.Equal(0, limiter.Waiting);
        Assert.Equal(Places, Enumerable.Range(0, 10).Count(number => limiter.TryEnter($"{number}")));

        async Task CallAsync(int number)
        {
            using var caller = new CancellationTokenSource();
            var ledger = $"{number % 5}";
            var waiting = limiter.WaitAsync(new WaitingCall(ledger, number % 7 == 0, 0, Patience), caller.Token);
            await (number % 2 == 0 ? caller.CancelAsync() : Task.CompletedTask);
            if (await waiting)
            {
                Assert.InRange(Interlocked.Increment(ref inFlight), 1, Places);
                await Task.Yield();
                Interlocked.Decrement(ref inFlight);
                limiter.Leave(ledger);
            }
        }
    }

    private static Task<bool> Wait(CallLimiter limiter, string ledger = "bank", bool isUrgent = false) =>
        limiter.WaitAsync(new WaitingCall(ledger, isUrgent, ContentBytes: 0, Patience), CancellationToken.None);

    /// <summary>A limiter whose places are all taken by calls for the ledger "bank".</summary>
    private CallLimiter FullLimiter(int calls, long waitingCalls = 1_000)
    {
        var limiter = new CallLimiter(new CallLimits(calls, calls, () => waitingCalls * CallLimiter.BytesPerCall), _clock);
        Assert.All(Enumerable.Range(0, calls), _ => Assert.True(limiter.TryEnter("bank")));
        return limiter;
    }
}
