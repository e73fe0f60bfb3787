using System.Text;
using Npgsql;
using Synod.Orleans;

namespace Synod.Silo;

/// <summary>States in a table of PostgreSQL. A key that its columns or their index cannot hold is replaced by its hash.</summary>
/// <remarks>ETags are random. A counter would begin again after a state was cleared, and could match an outdated activation's.</remarks>
/// <param name="table">The quoted name of a table with the <see cref="Columns"/>.</param>
internal sealed class PostgresStateRows(NpgsqlDataSource database, string table, string serviceId) : IStateRows
{
    public const string Columns = """
        service_id text, grain_type text, grain_key text, state_name text, etag text not null, state bytea not null,
        primary key (service_id, grain_type, grain_key, state_name)
        """;

    private const string IsRow = "service_id = $1 and grain_type = $2 and grain_key = $3 and state_name = $4";

    // An entry of the index has at most 2,704 bytes after compression. So only the server knows whether a longer key fits.
    private const int SurelyIndexedBytes = 2_000;

    public async Task<StoredBytes?> ReadAsync(StateKey key)
    {
        foreach (var address in AddressesOf(key))
        {
            var found = await database.QueryAsync(
                $"select state, etag from {table} where {IsRow}", address,
                row => new StoredBytes(row.GetFieldValue<byte[]>(0), row.GetString(1)));
            if (found is [var stored])
            {
                return stored;
            }
        }

        return null;
    }

    public async Task<string?> InsertAsync(StateKey key, byte[] data)
    {
        var etag = NewETag();
        var insert = $"insert into {table} values ($1, $2, $3, $4, $5, $6) on conflict do nothing";
        if (PlainAddressOf(key) is { } plain && await database.ChangeUnlessTooLongAsync(insert, [.. plain, etag, data]) is { } isInserted)
        {
            return isInserted ? etag : null;
        }

        return await database.ChangeAsync(insert, [.. HashedAddressOf(key), etag, data]) ? etag : null;
    }

    public async Task<string?> UpdateAsync(StateKey key, string etag, byte[] data)
    {
        var next = NewETag();
        return await ChangeAsync($"update {table} set etag = $5, state = $6 where {IsRow} and etag = $7", key, [next, data, etag])
            ? next
            : null;
    }

    public Task<bool> DeleteAsync(StateKey key, string etag) =>
        ChangeAsync($"delete from {table} where {IsRow} and etag = $5", key, [etag]);

    private static string NewETag() => Guid.NewGuid().ToString("N");

    private async Task<bool> ChangeAsync(string sql, StateKey key, object[] values)
    {
        foreach (var address in AddressesOf(key))
        {
            if (await database.ChangeAsync(sql, [.. address, .. values]))
            {
                return true;
            }
        }

        return false;
    }

    // The values of the primary key under which a state may be.
    private IEnumerable<string[]> AddressesOf(StateKey key)
    {
        var plain = PlainAddressOf(key);
        if (plain is not null)
        {
            yield return plain;
        }

        if (plain is null || plain.Sum(Encoding.UTF8.GetByteCount) > SurelyIndexedBytes)
        {
            yield return HashedAddressOf(key);
        }
    }

    // A text column takes no NUL, and a grain's key may be any bytes.
    private string[]? PlainAddressOf(StateKey key)
    {
        string[] address = [serviceId, key.Grain.Type.ToString()!, key.Grain.Key.ToString(), key.Name];
        return System.Text.Unicode.Utf8.IsValid(key.Grain.Key.AsSpan()) && !address.Any(part => part.Contains('\0')) ? address : null;
    }

    // No grain has an empty type.
    private string[] HashedAddressOf(StateKey key) => [serviceId, "", key.Hash(), ""];
}
