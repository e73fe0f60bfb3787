using System.Collections.Concurrent;
using System.Diagnostics;

namespace Synod.Client.Tests;

/// <summary>Collects the spans that OpenTelemetry would export. It hears the whole process, so its test must run alone.</summary>
internal sealed class SpanLog : IDisposable
{
    private readonly ConcurrentQueue<Activity> _ended = new();
    private readonly ActivityListener _listener;

    /// <param name="followsParent">True for OpenTelemetry's default sampler, and false for one that takes every span.</param>
    public SpanLog(bool followsParent = true)
    {
        _listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name.StartsWith("Synod.", StringComparison.Ordinal)
                || source.Name is "Microsoft.Orleans.Application",
            Sample = (ref span) => followsParent ? Follow(span.Parent) : ActivitySamplingResult.AllDataAndRecorded,
            ActivityStopped = _ended.Enqueue,
        };
        ActivitySource.AddActivityListener(_listener);
    }

    public Activity[] Exported => [.. _ended.Where(span => span is { IsAllDataRequested: true, Recorded: true })];

    public Activity[] Calls => [.. Exported.Where(span => span is { Source.Name: "Synod.Client", Kind: ActivityKind.Client })];

    public Activity[] Deliveries => [.. Exported.Where(span => span.Kind == ActivityKind.Consumer)];

    /// <summary>For each trace, the name of its first span; "orphan" if that was not exported.</summary>
    public string[] Roots =>
    [
        .. Exported.GroupBy(span => span.TraceId)
            .Select(trace => trace.FirstOrDefault(span => span.ParentId is null)?.OperationName ?? "orphan").Order(StringComparer.Ordinal),
    ];

    public void Dispose() => _listener.Dispose();

    private static ActivitySamplingResult Follow(ActivityContext parent)
    {
        if (parent.TraceId == default || parent.TraceFlags.HasFlag(ActivityTraceFlags.Recorded))
        {
            return ActivitySamplingResult.AllDataAndRecorded;
        }

        return parent.IsRemote ? ActivitySamplingResult.PropagationData : ActivitySamplingResult.None;
    }
}
