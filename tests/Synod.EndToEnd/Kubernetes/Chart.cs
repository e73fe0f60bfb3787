using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Synod.EndToEnd.Kubernetes;

/// <summary>The objects that Helm makes of the chart, for the release "synod" in the namespace "books".</summary>
internal sealed record Chart(JsonNode[] Objects)
{
    public static string Folder { get; } = Checkout.PathOf("infra/helm");

    /// <summary>The spec of the StatefulSet.</summary>
    public JsonNode Machines => SpecOf("StatefulSet");

    public static Task<Chart> RenderAsync(params string[] options) => RenderFromAsync(Folder, options);

    /// <summary>Renders it without its hooks, unless the options have <c>--no-hooks=false</c>.</summary>
    public static async Task<Chart> RenderFromAsync(string folder, params string[] options)
    {
        const string Line = "helm template synod --no-hooks --set backup.none=true,plaintext=true \"$@\" --namespace books "
            + "| kubectl annotate --local -f - read=yes -o json";
        using var json = new MemoryStream(
            Encoding.UTF8.GetBytes(await Tool.RunAsync("bash", ["-o", "pipefail", "-c", Line, "bash", folder, .. options])));
        return new Chart((await JsonSerializer.DeserializeAsyncEnumerable<JsonNode>(json, topLevelValues: true).ToArrayAsync())!);
    }

    public JsonNode SpecOf(string kind) => Objects.Single(one => one.Text("kind") == kind).At("spec");
}

/// <summary>Reads the fields of an object by paths such as <c>template.spec</c>.</summary>
internal static class Fields
{
    public static JsonNode At(this JsonNode node, string path) => Find(node, path) ?? throw new KeyNotFoundException(path);

    public static string? Text(this JsonNode node, string path) => Find(node, path)?.ToString();

    public static JsonNode[] Items(this JsonNode node, string path) => [.. (Find(node, path)?.AsArray() ?? []).OfType<JsonNode>()];

    public static string[] Words(this JsonNode node, string path) => [.. node.Items(path).Select(word => word.ToString())];

    private static JsonNode? Find(JsonNode? node, string path) => path.Split('.').Aggregate(node, (above, name) => above?[name]);
}
