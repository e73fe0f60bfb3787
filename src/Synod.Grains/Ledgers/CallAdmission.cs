using System.Collections.Concurrent;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Serialization.Invocation;
using Synod.Client;

namespace Synod.Grains;

/// <summary>
/// Limits the calls that a silo's <see cref="FrontGrain"/>s run at once (docs/internals/orleans.md, "Back-pressure"). The others wait
/// here, and are refused shortly before their callers would give up.
/// </summary>
/// <remarks>Heartbeats, votes and the steps of cross-shard commits go to other grains, so they never wait here.</remarks>
internal sealed class CallAdmission(CallLimiter limiter, RefusedCalls refused, IOptions<SiloMessagingOptions> messaging)
    : IIncomingGrainCallFilter
{
    /// <summary>The most running calls. The gateway's default limits admit as many, so it need not refuse any of them.</summary>
    public const int MaxCalls = 2_048;

    /// <summary>The most running calls of a ledger. They fill the message to its shard, and the next one.</summary>
    public const int MaxCallsOfLedger = 2 * CallBatcher.MaxCalls;

    /// <summary>After this wait, a call is refused if the queue is too long to be served in time.</summary>
    /// <remarks>After 20 seconds, Orleans sends a status message for each call, and locks the activation meanwhile.</remarks>
    public static readonly TimeSpan ReviewAfter = TimeSpan.FromSeconds(17);

    // The share of its caller's remaining time that a call may wait. The rest is for its work, or for its refusal to arrive.
    private const double WaitingShare = 5.0 / 6;

    private readonly ConcurrentDictionary<CallId, IInvokable> _waiting = new();

    /// <summary>A silo's limiter. Its waiting calls borrow half of the memory that is set aside for state and not used yet.</summary>
    /// <param name="stateShare">Returns <see cref="StateMemory.Share"/>.</param>
    public static CallLimiter CreateLimiter(Func<double> stateShare)
    {
        var plan = HeapPlan.OfProcess;
        return new CallLimiter(new CallLimits(MaxCalls, MaxCallsOfLedger, WaitingBytes), ClusterPorts.SiloTime);

        long WaitingBytes() => Math.Max(plan.WaitingCalls, (long)(plan.State / 2 * (1 - stateShare())));
    }

    public Task Invoke(IIncomingGrainCallContext context)
    {
        if (context.Grain is not FrontGrain)
        {
            return context.Invoke();
        }

        var called = context.InterfaceMethod.DeclaringType;
        if (called != typeof(ILedgerGrain) && called != typeof(IApiGrain) && called != typeof(IDirectoryGrain))
        {
            return TryCancelWaiting(context) ? Task.CompletedTask : context.Invoke();
        }

        var call = new FrontCall(context);
        return call.Kind == CallKind.Unlimited ? context.Invoke() : AdmitAsync(context, call);
    }

    private async Task AdmitAsync(IIncomingGrainCallContext context, FrontCall call)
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

    private async Task<bool> WaitAsync(IIncomingGrainCallContext context, FrontCall call, string ledger)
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

    // Orleans hands a cancellation to any activation of a stateless worker, which searches all its calls for it. So it misses the calls
    // of the other activations, and a flood of cancellations takes quadratic time.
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
