using Azure;
using Azure.Data.Tables;
using Synod.Benchmarks.StandIn;
using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Ledger;
using Synod.Storage.Contract;
using Synod.Storage.Tables;
using Synod.Storage.Tables.Tests;

namespace Synod.Storage.AzureTables.Tests;

/// <summary>The benchmarks' stand-in for Azure's storage.</summary>
public sealed class StandInFixture : IAsyncLifetime
{
    internal StorageStandIn Storage { get; private set; } = null!;

    internal TableServiceClient Service => field ??= TableServices.Connect(Storage.Tables(1), new PatientRequests(), transport: null);

    public async Task InitializeAsync() => Storage = await StorageStandIn.StartPlainAsync();

    public Task DisposeAsync() => Storage.DisposeAsync().AsTask();

    internal AzureTable NewTable() => new(Service, AzuriteTables.NewName());
}

[Trait("Tier", "Thorough")]
public sealed class StandInTableContract(StandInFixture standIn) : StoreTableContract, IClassFixture<StandInFixture>
{
    protected override IStoreTable Table { get; } = standIn.NewTable();
}

[Trait("Tier", "Thorough")]
public sealed class StandInAlarmStoreContract(StandInFixture standIn) : AlarmStoreContract, IClassFixture<StandInFixture>
{
    private readonly AzureTable _table = standIn.NewTable();

    protected override ValueTask<IAlarmStore> OpenInstanceAsync() => new(new TableAlarmStore(_table, "synod", 2));
}

[Trait("Tier", "Thorough")]
public sealed class StandInSlotStoreContract(StandInFixture standIn) : SlotStoreContract, IClassFixture<StandInFixture>
{
    private readonly AzureTable _table = standIn.NewTable();

    public override async Task InitializeAsync() => await _table.CreateIfMissingAsync(default);

    protected override ValueTask<ISlotStore> OpenInstanceAsync() =>
        ValueTask.FromResult<ISlotStore>(new AzureTablesSlotStore(_table, "synod", AzureTablesSlotStoreContract.Acceptor));

    protected override ValueTask FlipBitAsync(ShardKey shard, Slot slot, int at) =>
        AzureTablesSlotStoreContract.FlipBitAsync(_table, shard, slot, at);
}

/// <summary>The stand-in's requests that no contract covers.</summary>
[Trait("Tier", "Thorough")]
public sealed class StandInTests(StandInFixture standIn) : IClassFixture<StandInFixture>
{
    [Fact]
    public async Task A_batch_is_applied_whole_or_not_at_all()
    {
        var table = standIn.Service.GetTableClient(AzuriteTables.NewName());
        await table.CreateAsync();
        var version = (await table.AddEntityAsync(new TableEntity("p", "version") { ["Kept"] = 1 })).Headers.ETag!.Value;

        await table.SubmitTransactionAsync(Joining("first"));
        var error = await Assert.ThrowsAsync<TableTransactionFailedException>(() => table.SubmitTransactionAsync(Joining("second")));

        Assert.Equal((412, 1), (error.Status, error.FailedTransactionActionIndex));
        var rows = await table.QueryAsync<TableEntity>(maxPerPage: 1).ToListAsync();
        Assert.Equal(["first", "version"], rows.Select(row => row.RowKey));
        Assert.Equal((1, "first"), (rows[1].GetInt32("Kept"), rows[1].GetString("Last")));

        TableTransactionAction[] Joining(string silo) =>
        [
            new(TableTransactionActionType.Add, new TableEntity("p", silo)),
            new(TableTransactionActionType.UpdateMerge, new TableEntity("p", "version") { ["Last"] = silo }, version),
        ];
    }

    [Fact]
    public async Task A_filter_that_it_does_not_understand_is_refused()
    {
        var table = standIn.Service.GetTableClient(AzuriteTables.NewName());
        await table.CreateAsync();

        var query = table.QueryAsync<TableEntity>("Number eq 1");
        var error = await Assert.ThrowsAsync<RequestFailedException>(async () => await query.ToListAsync());

        Assert.Equal(501, error.Status);
    }

    [Fact]
    public async Task Blobs_have_versions_ranges_and_folders()
    {
        var blobs = new AzureBackend().ConnectIndex(standIn.Storage.Blobs);
        var version = await blobs.WriteIfAsync("a/b/c", "first"u8.ToArray(), null, default);
        await blobs.WriteAsync("a/d", "other"u8.ToArray(), default);

        Assert.Null(await blobs.WriteIfAsync("a/b/c", "again"u8.ToArray(), null, default));
        Assert.NotNull(await blobs.WriteIfAsync("a/b/c", "second"u8.ToArray(), version, default));
        Assert.Null(await blobs.WriteIfAsync("a/b/c", "stale"u8.ToArray(), version, default));
        Assert.Equal("con"u8.ToArray(), (await blobs.ReadAsync("a/b/c", (2, 3), default))!.Bytes.ToArray());
        Assert.Equal(["a/b/", "a/d"], await blobs.ListAsync("a/", default));

        await blobs.DeleteAsync("a/d", default);
        Assert.Null(await blobs.ReadAsync("a/d", null, default));
    }
}
