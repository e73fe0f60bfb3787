using System.Runtime.InteropServices;
using System.Text.Json;
using Microsoft.AspNetCore.Http;

namespace Synod.Gateway;

/// <summary>
/// An answer that is entirely in memory, sent with its length: for a small one, chunked encoding costs more than the content.
/// </summary>
internal sealed class WholeAnswer(ReadOnlyMemory<byte> bytes, string type, int status = StatusCodes.Status200OK) : IResult
{
    public Task ExecuteAsync(HttpContext httpContext) =>
        SendAsync(httpContext, bytes, type, status).AsTask();

    /// <summary>Sends an answer, and counts the memory of a large one until it is read.</summary>
    /// <exception cref="ProblemException">It is large and may be refused, and there is no memory left for it.</exception>
    public static async ValueTask SendAsync(HttpContext httpContext, ReadOnlyMemory<byte> bytes, string? type, int status)
    {
        var isLarge = bytes.Length > BodyLimits.SmallBody;
        var response = httpContext.Response;
        if (isLarge)
        {
            CountMemory(httpContext, bytes);
        }

        response.StatusCode = status;
        response.ContentType = type;
        response.ContentLength = bytes.Length;
        if (isLarge)
        {
            await AnswerWriter.SendAsync(httpContext, bytes);
        }
        else
        {
            await response.BodyWriter.WriteAsync(bytes, httpContext.RequestAborted);
        }
    }

    private static void CountMemory(HttpContext httpContext, ReadOnlyMemory<byte> bytes)
    {
        // A slow client holds the whole buffer, which may be twice as long as the answer.
        var held = MemoryMarshal.TryGetArray(bytes, out var buffer) ? buffer.Array!.Length : bytes.Length;
        var lease = GatewayParts.BodiesOf(httpContext).Lease(httpContext);
        if (!MayRefuse(httpContext.Request))
        {
            lease.ForceTo(held);
            RequestMemory.NoteResponse(httpContext, held);
        }
        else if (!BodyLimits.TryCountResponse(lease, bytes.Length, held))
        {
            throw new ProblemException(GatewayParts.BodiesOf(httpContext).Exhausted);
        }
    }

    // A write's answer is never refused, since the write has happened.
    // Nor is a health check's answer: a load balancer would mark the process down.
    private static bool MayRefuse(HttpRequest request) =>
        (HttpMethods.IsGet(request.Method) || HttpMethods.IsHead(request.Method))
        && !request.Path.StartsWithSegments("/health", StringComparison.OrdinalIgnoreCase);
}

/// <summary>An answer whose body is still an object, which a client in this process takes in place of its JSON.</summary>
internal interface IModelAnswer
{
    object? Model { get; }

    int Status { get; }

    /// <summary>Becomes a feature of the request, whose response then has only a status.</summary>
    void HandOver(HttpContext httpContext)
    {
        httpContext.Features.Set(this);
        httpContext.Response.StatusCode = Status;
    }
}

/// <summary>One JSON value as the answer.</summary>
internal sealed class JsonAnswer<T>(T body, int status) : IResult, IModelAnswer
{
    private T? _body = body;

    public object? Model => _body;

    public int Status => status;

    public async Task ExecuteAsync(HttpContext httpContext)
    {
        var json = ToJson(_body);

        // Releases the value, so that a slow client holds only its JSON.
        _body = default;
        await WholeAnswer.SendAsync(httpContext, json, Answers.JsonType, status);
    }

    // SerializeToUtf8Bytes would leave the buffers of a long answer in the shared pool, where no limit counts them.
    private static ReadOnlyMemory<byte> ToJson(T? value)
    {
        using var json = new MemoryStream();
        JsonSerializer.Serialize(json, value, GatewayJson.Written);
        return json.GetBuffer().AsMemory(0, (int)json.Length);
    }
}
