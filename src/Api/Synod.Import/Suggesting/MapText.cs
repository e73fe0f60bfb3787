using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace Synod.Import;

/// <summary>Writes a suggested mapping for a person to read and change: a field a line, with remarks above.</summary>
internal static class MapText
{
    // Long lists are broken into a line for each item.
    private const int MaxLine = 110;

    // Fields with their defaults, which are left out.
    private static readonly string[] Defaults =
        ["\"delimiter\": \"\"", "\"quote\": \"\\\"\"", "\"order\": \"oldest-first\"", "\"twoDigitYearsFrom\": 2000", "\"reference\": \"\""];

    /// <summary>The mapping's text.</summary>
    public static string Write(Suggestion suggestion)
    {
        var text = new StringBuilder("// Found by `synod import --suggest`. docs/reference/import-mapping.md explains every field.\n");
        foreach (var question in suggestion.Questions)
        {
            text.Append("// OPEN: ").Append(OfOneLine(question.Text)).Append('\n');
        }

        using var json = JsonDocument.Parse(JsonSerializer.Serialize(suggestion.Document, MapWritingJson.Default.MapDocument2));
        Write(text, json.RootElement, "", "", suggestion.Remarks);
        return text.Append('\n').ToString();
    }

    private static void Write(
        StringBuilder text, JsonElement value, string path, string indent, IReadOnlyDictionary<string, string> remarks)
    {
        var line = OneLine(value);
        var isOpen = path is "" or "transaction";
        if (value.ValueKind is not (JsonValueKind.Object or JsonValueKind.Array)
            || (!isOpen && line.Length + indent.Length + path.Length <= MaxLine))
        {
            text.Append(line);
            return;
        }

        var isObject = value.ValueKind == JsonValueKind.Object;
        var deeper = indent + "  ";
        var items = isObject
            ? Fields(value)
            : value.EnumerateArray().Select(item => (Name: "", Value: item));
        text.Append(isObject ? '{' : '[');
        var separator = "\n";
        foreach (var (name, item) in items)
        {
            var itemPath = path.Length == 0 ? name : $"{path}.{name}";
            text.Append(separator);
            if (remarks.GetValueOrDefault(itemPath) is { Length: > 0 } remark)
            {
                text.Append(deeper).Append("// ").Append(OfOneLine(remark)).Append('\n');
            }

            text.Append(deeper).Append(isObject ? Quoted(name) + ": " : "");
            Write(text, item, itemPath, deeper, remarks);
            separator = ",\n";
        }

        text.Append('\n').Append(indent).Append(isObject ? '}' : ']');
    }

    // A name from the file must not end its comment.
    private static string OfOneLine(string comment) => comment.ReplaceLineEndings(" ");

    private static string OneLine(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Object => "{ " + string.Join(", ", Fields(value).Select(f => $"{Quoted(f.Name)}: {OneLine(f.Value)}")) + " }",
        JsonValueKind.Array => "[" + string.Join(", ", value.EnumerateArray().Select(OneLine)) + "]",
        JsonValueKind.String => Quoted(value.GetString()!),
        _ => value.GetRawText(),
    };

    private static IEnumerable<(string Name, JsonElement Value)> Fields(JsonElement value) => value.EnumerateObject()
        .Where(p => !Defaults.Contains($"{Quoted(p.Name)}: {OneLine(p.Value)}"))
        .Select(p => (p.Name, p.Value));

    private static string Quoted(string text) => $"\"{JsonEncodedText.Encode(text, JavaScriptEncoder.UnsafeRelaxedJsonEscaping)}\"";
}
