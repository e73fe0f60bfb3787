using Azure.Data.Tables;
using Synod.Azurite;
using Synod.Storage.AzureTables;
using Synod.Storage.Tables;

namespace Synod.TestKit;

/// <summary>Azurite as a <see cref="TableServer"/>.</summary>
/// <param name="owned">The account's emulator, if it ends with this object.</param>
internal sealed class TablesOnAzurite(EmulatedAccount account, AzuriteServer? owned = null) : TableServer
{
    private const string RowKey = "vote";

    public Uri Endpoint => account.Endpoint;

    public override string ConnectionString => account.ConnectionString;

    public override ITableBackend Backend { get; } = new AzureBackend();

    private TableServiceClient Tables => new(ConnectionString);

    private TableClient Votes => Tables.GetTableClient(AzureBackend.VotesTable);

    public override async Task<byte[][]> ReadVotesAsync() => [.. (await Votes.QueryAsync<TableEntity>().ToListAsync()).Select(RecordOf)];

    public override async Task<byte[]?> ReadVoteAsync(VoteKey key) =>
        await Votes.GetEntityIfExistsAsync<TableEntity>(PartitionOf(key), RowKey) is { HasValue: true } row ? RecordOf(row.Value!) : null;

    public override Task WriteVoteAsync(VoteKey key, byte[] record) => SetDataAsync(key, record);

    public override async Task DeleteVoteAsync(VoteKey key) =>
        Assert.Equal(204, (await Votes.DeleteEntityAsync(PartitionOf(key), RowKey)).Status);

    public override Task WipeVoteAsync(VoteKey key) => SetDataAsync(key, -1L);

    public override async Task<Func<Task>> SaveAsync()
    {
        var saved = await ReadAllAsync();
        return async () =>
        {
            foreach (var (name, rows) in saved)
            {
                var table = Tables.GetTableClient(name);
                await table.DeleteAsync();
                await table.CreateAsync();
                await Task.WhenAll(rows.Select(row => table.AddEntityAsync(row)));
            }
        };
    }

    public override async Task<string> DumpAsync() =>
        string.Concat((await ReadAllAsync()).SelectMany(table => table.Value).SelectMany(row => row).Select(cell => TextOf(cell.Value)));

    public override ValueTask DisposeAsync() => owned?.DisposeAsync() ?? default;

    private static string PartitionOf(VoteKey key) => $"synod_slot_{key.Chain.Replace('/', '_')}_{key.Acceptor}_{key.Slot:D20}";

    private static byte[] RecordOf(TableEntity row) =>
        [.. Enumerable.Range(0, 15).SelectMany(part => row.GetBinary($"Data{part:#}") ?? [])];

    private async Task SetDataAsync(VoteKey key, object value) =>
        await Votes.UpdateEntityAsync(new TableEntity(PartitionOf(key), RowKey) { ["Data"] = value }, Azure.ETag.All);

    private async Task<Dictionary<string, List<TableEntity>>> ReadAllAsync()
    {
        var all = new Dictionary<string, List<TableEntity>>();
        await foreach (var table in Tables.QueryAsync())
        {
            all[table.Name] = await Tables.GetTableClient(table.Name).QueryAsync<TableEntity>().ToListAsync();
        }

        return all;
    }
}
