using System.Collections.Concurrent;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Serialization.Invocation;
using Synod.Client;

namespace Synod.Grains;

/// <summary>
/// Limits the calls that a silo's <see cref="RouterGrain"/>s run at once (docs/internals/orleans.md, "Back-pressure"). Further calls wait
/// here, and are refused shortly before their callers would give up.
/// </summary>
/// <remarks>Heartbeats, votes and the steps of cross-shard commits go to other grains, so they never wait here.</remarks>
internal sealed class CallAdmission(CallLimiter limiter, RefusedCalls refused, IOptions<SiloMessagingOptions> messaging)
    : IIncomingGrainCallFilter
{
    /// <summary>
    /// The most calls that run at once on a silo. The gateway's default limits allow as many, so the gateway need not refuse an admitted
    /// call.
    /// </summary>
    public const int MaxCalls = 2_048;

    /// <summary>The most calls that run at once for one ledger. The other half of the silo's calls stays free for other ledgers.</summary>
    public const int MaxCallsOfLedger = MaxCalls / 2;

    /// <summary>After this wait, a call is refused if the queue is too long to be served in time.</summary>
    /// <remarks>
    /// This wait is below 20 seconds, after which Orleans sends a status message for each waiting call and locks the activation to do so.
    /// </remarks>
    public static readonly TimeSpan ReviewAfter = TimeSpan.FromSeconds(17);

    // A call may wait in the queue for this fraction of the time until its caller gives up. The rest is for running the call, or for its
    // refusal to reach the caller.
    private const double WaitingShare = 5.0 / 6;

    private readonly ConcurrentDictionary<CallId, IInvokable> _waiting = new();

    /// <summary>
    /// Creates the limiter of a silo's concurrent calls. The calls that wait may use the larger of two amounts of memory: their own budget,
    /// or half of the memory that is reserved for the ledgers' state but not in use.
    /// </summary>
    /// <param name="stateShare">
    /// Returns the fraction of the memory for the ledgers' state that is in use (<see cref="StateMemory.Share"/>).
    /// </param>
    public static CallLimiter CreateLimiter(Func<double> stateShare)
    {
        var plan = HeapPlan.OfProcess;
        return new CallLimiter(new CallLimits(MaxCalls, MaxCallsOfLedger, WaitingBytes), ClusterPorts.SiloTime);

        long WaitingBytes() => Math.Max(plan.WaitingCalls, (long)(plan.State / 2 * (1 - stateShare())));
    }

    public Task Invoke(IIncomingGrainCallContext context)
    {
        if (context.Grain is not RouterGrain)
        {
            return context.Invoke();
        }

        var called = context.InterfaceMethod.DeclaringType;
        if (called != typeof(ILedgerGrain) && called != typeof(IApiGrain))
        {
            return TryCancelWaiting(context) ? Task.CompletedTask : context.Invoke();
        }

        var call = new RouterCall(context);
        return call.Kind == CallKind.Unlimited ? context.Invoke() : AdmitAsync(context, call);
    }

    private async Task AdmitAsync(IIncomingGrainCallContext context, RouterCall call)
    {
        var ledger = call.Ledger;
        if (!limiter.TryEnter(ledger) && !await WaitAsync(context, call, ledger))
        {
            context.Response = call.Refusal;
            return;
        }

        try
        {
            await context.Invoke();
        }
        finally
        {
            limiter.Leave(ledger);
        }
    }

    private async Task<bool> WaitAsync(IIncomingGrainCallContext context, RouterCall call, string ledger)
    {
        var patience = call.FindTimeLeft(messaging.Value.ResponseTimeout) * WaitingShare;
        var waiting = new WaitingCall(ledger, call.Kind == CallKind.Urgent, call.ContentBytes, patience) { ReviewAfter = ReviewAfter };
        var cancellation = context.Request.GetCancellationToken();
        var id = OrleansMessage.FindId(context);
        var isListed = id is not null && _waiting.TryAdd(id.Value, context.Request);
        RefusedCalls.CountWaiting(1);
        bool isAdmitted;
        try
        {
            isAdmitted = await limiter.WaitAsync(waiting, cancellation);
        }
        finally
        {
            RefusedCalls.CountWaiting(-1);
            if (isListed)
            {
                _waiting.TryRemove(id!.Value, out _);
            }
        }

        if (!isAdmitted && !cancellation.IsCancellationRequested)
        {
            refused.Note();
        }

        return isAdmitted;
    }

    // If this call is Orleans' cancellation of a waiting call, cancels that call here and returns true. Orleans would hand the cancellation
    // to any one activation of the stateless worker, which searches only its own calls, one by one. It would miss the calls of other
    // activations, and a flood of cancellations would take quadratic time.
    private bool TryCancelWaiting(IIncomingGrainCallContext context)
    {
        if (OrleansMessage.FindCancelled(context) is not { } id || !_waiting.TryRemove(id, out var request))
        {
            return false;
        }

        try
        {
            request.TryCancel();
        }
        catch (ObjectDisposedException)
        {
            // The call has ended meanwhile.
        }

        context.Response = Response.Completed;
        return true;
    }
}
