using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Synod.Engine.Ports;
using Synod.Engine.Replicas;
using Synod.Gateway;

namespace Synod.Server.Shared;

/// <summary>
/// The routes of a read replica that cosigns. C2SP tlog-witness defines them, so they need no key and answer in plain text.
/// </summary>
internal static class WitnessEndpoints
{
    public const string Prefix = "/witness";

    private const int MaxRequest = 1 << 16;

    private static readonly WitnessAnswer Starting = new(HttpStatusCode.ServiceUnavailable, "This read replica is starting.\n");

    /// <param name="routes">The application.</param>
    /// <param name="find">Returns the witness; null until the copy is read.</param>
    public static void Map(IEndpointRouteBuilder routes, Func<ReplicaWitness?> find)
    {
        var group = routes.MapGroup(Prefix).ExcludeFromDescription().WithMetadata(
            new OperationDoc { Id = "Witness", Tag = "Witness", Summary = "Cosigns checkpoints", IsLocal = true });
        group.MapPost(
            "/add-checkpoint", async (HttpRequest request) => Of(find() is { } witness ? await AddAsync(witness, request) : Starting));
        group.MapGet(
            "/{hash}/checkpoint", async (string hash) => Of(find() is { } witness ? await witness.ShowCheckpointAsync(hash) : Starting));
    }

    private static async Task<WitnessAnswer> AddAsync(ReplicaWitness witness, HttpRequest request)
    {
        using var limit = new CancellationTokenSource(Timeouts.Witness);
        try
        {
            var body = new byte[Math.Min(request.ContentLength ?? MaxRequest, MaxRequest) + 1];
            var length = await request.Body.ReadAtLeastAsync(body, body.Length, throwOnEndOfStream: false, limit.Token);
            return length > MaxRequest
                ? new(HttpStatusCode.RequestEntityTooLarge, $"A request can have at most {MaxRequest} bytes.\n")
                : await witness.AddCheckpointAsync(body.AsMemory(0, length), request.HttpContext.RequestAborted);
        }
        catch (OperationCanceledException) when (limit.IsCancellationRequested)
        {
            return new(HttpStatusCode.RequestTimeout, "The request did not arrive in time.\n");
        }
        catch (IOException e) when (e is not BadHttpRequestException)
        {
            throw new ClientGoneException(e);
        }
    }

    private static IResult Of(WitnessAnswer answer) => Results.Text(
        answer.Body, answer.Status == HttpStatusCode.Conflict ? "text/x.tlog.size" : "text/plain; charset=utf-8",
        statusCode: (int?)answer.Status);
}
