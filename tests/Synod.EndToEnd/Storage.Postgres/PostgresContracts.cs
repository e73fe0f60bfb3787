using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Ledger;
using Synod.Storage.Contract;
using Synod.Storage.Tables;
using Synod.Storage.Tables.Tests;

namespace Synod.Storage.Postgres.Tests;

[Collection(nameof(SharedPostgres))]
[Trait("Tier", "Thorough")]
public sealed class PostgresTableContract(SharedPostgres postgres) : StoreTableContract, IAsyncLifetime
{
    private IStoreTable? _table;

    public static string? SkipReason => ThisMachine.Lacks(Has.Postgres);

    protected override IStoreTable Table => _table!;

    public async Task InitializeAsync() => _table = (await postgres.ConnectAsync(postgres.Server.NewUrl())).Table("Rows");

    public Task DisposeAsync() => postgres.DisconnectAsync();
}

[Collection(nameof(SharedPostgres))]
[Trait("Tier", "Thorough")]
public sealed class PostgresAlarmStoreContract(SharedPostgres postgres) : AlarmStoreContract
{
    private readonly string _url = postgres.Server.NewUrl();

    public static string? SkipReason => ThisMachine.Lacks(Has.Postgres);

    protected override async ValueTask<IAlarmStore> OpenInstanceAsync() =>
        new TableAlarmStore((await postgres.ConnectAsync(_url)).Table("Alarms"), "synod", 2);

    protected override Task RemoveDataAsync() => postgres.DisconnectAsync();
}

[Collection(nameof(SharedPostgres))]
[Trait("Tier", "Thorough")]
public sealed class PostgresSlotStoreContract(SharedPostgres postgres) : SlotStoreContract
{
    private readonly string _url = postgres.Server.NewUrl();

    public static string? SkipReason => ThisMachine.Lacks(Has.Postgres);

    protected override async ValueTask<ISlotStore> OpenInstanceAsync() => (await postgres.ConnectAsync(_url)).Votes.Of("synod", 2);

    protected override Task RemoveDataAsync() => postgres.DisconnectAsync();

    protected override async ValueTask FlipBitAsync(ShardKey shard, Slot slot, int at)
    {
        var position = at < 0 ? $"length(record) - {-at}" : $"{at}";
        await postgres.Server.SqlAsync($"""
            update {PostgresUrl.Parse(_url).Schema}.vote set record = set_byte(record, {position}, get_byte(record, {position}) # 16)
            where chain = '{shard}' and slot = {slot.Number}
            """);
    }
}
