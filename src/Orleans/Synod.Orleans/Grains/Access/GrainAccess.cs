using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;

namespace Synod.Grains;

/// <summary>
/// The incoming call filter for access control. It enforces each call's <see cref="CallRule"/>, sets the call's author and
/// <see cref="GrainCaller"/>, and keeps keys and passes from the application (docs/internals/orleans.md, "Callers").
/// </summary>
/// <param name="callers">Null in a silo without the ledger, which can check only deliveries.</param>
internal sealed class GrainAccess(
    CallRules rules, DeliveryCheck deliveries, IOptions<GrainAccessOptions> options, GrainCallers? callers = null)
    : IIncomingGrainCallFilter
{
    private readonly KeyWaits _waits = new(ClusterPorts.SiloTime);

    /// <summary>Adds the filter ahead of the application's own, so that those see no key. A second call changes nothing.</summary>
    public static void AddTo(IServiceCollection services)
    {
        if (services.Any(service => service.ServiceType == typeof(CallRules)))
        {
            return;
        }

        services.AddSingleton<CallRules>();
        services.AddSingleton<DeliveryCheck>();
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IConfigureGrainTypeComponents, ActivationContext>());
        services.Insert(0, ServiceDescriptor.Singleton<IIncomingGrainCallFilter, GrainAccess>());
    }

    public Task Invoke(IIncomingGrainCallContext context)
    {
        var rule = rules.Of(context);
        var sent = RequestContext.Get(SynodKey.ContextName);
        var pass = callers?.FindPass(sent);
        if (pass is not null && rule is CallRule.Silos or CallRule.Ledger)
        {
            // The pass stays in the context of Synod's own grains, since each change copies the whole context.
            return InvokeFor(pass.Author, context);
        }

        RequestContext.Remove(SynodKey.ContextName);
        if (rule == CallRule.Delivery)
        {
            return DeliverAsync(context);
        }

        if (rule == CallRule.Unchecked || callers is null)
        {
            return context.Invoke();
        }

        if (pass is not null)
        {
            return InvokeForAsync(pass.Caller, context);
        }

        return rule != CallRule.Silos && sent is string secret && callers.MayBeNew(secret) && _waits.Allow(context.TargetContext)
            ? LookUpAndAdmitAsync(context, callers, secret, rule)
            : Admit(context, callers, sent, rule);
    }

    private static GrainCaller CallerOf(AccessKey key) => GrainCaller.OfKey(key.Name, key.May, key.Author);

    private static Task InvokeFor(AuthorId author, IIncomingGrainCallContext context) =>
        author == Authorship.Current ? context.Invoke() : InvokeForAsync(author, context);

    private static async Task InvokeForAsync(AuthorId author, IIncomingGrainCallContext context)
    {
        Authorship.Current = author;
        await context.Invoke();
    }

    private static async Task InvokeForAsync(GrainCaller? caller, IIncomingGrainCallContext context)
    {
        GrainCaller.Begin(caller);
        await context.Invoke();
    }

    // Checks a client app's call of one of Synod's grains, and returns its author.
    private static AuthorId AdmitToSynod(IIncomingGrainCallContext context, GrainCallers callers, object? sent, CallRule rule)
    {
        if (rule == CallRule.Silos && callers.Access?.Keys is not null)
        {
            throw new UnauthorizedAccessException("Only silos call this grain.");
        }

        var key = callers.RequireKey(sent);
        if (key is not null)
        {
            GrainPermissions.RequireForLedger(key, context);
        }

        Charge(context, callers.Access, key);
        return key?.Author ?? AuthorId.None;
    }

    // Counts a call's commands against the caller's rate limit. Without API keys, all client apps share one limit.
    private static void Charge(IIncomingGrainCallContext context, AccessControl? access, AccessKey? key)
    {
        if (access is null || context.InterfaceMethod.DeclaringType != typeof(ILedgerGrain) || context.Request.GetArgumentCount() == 0)
        {
            return;
        }

        var items = ItemsOf(context.Request.GetArgument(0));
        if (items > 0 && access.Rates.Charge(key?.Name ?? "", key?.Rate, items) is var (why, _))
        {
            throw new UnavailableException(UnavailableReason.Overloaded, why);
        }
    }

    private static int ItemsOf(object? argument) => argument switch
    {
        IReadOnlyList<Command> commands => commands.Count,
        SettlePending or CorrectTransaction => 1,
        _ => 0,
    };

    private Task Admit(IIncomingGrainCallContext context, GrainCallers callers, object? sent, CallRule rule) => rule == CallRule.Application
        ? InvokeForAsync(AdmitToApplication(context, callers, sent), context)
        : InvokeFor(AdmitToSynod(context, callers, sent, rule), context);

    private async Task LookUpAndAdmitAsync(IIncomingGrainCallContext context, GrainCallers callers, string secret, CallRule rule)
    {
        // The reload serves other callers too, so it must not run on this grain's scheduler.
        var isLookedUp = await Task.Run(() => callers.Access!.LookUpAsync(secret));
        if (callers.FindKey(secret) is null)
        {
            _waits.CountMiss(context.TargetContext);
        }

        if (!isLookedUp && (rule != CallRule.Application || options.Value.RequiresKey))
        {
            throw new UnavailableException(UnavailableReason.Starting, AccessControl.LookUpFailure);
        }

        await Admit(context, callers, secret, rule);
    }

    // Checks a client app's call of one of the application's grains, and returns its caller.
    private GrainCaller? AdmitToApplication(IIncomingGrainCallContext context, GrainCallers callers, object? sent)
    {
        if (!options.Value.RequiresKey)
        {
            return callers.FindKey(sent) is { } known ? CallerOf(known) : null;
        }

        if (callers.RequireKey(sent) is not { } key)
        {
            return null;
        }

        GrainPermissions.RequireForApplication(key, context);
        return CallerOf(key);
    }

    private async Task DeliverAsync(IIncomingGrainCallContext context)
    {
        var sent = RequestContext.Get(DeliveryPass.ContextName);
        RequestContext.Remove(DeliveryPass.ContextName);
        await deliveries.RequireAsync(sent);
        await context.Invoke();
    }
}
