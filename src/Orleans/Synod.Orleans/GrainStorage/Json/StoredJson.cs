using System.Text.Json;

namespace Synod.Orleans;

/// <summary>A value in a stored state, with Newtonsoft.Json's metadata. An absent one stands for its type's default.</summary>
/// <remarks>The tree is that of System.Text.Json, which keeps the text of numbers and dates until their type is known.</remarks>
internal readonly struct StoredJson(JsonElement json)
{
    public const string IdName = "$id";
    public const string TypeName = "$type";
    public const string ReferenceName = "$ref";
    public const string ValueName = "$value";
    public const string ItemsName = "$values";

    /// <summary>Lists the members whose value is a default that Orleans' JSON serializer could not read.</summary>
    public const string DefaultsName = "$defaults";

    private static readonly JsonDocumentOptions Deep = new() { MaxDepth = 1_000 };

    /// <summary>True if this is what a property has shown of a private collection. Its type may be that of a wrapper or a copy.</summary>
    public bool IsView { get; init; }

    public bool IsAbsent => json.ValueKind == JsonValueKind.Undefined;

    public bool IsNull => json.ValueKind == JsonValueKind.Null;

    public bool IsObject => json.ValueKind == JsonValueKind.Object;

    public string Text => json.GetRawText();

    // Metadata is known by its position, so that a dictionary can have keys of the same names.
    public string? Id => TextAt(0, IdName);

    public string? Type => TextAt(Id is null ? 0 : 1, TypeName);

    public string? Reference => IsObject && json.GetPropertyCount() == 1 ? TextAt(0, ReferenceName) : null;

    /// <summary>The primitive value, without the object that names its type.</summary>
    public StoredJson Value => IsObject && json.TryGetProperty(ValueName, out var value) ? new(value) : this;

    public IEnumerable<StoredJson> Items =>
        (IsObject && json.TryGetProperty(ItemsName, out var items) ? items : json).EnumerateArray().Select(item => new StoredJson(item));

    public IEnumerable<(string Name, StoredJson Value)> Entries => json.EnumerateObject()
        .Skip((Id is null ? 0 : 1) + (Type is null ? 0 : 1))
        .Select(property => (property.Name, new StoredJson(property.Value)));

    private IEnumerable<StoredJson> Children => json.ValueKind switch
    {
        JsonValueKind.Object => Entries.Select(entry => entry.Value),
        JsonValueKind.Array => Items,
        _ => [],
    };

    public static StoredJson Parse(BinaryData data) => new(JsonElement.Parse(data.ToMemory().Span, Deep));

    /// <summary>The value, if it is of a common type and no setting of Newtonsoft.Json bears on it; otherwise null.</summary>
    public object? ToPlain(Type type) => json.ValueKind switch
    {
        JsonValueKind.True or JsonValueKind.False when type == typeof(bool) => json.GetBoolean(),
        JsonValueKind.Number when type == typeof(int) && json.TryGetInt32(out var small) => small,
        JsonValueKind.Number when type == typeof(long) && json.TryGetInt64(out var large) => large,
        JsonValueKind.String when type == typeof(string) && Text is var quoted && !quoted.Contains('\\') => quoted[1..^1],
        _ => null,
    };

    /// <summary>The members of an object by their names, with those that <see cref="DefaultsName"/> lists.</summary>
    public Dictionary<string, StoredJson> ToMembers()
    {
        var members = new Dictionary<string, StoredJson>();
        foreach (var (name, value) in Entries.Where(entry => entry.Name != DefaultsName))
        {
            members[name] = value;
        }

        if (json.TryGetProperty(DefaultsName, out var defaults))
        {
            // The list may be stale: after a rollback, Orleans' serializer keeps it as extension data.
            foreach (var name in defaults.EnumerateArray())
            {
                members.TryAdd(name.GetString()!, default);
            }
        }

        return members;
    }

    /// <summary>Adds this value and all within it that have an id.</summary>
    public Dictionary<string, StoredJson> AddTo(Dictionary<string, StoredJson> byId)
    {
        if (Id is { } id)
        {
            byId.TryAdd(id, this);
        }

        foreach (var child in Children)
        {
            child.AddTo(byId);
        }

        return byId;
    }

    private string? TextAt(int position, string name) =>
        IsObject && json.EnumerateObject().ElementAtOrDefault(position) is { Value.ValueKind: JsonValueKind.String } property
        && property.NameEquals(name)
            ? property.Value.GetString()
            : null;
}
