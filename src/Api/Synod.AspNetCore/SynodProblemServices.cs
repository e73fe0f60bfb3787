using Microsoft.AspNetCore.Diagnostics;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Synod.AspNetCore;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Registers the exception handler for the ledger's refusals.</summary>
public static class SynodProblemServices
{
    /// <summary>
    /// Turns the ledger's uncaught refusals and outages into problem details for the application's own users. It works with and without
    /// <c>app.UseExceptionHandler()</c>, and leaves all other exceptions as they are.
    /// </summary>
    /// <remarks>
    /// <para>
    /// A response has the problem's type, title and status, and never an account's id or balance. A fault of the application, such as a
    /// refused API key or a malformed request, stays a logged 500. To add to a response, set <c>CustomizeProblemDetails</c> in
    /// <c>AddProblemDetails</c>: its context has the exception.
    /// </para>
    /// <para>Exception handlers run in the order in which they were added. Call this before you add one that takes all exceptions.</para>
    /// </remarks>
    /// <param name="services">The application's services.</param>
    public static IServiceCollection AddSynodProblemDetails(this IServiceCollection services)
    {
        ArgumentNullException.ThrowIfNull(services);
        services.TryAddSingleton<SynodExceptionHandler>();
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IExceptionHandler, SynodExceptionHandler>());
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IStartupFilter, SynodProblemFallback>());
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IDeveloperPageExceptionFilter, SynodProblemFallback>());
        return services.AddProblemDetails();
    }
}
