using MediatR;

namespace Synod.Gateway;

/// <summary>A <see cref="ServiceRequest"/> as a message of the mediator, whose interfaces the engine does not know.</summary>
/// <remarks>The name of this type is the category of the requests' log.</remarks>
internal abstract class GatewayRequest(ServiceRequest request)
{
    public ServiceRequest Request => request;
}

/// <summary>A message with the type of its result.</summary>
internal sealed class GatewayRequest<T>(ServiceRequest<T> request) : GatewayRequest(request), IRequest<T>;

/// <summary>The handler of all requests.</summary>
internal sealed class RunHandler<TRequest, T>(OperationRunner runner) : IRequestHandler<TRequest, T>
    where TRequest : GatewayRequest, IRequest<T>
{
    public Task<T> Handle(TRequest request, CancellationToken cancellationToken) =>
        runner.RunReservedAsync((ServiceRequest<T>)request.Request, cancellationToken).AsTask();
}
