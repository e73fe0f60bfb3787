using System.Buffers.Text;
using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Synod.Benchmarks.StandIn;

/// <summary>The rows of one table, with the operations on entities of the Table service REST API. Its caller holds a lock.</summary>
internal sealed partial class StandInTable
{
    private const int MaxPage = 1_000;

    private static readonly StandInRow End = StandInRow.At(new RowKeys("\uffff", ""));

    private readonly SortedSet<StandInRow> _rows = new(Comparer<StandInRow>.Create((one, other) => RowKeys.Compare(one.Keys, other.Keys)));
    private DateTime _lastWrite;

    /// <summary>Reads a row, or a page of a query.</summary>
    public StandInResponse Read(StandInRequest request)
    {
        if (KeysInPath(request) is not { } keys)
        {
            return Query(request);
        }

        return Find(keys) is { } row ? Returning(200, row) : StandInResponse.TableError(404, "ResourceNotFound");
    }

    /// <summary>Applies all writes, or none. Returns a response for each, or only that of the first one that fails.</summary>
    public StandInResponse[] Write(params StandInRequest[] requests)
    {
        var keys = Array.ConvertAll(requests, request => KeysInPath(request) ?? RowKeys.In(request.Body));
        var found = Array.ConvertAll(keys, Find);
        for (var i = 0; i < requests.Length; i++)
        {
            if (RefusalOf(requests[i], found[i], i) is { } refusal)
            {
                return [refusal];
            }
        }

        return [.. requests.Select((request, i) => Apply(request, keys[i], found[i]))];
    }

    private static RowKeys? KeysInPath(StandInRequest request) => EntityAddress().Match(request.Resource) is { Success: true } address
        ? new RowKeys(RowFilter.Unquote(address.Groups["partition"].Value), RowFilter.Unquote(address.Groups["row"].Value))
        : null;

    private static StandInResponse? RefusalOf(StandInRequest request, StandInRow? found, int operation)
    {
        if (request.Method == "POST")
        {
            return found is null ? null : StandInResponse.TableError(409, "EntityAlreadyExists", operation);
        }

        // Without a condition, a replacement or a merge inserts a missing row.
        if (request.Header("If-Match") is not { } condition)
        {
            return null;
        }

        if (found is null)
        {
            return StandInResponse.TableError(404, "ResourceNotFound", operation);
        }

        return condition == "*" || condition == found.ETag
            ? null
            : StandInResponse.TableError(412, "UpdateConditionNotSatisfied", operation);
    }

    private static StandInResponse Returning(int status, StandInRow row) =>
        new(status, StandInResponse.Json, JsonSerializer.SerializeToUtf8Bytes(row.ToJson())) { Headers = { ["ETag"] = row.ETag } };

    // The prefix keeps the token of an empty key from being an empty header.
    private static string TokenOf(string key) => "1!" + Base64Url.EncodeToString(Encoding.UTF8.GetBytes(key));

    private static string KeyOf(string token) => Encoding.UTF8.GetString(Base64Url.DecodeFromChars(token.AsSpan(2)));

    [GeneratedRegex(@"\(PartitionKey=(?<partition>'([^']|'')*'), ?RowKey=(?<row>'([^']|'')*')\)$")]
    private static partial Regex EntityAddress();

    private StandInRow? Find(RowKeys keys) => _rows.TryGetValue(StandInRow.At(keys), out var row) ? row : null;

    private StandInResponse Apply(StandInRequest request, RowKeys keys, StandInRow? found)
    {
        if (found is not null)
        {
            _rows.Remove(found);
        }

        if (request.Method == "DELETE")
        {
            return new StandInResponse(204);
        }

        _lastWrite = new DateTime(Math.Max(DateTime.UtcNow.Ticks, _lastWrite.Ticks + 1), DateTimeKind.Utc);
        var entity = found is not null && request.Method is "PATCH" or "MERGE" ? found.MergedWith(request.Body) : request.Body;
        var row = new StandInRow(keys, entity, _lastWrite);
        _rows.Add(row);
        return request.Method == "POST" && request.Header("Prefer") != "return-no-content"
            ? Returning(201, row)
            : new StandInResponse(204) { Headers = { ["ETag"] = row.ETag } };
    }

    private StandInResponse Query(StandInRequest request)
    {
        var filter = RowFilter.Parse(request.Parameter("$filter"));
        var limit = request.Parameter("$top") is { } top ? Math.Min(int.Parse(top, CultureInfo.InvariantCulture), MaxPage) : MaxPage;
        var first = request.Parameter("NextPartitionKey") is { } partition
            ? new RowKeys(KeyOf(partition), KeyOf(request.Parameter("NextRowKey")!))
            : new RowKeys(filter.LeastPartition, "");
        var rows = _rows.GetViewBetween(StandInRow.At(first), End)
            .TakeWhile(row => !filter.EndsBefore(row.Keys.Partition))
            .Where(row => filter.Matches(row.TextOf))
            .Take(limit + 1)
            .ToList();

        var selected = request.Parameter("$select")?.Split(',');
        var page = new JsonObject { ["value"] = new JsonArray([.. rows.Take(limit).Select(row => row.ToJson(selected))]) };
        var response = new StandInResponse(200, StandInResponse.Json, JsonSerializer.SerializeToUtf8Bytes(page));
        if (rows.Count > limit)
        {
            response.Headers["x-ms-continuation-NextPartitionKey"] = TokenOf(rows[limit].Keys.Partition);
            response.Headers["x-ms-continuation-NextRowKey"] = TokenOf(rows[limit].Keys.Row);
        }

        return response;
    }
}
