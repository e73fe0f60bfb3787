using Microsoft.Extensions.Options;
using Synod.Grains;
using Synod.Orleans;

namespace Synod.Silo;

/// <summary>
/// In a cluster with keys, admits only silos and client apps with a valid key to the application's grains, which may use the whole ledger.
/// <see cref="GrainAccess"/> guards Synod's own grains.
/// </summary>
/// <remarks>
/// A client chooses the sender that its messages name, so silos prove themselves by their secret. They send it even if the application has
/// turned the check off, so that a rolling deployment can turn it on.
/// </remarks>
internal sealed class ApplicationGrainAccess(ClusterPorts ports, IOptions<SynodHostOptions> options)
    : IIncomingGrainCallFilter, IOutgoingGrainCallFilter
{
    private readonly GrainCallers _callers = new(ports);
    private readonly bool _requiresKey = options.Value.RequireApiKeyForGrains;

    public static void AddTo(ISiloBuilder silo) =>
        silo.AddIncomingGrainCallFilter<ApplicationGrainAccess>().AddOutgoingGrainCallFilter<ApplicationGrainAccess>();

    public Task Invoke(IOutgoingGrainCallContext context)
    {
        if (context.TargetId.IsClient())
        {
            // An activation runs with the context of its first call, and may notify a client's observer.
            RequestContext.Remove(SynodKey.ContextName);
        }
        else if (IsGuarded(context.TargetId))
        {
            _callers.SendSiloSecret();
        }

        return context.Invoke();
    }

    public Task Invoke(IIncomingGrainCallContext context)
    {
        if (!IsGuarded(context.TargetId) || IsTimer(context))
        {
            return context.Invoke();
        }

        var sent = GrainCallers.Sent;
        if (_requiresKey && !_callers.IsSilo(sent) && ports.Access?.Keys is { } keys)
        {
            _callers.RequireKey(keys, sent);
        }

        // The grain may log its context, and Orleans' streams store it.
        RequestContext.Remove(SynodKey.ContextName);
        return context.Invoke();
    }

    // That includes the grains with which Orleans serves the application, such as those of streams and of storage in memory.
    private static bool IsGuarded(GrainId target) =>
        !target.IsClient() && (!target.IsSystemTarget() || target.Type.IsGrainService()) && !target.Type.AsSpan().StartsWith("synod."u8);

    // A tick passes the incoming filters, but no outgoing one. Its request cannot be serialized, so no client can send one.
    private static bool IsTimer(IIncomingGrainCallContext context) =>
        context.InterfaceMethod.DeclaringType is { Name: "IGrainTimerInvoker" } invoker
        && invoker.Assembly == typeof(global::Orleans.Runtime.Silo).Assembly;
}
