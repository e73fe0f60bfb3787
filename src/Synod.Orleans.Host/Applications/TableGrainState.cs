using Azure.Data.Tables;
using Orleans.Configuration;
using Synod.Storage.Tables;

namespace Synod.Silo;

/// <summary>Grain state in an Azure table, through Orleans' own provider.</summary>
internal sealed class TableGrainState(TableServiceClient account) : IGrainStateStore
{
    private const string Table = AzureTableStorageOptions.DEFAULT_TABLE_NAME;

    public void AddAsDefault(ISiloBuilder silo) => silo.AddAzureTableGrainStorageAsDefault(storage =>
    {
        storage.TableServiceClient = account;
        storage.DeleteStateOnClear = true;
    });

    public Task PrepareAsync(Action<string> onWait, CancellationToken cancellationToken) =>
        new StartRetries(onWait) { AssumesOutage = true }.RunAsync(() => CreateTableAsync(cancellationToken), cancellationToken);

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private async Task CreateTableAsync(CancellationToken cancellationToken)
    {
        try
        {
            await account.CreateTableIfNotExistsAsync(Table, cancellationToken);
        }
        catch (Exception e) when (TableErrors.IsOfService(e) && !cancellationToken.IsCancellationRequested)
        {
            var failure = TableErrors.Describe($"of grain state '{account.Uri.GetLeftPart(UriPartial.Path)}'", e);
            throw TableErrors.IsOutage(e) ? failure : new GrainStateException(failure.Message, e);
        }
    }
}
