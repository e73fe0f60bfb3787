using Microsoft.AspNetCore.Http;

namespace Synod.Gateway;

/// <summary>The context of one HTTP request: its inputs, their errors, and the mediator that takes it to the ledger.</summary>
internal sealed class GatewayCall : LedgerCall
{
    // A body of up to this many bytes is parsed without a permit.
    private const int ShortBody = 2 << 10;

    private readonly GatewayParts _parts;

    public GatewayCall(HttpContext httpContext)
    {
        Http = httpContext;
        _parts = GatewayParts.Of(httpContext)!;
        Path = new PathInput(httpContext, Errors);
        Query = new QueryInput(httpContext, Errors, httpContext.QueryDocs()) { IsFollower = _parts.Options.IsFollower };
    }

    public HttpContext Http { get; }

    /// <summary>Faults in the path, the query and the headers, and in a body that is one object.</summary>
    public InputErrors Errors { get; } = new();

    public PathInput Path { get; }

    public QueryInput Query { get; }

    /// <summary>The caller.</summary>
    public Caller Caller => field ??= Caller.Of(Http);

    /// <summary>Reads the request's dates.</summary>
    public LedgerDates Dates { get; } = new();

    /// <summary>The gateway's options.</summary>
    public GatewayOptions Options => _parts.Options;

    /// <summary>Measures waits.</summary>
    public TimeProvider Time => _parts.Time;

    /// <summary>The request's turn to make an answer that may be large.</summary>
    public AnswerTurns.Turn Turn => field ??= _parts.Turns?.For(Http) ?? AnswerTurns.Turn.Unlimited;

    /// <summary>True once the host has begun to stop.</summary>
    public bool IsStopping => _parts.Stopping.IsCancellationRequested;

    private RequestMemory Memory => field ??= new RequestMemory(Http, _parts);

    /// <summary>Creates the call for the current request. Minimal APIs use this to bind a handler's parameter.</summary>
    public static ValueTask<GatewayCall?> BindAsync(HttpContext context) => ValueTask.FromResult<GatewayCall?>(new GatewayCall(context));

    /// <summary>Takes a request to the runner, unless something is wrong with the input so far.</summary>
    public override Task<T> RunAsync<T>(ServiceRequest<T> request)
    {
        Errors.ThrowIfAny();
        if (Options.IsFollower && request.IsRefusedByReplica)
        {
            throw Shard.OnlyFollows;
        }

        return _parts.Runner.MemoryFor(request) is > 0 and var bytes ? ReserveAndSendAsync(request, bytes) : ChargeAndSendAsync(request);
    }

    /// <summary>
    /// Reads the stamp that a ledger's cursors carry. It does not count as a request. If something is wrong with the input so far, it reads
    /// nothing, and the next request reports that.
    /// </summary>
    public ValueTask<LedgerStamp> ReadStampAsync(LedgerName ledger) =>
        Errors.Any ? default : _parts.Ledgers.RunAsync(new ReadStamp(ledger), Http.RequestAborted);

    /// <summary>A ledger as the list has it; null if there is none. That needs none of its shards.</summary>
    public async Task<LedgerInfo?> FindListedAsync(LedgerName ledger) =>
        (await RunAsync(new SearchLedgers(new ListLedgers(1, Among: [ledger])))).SingleOrDefault();

    /// <summary>Runs a query whose result may be large, in the request's <see cref="Turn"/>.</summary>
    public async Task<T> RunInTurnAsync<T>(LedgerName ledger, ILedgerQuery<T> query)
    {
        Errors.ThrowIfAny();
        await Turn.TakeAsync(ledger, ScanTurns.AreFor(query) ? Caller.IdIn(Http) : null);
        ThrowIfRevoked();
        return await RunAsync(ledger, query);
    }

    /// <summary>Runs a query for a page or a proof of an account, which must exist.</summary>
    public async Task<T> RunOnAccountAsync<T>(LedgerName ledger, AccountId id, ILedgerQuery<T?> query)
        where T : class => await RunInTurnAsync(ledger, query) ?? throw new ProblemException(NotFoundProblems.Account(ledger, id));

    /// <summary>Checks the caller's key again, after a wait that the caller can prolong.</summary>
    /// <exception cref="ProblemException">The key no longer counts.</exception>
    public void ThrowIfRevoked()
    {
        if (Http.Features.Get<KeyCheck>()?.Invoke() is { } problem)
        {
            throw new ProblemException(problem);
        }
    }

    /// <summary>Runs a query that may wait for a long time, unless something is wrong with the input so far.</summary>
    /// <exception cref="UnavailableException">The host began to stop before there was an answer.</exception>
    public async Task<T> RunUntilStopAsync<T>(LedgerName ledger, ILedgerQuery<T> query)
    {
        Errors.ThrowIfAny();
        using var end = CancellationTokenSource.CreateLinkedTokenSource(Http.RequestAborted, _parts.Stopping);
        try
        {
            return await _parts.SendAsync(new RunQuery<T>(ledger, query), end.Token);
        }
        catch (OperationCanceledException) when (_parts.Stopping.IsCancellationRequested)
        {
            throw new UnavailableException(UnavailableReason.Draining, "The server is shutting down.");
        }
    }

    /// <summary>Waits; false if the host began to stop before the time was over.</summary>
    public async Task<bool> WaitAsync(TimeSpan time)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(Http.RequestAborted, _parts.Stopping);
        try
        {
            await Task.Delay(time, _parts.Time, end.Token);
            return true;
        }
        catch (OperationCanceledException) when (_parts.Stopping.IsCancellationRequested)
        {
            return false;
        }
    }

    /// <summary>Reads a body that holds one object or many.</summary>
    public async Task<Submission<T>> ReadSubmissionAsync<T>(ItemReader<T> reader)
        where T : Command
    {
        Errors.ThrowIfAny();
        using var body = await ReadBodyAsync(reader.BodyTypes);
        var submission = await ParseAsync(body, Read);
        Memory.Count(submission.Malformed);
        return await LearnCalendarAsync() ? await ParseAsync(body, Read) : submission;

        Submission<T> Read() => Submission<T>.Read(body, _parts.Options, reader);
    }

    /// <summary>Reads a body that is one object or empty. Its faults are added to the errors.</summary>
    public async Task<T> ReadObjectAsync<T>(JsonValueReader<T> read)
    {
        using var body = await ReadBodyAsync(BodyTypes.Json);
        var result = await ParseAsync(body, Read);
        Errors.ThrowIfAny();
        return await LearnCalendarAsync() ? await ParseAsync(body, Read) : result;

        T Read() => StrictJson.Read(body.Format == BodyFormat.None ? "{}"u8 : body.Bytes.Span, Errors, read)!;
    }

    /// <summary>
    /// Fetches the ledger's calendar if a day or a month was read without it. If this returns true, read the dates again.
    /// </summary>
    /// <exception cref="UnavailableException">This version does not know the ledger's time zone.</exception>
    public async ValueTask<bool> LearnCalendarAsync()
    {
        if (!Dates.NeedsCalendar)
        {
            return false;
        }

        Dates.Know(await RunAsync(new ReadCalendar(Path.Named)));
        return true;
    }

    private async ValueTask<T> ParseAsync<T>(RequestBody body, Func<T> parse)
    {
        if (body.Raw.Length <= ShortBody)
        {
            return parse();
        }

        var permits = _parts.Limits.Parsing.Of(BodyLimits.LedgerOf(Http));
        await permits.WaitAsync(Http.RequestAborted);
        try
        {
            ThrowIfRevoked();
            return parse();
        }
        finally
        {
            permits.Release();
        }
    }

    private async Task<T> ReserveAndSendAsync<T>(ServiceRequest<T> request, long bytes)
    {
        await Memory.ReserveAsync(bytes);
        ThrowIfRevoked();
        return await ChargeAndSendAsync(request);
    }

    private Task<T> ChargeAndSendAsync<T>(ServiceRequest<T> request)
    {
        _parts.Limits.Charge(Http, Caller, ItemsOf(request));
        var chart = ServiceCharts.BeforeAsync(request, _parts.Declared, _parts.Ledgers, Http.RequestAborted);
        return chart.IsCompletedSuccessfully ? _parts.SendAsync(request, Http.RequestAborted) : SendAfterAsync(chart, request);
    }

    // The items that count against the caller's rate.
    private static int ItemsOf(ServiceRequest request) => request switch
    {
        SubmitCommands submit => submit.Commands.Count,
        SettleOrder or CorrectOrder => 1,
        _ => 0,
    };

    private async Task<T> SendAfterAsync<T>(Task chart, ServiceRequest<T> request)
    {
        await chart;
        return await _parts.SendAsync(request, Http.RequestAborted);
    }

    private async Task<RequestBody> ReadBodyAsync(BodyTypes types)
    {
        // A caller can hold back the end of a body until after the revocation of its key.
        var body = await Memory.ReadBodyAsync(types);
        if (Http.Features.Get<KeyCheck>()?.Invoke() is { } problem)
        {
            body.Dispose();
            throw new ProblemException(problem);
        }

        return body;
    }
}
