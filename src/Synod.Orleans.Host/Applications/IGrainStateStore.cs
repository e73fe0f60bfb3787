using Synod.Storage.Postgres;

namespace Synod.Silo;

/// <summary>The place that <c>--grain-storage</c> names, for the state of the application's grains. It is no part of the store.</summary>
internal interface IGrainStateStore : IAsyncDisposable
{
    /// <summary>Reads the option. Nothing is sent yet.</summary>
    /// <exception cref="GrainStateException">It is invalid.</exception>
    static IGrainStateStore Of(string connection)
    {
        try
        {
            return PostgresUrl.IsOne(connection)
                ? new PostgresGrainState(PostgresUrl.Parse(connection))
                : new TableGrainState(TableServices.Connect(connection));
        }
        catch (Exception e) when (e is FormatException or AzureTablesStoreException)
        {
            throw new GrainStateException($"--grain-storage is invalid. {e.Message}", e);
        }
    }

    /// <summary>Makes it the silo's default grain storage.</summary>
    void AddAsDefault(ISiloBuilder silo);

    /// <summary>Creates its table if that is missing. It waits through an outage as long as a start waits for its store.</summary>
    /// <param name="onWait">Is told each new cause of a wait.</param>
    Task PrepareAsync(Action<string> onWait, CancellationToken cancellationToken);
}

/// <summary>The place for grain state cannot be used, and waiting does not help. The message is for an operator.</summary>
internal sealed class GrainStateException(string message, Exception inner) : Exception(message, inner);
