using System.Globalization;
using System.Net.Sockets;

namespace Synod.Client;

/// <summary>
/// Sends a request until it is answered, within the bounds of the <see cref="RetryPolicy"/>. It remembers whether any attempt may have
/// reached the ledger: only then is a failed write's outcome unknown.
/// </summary>
internal sealed class RetryingSender(IApiTransport transport, ServiceAddresses addresses, CallLimiter limiter, SynodClientOptions options)
    : ApiSender
{
    // With several addresses, a node that has not answered is probed: a few times soon, and then less often.
    private const int EarlyProbes = 3;
    private static readonly TimeSpan BeforeEarlyProbe = TimeSpan.FromSeconds(0.6);
    private static readonly TimeSpan BeforeLaterProbe = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan ProbeTime = TimeSpan.FromSeconds(0.5);

    // While all nodes are slow, leaving one only adds work.
    private static readonly TimeSpan ProbeTimeOfBusyService = TimeSpan.FromSeconds(4);

    private readonly RetryPolicy _policy = options.Retry;
    private readonly TimeProvider _clock = options.Clock;

    /// <summary>Runs before the first attempt of each request that is retried; null for nothing.</summary>
    public Func<ApiRequest, CancellationToken, Task>? Prepare { get; set; }

    // The answer has to come before the attempt is given up: by this client, or after 10 seconds by .NET's standard resilience handler.
    public override int EventWaitSeconds => Math.Min(8, (int)_policy.AttemptTime.TotalSeconds / 2);

    protected override bool ResumesInContext => true;

    public override bool IsOutage(SynodException failure) => Outages.IsOfService(failure);

    protected override async Task<ApiAnswer> SendWithRetriesAsync(ApiRequest request, CancellationToken cancellationToken)
    {
        ApiPath.RefuseDotSegments(request.Path);
        if (Prepare is not null)
        {
            await Prepare(request, cancellationToken);
        }

        var schedule = options.BeginRetries();
        var mayHaveHappened = false;
        var kind = ApiPath.KindOf(request.Method.Method, request.Path);
        var ledger = ApiPath.LedgerIn(request.Path);
        var routed = addresses.Count > 1 ? ledger : null;
        (Uri Server, Attempt Attempt)? last = null;
        while (true)
        {
            if (kind != CallKind.Unlimited && !limiter.TryEnter(ledger ?? ""))
            {
                // Only another attempt can settle an unknown outcome.
                var isUrgent = kind == CallKind.Urgent || mayHaveHappened;
                var waiting = new WaitingCall(ledger ?? "", isUrgent, request.Body?.Length ?? 0, schedule.Patience);
                if (!await limiter.WaitAsync(waiting, cancellationToken))
                {
                    cancellationToken.ThrowIfCancellationRequested();
                    throw last is { } failed
                        ? GiveUp(failed.Server, failed.Attempt, mayHaveHappened, schedule.Attempts - 1)
                        : limiter.Limits.NotSent();
                }
            }

            var server = addresses.For(routed);
            Attempt attempt;
            try
            {
                attempt = await TryAtAsync(server, request, schedule.Remaining, cancellationToken);
            }
            finally
            {
                if (kind != CallKind.Unlimited)
                {
                    limiter.Leave(ledger ?? "");
                }
            }

            LearnLeader(server, routed, attempt);
            if (attempt.Answer is { IsSuccess: true } answer)
            {
                return mayHaveHappened ? answer with { FollowsUnknown = true } : answer;
            }

            mayHaveHappened |= request.IsWrite && attempt.MayHaveHappened;
            last = (server, attempt);

            // Retry-After is about the node that answered.
            var retryAfter = addresses.For(routed) == server ? attempt.Answer?.RetryAfter : null;
            var mayRepeat = attempt.IsWorthRepeating && !(mayHaveHappened && request.IsAtMostOnce);
            if (!mayRepeat || !await schedule.WaitAsync(retryAfter, cancellationToken))
            {
                throw GiveUp(server, attempt, mayHaveHappened, schedule.Attempts);
            }
        }
    }

    /// <summary>Sends a read without retries: at most once to each address, until a node serves it.</summary>
    public async Task<Attempt> TryOnceAsync(ApiRequest request, CancellationToken cancellationToken)
    {
        for (var left = addresses.Count - 1; ; left--)
        {
            var attempt = await TryAtAsync(addresses.Current, request, _policy.AttemptTime, cancellationToken);
            if (left == 0 || !attempt.IsFaultOfNode)
            {
                return attempt;
            }
        }
    }

    private async Task<Attempt> TryAtAsync(Uri server, ApiRequest request, TimeSpan remaining, CancellationToken cancellationToken)
    {
        var limit = remaining < _policy.AttemptTime ? remaining : _policy.AttemptTime;
        var attempt = addresses.Count == 1
            ? await ExchangeAsync(server, request, limit, cancellationToken)
            : await WatchAsync(server, request, limit, cancellationToken);
        if (attempt.IsFaultOfNode)
        {
            addresses.Leave(server, _clock);
        }

        return attempt;
    }

    private void LearnLeader(Uri server, string? ledger, Attempt attempt)
    {
        if (ledger is null || attempt.IsFaultOfNode)
        {
            return;
        }

        foreach (var address in addresses.Leaders.Learn(server, ledger, attempt.Answer!, _clock))
        {
            _ = IdentifyAsync(address);
        }
    }

    // Runs in the background, so it ignores all exceptions: the application may dispose of its HTTP client meanwhile.
    private async Task IdentifyAsync(Uri server)
    {
        var asking = ExchangeAsync(server, ApiRequest.Get(ApiPath.Caller), ProbeTimeOfBusyService, CancellationToken.None);
        await ((Task)asking).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        addresses.Leaders.Identify(server, asking.IsCompletedSuccessfully ? (await asking).Answer?.Silo : null);
    }

    // A hung node keeps its connections open. Health probes distinguish it from one that is busy with a long request.
    private async Task<Attempt> WatchAsync(Uri server, ApiRequest request, TimeSpan limit, CancellationToken cancellationToken)
    {
        using var watch = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var exchange = ExchangeAsync(server, request, limit, watch.Token);
        try
        {
            for (var probes = 0; await IsLateAsync(probes < EarlyProbes ? BeforeEarlyProbe : BeforeLaterProbe); probes++)
            {
                // Readiness, since a node that is cut off from the others is still live.
                var time = addresses.AreAllSlow(_clock) ? ProbeTimeOfBusyService : ProbeTime;
                var probe = addresses.Probes.ShareAsync(
                    server, _clock, () => ExchangeAsync(server, ApiRequest.Get("health/ready"), time, CancellationToken.None));
                if (await Task.WhenAny(exchange, probe) == probe && await probe is { IsFaultOfNode: true } failed)
                {
                    if (failed.Failure is TimeoutException)
                    {
                        addresses.NoteSlow(server, _clock);
                    }

                    return new Attempt(null, new TimeoutException("no answer, and a probe of /health/ready failed"));
                }
            }

            return await exchange;
        }
        finally
        {
            await watch.CancelAsync();
        }

        async Task<bool> IsLateAsync(TimeSpan wait) => await Task.WhenAny(exchange, Task.Delay(wait, _clock, watch.Token)) != exchange;
    }

    private async Task<Attempt> ExchangeAsync(Uri server, ApiRequest request, TimeSpan limit, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(limit, _clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            return new Attempt(await transport.SendAsync(server, request, options.ApiKey, limit, either.Token), null);
        }
        catch (Exception exception) when (IsOfTransport(exception))
        {
            // A transport that is cancelled may throw an exception of its own. HttpClient lets a SocketException through when the other
            // side closes a connection that was just made.
            cancellationToken.ThrowIfCancellationRequested();
            var text = string.Create(CultureInfo.InvariantCulture, $"no answer within {limit.TotalSeconds:0.#} s");
            return new Attempt(null, exception is OperationCanceledException ? new TimeoutException(text, exception) : exception);
        }
    }

    // A resilience handler in the application's HTTP client ends a request with an exception of Polly: a timeout, or an open circuit.
    private static bool IsOfTransport(Exception exception) =>
        exception is OperationCanceledException or HttpRequestException or IOException or SocketException
        || exception.GetType().FullName!.StartsWith("Polly.", StringComparison.Ordinal);

    private static SynodException GiveUp(Uri server, Attempt attempt, bool mayHaveHappened, int attempts)
    {
        var times = attempts == 1 ? "1 attempt" : attempts.ToString(CultureInfo.InvariantCulture) + " attempts";
        if (attempt.Answer is { } answer)
        {
            var problem = new SynodProblemException(answer.Status, answer.ReadProblem()) { FollowsUnknown = mayHaveHappened };

            // A refusal by the ledger's rules is final for this id. A refusal of the caller says nothing about earlier attempts.
            return mayHaveHappened && (answer.IsForeign || answer.Status is 401 or 403 or 408 or >= 429)
                ? new SynodOutcomeUnknownException($"After {times} the outcome is unknown: {problem.Message}", problem)
                : problem;
        }

        var why = attempt.Failure!.Message;
        return mayHaveHappened
            ? new SynodOutcomeUnknownException($"After {times} at {server} the outcome is unknown: {why}", attempt.Failure)
            : new SynodUnavailableException($"After {times} at {server}: {why}", attempt.Failure);
    }
}

/// <summary>The outcome of one attempt: an answer, or a failure of the transport.</summary>
/// <param name="Answer">The answer; null if there was none.</param>
/// <param name="Failure">Why there was none.</param>
internal sealed record Attempt(ApiAnswer? Answer, Exception? Failure)
{
    /// <summary>True if the next attempt may go better.</summary>
    public bool IsWorthRepeating =>
        Answer is null or { Status: >= 500, IsForeign: true } || IsPassing(Answer.Status, Answer.RetryAfter is not null);

    /// <summary>True if another node of the service may answer better.</summary>
    public bool IsFaultOfNode => Answer is null or { Status: 502 or 503 or 504 } or { Status: >= 500, IsForeign: true };

    /// <summary>True if a write may have reached the ledger without being confirmed.</summary>
    public bool MayHaveHappened => Answer is null
        ? Failure is not HttpRequestException { HttpRequestError: var error } || !IsBeforeSending(error)
        : Answer.IsForeign || Answer.Status is >= 500 and not 503;

    // A 503 without Retry-After (fenced, stopped) needs an operator, so waiting does not help. After a 408 the request was incomplete.
    private static bool IsPassing(int status, bool hasRetryAfter) =>
        status is 408 or 429 or 502 or 504 || (status == 503 && hasRetryAfter);

    private static bool IsBeforeSending(HttpRequestError error) => error is HttpRequestError.NameResolutionError
        or HttpRequestError.ConnectionError or HttpRequestError.SecureConnectionError or HttpRequestError.ProxyTunnelError;
}
