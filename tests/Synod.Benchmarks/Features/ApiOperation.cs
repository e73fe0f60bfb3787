using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Synod.Benchmarks.Features;

/// <summary>An operation of <c>docs/openapi.json</c>.</summary>
internal sealed partial record ApiOperation(string Id, HttpMethod Method, string Template)
{
    public static IReadOnlyList<ApiOperation> ReadAll()
    {
        var document = JsonNode.Parse(File.ReadAllText(Checkout.PathOf("docs/openapi.json")))!;
        return
        [
            .. from path in document["paths"]!.AsObject()
               from method in path.Value!.AsObject()
               where method.Value is JsonObject
               select new ApiOperation((string)method.Value!["operationId"]!, HttpMethod.Parse(method.Key), path.Key),
        ];
    }

    /// <summary>The ids of the operations that no row calls through HTTP.</summary>
    public static string[] FindUntimed(IEnumerable<Feature> features) =>
        [.. ReadAll().Select(operation => operation.Id).Except(features.Where(row => row.Has(Way.Http)).Select(row => row.Operation!))];

    public bool Matches(ApiCall call)
    {
        // Only the name of a tile has slashes.
        var pattern = Parameter().Replace(Template, parameter => parameter.Value == "{tile}" ? ".+" : "[^/]+");
        return call.Method == Method && Regex.IsMatch(call.Path.Split('?')[0], $"^{pattern}$");
    }

    [GeneratedRegex(@"\{\w+\}")]
    private static partial Regex Parameter();
}
