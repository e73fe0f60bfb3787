using MediatR;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Synod.Client;

namespace Synod.Gateway;

/// <summary>
/// The services that requests of the API use. They are metadata of the endpoints, since resolving them from a request's services would
/// create a scope for each request. Their presence also marks an endpoint as part of the API. Embedded clients share their endpoints, so
/// their requests carry the parts as a feature.
/// </summary>
/// <param name="Mediator">Validates and reports requests to the ledger; null for an embedded client, whose requests bypass it.</param>
/// <param name="Options">The limits.</param>
/// <param name="Bodies">The limits for large bodies.</param>
/// <param name="Turns">Limits how many large answers are made at once; null for no limit.</param>
/// <param name="Limits">The limits of requests.</param>
/// <param name="Time">Measures waits.</param>
/// <param name="Memory">The memory for writes.</param>
/// <param name="Ledgers">The ledgers, for the reads that do not count as requests.</param>
/// <param name="Declared">The host's declarations of ledgers with a prefix; null for none.</param>
/// <param name="Stopping">Cancelled when the host begins to stop: requests that only wait have to end then.</param>
internal sealed record GatewayParts(
    IMediator? Mediator, GatewayOptions Options, BodyLimits Bodies, AnswerTurns? Turns, RequestLimits Limits, TimeProvider Time,
    MemoryBudget Memory, ILedgerService Ledgers, PrefixDeclarations? Declared, CancellationToken Stopping)
{
    /// <summary>Admits the writes.</summary>
    public OperationRunner Runner { get; } = new(Ledgers, Memory);

    /// <summary>Resolves the parts from the host's services.</summary>
    public static GatewayParts From(IServiceProvider services) => new(
        services.GetRequiredService<GatewayMediator>().Mediator,
        services.GetRequiredService<GatewayOptions>(),
        services.GetRequiredService<BodyLimits>(),
        services.GetRequiredService<AnswerTurns>(),
        services.GetRequiredService<RequestLimits>(),
        services.GetRequiredService<TimeProvider>(),
        services.GetRequiredService<MemoryBudget>(),
        services.GetRequiredService<ILedgerService>(),
        services.GetService<PrefixDeclarations>(),
        services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping);

    /// <summary>The parts of a request's endpoint; null if the endpoint is not part of the API.</summary>
    public static GatewayParts? Of(HttpContext httpContext) =>
        httpContext.GetEndpoint()?.Metadata.GetMetadata<GatewayParts>() ?? httpContext.Features.Get<GatewayParts>();

    /// <summary>The body limits for any route. Routes outside the ledgers, such as the status, can give large answers too.</summary>
    public static BodyLimits BodiesOf(HttpContext httpContext) =>
        Of(httpContext)?.Bodies ?? httpContext.RequestServices.GetRequiredService<BodyLimits>();

    /// <summary>Takes a request whose memory is reserved to the runner.</summary>
    public Task<T> SendAsync<T>(ServiceRequest<T> request, CancellationToken cancellationToken) =>
        Mediator?.Send(new GatewayRequest<T>(request), cancellationToken) ?? Runner.RunReservedAsync(request, cancellationToken).AsTask();
}
