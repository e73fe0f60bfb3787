using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Providers;
using Orleans.Runtime.Hosting;
using Orleans.Serialization.Serializers;
using Orleans.Storage;
using Synod.Orleans;
using Synod.Storage.Tables;

namespace Synod.Silo;

/// <summary>Gives a silo its grain storage, and keeps it from starting on one that lacks the service's state.</summary>
internal static class GrainStateStart
{
    private const string Default = ProviderConstants.DEFAULT_STORAGE_PROVIDER_NAME;

    /// <summary>Makes a place the silo's default grain storage and, unless the application has its own, its reminder table.</summary>
    public static void AddTo(this IGrainStateStore place, ISiloBuilder silo)
    {
        silo.Services.AddGrainStorage(Default, (services, _) => new RowGrainStorage(
            place.OpenRows(services.GetRequiredService<IOptions<ClusterOptions>>().Value.ServiceId),
            SerializerOf(place, silo.Services, services), services.GetRequiredService<IActivatorProvider>()));
        if (!silo.Services.Any(service => service.ServiceType == typeof(IReminderTable)))
        {
            place.AddReminders(silo);
        }
    }

    /// <summary>
    /// Creates and marks the tables at the service's first start, and notes their address in the store. It waits through an outage as long
    /// as a start waits for its store.
    /// </summary>
    /// <param name="origin">The prefix of the store's origins.</param>
    /// <param name="report">Is told each new cause of a wait, and a change of the address.</param>
    /// <exception cref="GrainStateException">The place cannot be used, is another store's, or lacks the store's state.</exception>
    public static Task PrepareAsync(
        this IGrainStateStore place, string serviceId, string origin, IBackupNote note, Action<string> report,
        CancellationToken cancellationToken) =>
        new StartRetries(report) { AssumesOutage = true }.RunAsync(
            async () =>
            {
                // A silo writes the note after it has marked the tables, so another silo's first start never looks like a loss.
                var noted = await note.ReadGrainStorageAsync(cancellationToken);
                var tables = await GrainTables.OfAsync(place, serviceId, cancellationToken);
                if (place.FindLoss(tables, noted) is { } loss)
                {
                    throw new GrainStateException(loss);
                }

                await place.RequireOwnAsync(serviceId, origin, noted, cancellationToken);
                if (tables.Any(TableContent.Absent))
                {
                    await place.CreateTablesAsync(cancellationToken);
                }

                await place.WriteOwnerAsync(serviceId, origin, cancellationToken);
                await place.MarkAsync(serviceId, cancellationToken);
                if (place.FindMove(noted) is { } move)
                {
                    report("Warning: " + move);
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
        if (tables.Any(TableContent.Restoring))
        {
            return $"A restore into the grain storage '{place.Address}' has not finished. If it was interrupted, run it again.";
        }

        if (!tables.Any(TableContent.Absent) || noted is null)
        {
            return null;
        }

        var table = tables.States == TableContent.Absent ? "grain state" : "reminders";
        var before = noted == place.Address ? "had one there" : $"had one in '{noted}'";
        return $"The grain storage '{place.Address}' has no table of {table} for this service, which {before}. Correct --grain-storage, "
            + "or bring the rows back with 'synod grain-storage restore BACKUP --grain-storage CONNECTION'. "
            + "To go on without them, run 'synod grain-storage forget --store CONNECTION'.";
    }

    /// <summary>A warning if a place that knows the service has another address than the noted one; otherwise null.</summary>
    /// <remarks>That is no refusal: it may be another name of the same server, or the rows may have been moved.</remarks>
    public static string? FindMove(this IGrainStateStore place, string? noted) => noted is null || noted == place.Address
        ? null
        : $"the grain storage is '{place.Address}', but the store has recorded '{noted}'. "
            + "Unless it has the service's current state, correct --grain-storage.";

    // Orleans' provider for tables prefers a serializer with the storage's name, so rows that it wrote may have that one's format.
    private static IGrainStorageSerializer SerializerOf(IGrainStateStore place, IServiceCollection registered, IServiceProvider services) =>
        (place is TableGrainState ? services.GetKeyedService<IGrainStorageSerializer>(Default) : null)
        ?? StateSerializer.Choose(registered, services);
}
