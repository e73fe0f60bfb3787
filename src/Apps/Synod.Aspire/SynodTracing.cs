using System.Diagnostics;
using Synod.Ledger;

namespace OpenTelemetry.Trace;

/// <summary>Adds Synod to OpenTelemetry's tracing.</summary>
public static class SynodTracing
{
    /// <summary>
    /// Subscribes to the spans of Synod's clients, and of a ledger in this process. It drops the spans that Synod's background work causes
    /// in other libraries, such as the HTTP requests of an event handler's polls, even if the sampler takes every span.
    /// </summary>
    /// <param name="traces">The application's tracing.</param>
    public static TracerProviderBuilder AddSynodInstrumentation(this TracerProviderBuilder traces)
    {
        ArgumentNullException.ThrowIfNull(traces);
        return traces.AddSource("Synod.*").AddProcessor(new BackgroundFilter());
    }

    private sealed class BackgroundFilter : BaseProcessor<Activity>
    {
        public override void OnStart(Activity data)
        {
            // Otherwise any client of the application could hide its requests, by sending the trace state of background work.
            if (data.Kind != ActivityKind.Server)
            {
                BackgroundTrace.Filter(data);
            }
        }
    }
}
