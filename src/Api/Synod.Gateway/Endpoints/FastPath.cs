using System.IO.Pipelines;
using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Routing.Patterns;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging;

namespace Synod.Gateway;

/// <summary>
/// Submits the most frequent request ahead of routing, the other middleware and the mediator: one well-formed transaction that has arrived
/// whole, from a caller who may write to the ledger (docs/internals/architecture.md, "Parse").
/// It gains on single payments from many connections.
/// </summary>
/// <remarks>
/// It refuses nothing on its way in. A request that fails any condition takes the general path with its body unread, and is refused there.
/// Reading, admitting, reporting and answering are the general path's code, so both paths answer with the same bytes.
/// </remarks>
internal sealed class FastPath(
    RequestDelegate next, GatewayParts parts, ILedgerService ledgers, AccessControl access, RequestLimits limits, RequestRates rates,
    IConfiguration configuration, ILogger<GatewayRequest> requestLog, ILogger<ProblemMiddleware> problemLog)
{
    private const string BeforeLedger = "/v1/ledgers/";
    private const string AfterLedger = "/transactions";

    private readonly IServiceFacts _facts = ledgers.Facts;
    private readonly WebPageGuard _pages = new(configuration, parts.Options);
    private readonly int _maxBytes = Math.Min(parts.Options.MaxBodyBytes, BodyLimits.SmallBody);

    // Replaces the endpoint that routing would set: traces and logs need its route, and answers need its GatewayParts.
    private readonly RouteEndpoint _endpoint = new(
        next, RoutePatternFactory.Parse(TransactionEndpoints.Route), order: 0, new EndpointMetadataCollection(parts),
        $"HTTP: POST {TransactionEndpoints.Route}");

    public Task InvokeAsync(HttpContext httpContext)
    {
        var request = httpContext.Request;
        var inMemory = httpContext.Features.Get<BufferedRequest>();
        if (!IsSmallSubmission(request, out var ledger) || !IsWriter(request, inMemory, ledger, out var caller, out var author)
            || !TryPeek(request.BodyReader, out var body))
        {
            return next(httpContext);
        }

        // As on the general path, a request over the rate limit is not parsed, and takes no place among those that work.
        var isCounted = body.IsCompleted && body.Buffer.IsSingleSegment
            && (inMemory is { IsTrusted: true } || rates.TryCount(httpContext, caller));
        var transaction = isCounted ? Read(body.Buffer.FirstSpan, httpContext) : null;
        var submit = transaction is null
            ? null
            : new SubmitCommands(SubmitCommands.TransactionsKind, ledger, transaction) { IsReadBack = true };
        if (submit is not null && parts.Runner.NeedsNoMemory(submit) && limits.Working.AttemptAcquire() is { IsAcquired: true } permit)
        {
            request.BodyReader.AdvanceTo(body.Buffer.End);
            return SubmitAsync(httpContext, submit, caller, author, permit, takesModel: inMemory is { TakesModel: true });
        }

        if (isCounted)
        {
            rates.MarkCounted(httpContext);
        }

        request.BodyReader.AdvanceTo(body.Buffer.Start);
        return next(httpContext);
    }

    private static bool TryPeek(PipeReader reader, out ReadResult body)
    {
        try
        {
            return reader.TryRead(out body);
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            // The connection broke. The general path gets the same exception when it reads.
            body = default;
            return false;
        }
    }

    // Null for anything but one valid transaction, and for a date that needs the ledger's calendar.
    private static IReadOnlyList<SubmitTransaction>? Read(ReadOnlySpan<byte> body, HttpContext httpContext)
    {
        if (body is not [(byte)'{', ..])
        {
            return null;
        }

        var errors = new InputErrors();
        var dates = new LedgerDates();
        var reader = new TransactionReader(HeaderInput.ReadKey(httpContext, errors), dates);
        StrictJson.Read(body, errors, reader.Read);
        return errors.Any || dates.NeedsCalendar ? null : reader.End() as TransactionBatch;
    }

    // Excludes requests with an Expect header: reading the body sends "100 Continue", which a refused request must not get.
    private bool IsSmallSubmission(HttpRequest request, out LedgerName ledger)
    {
        ledger = default;
        return request is { Method: "POST", ContentLength: > 0 and var length, Path.Value: { } path, QueryString.HasValue: false }
            && length <= _maxBytes && request.Headers.Expect.Count == 0
            && path.Length > BeforeLedger.Length + AfterLedger.Length
            && path.StartsWith(BeforeLedger, StringComparison.Ordinal) && path.EndsWith(AfterLedger, StringComparison.Ordinal)
            && LedgerName.TryParse(path[BeforeLedger.Length..^AfterLedger.Length], out ledger) && ledger != LedgerName.Directory
            && BodyFormats.Of(request, BodyTypes.Json, out var refusal) == BodyFormat.Json && refusal is null;
    }

    // A subset of the callers that AccessMiddleware admits: no tokens, and no rights for single accounts.
    private bool IsWriter(HttpRequest request, BufferedRequest? inMemory, LedgerName ledger, out Caller caller, out AuthorId author)
    {
        caller = Caller.Anyone;
        author = AuthorId.None;
        if (inMemory is { IsTrusted: true })
        {
            return true;
        }

        if (access.IsWaiting || access.IsClosed)
        {
            return false;
        }

        if (access.Keys is not { } keys)
        {
            return KeylessRequests.FindRefusal(request.HttpContext, access) is null && _pages.Refusal(request, writes: true) is null;
        }

        if (AccessMiddleware.SentBy(request.HttpContext) is not { } secret || keys.Find(secret) is not { } key
            || access.FindExpiry(key) is not null)
        {
            return false;
        }

        caller = Caller.Of(key);
        author = inMemory?.OnBehalfOf ?? key.Author;
        return caller.May(Right.Write, ledger) && caller.May(Right.Read, ledger);
    }

    private async Task SubmitAsync(
        HttpContext httpContext, SubmitCommands submit, Caller caller, AuthorId author, RateLimitLease permit, bool takesModel)
    {
        var ledger = submit.Ledger;
        var transactions = (TransactionBatch)submit.Commands;
        httpContext.SetEndpoint(_endpoint);
        ProblemMiddleware.ForbidSniffing(httpContext);
        if (author != AuthorId.None)
        {
            Authorship.Current = author;
        }

        try
        {
            LeaderHeaders.Add(httpContext.Response, _facts, ledger);
            caller.Require(ledger, transactions);
            limits.Charge(httpContext, caller, transactions.Count);
            await ServiceCharts.BeforeAsync(submit, parts.Declared, ledgers, CancellationToken.None);
            IReadOnlyList<CommandResult> results;
            using (var report = new RequestReport(submit, requestLog))
            {
                try
                {
                    // Passing the request's token would cost a registration for no gain: the ledger has its own timeout, and a disconnect
                    // would not stop the transaction.
                    results = await parts.Runner.RunReservedAsync(submit, CancellationToken.None);
                    report.Answered(results);
                }
                catch (Exception e)
                {
                    report.Failed(e, CancellationToken.None);
                    throw;
                }
            }

            var answer = await TransactionEndpoints.AnswerAsync(httpContext, caller, ledger, transactions.IdOf(0), results[0]);
            if (takesModel && answer is IModelAnswer model)
            {
                model.HandOver(httpContext);
                return;
            }

            await answer.ExecuteAsync(httpContext);
        }
#pragma warning disable CA1031 // As in ProblemMiddleware: each exception becomes an answer.
        catch (Exception e)
#pragma warning restore CA1031
        {
            await ProblemMiddleware.AnswerAsync(httpContext, e, problemLog);
        }
        finally
        {
            permit.Dispose();
        }
    }
}
