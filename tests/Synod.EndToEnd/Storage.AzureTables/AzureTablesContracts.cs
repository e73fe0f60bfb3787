using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Ledger;
using Synod.Storage.Contract;
using Synod.Storage.Tables;
using Synod.Storage.Tables.Tests;

namespace Synod.Storage.AzureTables.Tests;

/// <summary>A table keeps the contract of rows.</summary>
[Collection(AzuriteTests.Name)]
[Trait("Tier", "Thorough")]
public sealed class AzureTableContract(AzuriteTables azurite) : StoreTableContract
{
    public static string? SkipReason => ThisMachine.Lacks(Has.Azurite);

    protected override IStoreTable Table { get; } = azurite.Table(AzuriteTables.NewName());
}

/// <summary>A table that does not exist yet keeps the contract of alarms.</summary>
[Collection(AzuriteTests.Name)]
[Trait("Tier", "Thorough")]
public sealed class AzureTablesAlarmStoreContract(AzuriteTables azurite) : AlarmStoreContract
{
    private readonly string _name = AzuriteTables.NewName();

    public static string? SkipReason => ThisMachine.Lacks(Has.Azurite);

    protected override ValueTask<IAlarmStore> OpenInstanceAsync() => new(new TableAlarmStore(azurite.Table(_name), "synod", 2));
}

/// <summary>A table keeps the contract of slots.</summary>
[Collection(AzuriteTests.Name)]
[Trait("Tier", "Thorough")]
public sealed class AzureTablesSlotStoreContract(AzuriteTables azurite) : SlotStoreContract
{
    internal const int Acceptor = 2;

    private readonly string _name = AzuriteTables.NewName();

    public static string? SkipReason => ThisMachine.Lacks(Has.Azurite);

    public override async Task InitializeAsync() => await azurite.Table(_name).CreateIfMissingAsync(default);

    protected override ValueTask<ISlotStore> OpenInstanceAsync() =>
        ValueTask.FromResult<ISlotStore>(new AzureTablesSlotStore(azurite.Table(_name), "synod", Acceptor));

    protected override ValueTask FlipBitAsync(ShardKey shard, Slot slot, int at) => FlipBitAsync(azurite.Table(_name), shard, slot, at);

    internal static async ValueTask FlipBitAsync(AzureTable table, ShardKey shard, Slot slot, int at)
    {
        var key = new AzureTablesSlotStore(table, "synod", Acceptor).PartitionKey(shard, slot);
        var row = (await table.GetAsync(key, AzureTablesSlotStore.RowKey, default))!;
        var record = BinaryParts.Read(row);
        record[at < 0 ? record.Length + at : at] ^= 0x10;
        var flipped = new TableRow(key, AzureTablesSlotStore.RowKey);
        BinaryParts.Write(flipped, record);
        Assert.NotNull(await table.WriteAsync(flipped, row.Version, default));
    }
}
