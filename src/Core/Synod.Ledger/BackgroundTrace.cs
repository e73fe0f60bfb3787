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

    /// <summary>True if a span belongs to background work. Any caller can send the trace state, so a recorded span never does.</summary>
    public static bool Contains(Activity? span) => span is { Recorded: false, TraceStateString: State };

    /// <summary>
    /// Keeps a span of background work from being exported, and its descendants too. A span with a recorded parent stays, so that no trace
    /// has a gap. Call it when the span starts.
    /// </summary>
    /// <param name="isInternal">True for a span that must never begin a trace, even without the trace state.</param>
    public static void Filter(Activity span, bool isInternal = false)
    {
        ArgumentNullException.ThrowIfNull(span);
        if ((isInternal || span.TraceStateString == State) && !HasRecordedParent(span))
        {
            span.IsAllDataRequested = false;
            span.ActivityTraceFlags &= ~ActivityTraceFlags.Recorded;
            span.TraceStateString = State;
        }
    }

    // A span that was given its parent's context, as a remote call's is, has only that parent's id.
    private static bool HasRecordedParent(Activity span) => span.Parent?.Recorded
        ?? (ActivityContext.TryParse(span.ParentId, null, out var parent) && parent.TraceFlags.HasFlag(ActivityTraceFlags.Recorded));
}
