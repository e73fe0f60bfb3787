using System.Text.Json;
using System.Text.Json.Nodes;

namespace Synod.Storage.Postgres;

/// <summary>One of a store's tables of small rows: a kind in <c>item</c>. Values are JSON, and bytes are base64 in an array.</summary>
internal sealed class PostgresTable(GuardedDatabase database, string kind) : IStoreTable
{
    private const int MaxPage = 1_000;
    private const string Key = "where kind = $1 and part = $2 and name = $3";
    private const string Set = "set version = $4, written = now(), fields = $5";

    private readonly string _item = database.Schema + ".item";

    public string Where => $"'{database.Address}', table item, kind {kind}";

    private string Exists => $"exists (select from {_item} where kind = $1 and part = '' and name = '')";

    private string Insert => $"insert into {_item} select $1, $2, $3, $4, now(), $5 where {Exists} on conflict (kind, part, name) do";

    public async ValueTask CreateIfMissingAsync(CancellationToken cancellationToken)
    {
        // The other kinds are created at any write, which must not bring back a lost table of votes.
        if (kind == SharedTables.StoreTable)
        {
            await database.CreateIfMissingAsync(cancellationToken);
        }

        var insert = new Statement($"insert into {_item} values ($1, '', '', 1, now(), '{{}}') on conflict do nothing", kind);
        await database.WriteAsync([insert], Timeouts.Database, cancellationToken);
    }

    public async ValueTask DropAsync(CancellationToken cancellationToken) =>
        await database.WriteAsync([new($"delete from {_item} where kind = $1", kind)], Timeouts.Database, cancellationToken);

    public async ValueTask<TableRow?> GetAsync(string partitionKey, string rowKey, CancellationToken cancellationToken) =>
        (await PageAsync(KeyRange.Row(partitionKey, rowKey), null, 1, cancellationToken)).FirstOrDefault();

    public async ValueTask<string?> WriteAsync(TableRow row, string? version, CancellationToken cancellationToken)
    {
        var write = version is null
            ? new Statement($"{Insert} nothing returning version", ValuesOf(row))
            : new($"update {_item} {Set} {Key} and version = $6 returning version", [.. ValuesOf(row), RowVersions.Parse(version)]);
        return await ChangeAsync(write, cancellationToken) is [[long next]] ? RowVersions.TextOf(next) : null;
    }

    public async ValueTask PutAsync(TableRow row, CancellationToken cancellationToken) =>
        await ChangeAsync(new($"{Insert} update {Set}", ValuesOf(row)), cancellationToken);

    public async ValueTask DeleteAsync(TableRow row, CancellationToken cancellationToken) =>
        await ChangeAsync(new($"delete from {_item} {Key}", kind, row.PartitionKey, row.RowKey), cancellationToken);

    public async ValueTask<IReadOnlyList<T>> QueryAsync<T>(
        KeyRange range, int limit, Func<TableRow, T?> parse, CancellationToken cancellationToken)
        where T : class
    {
        var found = new List<T>();
        var size = Math.Min(limit, MaxPage);
        var page = new List<TableRow>();
        do
        {
            page = await PageAsync(range, page.LastOrDefault(), size, cancellationToken);
            found.AddRange(page.Select(parse).OfType<T>().Take(limit - found.Count));
        }
        while (page.Count == size && found.Count < limit);
        return found;
    }

    public async ValueTask<IReadOnlyList<TableRow>> FirstPageAsync(KeyRange range, int limit, CancellationToken cancellationToken) =>
        await PageAsync(range, null, limit, cancellationToken);

    private static TableRow RowOf(object[] stored)
    {
        var row = new TableRow((string)stored[0], (string)stored[1])
        {
            Version = RowVersions.TextOf((long)stored[2]),
            WrittenAt = (DateTime)stored[3],
        };
        try
        {
            foreach (var one in JsonElement.Parse((string)stored[4]).EnumerateObject())
            {
                row[one.Name] = ValueOf(one.Value);
            }
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            // Each reader reports a row that lacks its values as damaged.
        }

        return row;
    }

    private static object? ValueOf(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Number when value.TryGetInt64(out var number) => number,
        JsonValueKind.String => value.GetString(),
        JsonValueKind.True or JsonValueKind.False => value.GetBoolean(),
        JsonValueKind.Array when value.GetArrayLength() == 1 && value[0].TryGetBytesFromBase64(out var bytes) => bytes,
        _ => value,
    };

    private static JsonNode? JsonOf(object value) => value switch
    {
        long number => number,
        string text => text,
        bool flag => flag,
        byte[] bytes => new JsonArray((JsonNode)Convert.ToBase64String(bytes)),
        _ => JsonSerializer.SerializeToNode(value),
    };

    private object[] ValuesOf(TableRow row) =>
    [
        kind, row.PartitionKey, row.RowKey, RowVersions.New(),
        new JsonObject(row.Values.Select(one => KeyValuePair.Create(one.Key, JsonOf(one.Value)))).ToJsonString(),
    ];

    private async Task<List<object[]>> ChangeAsync(Statement write, CancellationToken cancellationToken) =>
        RequireKind(await database.WriteAsync([new("select " + Exists, kind), write], Timeouts.Database, cancellationToken));

    private async Task<List<TableRow>> PageAsync(KeyRange range, TableRow? after, int limit, CancellationToken cancellationToken)
    {
        List<object> values = [kind, limit];
        var conditions = Bounds("part", range.PartitionKey) + Bounds("name", range.RowKey);
        if (after is not null)
        {
            conditions += range.PartitionKey.Only is null
                ? $" and (part, name) > ({Add(after.PartitionKey)}, {Add(after.RowKey)})"
                : Compare("name >", after.RowKey);
        }

        var sql = $"select part, name, version, written, fields from {_item} where kind = $1{conditions} order by part, name limit $2";
        var rows = await database.ReadAsync([new("select " + Exists, kind), new(sql, [.. values])], cancellationToken);
        return RequireKind(rows).ConvertAll(RowOf);

        string Bounds(string column, KeyBounds key) =>
            Compare(column + " =", key.Only) + Compare(column + " >", key.After) + Compare(column + " <", key.Before);

        string Compare(string left, string? value) => value is null ? "" : $" and {left} {Add(value)}";

        string Add(string value)
        {
            values.Add(value);
            return $"${values.Count}";
        }
    }

    private List<object[]> RequireKind(List<object[]> rows) =>
        rows[0] is [true] ? rows[1..] : throw new MissingTableException($"The store {Where}: the kind does not exist.");
}
