using System.Diagnostics.Tracing;

namespace Synod.Simulation;

/// <summary>
/// Reports work at the moment when a thread queues it to the pool. A <see cref="World"/> notices only work that comes back before the
/// test ends, which is a race, and its stack trace no longer shows the cause.
/// </summary>
internal sealed class ThreadPoolWatch : EventListener
{
    private const EventKeywords ThreadPoolEvents = (EventKeywords)2;
    private const int EnqueueWorkEvent = 30;

    private static readonly Lazy<ThreadPoolWatch> Instance = new(Start);

    private readonly ThreadLocal<Action?> _report = new();

    /// <summary>Runs code, and calls <paramref name="report"/> whenever this thread queues work meanwhile.</summary>
    public static void Run(Action code, Action report) => Instance.Value.Watch(code, report);

    public override void Dispose()
    {
        base.Dispose();
        _report.Dispose();
    }

    protected override void OnEventSourceCreated(EventSource eventSource)
    {
        if (eventSource.Name == "System.Diagnostics.Eventing.FrameworkEventSource")
        {
            EnableEvents(eventSource, EventLevel.Verbose, ThreadPoolEvents);
        }
    }

    protected override void OnEventWritten(EventWrittenEventArgs eventData)
    {
        if (eventData.EventId == EnqueueWorkEvent)
        {
            _report.Value?.Invoke();
        }
    }

    // The pool notices a new listener only when it dispatches work.
    private static ThreadPoolWatch Start()
    {
        var (watch, isReported) = (new ThreadPoolWatch(), false);
        watch.Watch(() => SpinWait.SpinUntil(() => ThreadPool.QueueUserWorkItem(_ => { }) && isReported), () => isReported = true);
        return watch;
    }

    private void Watch(Action code, Action report)
    {
        var outer = _report.Value;
        _report.Value = report;
        try
        {
            code();
        }
        finally
        {
            _report.Value = outer;
        }
    }
}
