using Microsoft.Extensions.DependencyInjection;

namespace Synod.Client;

/// <summary>Resolves the services of one of an application's clients. A null key stands for the client without a key.</summary>
/// <remarks>Null does not go to the methods for keyed services, since some containers lack them.</remarks>
internal static class KeyedClients
{
    public static T? Find<T>(IServiceProvider services, string? key)
        where T : class => key is null ? services.GetService<T>() : services.GetKeyedService<T>(key);

    /// <exception cref="InvalidOperationException">The application has no such client.</exception>
    public static ISynodClient RequireClient(IServiceProvider services, string? key) =>
        Find<ISynodClient>(services, key) ?? throw new InvalidOperationException(key is null
            ? "Synod needs an ISynodClient, and the application has none without a key. Call AddSynodClient, or AddSynodLedger for an "
                + "embedded ledger. To use a keyed client, give its key as ClientKey."
            : $"The application has no ISynodClient with the key '{key}'. Call AddKeyedSynodClient with that key.");

    /// <summary>The instances of a type that were registered for a client.</summary>
    public static IEnumerable<T> InstancesIn<T>(IServiceCollection services, string? key) => services
        .Where(service => service.ServiceType == typeof(T) && Equals(service.ServiceKey, key))
        .Select(service => service.IsKeyedService ? service.KeyedImplementationInstance : service.ImplementationInstance)
        .OfType<T>();
}
