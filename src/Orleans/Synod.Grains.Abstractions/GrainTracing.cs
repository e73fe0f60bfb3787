using System.Collections.Concurrent;
using System.Diagnostics;

namespace Synod.Grains;

/// <summary>Keeps the calls of Synod's own grains from beginning traces, under Orleans' <c>AddActivityPropagation</c>.</summary>
/// <remarks>
/// Orleans makes a span for each grain call, and cannot tell a heartbeat from a call of the application. A call filter could drop that span
/// only if it came after Orleans' own, and would cost each call something in a silo without tracing. So this is a listener of Orleans'
/// activity source, which like the source belongs to the process. It never asks for a span to be recorded.
/// </remarks>
internal static class GrainTracing
{
    private const string SourceOfOrleans = "Microsoft.Orleans.Application";

    // By the name of a call's span: true if only Synod itself makes that call.
    private static readonly ConcurrentDictionary<string, bool> Calls = new();

    static GrainTracing()
    {
        Add([typeof(IApiGrain), typeof(ISynodSubscriber), typeof(ISynodBatchSubscriber)], isInternal: false);
        Add([typeof(IEventSender), typeof(IPrefixSubscriptionGrain), typeof(ISubscriptionGrain), typeof(IWatchGrain)], isInternal: true);
        ActivitySource.AddActivityListener(new ActivityListener
        {
            ShouldListenTo = source => source.Name == SourceOfOrleans,
            Sample = Sample,
            ActivityStarted = DropIfBackground,
        });
    }

    /// <summary>Starts the listener, unless the process has it already.</summary>
    /// <param name="internalGrains">Further grain interfaces that only Synod itself calls.</param>
    public static void Listen(params Type[] internalGrains) => Add(internalGrains, isInternal: true);

    /// <summary>True for the span of a call that only Synod itself makes, such as <c>IShardGrain/CallAsync</c>.</summary>
    public static bool IsInternal(string spanName) => Calls.TryGetValue(spanName, out var isInternal) && isInternal;

    private static void Add(Type[] grains, bool isInternal)
    {
        foreach (var name in grains.SelectMany(grain => grain.GetMethods(), (grain, method) => $"{grain.Name}/{method.Name}"))
        {
            Calls[name] = isInternal;
        }
    }

    // OpenTelemetry creates no span under a local parent that is not sampled. Orleans then sends no trace context, and the called silo
    // would begin a trace. A span without data makes Orleans send the context.
    private static ActivitySamplingResult Sample(ref ActivityCreationOptions<ActivityContext> span)
    {
        var needsContext = span.Kind == ActivityKind.Client
            && Activity.Current is { Recorded: false } parent
            && (parent.Source.HasListeners() || BackgroundTrace.Contains(parent))
            && Calls.ContainsKey(span.Name);
        return needsContext ? ActivitySamplingResult.PropagationData : ActivitySamplingResult.None;
    }

    private static void DropIfBackground(Activity span)
    {
        if (span.IsAllDataRequested)
        {
            BackgroundTrace.Filter(span, IsInternal(span.OperationName));
        }
    }
}
