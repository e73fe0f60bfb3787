using Newtonsoft.Json;

namespace Synod.Grains;

/// <summary>
/// Reads a read-only list without regard to its <c>$type</c>. That may name a class which the compiler made for a collection expression,
/// and which Orleans does not allow.
/// </summary>
internal static class ListState
{
    private static readonly Type[] Lists = [typeof(IReadOnlyList<>), typeof(IReadOnlyCollection<>), typeof(ValueList<>)];

    /// <summary>The converter of a type; null if it is not a read-only list.</summary>
    public static JsonConverter? Of(Type type) =>
        ItemOf(type) is { } item ? (JsonConverter?)Activator.CreateInstance(typeof(Reader<>).MakeGenericType(item)) : null;

    public static Type? ItemOf(Type type) => type == typeof(TransferList) ? typeof(Transfer)
        : type.IsGenericType && Lists.Contains(type.GetGenericTypeDefinition()) ? type.GenericTypeArguments[0] : null;

    private sealed class Reader<T> : JsonConverter
    {
        public override bool CanWrite => false;

        public override bool CanConvert(Type objectType) => true;

        public override void WriteJson(JsonWriter writer, object? value, JsonSerializer serializer) => throw new NotSupportedException();

        public override object? ReadJson(JsonReader reader, Type objectType, object? existingValue, JsonSerializer serializer)
        {
            if (reader.TokenType != JsonToken.StartObject)
            {
                return serializer.Deserialize<List<T>>(reader) is { } items ? AsList(items, objectType, existingValue) : null;
            }

            var path = reader.Path;
            string? id = null;
            object? list = null;
            while (reader.Read() && reader.Value is string name && reader.Read())
            {
                switch (name)
                {
                    case "$id":
                        id = (string?)reader.Value;
                        break;
                    case "$ref":
                        list = StateReferences.Find(serializer, (string)reader.Value!, path);
                        break;
                    case "$values":
                        list = AsList(serializer.Deserialize<List<T>>(reader)!, objectType, existingValue);
                        break;
                    default:
                        reader.Skip();
                        break;
                }
            }

            StateReferences.Add(serializer, id, list ?? throw new JsonSerializationException($"The list at '{path}' has no $values."));
            return list;
        }

        private static object AsList(List<T> items, Type type, object? initial)
        {
            // The property may have no setter. Newtonsoft.Json fills its list, too.
            if (initial is ICollection<T> { IsReadOnly: false } filled)
            {
                filled.Clear();
                items.ForEach(filled.Add);
                return filled;
            }

            return type.IsInterface ? items : Activator.CreateInstance(type, [items])!;
        }
    }
}
