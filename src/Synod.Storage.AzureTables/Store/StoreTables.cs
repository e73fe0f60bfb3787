using Azure.Data.Tables;

namespace Synod.Storage.AzureTables;

/// <summary>The tables of one table service.</summary>
internal sealed class StoreTables(TableServiceClient service)
{
    /// <summary>The table that identifies the store and its acceptors.</summary>
    public StoreTable Store { get; } = new(service, StoreRow.TableName);

    /// <summary>The votes.</summary>
    public StoreTable Votes { get; } = new(service, AzureTablesSlotStore.TableName);

    /// <summary>The tables of the services that the connections lead to.</summary>
    /// <exception cref="AzureTablesStoreException">A connection is invalid.</exception>
    public static IReadOnlyList<StoreTables> Of(IEnumerable<string> connections) =>
        [.. connections.Select(connection => new StoreTables(TableServices.Connect(connection, new RepeatedWrites(), transport: null)))];

    /// <summary>The tables of an acceptor: one service has all acceptors, or each has its own service.</summary>
    public static StoreTables With(IReadOnlyList<StoreTables> services, int acceptor) =>
        services.Count == 1 ? services[0] : services[acceptor - 1];

    /// <summary>
    /// Opens an existing store. A lost acceptor is reported to the operator and never recreated: without its votes it could let two blocks
    /// be chosen in one slot.
    /// </summary>
    public static async Task<AzureTablesStore> OpenAsync(
        IReadOnlyList<StoreTables> services, StoreRow first, string howLong, CancellationToken cancellationToken)
    {
        var acceptors = new List<AzureTablesAcceptor>();
        for (var number = 1; number <= first.Acceptors; number++)
        {
            var tables = With(services, number);
            var why = await tables.FindLossAsync(first, number, cancellationToken);
            acceptors.Add(new AzureTablesAcceptor(
                number,
                tables.ToString(),
                why is null ? new AzureTablesSlotStore(tables.Votes, first.ServiceId, number) : null,
                why is null ? null : $"Acceptor {number} of {first.Acceptors} is lost{howLong}. {why}"));
        }

        return new AzureTablesStore(
            services[0].ToString(), first.StoreId, first.Origin, first.ServiceId, acceptors, services[0].Checkpoints())
        {
            Format = new StoredFormat(services, first),
            Access = new AccessRow(services[0].Store),
            BackupNote = new BackupNoteRow(services[0].Store),
            Processes = new TableProcesses(services[0].Store),
        };
    }

    /// <summary>Reads the first acceptor's row; null if it is not here. Creates nothing.</summary>
    /// <exception cref="AzureTablesStoreException">This program does not understand it.</exception>
    public async Task<StoreRow?> FindFirstAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await Store.ExistsAsync(cancellationToken) ? await StoreRow.ReadAsync(Store, 1, cancellationToken) : null;
        }
        catch (FormatException error)
        {
            throw new AzureTablesStoreException($"The store in '{this}' cannot be read: {error.Message}.", error);
        }
    }

    /// <summary>The service's address, for an operator.</summary>
    public override string ToString() => service.Uri.AbsoluteUri.TrimEnd('/');

    private StoredCheckpoints Checkpoints() => new(service);

    private async ValueTask<string?> FindLossAsync(StoreRow store, int number, CancellationToken cancellationToken)
    {
        try
        {
            return await StoreRow.ReadAsync(Store, number, cancellationToken) is not { } row || !row.IsOfStore(store)
                ? $"'{this}' does not hold it."
                : await Votes.ExistsAsync(cancellationToken) ? null
                : $"The store {Votes.Where}: the table is not there; what it held is lost unless it is restored.";
        }
        catch (Exception error) when (error is StoreException or FormatException)
        {
            return error.Message;
        }
    }
}
