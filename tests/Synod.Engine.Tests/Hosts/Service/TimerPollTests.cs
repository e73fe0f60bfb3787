using Synod.Consensus;
using Synod.Ledger;

namespace Synod.Engine.Tests;

/// <summary>The order in which a process serves many due timers, and how many of them it holds.</summary>
public sealed class TimerPollTests
{
    private const int Lapses = 3_500;

    private readonly FaultySlotStore[] _stores = [new(), new(), new()];
    private readonly DueQueue _queue = new();
    private LedgerName? _ledElsewhere;

    private static Timestamp Now => Timestamp.From(Simulated.Time.GetUtcNow());

    [Theory]
    [InlineData(0)]
    [InlineData(100)]
    public async Task A_timer_that_falls_due_behind_a_backlog_is_served_within_two_turns(int microsecondsApart)
    {
        var poll = await StartWithLapsesAsync(microsecondsApart);
        var payment = await SetAsync("payment", Timestamp.From(Simulated.Time.GetUtcNow().AddSeconds(2)));
        await Simulated.AdvanceAsync(TimeSpan.FromSeconds(1));
        await poll.FillAsync(default);
        Assert.DoesNotContain(payment, Serve(10));

        await Simulated.AdvanceAsync(TimeSpan.FromSeconds(1));
        await poll.FillAsync(default);

        Assert.Contains(payment, Serve(2));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_timer_behind_a_backlog_is_served_after_the_next_poll_if_it_has_moved_here_or_its_waking_has_failed(bool moves)
    {
        var poll = await StartWithLapsesAsync(0);
        var payment = await SetAsync("payment", Timestamp.From(Simulated.Time.GetUtcNow().AddSeconds(2)));
        _ledElsewhere = moves ? payment.Ledger : null;
        await Simulated.AdvanceAsync(TimeSpan.FromSeconds(3));
        await poll.FillAsync(default);

        // Serving deletes no timer here, like a waking that fails.
        Assert.Equal(moves ? 0 : 1, Serve(10).Count(key => key == payment));
        await Simulated.AdvanceAsync(TimeSpan.FromSeconds(10));
        await poll.FillAsync(default);

        _ledElsewhere = null;
        _queue.Renew([]);
        await poll.FillAsync(default);

        Assert.Contains(payment, Serve(2));
    }

    [Fact]
    public async Task A_pass_holds_few_timers_and_reaches_each_although_none_is_deleted_and_each_acceptor_lacks_some()
    {
        var poll = await StartWithLapsesAsync(0);
        var served = new HashSet<TimeKey>();

        for (var pages = 0; pages < 4; pages++)
        {
            _queue.Renew([]);
            await poll.FillAsync(default);
            var held = Serve(Lapses);
            Assert.InRange(held.Count, 1, 3 * StoreAlarms.RowsPerPage);
            served.UnionWith(held);
        }

        Assert.Equal(Lapses, served.Count);
    }

    [Fact]
    public async Task Alarms_that_are_due_at_once_come_first()
    {
        var poll = await StartWithLapsesAsync(0);
        await poll.FillAsync(default);
        TimeKey[] alarms = [new(default, LedgerName.Parse("x")), new(default, LedgerName.Parse("y"))];

        _queue.Renew(alarms);

        Assert.Equal(alarms, Serve(2));
    }

    private async Task<TimerPoll> StartWithLapsesAsync(int microsecondsApart)
    {
        for (var i = 0; i < Lapses; i++)
        {
            await SetAsync($"tenant-{10_000 + i}", new Timestamp(Now.Microseconds + (i * microsecondsApart)), lacking: i % _stores.Length);
        }

        var time = Simulated.Time;
        var watch = new AlarmWatch(StoreAcceptors.Fixed(_stores), new ShardOptions(), new ProcessClock(time), time);
        _queue.Renew([]);
        return new TimerPoll(watch, _queue, shard => shard.Ledger != _ledElsewhere);
    }

    private async Task<TimeKey> SetAsync(string ledger, Timestamp due, int lacking = 0)
    {
        var timer = new Alarm(LedgerName.Parse(ledger), new Slot(1), Ballot.None, due);
        foreach (var store in _stores.Where((_, i) => i != lacking))
        {
            await store.Alarms.SetTimerAsync(timer, default);
        }

        return timer.Key;
    }

    private List<TimeKey> Serve(int count)
    {
        var keys = new List<TimeKey>();
        while (keys.Count < count && _queue.Take(Now) is { } key)
        {
            _queue.End(key);
            keys.Add(key);
        }

        return keys;
    }
}
