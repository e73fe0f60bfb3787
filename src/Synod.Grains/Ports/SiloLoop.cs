namespace Synod.Grains;

/// <summary>Work that goes on for as long as the silo holds shards.</summary>
internal abstract class SiloLoop : ILifecycleParticipant<ISiloLifecycle>, IDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private Task _running = Task.CompletedTask;

    /// <summary>
    /// The stage at which it starts: by default one before the shards are read. Reading them may need a repaired record, or acceptors added
    /// since the silo started.
    /// </summary>
    protected virtual int Stage => ServiceLifecycleStage.ApplicationServices - 1;

    /// <summary>The silo's start waits for this.</summary>
    protected virtual Task Started => Task.CompletedTask;

    public void Participate(ISiloLifecycle observer) => observer.Subscribe(GetType().Name, Stage, StartAsync, StopAsync);

    // A silo that failed to start is disposed of without a stop.
    public void Dispose() => _stop.Cancel();

    /// <summary>Works until it is stopped. It never throws.</summary>
    protected abstract Task RunAsync(CancellationToken stop);

    private Task StartAsync(CancellationToken cancellationToken)
    {
        _running = Task.Run(() => RunAsync(_stop.Token), CancellationToken.None);
        return Started.WaitAsync(cancellationToken);
    }

    private async Task StopAsync(CancellationToken cancellationToken)
    {
        await _stop.CancelAsync();
        await _running;
    }
}
