namespace Synod.Client;

/// <summary>Work that the first caller begins, and that all callers wait for. After a failure, the next caller begins it again.</summary>
/// <param name="work">The work. A wait from inside it returns at once, so it may use a client whose calls wait for it.</param>
internal sealed class SharedRun(Func<Task> work)
{
    private readonly AsyncLocal<bool> _isInside = new();
    private readonly object _lock = new();
    private volatile Task? _run;

    /// <param name="cancellationToken">Ends the wait, but not the work.</param>
    public Task WaitAsync(CancellationToken cancellationToken)
    {
        if (_run is { IsCompletedSuccessfully: true } || _isInside.Value)
        {
            return Task.CompletedTask;
        }

        lock (_lock)
        {
            if (_run is null or { IsFaulted: true } or { IsCanceled: true })
            {
                _run = Task.Run(RunAsync, CancellationToken.None);
            }

            return _run.WaitAsync(cancellationToken);
        }
    }

    private async Task RunAsync()
    {
        BackgroundTrace.Begin();
        _isInside.Value = true;
        await work();
    }
}
