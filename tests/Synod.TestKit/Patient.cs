using Microsoft.Extensions.DependencyInjection;
using Orleans.Configuration;
using Synod.Client;

namespace Synod.TestKit;

/// <summary>
/// Lifts the deadlines that are options of the client or of Orleans. <see cref="Engine.Ports.Timeouts"/> has the service's.
/// </summary>
internal static class Patient
{
    private static readonly TimeSpan Never = TimeSpan.FromDays(1);

    public static RetryPolicy Retry { get; } = new() { AttemptTime = Never, TotalTime = Never };

    public static SynodClient Client(HttpClient http) => new(http, new SynodClientOptions { Retry = Retry });

    /// <summary>For the silos and clients of a cluster that loses no silo: a call to a lost one may end only by its deadline.</summary>
    public static void LiftOrleansTimeouts(this IServiceCollection services) => services
        .Configure<ConnectionOptions>(connections => connections.OpenConnectionTimeout = Never)
        .Configure<SiloMessagingOptions>(messages => messages.ResponseTimeout = messages.SystemResponseTimeout = Never)
        .Configure<ClientMessagingOptions>(messages => messages.ResponseTimeout = Never);
}
