using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Providers;
using Orleans.Runtime.Hosting;
using Orleans.Serialization.Serializers;
using Orleans.Storage;
using Synod.Ledger;
using Synod.Storage.Tables;

namespace Synod.Silo;

/// <summary>Gives a silo its grain storage, and keeps it from starting on one that has lost its tables.</summary>
internal static class GrainStateStart
{
    private const string Default = ProviderConstants.DEFAULT_STORAGE_PROVIDER_NAME;

    /// <summary>Makes a place the silo's default grain storage and, unless the application has its own, its reminder table.</summary>
    public static void AddTo(this IGrainStateStore place, ISiloBuilder silo)
    {
        silo.Services.AddGrainStorage(Default, (services, _) => new RowGrainStorage(
            place.OpenRows(services.GetRequiredService<IOptions<ClusterOptions>>().Value.ServiceId, () => AllowHashedRowAsync(services)),
            SerializerOf(place, services), services.GetRequiredService<IActivatorProvider>()));
        if (!silo.Services.Any(service => service.ServiceType == typeof(IReminderTable)))
        {
            place.AddReminders(silo);
        }
    }

    /// <summary>
    /// Creates the tables at the service's first start, and notes their address in the store. It waits through an outage as long as a start
    /// waits for its store.
    /// </summary>
    /// <param name="onWait">Is told each new cause of a wait.</param>
    /// <exception cref="GrainStateException">The place cannot be used, or lacks tables that the store has noted.</exception>
    public static Task PrepareAsync(
        this IGrainStateStore place, string serviceId, IBackupNote note, Action<string> onWait, CancellationToken cancellationToken) =>
        new StartRetries(onWait) { AssumesOutage = true }.RunAsync(
            async () =>
            {
                // A silo writes the note after it has created the tables, so another silo's first start never looks like a loss.
                var noted = await note.ReadGrainStorageAsync(cancellationToken);
                var tables = await place.InspectAsync(serviceId, cancellationToken);
                if (place.FindLoss(tables, noted) is { } loss)
                {
                    throw new GrainStateException(loss);
                }

                if (tables != GrainTables.Both)
                {
                    await place.CreateTablesAsync(cancellationToken);
                }

                if (noted != place.Address)
                {
                    await note.WriteGrainStorageAsync(place.Address, cancellationToken);
                }
            },
            cancellationToken);

    /// <summary>Says why a place does not hold the service's grain state, and what to do; null if nothing is known to be lost.</summary>
    /// <param name="noted">The address in the store's note; null if it has none.</param>
    public static string? FindLoss(this IGrainStateStore place, GrainTables tables, string? noted)
    {
        if (tables == GrainTables.Restoring)
        {
            return $"A restore into the grain storage '{place.Address}' has not finished. "
                + "If it was interrupted, delete the tables OrleansGrainState and OrleansReminders, and run it again.";
        }

        if (tables == GrainTables.Both || noted is null)
        {
            return null;
        }

        var table = tables == GrainTables.None ? "grain state" : "reminders";
        var before = noted == place.Address ? "had one there" : $"had one in '{noted}'";
        return $"The grain storage '{place.Address}' has no table of {table}, but this service {before}. Correct --grain-storage, "
            + "or bring the rows back with 'synod grain-storage restore BACKUP --grain-storage CONNECTION'. "
            + "To go on without them, run 'synod grain-storage forget --store CONNECTION'.";
    }

    private static Task AllowHashedRowAsync(IServiceProvider services) =>
        services.GetRequiredService<ILedgerService>().UseFeatureAsync(StoreFeature.HashedGrainRow, CancellationToken.None).AsTask();

    // Orleans' provider for tables prefers a serializer with the storage's name, so rows that it wrote may have that one's format.
    private static IGrainStorageSerializer SerializerOf(IGrainStateStore place, IServiceProvider services) =>
        (place is TableGrainState ? services.GetKeyedService<IGrainStorageSerializer>(Default) : null)
        ?? services.GetRequiredService<IGrainStorageSerializer>();
}
