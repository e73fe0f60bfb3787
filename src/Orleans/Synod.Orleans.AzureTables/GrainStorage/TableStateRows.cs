using System.Text;
using Azure;
using Azure.Data.Tables;
using Synod.Storage.AzureTables;

namespace Synod.Orleans.AzureTables;

/// <summary>States in an Azure table, in the layout of Orleans' provider (docs/reference/formats.md, "Grain state").</summary>
/// <remarks>
/// That layout gives several keys the same <em>plain row</em>, and some keys none. So each row names its owner. A key whose plain row
/// belongs to another key, or cannot exist, gets a <em>hashed row</em>. A row without an owner goes to the first key that reads it.
/// </remarks>
internal sealed class TableStateRows(TableClient table, string serviceId) : IStateRows
{
    private const string Owner = "Owner";

    // Begins the ETag of a hashed row, so that a write knows its row without a read.
    private const string HashedMark = "hashed ";

    // A property holds 64 KiB, and a row 1 MiB.
    private const int PartBytes = 64 << 10;
    private const int MaxParts = 15;

    // A key has at most 1 KiB, which services count in bytes of UTF-16 or in characters. Between the two, only the service knows.
    private const int SurelyValidLength = 512;
    private const int MaxLength = 1_023;

    /// <summary>
    /// The names of the subscriptions' states, in the order in which a backup reads them before all others. A watch vouches for positions,
    /// and a position for the state of grains.
    /// </summary>
    public static IReadOnlyList<string> ReadFirst { get; } = ["synodwatch", "synodposition"];

    public Task<StoredBytes?> ReadAsync(StateKey key) => GuardAsync(async () => (await FindAsync(key)).Stored);

    public Task<string?> InsertAsync(StateKey key, byte[] data) => GuardAsync(async () =>
    {
        // The key may have a hashed row although its plain row is free again.
        var (stored, isPlainFree) = await FindAsync(key);
        if (stored is not null)
        {
            return null;
        }

        if (isPlainFree)
        {
            if (await TryInsertPlainAsync(key, data) is { } etag)
            {
                return etag;
            }

            // The row was taken meanwhile, by this key or by another.
            if ((await FindAsync(key)).Stored is not null)
            {
                return null;
            }
        }

        return Mark(await TryChangeAsync(() => table.AddEntityAsync(Fill(HashedRowOf(key), key, data))));
    });

    public Task<string?> UpdateAsync(StateKey key, string etag, byte[] data) => GuardAsync(async () =>
    {
        var (row, version, isHashed) = Locate(key, etag);
        var written = await TryChangeAsync(() => table.UpdateEntityAsync(Fill(row, key, data), version, TableUpdateMode.Replace));
        return isHashed ? Mark(written) : written;
    });

    public Task<bool> DeleteAsync(StateKey key, string etag) => GuardAsync(async () =>
    {
        var (row, version, _) = Locate(key, etag);
        try
        {
            // The client does not throw for a missing row.
            return (await table.DeleteEntityAsync(row.PartitionKey, row.RowKey, version)).Status != 404;
        }
        catch (RequestFailedException e) when (TableErrors.IsConflict(e))
        {
            return false;
        }
    });

    private static string? Mark(string? etag) => etag is null ? null : HashedMark + etag;

    private static string Sanitize(string key) => key.Replace('/', '_').Replace('\\', '_').Replace('#', '_').Replace('?', '_');

    private static bool MayBeKey(string key) => key.Length <= MaxLength && !key.Any(char.IsControl);

    private static bool IsRefusedKey(TableEntity row, RequestFailedException error) =>
        error.Status is 400 or 414 or 431 && Math.Max(row.PartitionKey.Length, row.RowKey.Length) > SurelyValidLength;

    private static string PartName(int number) => number == 0 ? "Data" : $"Data{number}";

    private static byte[] DataOf(TableEntity row)
    {
        // Orleans' provider writes text if its UseStringFormat is set.
        if (row.ContainsKey("StringData"))
        {
            var parts = Enumerable.Range(0, MaxParts).Select(number => row.GetString("String" + PartName(number)));
            return Encoding.UTF8.GetBytes(string.Concat(parts));
        }

        using var data = new MemoryStream();
        for (var number = 0; row.GetBinary(PartName(number)) is { } part; number++)
        {
            data.Write(part);
        }

        return data.ToArray();
    }

    private static TableEntity Fill(TableEntity row, StateKey key, byte[] data)
    {
        if (data.Length > MaxParts * PartBytes)
        {
            throw new ArgumentOutOfRangeException(
                nameof(data), $"The state {key} has {data.Length} bytes, and a row of an Azure table holds {MaxParts * PartBytes}.");
        }

        row[Owner] = key.Hash();
        foreach (var (number, part) in data.Chunk(PartBytes).Index())
        {
            row[PartName(number)] = part;
        }

        return row;
    }

    // Returns the new ETag; null after a conflict.
    private static async Task<string?> TryChangeAsync(Func<Task<Response>> change)
    {
        try
        {
            return (await change()).Headers.ETag!.Value.ToString();
        }
        catch (RequestFailedException e) when (TableErrors.IsConflict(e))
        {
            return null;
        }
    }

    private static async Task<T> GuardAsync<T>(Func<Task<T>> request)
    {
        try
        {
            return await request();
        }
        catch (Exception e) when (TableErrors.IsOfService(e))
        {
            throw new OrleansException(TableErrors.Describe("of grain state", e).Message);
        }
    }

    private async Task<(StoredBytes? Stored, bool IsPlainFree)> FindAsync(StateKey key)
    {
        var (plain, isPlainFree) = await FindPlainAsync(key);
        if (plain is not null)
        {
            return (plain, false);
        }

        var hashed = await GetAsync(HashedRowOf(key));
        return (hashed is null ? null : new StoredBytes(DataOf(hashed), HashedMark + hashed.ETag), isPlainFree);
    }

    private async Task<(StoredBytes? Stored, bool IsFree)> FindPlainAsync(StateKey key)
    {
        var address = PlainRowOf(key);
        if (!MayBeKey(address.PartitionKey) || !MayBeKey(address.RowKey))
        {
            return (null, false);
        }

        try
        {
            // A claim fails only if the row has changed, and every change gives it an owner or deletes it.
            while (await GetAsync(address) is { } row)
            {
                if (row.GetString(Owner) is { } owner)
                {
                    return (owner == key.Hash() ? new StoredBytes(DataOf(row), row.ETag.ToString()) : null, false);
                }

                address[Owner] = key.Hash();
                if (await TryChangeAsync(() => table.UpdateEntityAsync(address, row.ETag, TableUpdateMode.Merge)) is { } claimed)
                {
                    return (new StoredBytes(DataOf(row), claimed), false);
                }
            }

            return (null, true);
        }
        catch (RequestFailedException e) when (IsRefusedKey(address, e))
        {
            return (null, false);
        }
    }

    private async Task<string?> TryInsertPlainAsync(StateKey key, byte[] data)
    {
        var row = Fill(PlainRowOf(key), key, data);
        try
        {
            return await TryChangeAsync(() => table.AddEntityAsync(row));
        }
        catch (RequestFailedException e) when (IsRefusedKey(row, e))
        {
            return null;
        }
    }

    private async Task<TableEntity?> GetAsync(TableEntity address)
    {
        try
        {
            return await table.GetEntityAsync<TableEntity>(address.PartitionKey, address.RowKey);
        }
        catch (RequestFailedException e) when (TableErrors.IsRowNotFound(e))
        {
            return null;
        }
    }

    private (TableEntity Row, ETag Version, bool IsHashed) Locate(StateKey key, string etag) =>
        etag.StartsWith(HashedMark, StringComparison.Ordinal)
            ? (HashedRowOf(key), new ETag(etag[HashedMark.Length..]), true)
            : (PlainRowOf(key), new ETag(etag), false);

    private TableEntity PlainRowOf(StateKey key) => new(Sanitize($"{serviceId}_{key.Grain}"), Sanitize(key.Name));

    // The partition key of a plain row has a second underscore. A backup finds the subscriptions' rows by their row key.
    private TableEntity HashedRowOf(StateKey key) =>
        new($"{serviceId}_{key.Hash()}", ReadFirst.Contains(key.Name) ? key.Name : "state");
}
