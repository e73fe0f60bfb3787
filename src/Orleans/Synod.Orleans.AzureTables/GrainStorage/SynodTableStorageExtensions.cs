using Azure.Data.Tables;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Providers;
using Orleans.Runtime.Hosting;
using Orleans.Serialization.Serializers;
using Orleans.Storage;
using Synod.Orleans;
using Synod.Orleans.AzureTables;

namespace Orleans.Hosting;

/// <summary>Keeps the state of an application's grains in an Azure table.</summary>
public static class SynodTableStorageExtensions
{
    private const string Default = ProviderConstants.DEFAULT_STORAGE_PROVIDER_NAME;

    /// <summary>
    /// Takes the place of Orleans' <c>AddAzureTableGrainStorageAsDefault</c>, which gives keys such as <c>a/b</c> and <c>a_b</c> one row.
    /// Here every grain has its own. It reads the rows of Orleans' provider, and the first grain that loads a shared row keeps it.
    /// </summary>
    /// <remarks>
    /// State is JSON, and comes back as it was saved, or its write fails. If the application has registered an
    /// <see cref="IGrainStorageSerializer"/> with the key <c>Default</c> or without a key, that one is used instead.
    /// </remarks>
    /// <param name="silo">The silo.</param>
    /// <param name="account">The table service.</param>
    /// <param name="tableName">The table, which the silo's start creates if it is missing.</param>
    public static ISiloBuilder AddSynodTableStorageAsDefault(
        this ISiloBuilder silo, TableServiceClient account, string tableName = AzureTableStorageOptions.DEFAULT_TABLE_NAME)
    {
        ArgumentNullException.ThrowIfNull(silo);
        ArgumentNullException.ThrowIfNull(account);
        var table = account.GetTableClient(tableName);
        silo.Services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>>(new TableCreation(table));
        silo.Services.AddGrainStorage(Default, (services, _) => new RowGrainStorage(
            new TableStateRows(table, services.GetRequiredService<IOptions<ClusterOptions>>().Value.ServiceId),
            services.GetKeyedService<IGrainStorageSerializer>(Default) ?? StateSerializer.Choose(silo.Services, services),
            services.GetRequiredService<IActivatorProvider>()));
        return silo;
    }

    private sealed class TableCreation(TableClient table) : ILifecycleParticipant<ISiloLifecycle>
    {
        public void Participate(ISiloLifecycle observer) =>
            observer.Subscribe(nameof(TableCreation), ServiceLifecycleStage.ApplicationServices, table.CreateIfNotExistsAsync);
    }
}
