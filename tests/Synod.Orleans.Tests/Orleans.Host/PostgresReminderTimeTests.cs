using System.Reflection;
using System.Runtime.Loader;
using Npgsql;

namespace Synod.Silo.Tests;

[Trait("Tier", "Thorough")]
public sealed class PostgresReminderTimeTests
{
    private const string LegacySwitch = "Npgsql.EnableLegacyTimestampBehavior";

    [FactIf(Has.Postgres)]
    public async Task A_reminder_keeps_its_time_if_the_application_sets_Npgsqls_legacy_switch()
    {
        var database = await SharedPostgresServer.NewDatabaseAsync();
        await database.SqlAsync($"create table reminders ({PostgresReminderTable.Columns})");
        var grain = GrainId.Create("wallet", "ada");
        var due = new DateTime(2030, 1, 2, 3, 4, 5, DateTimeKind.Utc);

        // Npgsql reads the switch once. The statement above has done that for other tests, and a second copy of Npgsql does it anew.
        var copies = new AssemblyLoadContext(nameof(PostgresReminderTimeTests));
        Type CopyOf(Type type) => copies.LoadFromAssemblyPath(type.Assembly.Location).GetType(type.FullName!, throwOnError: true)!;
        AppContext.SetSwitch(LegacySwitch, true);
        try
        {
            await using var source = (IAsyncDisposable)CopyOf(typeof(NpgsqlDataSource)).InvokeMember(
                nameof(NpgsqlDataSource.Create), BindingFlags.InvokeMethod | BindingFlags.Public | BindingFlags.Static, null, null,
                [database.Connection + ";Timezone=Pacific/Chatham"], null)!;
            var table = (IReminderTable)Activator.CreateInstance(CopyOf(typeof(PostgresReminderTable)), source, "reminders", "shop")!;

            await table.UpsertRow(new() { GrainId = grain, ReminderName = "fee", StartAt = due, Period = TimeSpan.FromDays(1) });
            var read = (await table.ReadRow(grain, "fee"))!.StartAt;

            Assert.Equal((due, DateTimeKind.Utc), (read, read.Kind));
            Assert.Equal("2030-01-02 03:04:05", await database.SqlAsync("select (start_at at time zone 'UTC')::text from reminders"));
        }
        finally
        {
            AppContext.SetSwitch(LegacySwitch, false);
        }
    }
}
