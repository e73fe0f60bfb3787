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
        using var report = new RequestReport(request, logger);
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

/// <summary>Refuses a request that breaks a rule of its kind before the ledger sees it.</summary>
internal sealed class ValidationBehavior<TRequest, TResponse> : IPipelineBehavior<TRequest, TResponse>
    where TRequest : GatewayRequest
{
    public Task<TResponse> Handle(
        TRequest request, RequestHandlerDelegate<TResponse> next, CancellationToken cancellationToken)
    {
        var errors = new InputErrors();
        request.Check(errors);
        errors.ThrowIfAny();
        return next(cancellationToken);
    }
}
