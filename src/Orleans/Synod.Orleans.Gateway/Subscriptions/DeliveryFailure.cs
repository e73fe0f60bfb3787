using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using Orleans.Runtime.Messaging;
using Synod.Client;
using Synod.Gateway;
using Synod.Grains;

namespace Synod.Orleans;

/// <summary>A failed step of a subscription, which is then repeated.</summary>
/// <param name="Problem">What is wrong, for the log and the health check.</param>
/// <param name="IsPassing">True if the problem is one that ends by itself.</param>
/// <param name="Cause">The exception of the application's grain, of its storage or of the ledger's client.</param>
internal sealed record DeliveryFailure(string Problem, bool IsPassing, Exception Cause)
{
    private const string LostHistory = "The ledger no longer has the events up to its position, as after a recovery with data loss. "
        + "To go on from the last common event, run 'synod subscription resume' with the ledger's name. "
        + "Your own silo serves that command through MapSynodGateway().";

    private static readonly Counter<long> Failures = new Meter(GatewayTelemetry.Name).CreateCounter<long>(
        "synod.subscription.failures", "{failure}", "Failed attempts to deliver events to grains, by subscription.");

    /// <summary>True if Orleans has lost a call because a silo has ended. That is no fault of the application's grain.</summary>
    public bool IsLostCall => Cause is SiloUnavailableException or OrleansMessageRejectionException or ConnectionFailedException;

    public LogLevel Level => IsPassing ? LogLevel.Warning : LogLevel.Error;

    public DeliveryState State { get; private init; } = IsPassing ? DeliveryState.Waiting : DeliveryState.Stopped;

    /// <summary>Describes an exception, and counts it in the metric.</summary>
    public static DeliveryFailure Count(Subscription subscription, Exception e)
    {
        Failures.Add(1, new KeyValuePair<string, object?>("subscription", subscription.Key));
        return e switch
        {
            SubscriberException or PositionException => new(e.Message, IsPassing: false, e.InnerException!),
            SynodProblemException { Status: 410, Problem.After: not null } => new(LostHistory, IsPassing: false, e)
            {
                State = DeliveryState.HistoryLost,
            },

            // A wrong key, cursor, query or function for keys is not cured by waiting.
            not SynodException or SynodProblemException { Status: 400 or 401 or 403 or 410 } =>
                new($"The events cannot be read: {e.Message}", IsPassing: false, e),
            _ => new($"It waits for the ledger: {e.Message}", IsPassing: true, e),
        };
    }
}

/// <summary>A call to a grain of the application has failed.</summary>
internal sealed class SubscriberException(string message, Exception cause) : Exception(message, cause);

/// <summary>A call to the grain storage of the application has failed.</summary>
/// <param name="verb">"read", "saved" or "cleared".</param>
internal sealed class PositionException(string verb, Exception cause) : Exception($"The position cannot be {verb}: {cause.Message}", cause);
