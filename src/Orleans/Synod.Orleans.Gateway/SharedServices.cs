using Microsoft.Extensions.DependencyInjection;

namespace Synod.Orleans;

/// <summary>
/// The services of a request while the gateway answers it. The application's code runs meanwhile, in <c>Response.OnStarting</c> or in its
/// loggers, and must find its own services and options.
/// </summary>
internal sealed class SharedServices(IServiceProvider gateway, IServiceProvider application) : IKeyedServiceProvider
{
    // The gateway's clock is the system's, whichever the application has.
    public object? GetService(Type serviceType) =>
        serviceType == typeof(TimeProvider) || serviceType.Namespace?.StartsWith("Synod.", StringComparison.Ordinal) == true
            ? gateway.GetService(serviceType) ?? application.GetService(serviceType)
            : application.GetService(serviceType) ?? gateway.GetService(serviceType);

    public object? GetKeyedService(Type serviceType, object? serviceKey) => application.GetKeyedService(serviceType, serviceKey);

    public object GetRequiredKeyedService(Type serviceType, object? serviceKey) =>
        application.GetRequiredKeyedService(serviceType, serviceKey);
}
