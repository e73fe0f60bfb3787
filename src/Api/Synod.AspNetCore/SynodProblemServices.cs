using Synod.AspNetCore;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Registers the exception handler for the ledger's refusals.</summary>
public static class SynodProblemServices
{
    /// <summary>
    /// Turns the ledger's uncaught refusals and outages into problem details for the application's own users. Like any exception handler,
    /// it runs in <c>app.UseExceptionHandler()</c>.
    /// </summary>
    /// <remarks>
    /// A response has the problem's type, title and status, and never an account's id or balance. A fault of the application, such as a
    /// refused API key or a malformed request, stays a logged 500. To add to a response, set <c>CustomizeProblemDetails</c> in
    /// <c>AddProblemDetails</c>: its context has the exception.
    /// </remarks>
    /// <param name="services">The application's services.</param>
    public static IServiceCollection AddSynodProblemDetails(this IServiceCollection services) =>
        services.AddProblemDetails().AddExceptionHandler<SynodExceptionHandler>();
}
