using System.ComponentModel;
using System.Diagnostics;

namespace Synod.Ledger;

/// <summary>Keeps Synod's background work, such as polls and heartbeats, out of traces.</summary>
/// <remarks>
/// Without a current activity, each request of a loop would begin a trace. So a loop runs under an activity that is not sampled, and
/// samplers that follow the parent record nothing below it. Its trace state travels with HTTP requests and grain calls, so that
/// <see cref="Filter"/> recognizes such spans in any process, whatever the sampler. The class is here because the client and the engine
/// share no higher project.
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class BackgroundTrace
{
    private const string State = "synod=background";

    /// <summary>Leaves the caller's trace for the rest of the calling method, which must be <c>async</c>.</summary>
    public static void Begin()
    {
        Activity.Current = null;
        var root = new Activity("background") { IsAllDataRequested = false, TraceStateString = State };
        root.SetIdFormat(ActivityIdFormat.W3C).Start();
    }

    /// <summary>True if a span belongs to background work.</summary>
    public static bool Contains(Activity? span) => span?.TraceStateString == State;

    /// <summary>Keeps a span from being exported if it belongs to background work. Call it when the span starts.</summary>
    public static void Filter(Activity span)
    {
        if (Contains(span))
        {
            Drop(span);
        }
    }

    /// <summary>Keeps a span from being exported, and makes its descendants background work. Call it when the span starts.</summary>
    public static void Drop(Activity span)
    {
        ArgumentNullException.ThrowIfNull(span);
        span.IsAllDataRequested = false;
        span.ActivityTraceFlags &= ~ActivityTraceFlags.Recorded;
        span.TraceStateString = State;
    }
}
