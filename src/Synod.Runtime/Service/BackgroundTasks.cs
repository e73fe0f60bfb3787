using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Synod.Runtime;

/// <summary>Runs background loops, logs their unexpected failures, and collects their health warnings for the status.</summary>
/// <remarks>
/// A loop whose rounds are safe to repeat runs them in <see cref="TryRoundAsync"/>. An exception that leaves a loop ends it,
/// since its state is unknown. Loops run on the caller's scheduler, and nothing is kept of one that was told to stop.
/// </remarks>
/// <param name="log">Gets each failure when it begins.</param>
public sealed partial class BackgroundTasks(ILogger log)
{
    private readonly ConcurrentQueue<Func<IEnumerable<Trouble>>> _sources = [];
    private readonly ConcurrentDictionary<object, Trouble> _stopped = new();
    private readonly RoundFailures _rounds = new(log);

    /// <summary>The work that fails now.</summary>
    public IReadOnlyList<Trouble> Troubles =>
    [
        .. _sources.SelectMany(read => read()),
        .. _stopped.Values.Union(_rounds.Troubles).OrderBy(trouble => trouble.Text, StringComparer.Ordinal),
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
            var text = $"The background task '{work.ToString().ToLowerInvariant()}' has stopped until a restart. {e.Message}";
            LogStopped(log, e, text, work);
            _stopped[key] = new Trouble(work, text);
            stop.Register(() => _stopped.TryRemove(key, out _));
        }
    }

    /// <summary>Runs one round of a loop, and never throws. A failure is reported until a later round succeeds.</summary>
    /// <param name="harm">What a failure means, in a sentence. It identifies the loop.</param>
    public async Task TryRoundAsync(BackgroundWork work, string harm, Func<Task> round)
    {
        try
        {
            await round();
            _rounds.Clear(harm);
        }
        catch (Exception e)
        {
            _rounds.Report(harm, new Trouble(work, $"{harm} {e.Message}"), e);
        }
    }

    /// <summary>A background task has stopped until a restart.</summary>
    /// <seealso href="docs/operate/runbooks.md#an-unexpected-error-is-logged"/>
    [LoggerMessage(EventId = 2602, Level = LogLevel.Critical, Message = "{Trouble}")]
    private static partial void LogStopped(ILogger log, Exception cause, string trouble, BackgroundWork Work);
}
