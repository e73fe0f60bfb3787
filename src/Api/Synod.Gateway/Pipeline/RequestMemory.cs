using Microsoft.AspNetCore.Http;

namespace Synod.Gateway;

/// <summary>Reserves the memory of one write ahead of each of its steps. Once the response begins, only its bytes count.</summary>
internal sealed class RequestMemory(HttpContext httpContext, GatewayParts parts)
{
    /// <summary>How long memory stays reserved for a body that has not arrived. Slow clients must not keep it from others.</summary>
    public static readonly TimeSpan UploadTime = TimeSpan.FromSeconds(1);

    private const int BytesPerError = 512;

    private MemoryLease? _lease;

    // The memory of malformed items, in addition to that of the commands.
    private long _ofErrors;
    private long _ofResponse;

    /// <summary>Notes the size of a large response before it begins. The request must hold no commands or results by then.</summary>
    public static void NoteResponse(HttpContext httpContext, long bytes) => httpContext.Features.Get<RequestMemory>()?._ofResponse = bytes;

    /// <summary>Reads the body, with the memory to parse it. While the request waits for that, the body stays with the client.</summary>
    /// <exception cref="UnavailableException">There is no memory for it.</exception>
    public Task<RequestBody> ReadBodyAsync(BodyTypes types) =>
        httpContext.Request.ContentLength is { } length && (length <= BodyLimits.SmallBody || length > parts.Bodies.MaxBytes)
            ? RequestBody.ReadAsync(httpContext, parts.Bodies, types)
            : ReadLargeBodyAsync(types);

    /// <summary>Counts the errors of malformed items. They are in memory already, so the request does not wait.</summary>
    /// <exception cref="UnavailableException">There is no memory for them.</exception>
    public void Count(IReadOnlyList<MalformedItem> malformed)
    {
        if (malformed.Count > 0)
        {
            _ofErrors = malformed.Sum(item => (long)BytesPerError * item.Problem.Errors!.Count);
            Lease().GrowTo(_ofErrors);
        }
    }

    /// <summary>Reserves at least this many bytes.</summary>
    /// <exception cref="UnavailableException">There is no memory for them.</exception>
    public async ValueTask ReserveAsync(long bytes)
    {
        if (bytes <= MemoryBudget.Uncounted)
        {
            return;
        }

        // A large request over grains is in memory already, where any number of them could wait uncounted.
        if (httpContext.Features.Get<BufferedRequest>() is { IsTrusted: false } && httpContext.Request.ContentLength > BodyLimits.SmallBody)
        {
            await Lease().GrowLoadedToAsync(bytes + _ofErrors, httpContext.RequestAborted);
            return;
        }

        await Lease().GrowToAsync(bytes + _ofErrors, httpContext.RequestAborted);
    }

    private async Task<RequestBody> ReadLargeBodyAsync(BodyTypes types)
    {
        await ReserveAsync(MemoryCosts.OfBody(httpContext.Request.ContentLength ?? 0));
        var reading = RequestBody.ReadAsync(httpContext, parts.Bodies, types);
        try
        {
            await reading.WaitAsync(UploadTime, parts.Time);
        }
        catch (TimeoutException)
        {
            _lease?.Release();
        }

        var body = await reading;
        try
        {
            await ReserveAsync(body.Raw.Length > BodyLimits.SmallBody ? MemoryCosts.OfBody(body.Raw.Length) : 0);
            return body;
        }
        catch
        {
            body.Dispose();
            throw;
        }
    }

    private MemoryLease Lease()
    {
        if (_lease is null)
        {
            _lease = parts.Memory.Lease(BodyLimits.LedgerOf(httpContext));
            httpContext.Response.RegisterForDispose(_lease);
            httpContext.Features.Set(this);
            httpContext.Response.OnStarting(() =>
            {
                _lease.ShrinkToResponse(_ofResponse);
                return Task.CompletedTask;
            });
        }

        return _lease;
    }
}
