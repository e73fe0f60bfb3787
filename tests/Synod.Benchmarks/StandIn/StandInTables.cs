using System.Text.Json;
using System.Text.Json.Nodes;

namespace Synod.Benchmarks.StandIn;

/// <summary>The table service of one account.</summary>
internal sealed class StandInTables
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, StandInTable> _tables = new(StringComparer.OrdinalIgnoreCase);

    public StandInResponse Answer(StandInRequest request)
    {
        lock (_lock)
        {
            return NameOf(request) switch
            {
                "Tables" when request.Method == "POST" => Create(request),
                "Tables" when request.Method == "DELETE" => Drop(request),
                "Tables" => List(request),
                "$batch" => TableBatch.Join(Write(TableBatch.Parse(request.Body))),
                var name when request.Method == "GET" => _tables.GetValueOrDefault(name)?.Read(request) ?? NoTable(),
                _ => Write(request)[0],
            };
        }
    }

    private static string NameOf(StandInRequest request) => request.Resource.Split('(', 2)[0];

    private static StandInResponse NoTable() => StandInResponse.TableError(404, "TableNotFound");

    private StandInResponse[] Write(params StandInRequest[] requests) =>
        _tables.GetValueOrDefault(NameOf(requests[0]))?.Write(requests) ?? [NoTable()];

    private StandInResponse Create(StandInRequest request)
    {
        if (!_tables.TryAdd((string)JsonNode.Parse(request.Body)!["TableName"]!, new StandInTable()))
        {
            return StandInResponse.TableError(409, "TableAlreadyExists");
        }

        return request.Header("Prefer") == "return-no-content" ? new(204) : new(201, StandInResponse.Json, request.Body);
    }

    private StandInResponse Drop(StandInRequest request) => _tables.Remove(RowFilter.Unquote(request.Resource["Tables(".Length..^1]))
        ? new StandInResponse(204)
        : StandInResponse.TableError(404, "ResourceNotFound");

    private StandInResponse List(StandInRequest request)
    {
        var filter = RowFilter.Parse(request.Parameter("$filter"));
        var tables = _tables.Keys.Where(name => filter.Matches(_ => name)).Select(name => new { TableName = name });
        return new(200, StandInResponse.Json, JsonSerializer.SerializeToUtf8Bytes(new { value = tables }));
    }
}
