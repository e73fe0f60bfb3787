using MediatR;
using Microsoft.Extensions.Logging;

namespace Synod.Gateway;

/// <summary>Makes the <see cref="RequestReport"/> of each request.</summary>
internal sealed class ReportingBehavior<TRequest, TResponse>(ILogger<GatewayRequest> logger)
    : IPipelineBehavior<TRequest, TResponse>
    where TRequest : GatewayRequest
{
    public async Task<TResponse> Handle(
        TRequest request, RequestHandlerDelegate<TResponse> next, CancellationToken cancellationToken)
    {
        using var report = new RequestReport(request.Request, logger);
        try
        {
            var response = await next(cancellationToken);
            report.Answered(response);
            return response;
        }
        catch (Exception e)
        {
            report.Failed(e, cancellationToken);
            throw;
        }
    }
}
