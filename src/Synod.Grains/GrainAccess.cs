using System.Collections.Concurrent;
using System.Reflection;
using Microsoft.Extensions.Options;

namespace Synod.Grains;

/// <summary>
/// In a cluster with keys, admits only calls from its silos and from client apps with a key. Silos authenticate by a secret derived from
/// the signing key. They always send it, since they learn of the first key at different moments.
/// </summary>
/// <remarks>Calls to other grains of the silo pass untouched: they carry no secret, and need no key.</remarks>
internal sealed class GrainAccess(ClusterPorts ports, IOptions<DedicatedSiloOptions> silo)
    : IIncomingGrainCallFilter, IOutgoingGrainCallFilter
{
    // The author of a call, which silos pass on to each other.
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

        // Also in a store without keys, a silo's call can have an author: a user of the application.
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

    // In a dedicated silo, Orleans' grain that manages silos is for administrators, like methods of ours that name no right.
    // IApiGrain hands every call to the gateway, which checks the key or token in it. The secret of silos opens nothing there.
    // A subscriber is a grain of the application, and silos without the ledger host and wake subscriptions too.
    private bool IsGuarded(IGrainCallContext context) =>
        context.InterfaceMethod.DeclaringType is { } called && called != typeof(IApiGrain)
        && called != typeof(ISynodSubscriber) && called != typeof(ISubscriptionGrain) && called != typeof(IWatchGrain)
        && called != typeof(IPrefixSubscriptionGrain)
        && (called.Assembly == typeof(GrainAccess).Assembly || called.Assembly == typeof(ILedgerGrain).Assembly
            || (called == typeof(IManagementGrain) && silo.Value.IsDedicated));

    // Returns the author of a client app's call.
    private AuthorId Admit(IIncomingGrainCallContext context, AccessKeys keys, string? sent)
    {
        var called = context.InterfaceMethod.DeclaringType;
        if (called?.Assembly == typeof(GrainAccess).Assembly)
        {
            throw new UnauthorizedAccessException("Only silos call this grain.");
        }

        var key = _callers.RequireKey(keys, sent);

        // The key of another grain may look like the name of a ledger.
        LedgerName? ledger =
            called == typeof(ILedgerGrain) && LedgerName.TryParse(context.TargetId.Key.ToString(), out var name) ? name : null;
        var lacking = RightsFor(context).Where(right => !key.May.Any(permission => permission.Covers(right, ledger))).ToArray();
        if (lacking.Length > 0)
        {
            throw new UnauthorizedAccessException($"The key '{key.Name}' lacks the permission {new Permission(lacking[0], ledger, null)}.");
        }

        return key.Author;
    }

    // Without keys, all client apps share one rate. The silos' own calls have none.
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
