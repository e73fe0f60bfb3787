using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Synod.Orleans;

/// <summary>Fails a call to the ledger that would wait for a silo whose start waits for that call.</summary>
internal sealed partial class SiloStart(IServiceProvider services, ILogger<SiloStart> log)
    : ILifecycleParticipant<ISiloLifecycle>, IHostedService
{
    private const string TooEarly = "The ledger was called before its silo has started. Create ledgers with DeclareSynodLedger. Make other "
        + "calls after 'await app.StartAsync()', in silo.AddStartupTask, or in a hosted service that is registered after UseOrleans.";

    // For a task that the application has launched just before it starts its host.
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(2);

    private readonly TaskCompletionSource _begun = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile bool _isHostStarting;

    public static void AddTo(IServiceCollection services)
    {
        services.AddSingleton<SiloStart>();
        services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>>(all => all.GetRequiredService<SiloStart>());

        // Hosted services start in the order of their registration.
        services.Insert(0, ServiceDescriptor.Singleton<IHostedService, SiloStart>(all => all.GetRequiredService<SiloStart>()));
    }

    public Task StartAsync(CancellationToken cancellationToken)
    {
        _isHostStarting = true;
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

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
            if (_isHostStarting && MayStartWithoutTheCall())
            {
                LogCalledTooEarly(log, TooEarly);
            }
            else if (!_begun.Task.IsCompleted)
            {
                throw new InvalidOperationException(TooEarly);
            }
        }
    }

    // The call may come from a background service, or from a task or timer of one service while another starts slowly.
    private bool MayStartWithoutTheCall()
    {
        // The hosted service of a silo is an internal class of Orleans.
        var orleans = typeof(global::Orleans.Runtime.Silo).Assembly;
        var earlier = services.GetServices<IHostedService>().TakeWhile(one => one.GetType().Assembly != orleans).Where(one => one != this);
        return earlier.ToArray() is [_, _, ..] or [BackgroundService { ExecuteTask.IsCompleted: false }];
    }

    /// <seealso href="docs/operate/runbooks.md#the-ledger-was-called-before-its-silo-has-started"/>
    [LoggerMessage(EventId = 2115, Level = LogLevel.Warning, Message = "{Warning} The call waits for the silo.")]
    private static partial void LogCalledTooEarly(ILogger log, string warning);
}
