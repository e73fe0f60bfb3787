using Synod.Simulation;

namespace Synod.Gateway.Tests;

/// <content>When progress is saved.</content>
public sealed partial class FailingWebhookTests
{
    [SimulatedTheory]
    [InlineData(1, 185, 3)]
    [InlineData(110, 25, 2)]
    public async Task Progress_is_saved_once_a_minute_or_after_many_events_every_ten_seconds(int rate, int seconds, int saves)
    {
        await UntilWholeMinuteAsync();
        var before = await EntriesAsync();
        _ = Send(await FindAsync());

        await PayEachSecondAsync(rate, seconds);

        Assert.Equal(rate * seconds, _address.Taken.Count);
        Assert.Equal(saves, (int)(await EntriesAsync() - before) - (rate * seconds));
    }

    [SimulatedTheory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_idle_webhook_rests_until_a_payment_or_a_replay(bool pays)
    {
        _ = Send(await FindAsync());
        await Simulated.AdvanceAsync(TimeSpan.FromSeconds(15));
        _shared.Looks = 0;
        await Simulated.AdvanceAsync(TimeSpan.FromMinutes(1));
        Assert.Equal(6, _shared.Looks);

        await (pays ? PayAsync("t-1") : Webhooks.ReplayAsync(Bank, "orders", [], default).AsTask());
        await Simulated.AdvanceAsync(TimeSpan.FromMilliseconds(100));

        Assert.NotEmpty(_address.Taken);
    }

    [SimulatedFact]
    public async Task Progress_is_saved_when_the_minute_ends_and_not_again_while_idle()
    {
        await UntilWholeMinuteAsync();
        await Simulated.AdvanceAsync(TimeSpan.FromMilliseconds(20_700));
        _ = Send(await FindAsync());
        await PayAsync("t-1");

        await Simulated.AdvanceAsync(TimeSpan.FromMilliseconds(39_290));
        Assert.Null((await FindAsync()).Noted);
        await Simulated.AdvanceAsync(TimeSpan.FromMilliseconds(20));
        var noted = Assert.NotNull((await FindAsync()).Noted);
        await Simulated.AdvanceAsync(TimeSpan.FromMinutes(3));
        Assert.Equal(noted, (await FindAsync()).Noted);
    }

    [SimulatedTheory]
    [InlineData(true, 0)]
    [InlineData(false, 30)]
    public async Task A_failover_repeats_the_events_of_the_last_minute_and_a_clean_stop_none(bool isClean, int repeated)
    {
        await UntilWholeMinuteAsync();
        await Simulated.AdvanceAsync(TimeSpan.FromMilliseconds(500));
        using var stop = new CancellationTokenSource();
        var first = Send(await FindAsync(), stop.Token);
        await PayEachSecondAsync(1, 90);
        _shared.AreLedHere = isClean;
        if (isClean)
        {
            stop.Cancel();
        }

        await first;
        _shared.AreLedHere = true;
        _ = Send(await FindAsync());
        await Simulated.AdvanceAsync(Soon);

        var seconds = Enumerable.Range(0, 90).ToArray();
        Assert.Equal(seconds.Concat(seconds.TakeLast(repeated)).Select(second => $"t-{second}-0").Order(), _address.Taken.Order());
    }

    private Task UntilWholeMinuteAsync() =>
        Simulated.AdvanceAsync(TimeSpan.FromTicks(TimeSpan.TicksPerMinute - (_time.GetUtcNow().UtcTicks % TimeSpan.TicksPerMinute)));

    private async Task PayEachSecondAsync(int rate, int seconds)
    {
        for (var second = 0; second < seconds; second++)
        {
            await PayAsync([.. Enumerable.Range(0, rate).Select(number => $"t-{second}-{number}")]);
            await Simulated.AdvanceAsync(TimeSpan.FromSeconds(1));
        }
    }
}
