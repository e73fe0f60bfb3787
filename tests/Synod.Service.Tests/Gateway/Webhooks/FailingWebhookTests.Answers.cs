using Synod.Engine.Ledgers;
using Synod.Runtime;
using Synod.Simulation;

namespace Synod.Gateway.Tests;

/// <content>The answers that Standard Webhooks asks a sender to heed.</content>
public sealed partial class FailingWebhookTests
{
    [SimulatedTheory]
    [InlineData(429, "30", 30)]
    [InlineData(503, "Sat, 31 Jan 2026 12:02:00 GMT", 120)]
    [InlineData(503, "Thu, 01 Jan 2026 00:00:00 GMT", 1)]
    [InlineData(429, "soon", 1)]
    public async Task A_receiver_that_asks_for_a_pause_gets_it(int status, string retryAfter, int seconds)
    {
        _address.Refusal = (status, retryAfter);
        _address.Takes = _ => !_address.Attempts.IsEmpty;
        await PayAsync("t-1");

        _ = Send(await FindAsync());
        await _address.UntilTakenAsync("t-1");

        Assert.InRange(SecondAttemptAfter().TotalSeconds, seconds, seconds + 1);
    }

    [SimulatedFact]
    public async Task A_pause_lasts_a_day_at_most()
    {
        _address.Refusal = (429, "2000000000");
        _address.Takes = _ => false;
        var message = new WebhookMessage("id", "application/json", """{"subject":"t-1"}"""u8.ToArray());

        await _address.Sender.SendAsync("https://shop.example", [[1]], message, default);

        Assert.Equal(TimeSpan.FromDays(1), _address.Sender.PaceOf("https://shop.example").Pause?.Left);
    }

    [SimulatedFact]
    public async Task A_refused_event_waits_for_the_pause_too()
    {
        _address.Refusal = (503, "20");
        _address.Takes = _ => !_address.Attempts.IsEmpty;
        await RefuseAsync("t-1", _time.GetUtcNow());

        await RetryAsync();

        Assert.InRange(SecondAttemptAfter().TotalSeconds, 20, 21);
    }

    [SimulatedFact]
    public async Task A_replay_ends_a_pause()
    {
        _address.Refusal = (503, "50");
        _address.WhenAsked = async _ => !_address.Attempts.IsEmpty || await Webhooks.ReplayAsync(Bank, "orders", null, default) is null;
        await PayAsync("t-1");

        _ = Send(await FindAsync());
        await _address.UntilTakenAsync("t-1");

        Assert.InRange(SecondAttemptAfter(), default, Soon);
    }

    [SimulatedFact]
    public async Task A_receiver_that_limits_its_rate_gets_all_events_slowly_and_is_not_failing()
    {
        _address.Refusal = (429, null);
        _address.Takes = _ => _address.Attempts.Count(one => one.Time == _time.GetUtcNow()) < 5;
        string[] ids = [.. Enumerable.Range(0, 100).Select(n => $"t-{n}")];
        await PayAsync(ids);

        _ = Send(await FindAsync());
        foreach (var id in ids)
        {
            await _address.UntilTakenAsync(id);
        }

        var state = await FindAsync();
        Assert.Equal((0, null), (state.Failed.Count, state.Progress.FailingSince));

        // With 32 requests in flight all the time, several would be refused for each event.
        Assert.InRange(_address.Attempts.Count(one => !one.IsTaken), 1, ids.Length);
    }

    [SimulatedFact]
    public async Task An_event_that_alone_is_postponed_again_and_again_is_set_aside()
    {
        _address.Refusal = (503, "30");
        _address.Takes = subject => subject != "t-0";
        await PayAsync([.. Enumerable.Range(0, 300).Select(n => $"t-{n}")]);

        _ = Send(await FindAsync());
        await _address.UntilTakenAsync("t-299");

        Assert.Equal(["t-0"], (await FindAsync()).Failed.Select(failed => failed.Subject));
    }

    [SimulatedFact]
    public async Task A_refused_event_is_not_given_up_for_an_answer_that_postpones_it()
    {
        _address.Refusal = (429, null);
        _address.Takes = _ => false;
        await RefuseAsync("t-1", _time.GetUtcNow().AddDays(-4));

        _sending.Add(RetryAsync());
        await Simulated.AdvanceAsync(TimeSpan.FromMinutes(1));

        Assert.NotEmpty(_address.Attempts);
        Assert.False(Assert.Single((await FindAsync()).Failed).IsGivenUp);
    }

    [SimulatedTheory]
    [InlineData(502)]
    [InlineData(504)]
    public async Task An_overloaded_receiver_gets_a_second_of_rest_and_an_event_that_always_fails_so_is_set_aside(int status)
    {
        _address.Refusal = (status, null);
        _address.Takes = subject => subject != "t-2";
        await PayAsync("t-1", "t-2", "t-3");

        _ = Send(await FindAsync());
        var state = await UntilAsync(now => now.Failed.Count == 1);

        var times = _address.Attempts.Where(one => !one.IsTaken).Select(one => one.Time).ToList();
        Assert.Equal(("t-2", TimeSpan.FromSeconds(1)), (state.Failed[0].Subject, times[1] - times[0]));
    }

    [SimulatedFact]
    public async Task A_410_for_a_refused_event_ends_the_whole_webhook()
    {
        _address.Refusal = (410, null);
        _address.Takes = _ => false;
        await RefuseAsync("t-1", _time.GetUtcNow());
        var state = (await Webhooks.NoteAsync(Bank, await FindAsync(), new WebhookProgress(new([await EntriesAsync()])), default))!;

        _ = Send(state);
        _sending.Add(RetryAsync());
        var dead = await UntilAsync(now => now.Progress.IsDead);

        Assert.Equal(("It answered with status 410.", 1), (dead.Progress.Problem, _address.Attempts.Count));
    }

    private TimeSpan SecondAttemptAfter() => _address.Attempts.ElementAt(1).Time - _address.Attempts.First().Time;
}
