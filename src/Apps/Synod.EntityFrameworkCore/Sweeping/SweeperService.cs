using Microsoft.Extensions.Hosting;

namespace Synod.EntityFrameworkCore;

/// <summary>Runs the sweeper's two rounds in separate loops, so that a search of many ledgers delays no payment.</summary>
internal sealed class SweeperService(PaymentRuntime runtime, Sweeper sweeper) : BackgroundService
{
    protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.WhenAll(
        RepeatAsync(Timing.SendPeriod, () => sweeper.SendAsync(runtime.Ago(Timing.SendDelay), stoppingToken), stoppingToken),
        RepeatAsync(Timing.CleanPeriod, () => sweeper.CleanAsync(stoppingToken), stoppingToken));

    // The first round waits too, since the application may still be creating its tables.
    private async Task RepeatAsync(TimeSpan period, Func<Task> round, CancellationToken stop)
    {
        BackgroundTrace.Begin();
        using var timer = new PeriodicTimer(period, runtime.Time);
        try
        {
            while (await timer.WaitForNextTickAsync(stop))
            {
                // A test's fake clock raises each tick of a step on the test's thread. A round there would run for every one of them.
                await Task.Run(round, stop);
            }
        }
        catch (Exception) when (stop.IsCancellationRequested)
        {
            // Providers report a cancelled statement in their own ways.
        }
    }
}
