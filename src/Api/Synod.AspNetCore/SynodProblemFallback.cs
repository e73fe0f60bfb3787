using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Diagnostics;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Synod.Client;

namespace Synod.AspNetCore;

/// <summary>
/// Runs the handler in an application without <c>UseExceptionHandler</c>. It is outside the application's own middleware, so it gets only
/// the exceptions that nothing has caught. Those that the handler does not take go on unchanged.
/// </summary>
internal sealed class SynodProblemFallback(SynodExceptionHandler handler) : IStartupFilter, IDeveloperPageExceptionFilter
{
    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => app =>
    {
        app.Use(rest => http => CatchAsync(http, rest));
        next(app);
    };

    // In Development, the developer exception page catches an exception before it reaches the middleware of a startup filter.
    public async Task HandleExceptionAsync(ErrorContext errorContext, Func<ErrorContext, Task> next)
    {
        var http = errorContext.HttpContext;
        if (!await handler.TryHandleAsync(http, errorContext.Exception, http.RequestAborted))
        {
            await next(errorContext);
        }
    }

    private async Task CatchAsync(HttpContext http, RequestDelegate rest)
    {
        try
        {
            await rest(http);
        }
        catch (SynodException e) when (!http.Response.HasStarted)
        {
            if (!await handler.TryHandleAsync(http, e, http.RequestAborted))
            {
                throw;
            }
        }
    }
}
