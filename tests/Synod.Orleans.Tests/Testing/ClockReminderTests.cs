using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Orleans.TestingHost;

namespace Synod.Orleans.Testing.Tests;

/// <summary>Reminders on a test's clock. The tests share two silos and their clock, and each cancels its reminders.</summary>
[Trait("Tier", "Thorough")]
public sealed class ClockReminderTests(ClockReminderTests.Silos silos) : IClassFixture<ClockReminderTests.Silos>
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    private DateTime Now => silos.Clock.GetUtcNow().UtcDateTime;

    [Fact]
    public async Task A_reminder_fires_at_each_tick_and_once_for_a_step_over_many_until_it_is_cancelled()
    {
        var first = Now + Hour;
        var alarm = await SetAsync("steps", Hour);

        await StepAsync(Hour - TimeSpan.FromTicks(1));
        Assert.Empty(await alarm.ReadTicksAsync());

        await StepAsync(TimeSpan.FromTicks(1));
        await StepAsync(TimeSpan.Zero);
        await StepAsync(Day);
        await StepAsync((30 * Day) + Hour);
        await StepAsync(Day - Hour);
        await alarm.CancelAsync();
        await StepAsync(Day);

        DateTime[] expected = [first, first + Day, first + (31 * Day) + Hour, first + (32 * Day)];
        Assert.Equal(expected, await alarm.ReadTicksAsync());
    }

    [Fact]
    public async Task A_new_registration_replaces_the_schedule_and_a_tick_that_is_due_at_once_is_skipped()
    {
        await SetAsync("replaced", Hour);
        var alarm = await SetAsync("replaced", TimeSpan.Zero);

        await StepAsync(Hour);
        await StepAsync(Day - Hour);

        Assert.Equal(Now, Assert.Single(await alarm.ReadTicksAsync()));
        await alarm.CancelAsync();
    }

    [Fact]
    public async Task A_reminder_also_fires_without_a_wait()
    {
        var alarm = await SetAsync("unattended", Hour);

        silos.Clock.Advance(Hour);

        await Eventually.TrueAsync(async () => await alarm.ReadTicksAsync() is [_]);
        await alarm.CancelAsync();
    }

    [Fact]
    public async Task The_next_wait_throws_a_grains_exception_once()
    {
        var alarm = await SetAsync(AlarmGrain.BrokenKey, Hour);

        var failure = await Assert.ThrowsAsync<InvalidOperationException>(() => StepAsync(Hour));

        Assert.Equal("The alarm is broken.", failure.Message);
        await StepAsync(Hour);
        await alarm.CancelAsync();
    }

    [Fact]
    public async Task A_wait_without_the_clock_names_the_missing_call()
    {
        await using var services = new ServiceCollection().BuildServiceProvider();

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => services.WaitForSynodRemindersAsync());

        Assert.Contains("Call UseSynodClock", refusal.Message, StringComparison.Ordinal);
    }

    private async Task<IAlarm> SetAsync(string key, TimeSpan dueTime)
    {
        var alarm = silos.Grains.GetGrain<IAlarm>(key);
        await alarm.SetAsync(dueTime);
        return alarm;
    }

    private Task StepAsync(TimeSpan step)
    {
        silos.Clock.Advance(step);
        return silos.Cluster.WaitForSynodRemindersAsync();
    }

    /// <summary>The cluster has an API key, so its grains admit a tick only as a silo's call.</summary>
    public sealed class Silos : IAsyncLifetime
    {
        public Silos() => Cluster = new InProcessTestClusterBuilder(2).UseSynodClock(Clock).AddSynodLedger().AddSynodGrainStorage().Build();

        public FakeTimeProvider Clock { get; } = new(new DateTimeOffset(2040, 1, 1, 0, 0, 0, TimeSpan.Zero));

        public InProcessTestCluster Cluster { get; }

        public IGrainFactory Grains { get; private set; } = null!;

        public async Task InitializeAsync()
        {
            await Cluster.DeployAsync();
            Grains = Cluster.CreateGrainFactory(await Cluster.CreateSynodKeyAsync("app", "call"));
        }

        public Task DisposeAsync() => Cluster.DisposeAsync().AsTask();
    }
}
