using System.Text.Json;
using System.Xml.Linq;

namespace Synod.Gateway.Tests;

/// <summary>The XML documentation of the client's models, which the build puts beside the tests.</summary>
internal static class ModelComments
{
    private static readonly Lazy<ILookup<string, string>> Summaries = new(() => Read("Synod.Client.xml")
        .Concat(Read("Synod.Ledger.xml"))
        .ToLookup(summary => (string)summary.Parent!.Attribute("name")!, MarkdownOf));

    /// <summary>The summary of a type, in Markdown; null if it has none.</summary>
    public static string? Of(Type model) => Summaries.Value[$"T:{model.FullName}"].FirstOrDefault();

    /// <summary>The summary of a property, in Markdown; null if it has none.</summary>
    public static string? Of(Type model, string property) => Summaries.Value[$"P:{model.FullName}.{property}"].FirstOrDefault();

    private static IEnumerable<XElement> Read(string file) =>
        XDocument.Load(Path.Combine(AppContext.BaseDirectory, file), LoadOptions.PreserveWhitespace).Descendants("summary");

    private static string MarkdownOf(XElement summary) =>
        string.Join(' ', string.Concat(summary.Nodes().Select(TextOf)).Split([' ', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries));

    // References to .NET types mean nothing over HTTP, and belong in remarks. DocumentTests finds one that is left as XML here.
    private static string TextOf(XNode node) => node switch
    {
        XText text => text.Value,
        XElement { Name.LocalName: "c" } code => $"`{code.Value}`",
        XElement { Name.LocalName: "paramref" } other => $"`{JsonNamingPolicy.CamelCase.ConvertName((string)other.Attribute("name")!)}`",
        _ => node.ToString(),
    };
}
