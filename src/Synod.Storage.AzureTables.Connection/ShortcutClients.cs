using System.Buffers;
using System.Buffers.Text;
using System.Diagnostics;
using System.Text.Json;
using Azure;
using Azure.Core;
using Azure.Data.Tables;

namespace Synod.Storage.AzureTables;

/// <summary>The SDK's client of a table. Its inserts of rows that have only the binary property <c>Data</c> take a shortcut.</summary>
internal sealed class ShortcutTableClient : TableClient
{
    private const string Data = "Data";

    // For the keys and the names. A writer that runs short of room allocates 4 KiB more, and it reserves three bytes for each character.
    private const int RoomBesideData = 384;

    private readonly InsertShortcut _shortcut;

    public ShortcutTableClient(string connection, string table, TableClientOptions options, InsertShortcut shortcut)
        : base(connection, table, options) => _shortcut = shortcut;

    public ShortcutTableClient(Uri address, string table, TokenCredential tokens, TableClientOptions options, InsertShortcut shortcut)
        : base(address, table, tokens, options) => _shortcut = shortcut;

    public override Task<Response> AddEntityAsync<T>(T entity, CancellationToken cancellationToken = default)
    {
        // Orleans' provider passes no token. A request that is traced keeps the SDK's spans.
        if (cancellationToken.CanBeCanceled || Activity.Current is { Recorded: true }
            || entity is not TableEntity row || OnlyDataOf(row) is not { } data)
        {
            return base.AddEntityAsync(entity, cancellationToken);
        }

        return _shortcut.InsertAsync(JsonOf(row, data), () => base.AddEntityAsync(row, CancellationToken.None));
    }

    // The SDK does not send the version.
    private static byte[]? OnlyDataOf(TableEntity row)
    {
        var sentProperties = row.Count - (row.ContainsKey("odata.etag") ? 1 : 0);
        return sentProperties == 3 && row is { PartitionKey: not null, RowKey: not null } ? row[Data] as byte[] : null;
    }

    private static ReadOnlyMemory<byte> JsonOf(TableEntity row, byte[] data)
    {
        var body = new ArrayBufferWriter<byte>(Base64.GetMaxEncodedToUtf8Length(data.Length) + RoomBesideData);
        using (var json = new Utf8JsonWriter(body))
        {
            json.WriteStartObject();
            json.WriteString("PartitionKey"u8, row.PartitionKey);
            json.WriteString("RowKey"u8, row.RowKey);
            json.WriteBase64String("Data"u8, data);
            json.WriteString("Data@odata.type"u8, "Edm.Binary"u8);
            json.WriteEndObject();
        }

        return body.WrittenMemory;
    }
}

/// <summary>The SDK's client of a service, which hands out a given client for one of its tables.</summary>
internal sealed class ShortcutServiceClient : TableServiceClient
{
    private readonly TableClient _table;

    public ShortcutServiceClient(string connection, TableClientOptions options, TableClient table)
        : base(connection, options) => _table = table;

    public ShortcutServiceClient(Uri address, TokenCredential tokens, TableClientOptions options, TableClient table)
        : base(address, tokens, options) => _table = table;

    public override TableClient GetTableClient(string tableName) => tableName == _table.Name ? _table : base.GetTableClient(tableName);
}
