using Synod.Azurite;
using Synod.Storage.AzureTables;

namespace Synod.Silo.Tests;

/// <summary>An account of Azurite, or a database of PostgreSQL, that can hold a store and a grain storage.</summary>
internal sealed class GrainBackend(EmulatedAccount? azurite, PostgresDatabase? postgres)
{
    public const string Tables = "tables";
    public const string Postgres = "postgres";

    public string Connection => azurite?.ConnectionString ?? postgres!.Url;

    public static async Task<GrainBackend> StartAsync(string kind) => kind == Tables
        ? new(await SharedAzurite.NewTablesAsync(), null)
        : new(null, await SharedPostgresServer.NewDatabaseAsync());

    public Task<string> SqlAsync(string sql) => postgres!.SqlAsync(sql);

    public async Task DropGrainTablesAsync()
    {
        await DropAsync(GrainTable.States);
        await DropAsync(GrainTable.Reminders);
    }

    public Task DropAsync(GrainTable table) => azurite is null
        ? SqlAsync($"drop table synod_grains.{(table == GrainTable.States ? "grain_state" : "grain_reminders")}")
        : TableServices.Connect(Connection).DeleteTableAsync(table == GrainTable.States ? "OrleansGrainState" : "OrleansReminders");
}
