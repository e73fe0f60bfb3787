using Synod.Storage.Postgres;

namespace Synod.Silo;

/// <summary>
/// The place that <c>--grain-storage</c> names: one table for the state of the application's grains, and one for their reminders. It is no
/// part of the store. Several services can share it, since each row has a service id.
/// </summary>
/// <remarks>An outage is a <see cref="StoreException"/>, and any other failure a <see cref="GrainStateException"/>.</remarks>
internal interface IGrainStateStore : IAsyncDisposable
{
    /// <summary>The address for messages and for the store's note. It has no secret.</summary>
    string Address { get; }

    /// <summary>The backend, as a backup names it. The rows of one kind do not fit the other.</summary>
    string Kind { get; }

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

    /// <summary>The states of one service.</summary>
    /// <param name="allowHashedRow">Is awaited before a state gets a row under its hash, and throws if the format forbids it.</param>
    IStateRows OpenRows(string serviceId, Func<Task> allowHashedRow);

    /// <summary>Makes it the silo's reminder table.</summary>
    void AddReminders(ISiloBuilder silo);

    /// <summary>Finds out which tables exist. It needs only the right to read.</summary>
    Task<GrainTables> InspectAsync(string serviceId, CancellationToken cancellationToken);

    /// <summary>Creates the tables that are missing.</summary>
    Task CreateTablesAsync(CancellationToken cancellationToken);

    /// <summary>True if the service has a state or a reminder here.</summary>
    Task<bool> HasRowsAsync(string serviceId, CancellationToken cancellationToken);

    /// <summary>
    /// Reads all rows of a service while its silos run. No position of a subscription is newer than the state of its grains, so a restore
    /// can repeat an event, but never skips one.
    /// </summary>
    Task ReadAsync(string serviceId, Action<GrainRow> add, CancellationToken cancellationToken);

    /// <summary>Creates the tables, and inserts rows that <see cref="ReadAsync"/> has read. No silo starts on a part of them.</summary>
    Task RestoreAsync(string serviceId, IEnumerable<GrainRow> rows, CancellationToken cancellationToken);
}

/// <summary>The tables that a grain storage has.</summary>
internal enum GrainTables
{
    /// <summary>The table of states is missing.</summary>
    None,

    /// <summary>Only the table of reminders is missing.</summary>
    WithoutReminders,

    /// <summary>A restore has begun to fill them, and has not finished.</summary>
    Restoring,

    Both,
}

/// <summary>A state or a reminder in a backup (docs/reference/formats.md, "Grain state in a backup").</summary>
/// <param name="Json">The row's columns without the service id, as a JSON object on one line.</param>
internal readonly record struct GrainRow(bool IsReminder, string Json);

/// <summary>The place for grain state cannot be used, and waiting does not help. The message is for an operator.</summary>
internal sealed class GrainStateException(string message, Exception? inner = null) : Exception(message, inner);
