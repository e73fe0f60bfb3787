using Microsoft.EntityFrameworkCore;
using Synod.Client;

namespace Assistant;

/// <summary>Closes the last month and renews the plan of each business. Any number of instances may run it.</summary>
public sealed class MonthlyJob(IServiceScopeFactory scopes, ISynodClient ledgers, TimeProvider time, ILogger<MonthlyJob> log)
    : BackgroundService
{
    public Task RunAsync(CancellationToken stop) => TryAsync(db => RenewAllAsync(db, Plans.ThisMonth(time), stop), stop);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromHours(1), time);
        do
        {
            await RunAsync(stoppingToken);
        }
        while (await timer.WaitForNextTickAsync(stoppingToken));
    }

    private async Task RenewAllAsync(AppDb db, DateOnly month, CancellationToken stop)
    {
        foreach (var id in await db.Businesses.Where(one => one.RenewedIn < month).Select(one => one.Id).ToListAsync(stop))
        {
            await TryAsync(own => RenewAsync(own, id, month, stop), stop);
        }
    }

    private async Task RenewAsync(AppDb db, int id, DateOnly month, CancellationToken stop)
    {
        await ledgers.CloseMonthAsync(Books.Of(id), month.AddMonths(-1), stop);
        await Plans.RenewAsync(db, await db.Businesses.SingleAsync(one => one.Id == id, stop), month, stop);
    }

    // A failure stops neither the host nor the other businesses.
    private async Task TryAsync(Func<AppDb, Task> work, CancellationToken stop)
    {
        try
        {
            await using var scope = scopes.CreateAsyncScope();
            await work(scope.ServiceProvider.GetRequiredService<AppDb>());
        }
        catch (Exception e) when (!stop.IsCancellationRequested)
        {
            log.LogError(e, "A renewal has failed. It is tried again in an hour.");
        }
    }
}
