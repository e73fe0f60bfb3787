using Synod.Ledger;

namespace Synod.Engine.Tests;

/// <summary>When a read replica takes more hints (docs/internals/replicas.md, "Sleeping ledgers").</summary>
public sealed class HintQueueTests
{
    [Theory]
    [InlineData(HintQueue.Batch, true)]
    [InlineData(HintQueue.MaxWaiting, false)]
    public async Task Failed_hints_leave_room_for_others_up_to_a_limit_and_stay_unchecked(int count, bool hasRoom)
    {
        var hints = new HintQueue(_ => Task.FromResult(false), Simulated.Time, CancellationToken.None);

        hints.Add(HintsOf(count));
        await Simulated.AdvanceAsync(TimeSpan.FromSeconds(1));

        Assert.Equal(hasRoom, hints.HasRoom);
        Assert.False(hints.HasChecked(hints.Mark));
    }

    [Fact]
    public void A_batch_that_waits_for_its_first_check_leaves_no_room()
    {
        var hints = new HintQueue(_ => Task.FromResult(true), Simulated.Time, new CancellationToken(canceled: true));

        hints.Add(HintsOf(HintQueue.Batch));

        Assert.False(hints.HasRoom);
    }

    [Theory]
    [InlineData(100)]
    [InlineData(150)]
    [InlineData(300)]
    public async Task A_hint_that_falls_due_between_two_readings_of_the_clock_is_repeated(int millisecondsPerReading)
    {
        var checks = 0;
        var hints = new HintQueue(_ => Task.FromResult(++checks > 2), new SteppingClock(millisecondsPerReading), CancellationToken.None);

        hints.Add(HintsOf(1));
        for (var round = 0; round < 30; round++)
        {
            await Simulated.RunUntilIdleAsync();
            hints.Retry();
        }

        Assert.Equal((3, true), (checks, hints.HasChecked(hints.Mark)));
    }

    [Fact]
    public async Task Catching_up_keeps_its_age_although_each_batch_is_checked_at_once()
    {
        var hints = new HintQueue(_ => Task.FromResult(true), Simulated.Time, CancellationToken.None);
        for (var batch = 0; batch < 3; batch++)
        {
            hints.Add(HintsOf(2));
            hints.SetCatchingUp(true);
            await Simulated.AdvanceAsync(TimeSpan.FromMinutes(1));
        }

        Assert.Equal(TimeSpan.FromMinutes(3), hints.Age);
        hints.SetCatchingUp(false);
        Assert.Equal(TimeSpan.Zero, hints.Age);
    }

    private static IEnumerable<HeadHint> HintsOf(int count) =>
        Enumerable.Range(0, count).Select(i => new HeadHint(LedgerName.Parse($"t{i}"), null, null));

    private sealed class SteppingClock(int milliseconds) : TimeProvider
    {
        private long _now;

        public override long TimestampFrequency => 1_000;

        public override long GetTimestamp() => _now += milliseconds;
    }
}
