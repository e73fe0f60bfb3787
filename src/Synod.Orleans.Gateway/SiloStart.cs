using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Synod.Orleans;

/// <summary>Fails a call to the ledger that would wait for a silo whose start waits for that call.</summary>
internal sealed class SiloStart(IServiceProvider services, ILogger<SiloStart> log) : ILifecycleParticipant<ISiloLifecycle>
{
    private const string TooEarly = "The ledger was called before its silo has started. Create ledgers with DeclareSynodLedger. Make other "
        + "calls after 'await app.StartAsync()', in silo.AddStartupTask, or in a hosted service that is registered after UseOrleans.";

    // For a task that the application has launched just before it starts its host.
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(2);

    private readonly TaskCompletionSource _begun = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public void Participate(ISiloLifecycle observer) => observer.Subscribe(nameof(SiloStart), ServiceLifecycleStage.First, _ =>
    {
        _begun.TrySetResult();
        return Task.CompletedTask;
    });

    /// <summary>Returns if the caller may wait for the silo to join.</summary>
    /// <exception cref="InvalidOperationException">The silo has not begun to start.</exception>
    public async ValueTask RequireAsync(CancellationToken cancellationToken)
    {
        if (_begun.Task.IsCompleted)
        {
            return;
        }

        try
        {
            await _begun.Task.WaitAsync(Grace, cancellationToken);
        }
        catch (TimeoutException)
        {
            // A background service does not hold up the start. The call may be its own, while another service starts slowly.
            if (services.GetServices<IHostedService>().Any(service => service is BackgroundService { ExecuteTask.IsCompleted: false }))
            {
                log.LogWarning("{Warning} The call waits for the silo.", TooEarly);
            }
            else if (!_begun.Task.IsCompleted)
            {
                throw new InvalidOperationException(TooEarly);
            }
        }
    }
}
