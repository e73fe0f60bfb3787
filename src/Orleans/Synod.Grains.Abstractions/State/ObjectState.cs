using System.Globalization;
using Newtonsoft.Json;
using Newtonsoft.Json.Linq;
using Synod.Proofs;

namespace Synod.Grains;

/// <summary>Reads a value of grain state that is one JSON object. Unless a subclass writes too, Newtonsoft.Json writes the value.</summary>
internal abstract class ObjectState : JsonConverter
{
    public override bool CanWrite => false;

    public override bool CanConvert(Type objectType) => true;

    public override void WriteJson(JsonWriter writer, object? value, JsonSerializer serializer) => throw new NotSupportedException();

    public override object? ReadJson(JsonReader reader, Type objectType, object? existingValue, JsonSerializer serializer)
    {
        if (reader.TokenType == JsonToken.Null)
        {
            return null;
        }

        // The reader would rewrite a string that looks like a date.
        var path = reader.Path;
        var dates = reader.DateParseHandling;
        reader.DateParseHandling = DateParseHandling.None;
        var json = JObject.Load(reader);
        reader.DateParseHandling = dates;
        if ((string?)json["$ref"] is { } shared)
        {
            return StateReferences.Find(serializer, shared, path);
        }

        var value = Read(json, objectType) ?? throw new JsonSerializationException(
            $"The grain state has no content at '{path}', because Synod 1.4, or a silo without AddSynodSerialization(), did not store it. "
            + "Rename or remove the property of your state that holds it, and read the value from the ledger again.");
        StateReferences.Add(serializer, (string?)json["$id"], value);
        return value;
    }

    // Without regard to case, since an application may have a naming strategy.
    protected static JToken? Member(JToken json, string name) => ((JObject)json).GetValue(name, StringComparison.OrdinalIgnoreCase);

    protected static JArray? Items(JToken json, string name) =>
        Member(json, name) is JObject typed ? typed["$values"] as JArray : Member(json, name) as JArray;

    /// <returns>The value; null if the object lacks its content.</returns>
    protected abstract object? Read(JObject json, Type type);
}

/// <summary>A converter, since Newtonsoft.Json cannot create metadata, and would try to fill a property's initial value.</summary>
internal sealed class MetadataState : ObjectState
{
    protected override object? Read(JObject json, Type type) =>
        Items(json, nameof(Metadata.Pairs))?.Select(PairOf) is not { } pairs ? null
        : Metadata.TryCreate(pairs, out var metadata, out var problem) ? metadata
        : throw new JsonSerializationException(problem);

    private static KeyValuePair<string, string> PairOf(JToken pair) => new((string)Member(pair, "Key")!, (string)Member(pair, "Value")!);
}

/// <param name="isIncidental">True if a hash without digits is read as <see cref="Hash256.Zero"/>, and false if it is refused.</param>
internal sealed class HashState(bool isIncidental) : ObjectState
{
    protected override object? Read(JObject json, Type type) => (string?)Member(json, "Value") switch
    {
        null => isIncidental ? Hash256.Zero : null,
        var text when Hash256.TryParse(text, out var hash) => hash,
        var text => throw new JsonSerializationException($"'{text}' is not a SHA-256 digest."),
    };
}

/// <summary>Stores a value as its <see cref="TextForm"/>, inside an object: a bare string that looks like a date is read as one.</summary>
internal sealed class TextState(TextForm form) : ObjectState
{
    // The name of a chart's own property, so that a chart of version 1.4 has it too.
    private const string Text = nameof(Chart.Text);

    /// <summary>For <see cref="ReadOnlyMemory{T}"/>, of which Newtonsoft.Json writes only the length.</summary>
    public static TextState Bytes { get; } = new(new(
        bytes => Convert.ToBase64String(((ReadOnlyMemory<byte>)bytes).Span),
        text => new ReadOnlyMemory<byte>(Convert.FromBase64String(text))));

    public override bool CanWrite => true;

    public override void WriteJson(JsonWriter writer, object? value, JsonSerializer serializer) =>
        new JObject { [Text] = form.Write(value!) }.WriteTo(writer);

    protected override object? Read(JObject json, Type type) =>
        ((string?)Member(json, Text) ?? (type == typeof(MemberList) ? TextOfMembers(json) : null)) is { } text ? form.Read(text) : null;

    // Version 1.4 stored the properties of a member list.
    private static string TextOfMembers(JObject list)
    {
        var founded = DateTimeOffset.Parse((string)Member(list, nameof(MemberList.Founded))!, CultureInfo.InvariantCulture);
        string[] lines =
        [
            $"synod members {Member(list, nameof(MemberList.Version))}",
            $"ledger {Member(list, nameof(MemberList.Origin))} {founded.UtcDateTime.ToString("s", CultureInfo.InvariantCulture)}Z",
            .. from member in Items(list, nameof(MemberList.Members))!
               let key = VerifierKey.Parse((string)Member(member, "Key")!)
               select MemberList.LineOf(key.Name, (string?)Member(member, "Address"), key.PublicKey.Span),
            .. from issuer in Items(list, nameof(MemberList.Issuers))! select $"issuer {Member(issuer, "Item1")} {Member(issuer, "Item2")}",
        ];
        return string.Concat(lines.Select(line => line + "\n"));
    }
}
