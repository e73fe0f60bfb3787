using System.Diagnostics;
using System.Runtime.CompilerServices;
using Synod.Client;
using Synod.Gateway;

namespace Synod.Embedded;

/// <summary>
/// Connects a <see cref="SynodClient"/> to the ledgers of this process. It executes the <see cref="IDirectCalls"/> itself, and takes the
/// client's other requests to <see cref="EmbeddedRoutes"/>. Both ways share the wait for declarations, the limit of calls and the retries.
/// </summary>
/// <remarks>
/// The direct calls differ from their routes in a few errors, which docs/reference/modes.md lists. The detail of a malformed one
/// names the argument, and not the JSON field.
/// </remarks>
internal sealed partial class EmbeddedClient(
    ILedgerHost host, SynodClientOptions options, GatewayOptions gateway, MemoryBudget memory, ClientDeclarations? declarations)
    : IDirectCalls
{
    // The client does not tell ledgers apart: its limit is far above what one shard needs.
    private const string AnyLedger = "";

    private readonly CallLimiter _limiter = new(CallLimits.OfClient(options, CallLimits.OfEmbeddedClient), options.Clock);

    // Created for the first call, since a host's open ledgers are the same for every call. A race creates it twice, which does no harm.
    private OperationRunner? _runner;

    /// <summary>Creates the client of an embedded ledger.</summary>
    /// <param name="host">The ledgers.</param>
    /// <param name="options">When to give up, and which keys to trust.</param>
    /// <param name="gateway">Where webhooks may be sent, and how many items a batch may have.</param>
    /// <param name="memory">The memory for writes that the host shares with its gateway; null for a budget of the client's own.</param>
    /// <param name="declarations">The application's declarations; null for none.</param>
    public static SynodClient Create(
        ILedgerHost host, SynodClientOptions options, GatewayOptions gateway, MemoryBudget? memory = null,
        ClientDeclarations? declarations = null)
    {
        memory ??= MemoryBudget.ForWrites(gateway.Memory, options.Clock);
        var direct = new EmbeddedClient(host, options, gateway, memory, declarations);
        var routes = new EmbeddedRoutes(gateway.AllowsPrivateWebhooks, memory, declarations?.Prefixes);
        return new SynodClient(new RouteSender(direct, routes), direct, options) { Prefixes = declarations?.Prefixes };
    }

    public Task<Written<LedgerSummary>> CreateLedgerAsync(CreateLedger ledger, CancellationToken cancellationToken)
    {
        ClientExceptions.ThrowIfMalformed(CommandSyntax.Problem(ledger)
            ?? (LedgerCalendar.TryFindName(ledger.TimeZone, out _) ? null : $"Unknown time zone '{ledger.TimeZone}'. Use an IANA name."));
        return RunWithRetriesAsync(
            ledger.Name,
            async call =>
            {
                var creation = await call.RunAsync(new CreateAndOpenLedger(ledger));
                return new Written<LedgerSummary>(!ProblemMapper.Done(creation.Result).IsRepeat, ResponseMapper.Of(creation.Ledger!));
            },
            cancellationToken);
    }

    public async Task<string?> WhyNotReadyAsync(CancellationToken cancellationToken)
    {
        try
        {
            return (await (await host.OpenedAsync(cancellationToken)).Health.CheckAsync(cancellationToken))?.Message;
        }
        catch (Exception e) when (ClientExceptions.Of(e) is { } failure)
        {
            return failure.Message;
        }
    }

    private Task<T> RunWithRetriesAsync<T>(
        LedgerName ledger, Func<DirectCall, Task<T>> attempt, CancellationToken cancellationToken, [CallerMemberName] string method = "") =>
        RunWithRetriesAsync(ledger, CallKind.Ordinary, isAtMostOnce: false, attempt, cancellationToken, method);

    /// <summary>Runs a direct call with all its attempts, in one span if it is traced.</summary>
    private Task<T> RunWithRetriesAsync<T>(
        LedgerName ledger, CallKind kind, bool isAtMostOnce, Func<DirectCall, Task<T>> attempt, CancellationToken cancellationToken,
        [CallerMemberName] string method = "") => ClientTracing.CreateCall(method, ledger) is { } span
            ? RetryInAsync(span, kind, isAtMostOnce, attempt, cancellationToken)
            : RetryAsync(kind, isAtMostOnce, attempt, cancellationToken);

    // A method of its own, so that a call without a span allocates no closure.
    private Task<T> RetryInAsync<T>(
        Activity span, CallKind kind, bool isAtMostOnce, Func<DirectCall, Task<T>> attempt, CancellationToken cancellationToken) =>
        ClientTracing.RunInAsync(span, () => RetryAsync(kind, isAtMostOnce, attempt, cancellationToken));

    /// <summary>Repeats an attempt until it has a result, within the bounds of the <see cref="RetryPolicy"/>.</summary>
    /// <param name="isAtMostOnce">
    /// True if an attempt that may have been applied is the last, since a repeat could undo another caller's change.
    /// </param>
    private async Task<T> RetryAsync<T>(
        CallKind kind, bool isAtMostOnce, Func<DirectCall, Task<T>> attempt, CancellationToken cancellationToken)
    {
        // A call may start work that other callers wait for, such as a group of payments. That must not depend on this caller's thread.
        // The caller gets its context back when this method returns its task.
        SynchronizationContext.SetSynchronizationContext(null);
        if (declarations is not null)
        {
            await declarations.WaitAsync(options, cancellationToken);
        }

        RetrySchedule? schedule = null;
        SynodOutcomeUnknownException? unknown = null;
        SynodException? failure = null;
        while (true)
        {
            if (kind != CallKind.Unlimited && !_limiter.TryEnter(AnyLedger))
            {
                schedule ??= options.BeginRetries();
                var isUrgent = kind == CallKind.Urgent || unknown is not null;
                var waiting = new WaitingCall(AnyLedger, isUrgent, ContentBytes: 0, schedule.Patience);
                if (!await _limiter.WaitAsync(waiting, cancellationToken))
                {
                    cancellationToken.ThrowIfCancellationRequested();
                    throw unknown ?? failure ?? _limiter.Limits.NotSent();
                }
            }

            try
            {
                var ledgers = await host.OpenedAsync(cancellationToken);
                _runner ??= new OperationRunner(ledgers, memory);
                return await attempt(new DirectCall(ledgers, _runner, declarations?.Prefixes, cancellationToken));
            }
            catch (Exception e) when (ClientExceptions.Of(e) is { } known)
            {
                failure = known;
            }
            finally
            {
                if (kind != CallKind.Unlimited)
                {
                    _limiter.Leave(AnyLedger);
                }
            }

            unknown = failure as SynodOutcomeUnknownException ?? unknown;
            schedule ??= options.BeginRetries();
            var mayRepeat = ClientExceptions.IsPassing(failure) && !(isAtMostOnce && unknown is not null);
            if (!mayRepeat || !await schedule.WaitAsync(null, cancellationToken))
            {
                throw unknown is null ? failure : AfterUnknown(unknown, failure);
            }
        }
    }

    /// <summary>The failure of a call whose earlier attempt may have been applied.</summary>
    private static SynodException AfterUnknown(SynodOutcomeUnknownException unknown, SynodException last) => last switch
    {
        SynodProblemException { Status: >= 429 } => unknown,

        // A refusal by the ledger's rules is final for this id. A change has no id, so it must not begin again with a newer revision.
        SynodProblemException refusal => new SynodProblemException(refusal.Status, refusal.Problem) { FollowsUnknown = true },
        _ => last,
    };

    /// <summary>Sends the requests of all calls that are not direct.</summary>
    private sealed class RouteSender(EmbeddedClient client, EmbeddedRoutes routes) : ApiSender
    {
        public override int EventWaitSeconds => 15;

        // So a caller may block on a call, even in a context with one thread.
        protected override bool ResumesInContext => false;

        // Nothing reopens ledgers that this process has closed, so that ends a stream.
        public override bool IsOutage(SynodException failure) => ClientExceptions.IsPassing(failure);

        protected override Task<ApiAnswer> SendWithRetriesAsync(ApiRequest request, CancellationToken cancellationToken) =>
            client.RetryAsync(
                ApiPath.KindOf(request.Method.Method, request.Path),
                request.IsAtMostOnce,
                call => routes.SendAsync(request, call.Ledgers, cancellationToken),
                cancellationToken);
    }

    /// <summary>One attempt. Its requests bypass the mediator.</summary>
    private sealed class DirectCall(
        ILedgerService ledgers, OperationRunner runner, PrefixDeclarations? declared, CancellationToken cancellationToken) : LedgerCall
    {
        public ILedgerService Ledgers => ledgers;

        public override async Task<T> RunAsync<T>(ServiceRequest<T> request)
        {
            await ServiceCharts.BeforeAsync(request, declared, ledgers, cancellationToken);
            return await runner.RunAsync(request, cancellationToken);
        }
    }
}
