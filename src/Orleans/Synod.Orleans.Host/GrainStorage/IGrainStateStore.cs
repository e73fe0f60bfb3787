using Synod.Orleans;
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
    IStateRows OpenRows(string serviceId);

    /// <summary>Makes it the silo's reminder table.</summary>
    void AddReminders(ISiloBuilder silo);

    /// <summary>Finds out what a table has of a service. It needs only the right to read.</summary>
    Task<TableContent> InspectAsync(string serviceId, GrainTable table, CancellationToken cancellationToken);

    /// <summary>Creates the tables that are missing.</summary>
    Task CreateTablesAsync(CancellationToken cancellationToken);

    /// <summary>Gives both tables the service's mark. It tells a table without the service's rows from a foreign or a new one.</summary>
    /// <remarks>The mark of the states also records <see cref="Address"/>.</remarks>
    Task MarkAsync(string serviceId, CancellationToken cancellationToken);

    /// <summary>The address under which a silo has last started on this table of states; null if none has.</summary>
    Task<string?> ReadMarkedAddressAsync(string serviceId, CancellationToken cancellationToken);

    /// <summary>The origin of the store that the service's rows belong to; null if none is recorded.</summary>
    /// <remarks>The table of states must exist.</remarks>
    Task<string?> ReadOwnerAsync(string serviceId, CancellationToken cancellationToken);

    /// <summary>Records the origin of the store that the service's rows belong to.</summary>
    /// <remarks>The table of states must exist.</remarks>
    Task WriteOwnerAsync(string serviceId, string origin, CancellationToken cancellationToken);

    /// <summary>
    /// Reads all rows of a service while its silos run. No position of a subscription is newer than the state of its grains, so a restore
    /// can repeat an event, but never skips one.
    /// </summary>
    Task ReadAsync(string serviceId, Action<GrainRow> add, CancellationToken cancellationToken);

    /// <summary>
    /// Creates and marks some tables, and inserts their part of the rows that <see cref="ReadAsync"/> has read. It replaces the rows of an
    /// interrupted restore. No silo starts on a part of the rows.
    /// </summary>
    Task RestoreAsync(string serviceId, IReadOnlyList<GrainTable> tables, IEnumerable<GrainRow> rows, CancellationToken cancellationToken);
}

internal enum GrainTable
{
    States,
    Reminders,
}

/// <summary>The data of one service that a table of the grain storage holds.</summary>
internal enum TableContent
{
    /// <summary>The table is missing, or has neither the service's mark nor its rows.</summary>
    Absent,

    /// <summary>A restore has begun to fill it, and has not finished.</summary>
    Restoring,

    /// <summary>It has the service's mark, and no rows of it.</summary>
    Empty,

    Filled,
}

/// <summary>What the two tables of a grain storage have of one service.</summary>
internal sealed record GrainTables(TableContent States, TableContent Reminders)
{
    public static IReadOnlyList<GrainTable> Both { get; } = [GrainTable.States, GrainTable.Reminders];

    /// <summary>The tables that only a restore can bring back.</summary>
    public IReadOnlyList<GrainTable> Lost =>
        [.. Both.Where(table => (table == GrainTable.States ? States : Reminders) is TableContent.Absent or TableContent.Restoring)];

    public static async Task<GrainTables> OfAsync(IGrainStateStore place, string serviceId, CancellationToken cancellationToken) => new(
        await place.InspectAsync(serviceId, GrainTable.States, cancellationToken),
        await place.InspectAsync(serviceId, GrainTable.Reminders, cancellationToken));

    public bool Any(TableContent content) => States == content || Reminders == content;
}

/// <summary>A state or a reminder in a backup (docs/reference/formats.md, "Grain state in a backup").</summary>
/// <param name="Json">The row's columns without the service id, as a JSON object on one line.</param>
internal readonly record struct GrainRow(bool IsReminder, string Json)
{
    public GrainTable Table => IsReminder ? GrainTable.Reminders : GrainTable.States;
}

/// <summary>The place for grain state cannot be used, and waiting does not help. The message is for an operator.</summary>
internal sealed class GrainStateException(string message, Exception? inner = null) : Exception(message, inner);
