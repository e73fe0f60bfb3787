using static Synod.Engine.Tests.Machine;

namespace Synod.Engine.Tests;

/// <summary>Many timeouts share one timer, and each still expires on time.</summary>
public sealed class TimeoutQueueTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly List<int> _expired = [];

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Timeouts_that_are_not_cancelled_expire_exactly_when_they_are_due(int seed)
    {
        var random = new Random(seed);
        var time = new ManualTime();
        var queue = new TimeoutQueue(time);
        var pending = new List<(int Id, int Due, IDisposable Timeout)>();
        for (var now = 0; now < 500; now++)
        {
            Assert.Equal(pending.Where(one => one.Due == now).Select(one => one.Id).Order(), _expired.Order());
            pending.RemoveAll(one => one.Due == now);
            _expired.Clear();

            var delay = random.Next(1, 20);
            pending.Add((now, now + delay, Start(queue, delay * Second, now)));
            if (random.Next(2) == 0)
            {
                var cancelled = random.Next(pending.Count);
                pending[cancelled].Timeout.Dispose();
                pending.RemoveAt(cancelled);
            }

            time.Advance(Second);
        }
    }

    [Fact]
    public void Cancelled_timeouts_do_not_set_the_timer_again()
    {
        var time = new StoppedTime();
        var queue = new TimeoutQueue(time);

        for (var id = 0; id < 100; id++)
        {
            Start(queue, Second, id).Dispose();
        }

        Assert.Equal([Second], time.Delays);
    }

    [Fact]
    public void On_a_stopped_clock_a_timeout_expires_only_after_its_own_whole_delay()
    {
        var time = new StoppedTime();
        var queue = new TimeoutQueue(time);
        Start(queue, Second, 1).Dispose();
        using var later = Start(queue, Second, 2);

        time.Fire();
        Assert.Empty(_expired);
        Assert.Equal([Second, Second], time.Delays);

        // This callback could be a late one for the first timeout.
        time.Fire();
        Assert.Empty(_expired);

        time.Fire();
        Assert.Equal([2], _expired);
    }

    [Fact]
    public void A_timer_that_calls_back_twice_does_not_expire_the_next_timeout()
    {
        var time = new StoppedTime();
        var queue = new TimeoutQueue(time);
        Start(queue, Second, 1).Dispose();
        time.Now = Second;
        using var next = Start(queue, Second, 2);

        time.Fire();
        time.Fire();
        Assert.Empty(_expired);

        time.Now = 2 * Second;
        time.Fire();
        Assert.Equal([2], _expired);
    }

    [Fact]
    public void A_long_timeout_outlasts_the_second_callbacks_of_several_short_ones()
    {
        var time = new StoppedTime();
        var queue = new TimeoutQueue(time);
        using var longest = Start(queue, 10 * Second, 0);

        for (var id = 1; id <= 3; id++)
        {
            using var brief = Start(queue, Second, id);
            time.Now += Second;
            time.Fire();
            time.Fire();
        }

        Assert.Equal([1, 2, 3], _expired);
    }

    [Fact]
    public async Task A_shard_makes_no_timer_for_a_block()
    {
        var timers = 0;
        await using var machine = new Machine(acceptors: 3) { Clock = new ManualTime { WhenTimerIsSet = _ => timers++ } };
        var server = await machine.StartWithBankAsync();
        await Simulated.RunUntilIdleAsync();
        timers = 0;

        for (var i = 0; i < 40; i++)
        {
            Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(Pay($"t{i}", "world", "a", 1)));
            await Simulated.RunUntilIdleAsync();
        }

        // The deadline of submissions may start its one timer now.
        Assert.InRange(timers, 0, 1);
    }

    private IDisposable Start(TimeoutQueue queue, TimeSpan delay, int id) => queue.Start(delay, state => _expired.Add((int)state), id)!;

    /// <summary>A clock that only the test moves, with one timer that the test fires.</summary>
    private sealed class StoppedTime : TimeProvider, ITimer
    {
        public List<TimeSpan> Delays { get; } = [];

        public Action Fire { get; private set; } = () => { };

        public TimeSpan Now { get; set; }

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Now.Ticks;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            Fire = () => callback(state);
            Change(dueTime, period);
            return this;
        }

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            Delays.Add(dueTime);
            return true;
        }

        public void Dispose()
        {
        }

        public ValueTask DisposeAsync() => default;
    }
}
