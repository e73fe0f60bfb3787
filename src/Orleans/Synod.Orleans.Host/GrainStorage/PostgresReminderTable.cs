using System.Text;
using Npgsql;
using Synod.Orleans;

namespace Synod.Silo;

/// <summary>Reminders in a table of PostgreSQL. Orleans' provider would need scripts that its package does not contain.</summary>
/// <remarks>
/// Times travel as a <see cref="DateTimeOffset"/>. An application can set <c>Npgsql.EnableLegacyTimestampBehavior</c> for its process,
/// and Npgsql then takes a <see cref="DateTime"/> for local time.
/// </remarks>
/// <param name="table">The quoted name of a table with the <see cref="Columns"/>.</param>
internal sealed class PostgresReminderTable(NpgsqlDataSource database, string table, string serviceId) : IReminderTable
{
    // Keys and names are bytes, and not in the index, so they may have any characters and length.
    public const string Columns = """
        service_id text, grain_hash bigint, id text, grain_type bytea not null, grain_key bytea not null, name bytea not null,
        start_at timestamptz not null, period interval not null, etag text not null, primary key (service_id, grain_hash, id)
        """;

    private const string IsRow = "grain_hash = $2 and id = $3";

    public async Task<ReminderTableData> ReadRows(GrainId grainId) => new(await ReadAsync(
        "grain_hash = $2 and grain_type = $3 and grain_key = $4",
        [HashOf(grainId), grainId.Type.AsSpan().ToArray(), grainId.Key.AsSpan().ToArray()]));

    // The range excludes its beginning. It wraps around the ring unless it ends after its beginning.
    public async Task<ReminderTableData> ReadRows(uint begin, uint end) => new(await ReadAsync(
        begin < end ? "grain_hash > $2 and grain_hash <= $3" : "(grain_hash > $2 or grain_hash <= $3)", [(long)begin, (long)end]));

    public async Task<ReminderEntry?> ReadRow(GrainId grainId, string reminderName) =>
        (await ReadAsync(IsRow, AddressOf(grainId, reminderName))).SingleOrDefault();

    public async Task<string?> UpsertRow(ReminderEntry entry)
    {
        var etag = Guid.NewGuid().ToString("N");
        await database.ChangeAsync(
            $"""
            insert into {table} values ($1, $2, $3, $4, $5, $6, $7, $8, $9)
            on conflict (service_id, grain_hash, id) do update set start_at = $7, period = $8, etag = $9
            """,
            [
                serviceId, .. AddressOf(entry.GrainId, entry.ReminderName), entry.GrainId.Type.AsSpan().ToArray(),
                entry.GrainId.Key.AsSpan().ToArray(), Encoding.UTF8.GetBytes(entry.ReminderName),
                new DateTimeOffset(entry.StartAt.Ticks, TimeSpan.Zero), entry.Period, etag,
            ]);
        return etag;
    }

    public Task<bool> RemoveRow(GrainId grainId, string reminderName, string eTag) => database.ChangeAsync(
        $"delete from {table} where service_id = $1 and {IsRow} and etag = $4", [serviceId, .. AddressOf(grainId, reminderName), eTag]);

    public Task TestOnlyClearTable() => database.ChangeAsync($"delete from {table} where service_id = $1", [serviceId]);

    private static long HashOf(GrainId grain) => grain.GetUniformHashCode();

    private static object[] AddressOf(GrainId grain, string name) => [HashOf(grain), new StateKey(grain, name).Hash()];

    private Task<List<ReminderEntry>> ReadAsync(string condition, object[] values) => database.QueryAsync(
        $"select grain_type, grain_key, name, start_at, period, etag from {table} where service_id = $1 and {condition}",
        [serviceId, .. values],
        row => new ReminderEntry
        {
            GrainId = GrainId.Create(new GrainType(row.GetFieldValue<byte[]>(0)), new IdSpan(row.GetFieldValue<byte[]>(1))),
            ReminderName = Encoding.UTF8.GetString(row.GetFieldValue<byte[]>(2)),
            StartAt = row.GetFieldValue<DateTimeOffset>(3).UtcDateTime,
            Period = row.GetTimeSpan(4),
            ETag = row.GetString(5),
        });
}
