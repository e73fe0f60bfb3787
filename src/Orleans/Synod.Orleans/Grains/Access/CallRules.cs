using Microsoft.Extensions.Options;

namespace Synod.Grains;

/// <summary>What the caller of a grain's method must show, once the store has an API key.</summary>
internal enum CallRule
{
    /// <summary>Nothing. The call carries no credentials from a silo.</summary>
    Unchecked,

    /// <summary>A <see cref="DeliveryPass"/>, also in a store without keys.</summary>
    Delivery,

    /// <summary>A <see cref="SiloPass"/>.</summary>
    Silos,

    /// <summary>A <see cref="SiloPass"/>, or a key with the right of the method's <see cref="TakesAttribute"/>.</summary>
    Ledger,

    /// <summary>A <see cref="SiloPass"/>, or a key with the permission <c>call</c> for the grain.</summary>
    Application,
}

/// <summary>Finds the rule of a call. The calling silo and the called one must come to the same result.</summary>
internal sealed class CallRules(IOptions<GrainAccessOptions> access, IOptions<DedicatedSiloOptions> silo)
{
    /// <summary>The internal interface through which Orleans cancels a call.</summary>
    public const string CancellationName = "Orleans.Runtime.IGrainCallCancellationExtension";

    // Both interfaces are internal to Orleans. A timer's tick passes the incoming filters, but no outgoing one. Its request cannot be
    // serialized, so no client can send one.
    private static readonly Type? Timer = typeof(global::Orleans.Runtime.Silo).Assembly.GetType("Orleans.Runtime.IGrainTimerInvoker");
    private static readonly Type? Cancellation = typeof(IManagementGrain).Assembly.GetType(CancellationName);

    private readonly bool _knowsCallers = access.Value.KnowsCallers;
    private readonly bool _guardsManagement = access.Value.KnowsCallers || silo.Value.IsDedicated;

    /// <summary>False if this version of Orleans has other names for the calls of timers and cancellations.</summary>
    public static bool KnowsOrleansCalls => Timer is not null && Cancellation is not null;

    /// <summary>True if the grain type is one of Synod's.</summary>
    public static bool IsOfSynod(GrainType type) => type.AsSpan().StartsWith("synod."u8);

    public CallRule Of(IGrainCallContext call)
    {
        var called = call.InterfaceMethod.DeclaringType!;
        if (called.Assembly == typeof(CallRules).Assembly)
        {
            return CallRule.Silos;
        }

        return called.Assembly == typeof(ILedgerGrain).Assembly ? OfContract(called) : OfForeign(called, call.TargetId);
    }

    private CallRule OfContract(Type called)
    {
        if (called == typeof(ISynodSubscriber) || called == typeof(ISynodBatchSubscriber))
        {
            return CallRule.Delivery;
        }

        // The gateway checks the key or token in each call of IApiGrain. IEventSender only compares a token.
        if (called == typeof(IApiGrain) || called == typeof(IEventSender))
        {
            return CallRule.Unchecked;
        }

        // In an application's own cluster, silos without the ledger also host and wake subscriptions, and they have no pass.
        if (called == typeof(ISubscriptionGrain) || called == typeof(IPrefixSubscriptionGrain) || called == typeof(IWatchGrain))
        {
            return _knowsCallers ? CallRule.Silos : CallRule.Unchecked;
        }

        return CallRule.Ledger;
    }

    private CallRule OfForeign(Type called, GrainId target)
    {
        if (target.IsClient() || (target.IsSystemTarget() && !target.Type.IsGrainService()) || called == Timer)
        {
            return CallRule.Unchecked;
        }

        // Orleans' extensions can deactivate or move any grain. A caller of IApiGrain cancels its own calls without a key in the context.
        if (IsOfSynod(target.Type))
        {
            return called == Cancellation || !_guardsManagement ? CallRule.Unchecked : CallRule.Ledger;
        }

        if (called.IsAssignableFrom(typeof(IManagementGrain)))
        {
            return _guardsManagement ? CallRule.Ledger : CallRule.Unchecked;
        }

        // That includes the grains with which Orleans serves the application, such as those of streams and of storage in memory.
        return _knowsCallers ? CallRule.Application : CallRule.Unchecked;
    }
}
