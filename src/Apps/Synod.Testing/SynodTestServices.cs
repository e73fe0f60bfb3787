using Microsoft.Extensions.DependencyInjection.Extensions;
using Synod.Client;
using Synod.Embedded;
using Synod.Testing;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Puts a ledger in memory into an application under test.</summary>
public static class SynodTestServices
{
    /// <summary>
    /// Makes a test ledger the application's <see cref="ISynodClient"/>, in place of the one that <c>AddSynodLedger</c> or
    /// <c>AddSynodClient</c> has added. The data directory of <c>AddSynodLedger</c> is not touched; its HTTP API and its webhooks work on
    /// the test ledger.
    /// </summary>
    /// <param name="services">The application's services.</param>
    /// <param name="ledger">
    /// A ledger that the test keeps and disposes of; null for a new one on the services' <see cref="TimeProvider"/>, which ends with them.
    /// </param>
    public static IServiceCollection AddSynodTestLedger(this IServiceCollection services, SynodTestLedger? ledger = null)
    {
        ArgumentNullException.ThrowIfNull(services);
        services.RemoveAll<ILedgerHost>().RemoveAll<ISynodClient>();
        if (ledger is null)
        {
            services.AddSingleton<ILedgerHost>(provider => CreateLedger(provider));
        }
        else
        {
            services.AddSingleton<ILedgerHost>(ledger);
        }

        // The options of AddSynodLedger, such as trusted keys, are those of another store.
        return services.AddSingleton(provider =>
            ((SynodTestLedger)provider.GetRequiredService<ILedgerHost>()).ClientWith(ClientDeclarations.Of(provider)));
    }

    /// <summary>Makes a test ledger the keyed <see cref="ISynodClient"/>, in place of the one of <c>AddKeyedSynodClient</c>.</summary>
    /// <param name="services">The application's services.</param>
    /// <param name="key">The client's key.</param>
    /// <param name="ledger">
    /// A ledger that the test keeps and disposes of; null for a new one on the services' <see cref="TimeProvider"/>, which ends with them.
    /// </param>
    /// <exception cref="ArgumentException">The key is empty.</exception>
    public static IServiceCollection AddKeyedSynodTestLedger(this IServiceCollection services, string key, SynodTestLedger? ledger = null)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentException.ThrowIfNullOrWhiteSpace(key);
        services.RemoveAllKeyed<ISynodClient>(key);
        services.AddKeyedSingleton<SynodTestLedger>(key, (provider, _) => CreateLedger(provider));
        return services.AddKeyedSingleton<ISynodClient>(key, (provider, _) =>
            (ledger ?? provider.GetRequiredKeyedService<SynodTestLedger>(key)).ClientWith(ClientDeclarations.Of(provider, key)));
    }

    private static SynodTestLedger CreateLedger(IServiceProvider services) =>
        new(services.GetService<TimeProvider>() ?? TimeProvider.System);
}
