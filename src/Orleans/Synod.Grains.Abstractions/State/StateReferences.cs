using Newtonsoft.Json;

namespace Synod.Grains;

/// <summary>The state has an instance once, with an <c>$id</c>. Its other occurrences are a <c>$ref</c> to that.</summary>
internal static class StateReferences
{
    public static void Add(JsonSerializer serializer, string? id, object value)
    {
        if (id is not null)
        {
            serializer.ReferenceResolver!.AddReference(serializer, id, value);
        }
    }

    public static object Find(JsonSerializer serializer, string id, string path) =>
        serializer.ReferenceResolver!.ResolveReference(serializer, id)
        ?? throw new JsonSerializationException($"The grain state at '{path}' refers to a value in a property that was not read.");
}
