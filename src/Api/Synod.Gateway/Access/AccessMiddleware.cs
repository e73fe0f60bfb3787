using System.Diagnostics.CodeAnalysis;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.Configuration;

namespace Synod.Gateway;

/// <summary>
/// Requires a key, a token or a signed-in user once the service has a key, a provider or a <see cref="HostLogin"/>, and enforces the
/// caller's permissions. Until then, <see cref="KeylessRequests"/> decides. Only the health checks and the console's files are exempt. Each
/// endpoint declares the right that it needs in its metadata; one that declares none needs the highest.
/// </summary>
internal sealed class AccessMiddleware(
    RequestDelegate next, AccessControl access, RequestRates rates, GatewayOptions options, IConfiguration configuration,
    ILedgerService ledgers, TimeProvider time, ITokenVerifier? tokens = null)
{
    private const string InvalidKey = "The API key is not valid: it is mistyped or revoked. Check it, or ask for a new one.";
    private const string Scheme = "Bearer ";

    private static readonly Problem NotSignedIn = new(
        ProblemType.Unauthorized, "Sign in to the application, or send an API key as 'Authorization: Bearer KEY'.");

    private static readonly Problem TokenNotAccepted = new(
        ProblemType.Unauthorized,
        "The application's login has not accepted this token, and it is not an API key. If the token is valid, its authentication scheme "
        + "must be the default one, or be named in the application's default or fallback policy or in SynodLoginOptions.Schemes.");

    private static readonly Problem NoPermission = new(
        ProblemType.Forbidden, "You are signed in, but the application gives you no permission for its ledgers.");

    private static readonly Problem TokenExpired = new(ProblemType.Unauthorized, "The token has expired. Get a new one.");

    // A timer of .NET cannot wait for 50 days.
    private static readonly TimeSpan LongestTimer = TimeSpan.FromDays(49);

    private readonly WebPageGuard _pages = new(configuration, options);

    private string NoKey => tokens is null
        ? "The API key is missing. Send it as 'Authorization: Bearer KEY'."
        : "The API key or token is missing. Send it as 'Authorization: Bearer KEY-OR-TOKEN'.";

    public Task InvokeAsync(HttpContext httpContext)
    {
        if (httpContext.Features.Get<BufferedRequest>() is { IsTrusted: true })
        {
            httpContext.Features.Set(Caller.Anyone);
            return next(httpContext);
        }

        var doc = httpContext.GetEndpoint()?.Metadata.GetMetadata<OperationDoc>();
        if (doc?.IsLocal == true)
        {
            // The endpoint answers all callers, with more detail for a key that may read everything.
            httpContext.Features.Set(FindKey(SentBy(httpContext)) is { } known && !HasExpired(known) ? Caller.Of(known) : null);
            return next(httpContext);
        }

        if (access.IsWaiting)
        {
            return Refuse(httpContext, new Problem(
                ProblemType.Starting, "The service has not loaded its API keys yet. Try again in a moment."));
        }

        return JudgeAsync(httpContext, doc, mayLookUp: true);
    }

    /// <summary>The key or token of a request; null if it has none.</summary>
    public static string? SentBy(HttpContext httpContext)
    {
        string? authorization = httpContext.Request.Headers.Authorization;
        return authorization?.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase) == true ? authorization[Scheme.Length..].Trim() : null;
    }

    /// <summary>True if a request's credential may be a key. A provider's token has dots.</summary>
    public static bool LooksLikeKey([NotNullWhen(true)] string? sent) => sent?.Contains('.', StringComparison.Ordinal) == false;

    /// <param name="mayLookUp">True to look an unknown key up in the store before it is refused.</param>
    private Task JudgeAsync(HttpContext httpContext, OperationDoc? doc, bool mayLookUp)
    {
        var login = httpContext.Features.Get<HostLogin>();
        var sent = SentBy(httpContext);
        if (access.Keys is null && login is null)
        {
            return mayLookUp && LooksLikeKey(sent) && KeylessRequests.FindRefusal(httpContext, access) is not null
                ? LookUpAsync(httpContext, doc, sent)
                : AnswerWithoutKeysAsync(httpContext, doc);
        }

        // A key that is sent decides alone: a revoked one must not act with the permissions of the browser's user.
        if (login is { IsSignedIn: true } && !IsKey(sent))
        {
            return AnswerUserAsync(httpContext, doc, login);
        }

        // An operator needs the status and the metrics during an outage, so these use the keys that were last read.
        if ((!access.IsClosed || httpContext.Request.Path.Value is "/v1/status" or "/metrics") && FindKey(sent) is { } key)
        {
            return HasExpired(key) ? Refuse(httpContext, NotAdmitted(key))
                : doc?.Waits == true
                    ? AnswerUntilAsync(httpContext, () => AnswerAsync(httpContext, doc, key), () => NotAdmitted(key), access.Watch(key))
                : AnswerAsync(httpContext, doc, key);
        }

        // A token has parts between dots, and a key has none.
        if (tokens is not null && sent?.Contains('.', StringComparison.Ordinal) == true)
        {
            return VerifyAsync(httpContext, doc, tokens, sent);
        }

        if (mayLookUp && LooksLikeKey(sent))
        {
            return LookUpAsync(httpContext, doc, sent);
        }

        // A refused key gets no challenge of the login, since a browser would repeat the request as its user.
        return login is null || IsKey(sent)
            ? Refuse(httpContext, NotAdmitted(sent is null ? NoKey : InvalidKey))
            : ChallengeAsync(httpContext, login, sent is null ? NotSignedIn : TokenNotAccepted);
    }

    private async Task LookUpAsync(HttpContext httpContext, OperationDoc? doc, string sent)
    {
        // The key may have become known since it was last looked for, so the request is judged again in any case.
        if (access.MayBeNew(sent) && !await access.LookUpAsync(sent))
        {
            await Refuse(httpContext, new Problem(ProblemType.Starting, AccessControl.LookUpFailure));
            return;
        }

        await JudgeAsync(httpContext, doc, mayLookUp: false);
    }

    private static bool IsRead(HttpRequest request) => HttpMethods.IsGet(request.Method) || HttpMethods.IsHead(request.Method);

    private static Task Refuse(HttpContext httpContext, Problem problem) => new ProblemAnswer(problem).ExecuteAsync(httpContext);

    // With Windows authentication, a browser sends its login only in response to the challenge, and needs that for each request.
    private static async Task ChallengeAsync(HttpContext httpContext, HostLogin login, Problem problem)
    {
        if (login.ReadChallengesAsync is { } read)
        {
            var challenges = await read();
            httpContext.Response.Headers.WWWAuthenticate = challenges;
        }

        await Refuse(httpContext, problem);
    }

    private static Permission? Lacking(Caller caller, LedgerName? ledger, OperationDoc? doc, HttpContext httpContext)
    {
        // Without a route there is nothing to protect.
        if (httpContext.GetEndpoint() is not RouteEndpoint { Metadata: var metadata } || metadata.GetMetadata<ForEveryCaller>() is not null)
        {
            return null;
        }

        var right = doc?.Right ?? (IsRead(httpContext.Request) ? Right.Read : Right.Administer);
        return caller.May(right, ledger) || (doc?.ChecksCaller == true && caller.MayForSome(right, ledger))
            ? null
            : new Permission(right, ledger, null);
    }

    // A stream would otherwise outlive its caller's key, token or login.
    private static async Task AnswerUntilAsync(HttpContext httpContext, Func<Task> answer, Func<Problem> why, CancellationToken end)
    {
        var aborted = httpContext.RequestAborted;
        using var either = CancellationTokenSource.CreateLinkedTokenSource(aborted, end);
        httpContext.RequestAborted = either.Token;
        try
        {
            await answer();
        }
        catch (OperationCanceledException) when (end.IsCancellationRequested)
        {
            throw new ProblemException(why());
        }
        finally
        {
            httpContext.RequestAborted = aborted;
        }
    }

    private AccessKey? FindKey(string? sent) => sent is null ? null : access.Find(sent);

    private bool IsKey(string? sent) => sent?.StartsWith(AccessKey.Prefix, StringComparison.Ordinal) == true || FindKey(sent) is not null;

    private bool HasExpired(AccessKey key) => access.FindExpiry(key) is not null;

    private Problem NotAdmitted(AccessKey key) =>
        access.FindExpiry(key) is { } why ? new(ProblemType.Unauthorized, why) : NotAdmitted(InvalidKey);

    private Problem NotAdmitted(string detail) => access.IsClosed || access.IsBehind
        ? new(ProblemType.Starting, access.ClosedReason)
        : new(ProblemType.Unauthorized, detail);

    private Task AnswerWithoutKeysAsync(HttpContext httpContext, OperationDoc? doc)
    {
        var refusal = KeylessRequests.FindRefusal(httpContext, access)
            ?? _pages.Refusal(httpContext.Request, doc?.Writes == true || !IsRead(httpContext.Request));
        if (refusal is not null)
        {
            return Refuse(httpContext, refusal);
        }

        // The first key ends the requests that are still waiting, queued or uploading, as a revocation does.
        var firstKey = access.WatchKeyless();
        httpContext.Features.Set<KeyCheck>(() => firstKey.IsCancellationRequested ? NotAdmitted(NoKey) : null);
        return doc?.Waits == true ? AnswerUntilAsync(httpContext, AdmitAsync, () => NotAdmitted(NoKey), firstKey) : AdmitAsync();

        Task AdmitAsync() => AnswerAsync(httpContext, doc, Caller.Anyone, AuthorId.None);
    }

    private async Task AnswerUserAsync(HttpContext httpContext, OperationDoc? doc, HostLogin login)
    {
        var foreign = _pages.RefusalOfUser(httpContext.Request);
        if (foreign is not null || login.User is not { } user)
        {
            await Refuse(httpContext, foreign ?? NoPermission);
            return;
        }

        // A shared cache keeps no response to a request with a key, but may keep one to a request with a cookie (RFC 9111, section 3.5).
        httpContext.Response.Headers.CacheControl = "no-store";

        // The application checks a login only when a request begins, so the reader of a stream has to connect again.
        using var life = doc?.Waits == true ? new CancellationTokenSource(options.UserStreamLife, time) : null;
        await (life is null ? AdmitAsync() : AnswerUntilAsync(httpContext, AdmitAsync, () => NotSignedIn, life.Token));

        Task AdmitAsync() => AnswerAsync(httpContext, doc, user, login.Author);
    }

    private Task AnswerAsync(HttpContext httpContext, OperationDoc? doc, AccessKey key)
    {
        httpContext.Features.Set<KeyCheck>(() => access.Admits(key.Hash) ? null : NotAdmitted(key));
        return AnswerAsync(httpContext, doc, Caller.Of(key), key.Author);
    }

    private async Task VerifyAsync(HttpContext httpContext, OperationDoc? doc, ITokenVerifier verifier, string token)
    {
        var (caller, problem) = await verifier.VerifyAsync(token, httpContext.RequestAborted);
        if (caller is null)
        {
            await Refuse(httpContext, problem!);
            return;
        }

        using var life = doc?.Waits == true ? new CancellationTokenSource(TimeLeftFor(caller), time) : null;
        await (life is null ? AdmitAsync() : AnswerUntilAsync(httpContext, AdmitAsync, () => TokenExpired, life.Token));

        Task AdmitAsync() => AnswerAsync(httpContext, doc, caller, access.AuthorOf(caller.Name));
    }

    private TimeSpan TimeLeftFor(Caller caller) =>
        TimeSpan.FromTicks(Math.Clamp((caller.AcceptedUntil - time.GetUtcNow()).Ticks, 0, LongestTimer.Ticks));

    private Task AnswerAsync(HttpContext httpContext, OperationDoc? doc, Caller caller, AuthorId author)
    {
        // An invalid name is reported by the endpoint.
        LedgerName? ledger = LedgerName.TryParse(httpContext.GetRouteValue("ledger") as string, out var name) ? name : null;
        var hasAccess = caller.Permissions.Any(permission => permission.Ledger is null || permission.Ledger == ledger);
        LeaderHeaders.Add(httpContext.Response, ledgers.Facts, hasAccess ? ledger : null);
        if (caller != Caller.Anyone)
        {
            Authorship.Current = httpContext.Features.Get<BufferedRequest>()?.OnBehalfOf ?? author;
            httpContext.Features.Set(caller);
            if (Lacking(caller, ledger, doc, httpContext) is { } lacking)
            {
                return Refuse(httpContext, caller.Lacks(lacking));
            }
        }

        return rates.TryCount(httpContext, caller) ? next(httpContext) : Refuse(httpContext, rates.Exceeded);
    }
}

/// <summary>Checks a request's key again, and returns the problem if it no longer counts.</summary>
internal delegate Problem? KeyCheck();

/// <summary>
/// Marks an endpoint that every caller with a key reaches: it says nothing of any ledger, or checks all permissions itself.
/// </summary>
internal sealed class ForEveryCaller;

/// <summary>Verifies the tokens of callers who have no key: those of an OpenID Connect provider that the service trusts.</summary>
internal interface ITokenVerifier
{
    /// <summary>Why no token can be verified now, for operators; null if tokens can be.</summary>
    string? Warning => null;

    /// <summary>Determines a token's caller and permissions.</summary>
    /// <returns>Either the caller, or the reason why the token is invalid.</returns>
    ValueTask<(Caller? Caller, Problem? Problem)> VerifyAsync(string token, CancellationToken cancellationToken);
}
