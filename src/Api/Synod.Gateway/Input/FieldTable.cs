using System.Text.Json;

namespace Synod.Gateway;

/// <summary>Reads a field into a value, and returns the changed value.</summary>
internal delegate T FieldSetter<T>(T value, ref Utf8JsonReader json, ref JsonFields fields, int field, BodyContext context);

/// <summary>One field of a table.</summary>
internal sealed record FieldRow(string Name, FieldType Type, string? Description = null, bool IsRequired = false);

/// <summary>The fields of an object in a request. Its reader and its OpenAPI schema both derive from the table.</summary>
internal abstract record FieldTable(string? Description) : FieldType(JsonKind.Object)
{
    /// <summary>The fields, in the order in which their errors are reported.</summary>
    public FieldRow[] Rows { get; protected init; } = [];

    /// <summary>The fields that the schema lists first, where its order differs from that of the errors.</summary>
    public string[] ListedFirst { get; init; } = [];

    /// <summary>The optional fields whose null the reader refuses, so that the schema does not allow it.</summary>
    public string[] NeverNull { get; init; } = [];
}

/// <summary>A table whose fields are read into a <typeparamref name="T"/>. Adding a field returns a new table.</summary>
internal sealed record FieldTable<T>(string? Description = null) : FieldTable(Description)
{
    private FieldNames Names { get; init; } = new();

    private FieldSetter<T>[] Setters { get; init; } = [];

    public FieldTable<T> Required<TField>(string name, FieldType<TField> type, Func<T, TField, T> set, string? description = null) =>
        Add(new(name, type, description, IsRequired: true), SetterOf(type, set));

    public FieldTable<T> Optional<TField>(string name, FieldType<TField> type, Func<T, TField, T> set, string? description = null) =>
        Add(new(name, type, description), SetterOf(type, set));

    /// <summary>Adds a field whose reader needs the value so far.</summary>
    public FieldTable<T> Add(FieldRow row, FieldSetter<T> set) =>
        this with { Rows = [.. Rows, row], Names = Names.And(row.Name), Setters = [.. Setters, set] };

    /// <summary>Reads an object that has no rules between its fields. Absent fields keep their defaults.</summary>
    public T Read(ref Utf8JsonReader json, InputErrors errors, T defaults, BodyContext context = default)
    {
        _ = TryRead(ref json, errors, ref defaults, out _, context);
        return defaults;
    }

    /// <summary>Reads an object into a value; false, with an error, if there is no object. The fields serve for further checks.</summary>
    public bool TryRead(ref Utf8JsonReader json, InputErrors errors, ref T value, out JsonFields fields, BodyContext context = default)
    {
        var isObject = TryReadPresent(ref json, errors, ref value, out fields, context);
        if (isObject)
        {
            RefuseMissing(ref fields);
        }

        return isObject;
    }

    /// <summary>The first half of <see cref="TryRead"/>, for a check that comes before <see cref="RefuseMissing"/>.</summary>
    public bool TryReadPresent(ref Utf8JsonReader json, InputErrors errors, ref T value, out JsonFields fields, BodyContext context)
    {
        fields = new JsonFields(Names, errors);
        var isObject = fields.Enter(ref json);
        while (isObject && fields.TryNext(ref json, out var field))
        {
            value = Setters[field](value, ref json, ref fields, field, context);
        }

        return isObject;
    }

    public void RefuseMissing(ref JsonFields fields)
    {
        for (var field = 0; field < Rows.Length; field++)
        {
            if (Rows[field].IsRequired)
            {
                fields.Require(field, Rows[field].Type.Rule);
            }
        }
    }

    private static FieldSetter<T> SetterOf<TField>(FieldType<TField> type, Func<T, TField, T> set) =>
        (value, ref json, ref fields, field, context) => set(value, type.Read(ref json, ref fields, field, context));
}
