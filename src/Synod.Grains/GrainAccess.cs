using System.Collections.Concurrent;
using System.Reflection;
using Microsoft.Extensions.Options;

namespace Synod.Grains;

/// <summary>
/// The grain call filter for access control. In a cluster with API keys, it admits only calls from the cluster's silos and from client apps
/// with a key. Silos authenticate by a secret derived from the signing key. A silo sends that secret even while it knows of no API key,
/// because the called silo may already know that the first key was created.
/// </summary>
/// <remarks>Calls to grains that are not Synod's pass unchanged: they carry no secret, and need no key.</remarks>
internal sealed class GrainAccess(ClusterPorts ports, IOptions<DedicatedSiloOptions> silo)
    : IIncomingGrainCallFilter, IOutgoingGrainCallFilter
{
    // The request context entry in which silos pass on the author of a call, which is the API key or user that made it.
    private const string AuthorName = "synod.author";

    private static readonly ConcurrentDictionary<MethodInfo, Right> Rights = new();

    private readonly GrainCallers _callers = new(ports);

    public Task Invoke(IOutgoingGrainCallContext context)
    {
        if (!IsGuarded(context))
        {
            return context.Invoke();
        }

        _callers.SendSiloSecret();
        if (Authorship.Current is var author && author != AuthorId.None)
        {
            RequestContext.Set(AuthorName, author.ToString());
        }
        else
        {
            RequestContext.Remove(AuthorName);
        }

        return context.Invoke();
    }

    public Task Invoke(IIncomingGrainCallContext context)
    {
        if (!IsGuarded(context))
        {
            return context.Invoke();
        }

        // A silo's call can have an author even if the store has no API keys: the author is then a user of the host application.
        var sent = GrainCallers.Sent;
        var author = AuthorId.None;
        if (_callers.IsSilo(sent))
        {
            author = AuthorId.TryParse(RequestContext.Get(AuthorName) as string, out var told) ? told : AuthorId.None;
        }
        else if (ports.Access?.Keys is { } keys)
        {
            author = Admit(context, keys, sent);
        }

        Charge(context);
        return author == Authorship.Current ? context.Invoke() : InvokeForAsync(author, context);
    }

    private static async Task InvokeForAsync(AuthorId author, IIncomingGrainCallContext context)
    {
        Authorship.Current = author;
        await context.Invoke();
    }

    // Returns true if this filter checks the call. That holds for Synod's grains, and in a dedicated silo for Orleans' management grain.
    // The management grain needs the right to administer, like any of our methods that names no right. There are two exceptions. IApiGrain
    // hands every call to the gateway, which checks the call's own key or token and ignores the silos' secret. And the grains of
    // subscriptions are unguarded, because a subscriber belongs to the application, and silos without the ledger also host and wake
    // subscriptions.
    private bool IsGuarded(IGrainCallContext context) =>
        context.InterfaceMethod.DeclaringType is { } called && called != typeof(IApiGrain)
        && called != typeof(ISynodSubscriber) && called != typeof(ISubscriptionGrain) && called != typeof(IWatchGrain)
        && called != typeof(IPrefixSubscriptionGrain)
        && (called.Assembly == typeof(GrainAccess).Assembly || called.Assembly == typeof(ILedgerGrain).Assembly
            || (called == typeof(IManagementGrain) && silo.Value.IsDedicated));

    // Checks a client app's API key and permissions, and returns the author of its call. Throws if the call is not allowed.
    private AuthorId Admit(IIncomingGrainCallContext context, AccessKeys keys, string? sent)
    {
        var called = context.InterfaceMethod.DeclaringType;
        if (called?.Assembly == typeof(GrainAccess).Assembly)
        {
            throw new UnauthorizedAccessException("Only silos call this grain.");
        }

        var key = _callers.RequireKey(keys, sent);

        // Only the grain key of an ILedgerGrain names a ledger. Another grain's key may merely look like a ledger's name.
        LedgerName? ledger =
            called == typeof(ILedgerGrain) && LedgerName.TryParse(context.TargetId.Key.ToString(), out var name) ? name : null;
        var lacking = RightsFor(context).Where(right => !key.May.Any(permission => permission.Covers(right, ledger))).ToArray();
        if (lacking.Length > 0)
        {
            throw new UnauthorizedAccessException($"The key '{key.Name}' lacks the permission {new Permission(lacking[0], ledger, null)}.");
        }

        return key.Author;
    }

    // Counts a call's commands against the caller's rate limit. Without API keys, all client apps share one limit. Calls from silos are not
    // limited.
    private void Charge(IIncomingGrainCallContext context)
    {
        if (ports.Access is not { } access || context.InterfaceMethod.DeclaringType != typeof(ILedgerGrain)
            || context.Request.GetArgumentCount() == 0 || context.Request.GetArgument(0) is not IReadOnlyList<Command> items)
        {
            return;
        }

        var sent = GrainCallers.Sent ?? "";
        var key = access.Keys?.Find(sent);
        if (!_callers.IsSilo(sent) && access.Rates.Charge(key?.Name ?? "", key?.Rate, items.Count) is var (why, _))
        {
            throw new UnavailableException(UnavailableReason.Overloaded, why);
        }
    }

    private static IEnumerable<Right> RightsFor(IIncomingGrainCallContext context)
    {
        yield return Rights.GetOrAdd(
            context.InterfaceMethod, method => method.GetCustomAttribute<TakesAttribute>()?.Right ?? Right.Administer);
        if (context.Request.GetArgumentCount() > 0
            && context.Request.GetArgument(0) is IReadOnlyList<Command> commands and not TransactionBatch { ArePostings: true }
            && commands.Any(command => command is SubmitTransaction { PastOverdraft: true } or ReverseTransaction { PastOverdraft: true }))
        {
            yield return Right.PastOverdraft;
        }
    }
}
