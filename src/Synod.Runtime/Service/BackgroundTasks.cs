using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Synod.Runtime;

/// <summary>Runs background loops, logs their unexpected failures, and collects their health warnings for the status.</summary>
/// <remarks>
/// A loop whose rounds are safe to repeat runs them in <see cref="TryRoundAsync"/>. An exception that leaves a loop ends it,
/// since its state is unknown. Loops run on the caller's scheduler, and nothing is kept of one that was told to stop.
/// </remarks>
/// <param name="log">Gets each failure when it begins.</param>
public sealed class BackgroundTasks(ILogger log)
{
    private readonly ConcurrentQueue<Func<IEnumerable<Trouble>>> _sources = [];
    private readonly ConcurrentDictionary<object, Trouble> _failures = new();

    /// <summary>The work that fails now.</summary>
    public IReadOnlyList<Trouble> Troubles =>
    [
        .. _sources.SelectMany(read => read()),
        .. _failures.Values.Distinct().OrderBy(trouble => trouble.Text, StringComparer.Ordinal),
    ];

    /// <summary>Adds the warnings that some work keeps itself.</summary>
    public void Watch(Func<IEnumerable<Trouble>> read) => _sources.Enqueue(read);

    /// <summary>As <see cref="RunAsync"/>, for a loop whose end need not be awaited.</summary>
    public void Start(BackgroundWork work, Func<CancellationToken, Task> loop, CancellationToken stop) => _ = RunAsync(work, loop, stop);

    /// <summary>Runs a loop, and never throws. A failure is reported until <paramref name="stop"/> is cancelled.</summary>
    public async Task RunAsync(BackgroundWork work, Func<CancellationToken, Task> loop, CancellationToken stop)
    {
        try
        {
            await loop(stop);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The normal end.
        }
        catch (Exception e)
        {
            var key = new object();
            Report(key, work, $"The background task '{work.ToString().ToLowerInvariant()}' has stopped until a restart.", e);
            stop.Register(() => _failures.TryRemove(key, out _));
        }
    }

    /// <summary>Runs one round of a loop, and never throws. A failure is reported until a later round succeeds.</summary>
    /// <param name="harm">What a failure means, in a sentence. It identifies the loop.</param>
    public async Task TryRoundAsync(BackgroundWork work, string harm, Func<Task> round)
    {
        try
        {
            await round();
            _failures.TryRemove(harm, out _);
        }
        catch (Exception e)
        {
            Report(harm, work, harm, e);
        }
    }

    private void Report(object key, BackgroundWork work, string harm, Exception failure)
    {
        var trouble = new Trouble(work, $"{harm} {failure.Message}");
        if (!_failures.ContainsKey(key))
        {
            log.LogCritical(failure, "{Trouble}", trouble.Text);
        }

        _failures[key] = trouble;
    }
}
