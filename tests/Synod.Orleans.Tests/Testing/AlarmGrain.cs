namespace Synod.Orleans.Testing.Tests;

/// <summary>An application's grain with a daily reminder. It stores the time of each tick, or fails if its key says so.</summary>
public interface IAlarm : IGrainWithStringKey
{
    Task SetAsync(TimeSpan dueTime);

    Task CancelAsync();

    Task<DateTime[]> ReadTicksAsync();
}

public sealed class AlarmGrain([PersistentState("ticks")] IPersistentState<List<DateTime>> ticks) : Grain, IAlarm, IRemindable
{
    public const string BrokenKey = "broken";

    private const string Daily = "daily";

    public Task SetAsync(TimeSpan dueTime) => this.RegisterOrUpdateReminder(Daily, dueTime, TimeSpan.FromDays(1));

    public async Task CancelAsync() => await this.UnregisterReminder((await this.GetReminder(Daily))!);

    public Task<DateTime[]> ReadTicksAsync() => Task.FromResult(ticks.State.ToArray());

    public Task ReceiveReminder(string reminderName, TickStatus status)
    {
        if (this.GetPrimaryKeyString() == BrokenKey)
        {
            throw new InvalidOperationException("The alarm is broken.");
        }

        ticks.State.Add(status.CurrentTickTime);
        return ticks.WriteStateAsync();
    }
}
