using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Reminders;

namespace Synod.Orleans.Testing;

/// <summary>Fires the reminders of one cluster by a test's clock. Orleans still checks, stores and removes them.</summary>
/// <remarks>
/// Orleans' reminder service takes a clock, but skips a tick that the clock passes before the service has begun to wait for it. A test
/// would race with that at every step. So the service gets a clock that stands still, and this class, as a filter of outgoing calls,
/// learns each schedule from its registration.
/// </remarks>
internal sealed class ClockReminders(TimeProvider clock) : IOutgoingGrainCallFilter
{
    private readonly StoppedTime _ofOrleans = new();
    private readonly Lock _lock = new();

    // Guarded by _lock. The ticks are those that run or have failed since the last wait.
    private readonly Dictionary<(GrainId Grain, string Name), Schedule> _schedules = [];
    private readonly List<Task> _ticks = [];

    public void AddTo(ISiloBuilder silo)
    {
        silo.AddOutgoingGrainCallFilter(this);
        silo.Services.AddKeyedSingleton<TimeProvider>(ReminderTimeProviderNames.Reminders, _ofOrleans);
        silo.Services.AddSingleton(this).AddHostedService<ClockWatch>();
    }

    public Task Invoke(IOutgoingGrainCallContext context) =>
        context.MethodName == nameof(IReminderService.RegisterOrUpdateReminder)
        && context.InterfaceMethod.DeclaringType == typeof(IReminderService)
            ? RegisterAsync(context)
            : context.Invoke();

    /// <summary>Fires the reminders that are due. The task ends with all ticks since the last wait, and fails if one of them has.</summary>
    /// <param name="silo">The services of an active silo.</param>
    public Task WaitAsync(IServiceProvider silo)
    {
        lock (_lock)
        {
            FireDue(silo);
            var all = Task.WhenAll(_ticks);
            _ticks.Clear();
            return all;
        }
    }

    private static async Task TickAsync(IServiceProvider silo, GrainId grain, string name, TickStatus status)
    {
        var isRegistered = await silo.GetRequiredService<IReminderTable>().ReadRow(grain, name) is not null;
        if (isRegistered)
        {
            var target = silo.GetRequiredService<IGrainFactory>().GetGrain<IRemindable>(grain);
            await target.ReceiveReminder(name, status, CancellationToken.None);
        }
    }

    private async Task RegisterAsync(IOutgoingGrainCallContext call)
    {
        var grain = (GrainId)call.Request.GetArgument(0)!;
        var name = (string)call.Request.GetArgument(1)!;
        var dueTime = (TimeSpan)call.Request.GetArgument(2)!;
        var period = (TimeSpan)call.Request.GetArgument(3)!;
        var now = clock.GetUtcNow().UtcDateTime;
        await call.Invoke();

        // As in production, a first tick that is due at once is skipped.
        var first = now + dueTime;
        lock (_lock)
        {
            _schedules[(grain, name)] = new Schedule(first, period, Next: first).After(now);
        }
    }

    // The caller holds _lock.
    private void FireDue(IServiceProvider silo)
    {
        var now = clock.GetUtcNow().UtcDateTime;
        _ticks.RemoveAll(tick => tick.IsCompletedSuccessfully);
        foreach (var (reminder, schedule) in _schedules.Where(one => one.Value.Next <= now).ToArray())
        {
            _schedules[reminder] = schedule.After(now);
            var status = new TickStatus(schedule.First, schedule.Period, now);
            _ticks.Add(Task.Run(() => TickAsync(silo, reminder.Grain, reminder.Name, status)));
        }
    }

    private sealed record Schedule(DateTime First, TimeSpan Period, DateTime Next)
    {
        /// <summary>The same schedule, without the ticks up to and including a time.</summary>
        public Schedule After(DateTime time)
        {
            if (Next > time)
            {
                return this;
            }

            var untilNext = Period.Ticks - ((time - First).Ticks % Period.Ticks);
            return this with { Next = time.AddTicks(Math.Min(untilNext, (DateTime.MaxValue - time).Ticks)) };
        }
    }

    /// <summary>Polls the test's clock while its silo runs, since many test clocks have no timers of their own.</summary>
    private sealed class ClockWatch(ClockReminders reminders, IServiceProvider silo) : BackgroundService
    {
        private static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(50);

        protected override async Task ExecuteAsync(CancellationToken stoppingToken)
        {
            using var timer = new PeriodicTimer(PollPeriod);
            while (await timer.WaitForNextTickAsync(stoppingToken))
            {
                lock (reminders._lock)
                {
                    reminders.FireDue(silo);
                }
            }
        }
    }

    private sealed class StoppedTime : TimeProvider
    {
        private readonly DateTimeOffset _now = System.GetUtcNow();

        public override DateTimeOffset GetUtcNow() => _now;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            System.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }
}
