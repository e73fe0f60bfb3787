using System.Diagnostics;
using System.Runtime.CompilerServices;

namespace Synod.Client;

/// <summary>Creates the client's spans: one for each call with all its retries, and one for each delivery of events.</summary>
/// <remarks>A span has no ids of accounts or transactions, and no message of an exception, which may name them.</remarks>
internal static class ClientTracing
{
    /// <summary>The name of the <see cref="ActivitySource"/>.</summary>
    public const string Name = "Synod.Client";

    private static readonly ActivitySource Source = new(Name);

    // The requests that a call makes on its way, such as the rounds of a batch, belong to that call's span.
    private static bool WantsCall => Source.HasListeners() && CurrentCall is null && !BackgroundTrace.Contains(Activity.Current);

    private static Activity? CurrentCall => Activity.Current is { Kind: ActivityKind.Client } span && span.Source == Source ? span : null;

    /// <summary>Creates the span of a call for <see cref="RunInAsync"/>; null if the call is not traced.</summary>
    public static Activity? CreateCall(string method, LedgerName ledger) => WantsCall ? Create(method, ledger.Value) : null;

    /// <inheritdoc cref="CreateCall(string, LedgerName)"/>
    public static Activity? CreateCall(string method, ApiRequest request) =>
        WantsCall ? Create(method, ApiPath.LedgerIn(request.Path)) : null;

    /// <summary>Runs a call that may need several requests, in one span if it is traced.</summary>
    public static Task<T> RunAsync<T>(LedgerName ledger, Func<Task<T>> call, [CallerMemberName] string method = "") =>
        CreateCall(method, ledger) is { } span ? RunInAsync(span, call) : call();

    /// <summary>Starts a span, runs a call in it, and ends it.</summary>
    public static async Task<T> RunInAsync<T>(Activity span, Func<Task<T>> call)
    {
        span.Start();
        try
        {
            // The caller of an embedded ledger may block its synchronization context.
            return await call().ConfigureAwait(false);
        }
        catch (Exception e)
        {
            // A refusal by the ledger's rules is a response like any other.
            var isError = e is not (SynodProblemException { Status: 404 or 409 or 422 } or OperationCanceledException);
            NoteException(span, e, isError);
            throw;
        }
        finally
        {
            span.Stop();
        }
    }

    /// <summary>Adds an event to the current call's span.</summary>
    public static void NoteRetry() => CurrentCall?.AddEvent(new ActivityEvent("retry"));

    /// <summary>Hands events to the application's code. That begins a new trace, with links to the requests that caused them.</summary>
    /// <param name="subscriber">The type of the handler, or the interface of the grain.</param>
    /// <param name="events">At least one event, all of one ledger.</param>
    public static async Task DeliverAsync(Type subscriber, IReadOnlyList<LedgerEvent> events, Func<Task> deliver)
    {
        // The subscriber's work is no background work, even if no listener wants this span.
        Activity.Current = null;
        using var span = Source.HasListeners() ? StartDelivery(subscriber, events) : null;
        try
        {
            await deliver();
        }
        catch (Exception e)
        {
            NoteException(span, e, isError: e is not OperationCanceledException);
            throw;
        }
    }

    private static Activity? Create(string method, string? ledger) =>
        Source.CreateActivity("Synod " + method, ActivityKind.Client)?.SetTag("synod.ledger", ledger);

    private static Activity? StartDelivery(Type subscriber, IReadOnlyList<LedgerEvent> events)
    {
        var links = new List<ActivityLink>();
        foreach (var traceParent in events.Select(happened => happened.TraceParent).Distinct())
        {
            if (ActivityContext.TryParse(traceParent, null, isRemote: true, out var cause))
            {
                links.Add(new ActivityLink(cause));
            }
        }

        var name = "Synod events for " + subscriber.Name;
        var span = Source.StartActivity(name, ActivityKind.Consumer, parentContext: default, tags: null, links);
        return span?.SetTag("synod.ledger", ApiPath.LedgerIn(events[0].Source.TrimStart('/'))).SetTag("synod.events", events.Count);
    }

    private static void NoteException(Activity? span, Exception e, bool isError)
    {
        var outcome = e is SynodProblemException { Problem.Code: { Length: > 0 } code } ? code : e.GetType().Name;
        span?.SetTag("synod.outcome", outcome);
        if (isError)
        {
            span?.SetStatus(ActivityStatusCode.Error, outcome);
        }
    }
}
