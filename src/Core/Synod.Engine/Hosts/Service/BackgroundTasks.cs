using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Synod.Engine.Ports;

namespace Synod.Engine.Hosts;

/// <summary>Runs background loops, logs their unexpected failures, and collects their health warnings for the status.</summary>
/// <remarks>
/// A loop whose iterations (rounds) are safe to repeat runs each of them in <see cref="TryRoundAsync"/>. An exception that escapes a loop
/// ends that loop, because its state is then unknown. Loops run on the caller's scheduler. This class keeps nothing about a loop after the
/// loop was told to stop.
/// </remarks>
/// <param name="log">Logs each failure once, when it begins.</param>
public sealed partial class BackgroundTasks(ILogger log)
{
    private readonly ConcurrentQueue<Func<IEnumerable<Trouble>>> _sources = [];
    private readonly ConcurrentDictionary<object, Trouble> _stopped = new();
    private readonly BackgroundFailures _rounds = new(log);

    /// <summary>The health warnings of all background tasks that are failing now.</summary>
    public IReadOnlyList<Trouble> Troubles =>
    [
        .. _sources.SelectMany(read => read()),
        .. _stopped.Values.Union(_rounds.Troubles).OrderBy(trouble => trouble.Text, StringComparer.Ordinal),
    ];

    /// <summary>Registers a source of health warnings for <see cref="Troubles"/>. It is for tasks that track their own failures.</summary>
    public void Watch(Func<IEnumerable<Trouble>> read) => _sources.Enqueue(read);

    /// <summary>Starts a loop like <see cref="RunAsync"/>, for a caller that need not wait for the loop to end.</summary>
    public void Start(BackgroundWork work, Func<CancellationToken, Task> loop, CancellationToken stop) => _ = RunAsync(work, loop, stop);

    /// <summary>
    /// Runs a loop, and never throws. If the loop throws, the failure is logged, and stays in <see cref="Troubles"/> until
    /// <paramref name="stop"/> is cancelled.
    /// </summary>
    public async Task RunAsync(BackgroundWork work, Func<CancellationToken, Task> loop, CancellationToken stop)
    {
        try
        {
            ShardTracing.BeginBackground();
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
    /// <param name="harm">
    /// A sentence that tells the operator the consequence of a failure. It is also the key under which the failure is tracked.
    /// </param>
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
