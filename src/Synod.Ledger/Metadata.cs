using System.Diagnostics.CodeAnalysis;
using System.Runtime.Serialization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Synod.Ledger;

/// <summary>
/// The client's data about an account or a transaction: a map of strings. The leaf has only its salted hash, so it can be erased
/// (docs/reference/formats.md, "Metadata").
/// </summary>
[JsonConverter(typeof(MetadataConverter)), DataContract]
public sealed class Metadata : IEquatable<Metadata>
{
    /// <summary>The most pairs.</summary>
    public const int MaxPairs = 64;

    /// <summary>The most bytes of a key, in UTF-8.</summary>
    public const int MaxKeyBytes = 64;

    /// <summary>The most bytes of all pairs together, in binary form.</summary>
    public const int MaxBytes = 4_096;

    private readonly KeyValuePair<string, string>[] _pairs;

    private Metadata(KeyValuePair<string, string>[] pairs, int size) => (_pairs, Size) = (pairs, size);

    /// <summary>Metadata without pairs.</summary>
    public static Metadata None { get; } = new([], 0);

    /// <summary>The pairs, sorted by the bytes of their keys, each key once.</summary>
    [DataMember(IsRequired = true)]
    public IReadOnlyList<KeyValuePair<string, string>> Pairs
    {
        get => _pairs;

        // Newtonsoft.Json fills a property's initial value, which is usually the shared None. Without a setter it would drop the pairs.
        private init
        {
            if (!value.SequenceEqual(_pairs))
            {
                throw new SerializationException("To read stored metadata, call AddSynodSerialization() on the silo's services.");
            }
        }
    }

    /// <summary>True if there are no pairs.</summary>
    public bool IsEmpty => Size == 0 && Seal is null;

    /// <summary>The length of the binary form; 0 for empty metadata.</summary>
    internal int Size { get; }

    internal ReadOnlySpan<KeyValuePair<string, string>> Span => _pairs;

    /// <summary>The commitment and the length of metadata whose pairs are not known, as in an order; null for all other metadata.</summary>
    internal (Hash256 Commitment, int Size)? Seal { get; private init; }

    /// <summary>
    /// Creates metadata from pairs in any order. False, with the broken rule in <paramref name="problem"/>, if they are too many
    /// or too long, a key is empty or repeated, or a text is not well-formed.
    /// </summary>
    public static bool TryCreate(
        IEnumerable<KeyValuePair<string, string>> pairs, [NotNullWhen(true)] out Metadata? metadata, out string problem)
    {
        metadata = null;
        var sorted = pairs.ToArray();
        Array.Sort(sorted, static (x, y) => CompareUtf8(x.Key, y.Key));
        problem = Problem(sorted, out var size);
        if (problem.Length > 0)
        {
            return false;
        }

        metadata = sorted.Length == 0 ? None : new Metadata(sorted, size);
        return true;
    }

    /// <summary>Why some texts cannot be the keys of metadata, a sentence; null if they can.</summary>
    public static string? ProblemOfKeys(IReadOnlyCollection<string> keys)
    {
        ArgumentNullException.ThrowIfNull(keys);
        return keys.Count > MaxPairs
            ? $"There are at most {MaxPairs} keys."
            : keys.Select(key => Problem([new(key ?? "", "")], out _)).FirstOrDefault(problem => problem.Length > 0);
    }

    /// <summary>True if a pair has this key.</summary>
    public bool Has(string key) => Pairs.Any(pair => pair.Key == key);

    /// <inheritdoc/>
    public bool Equals(Metadata? other) => other is not null && Seal == other.Seal && Pairs.SequenceEqual(other.Pairs);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as Metadata);

    /// <inheritdoc/>
    public override int GetHashCode() => Pairs.Count == 0 ? 0 : HashCode.Combine(Pairs.Count, Pairs[0], Pairs[^1]);

    /// <summary>Metadata of which only the commitment and the length are known.</summary>
    internal static Metadata Sealed(Hash256 commitment, int size) => new([], size) { Seal = (commitment, size) };

    /// <summary>True if they are equal, or if one is sealed and the other is not empty.</summary>
    internal bool MayEqual(Metadata other) => (Seal ?? other.Seal) is null ? Equals(other) : !IsEmpty && !other.IsEmpty;

    private static string Problem(KeyValuePair<string, string>[] sorted, out int bytes)
    {
        bytes = sizeof(ushort);
        if (sorted.Length > MaxPairs)
        {
            return $"Metadata has at most {MaxPairs} pairs.";
        }

        for (var i = 0; i < sorted.Length; i++)
        {
            var (key, value) = sorted[i];
            if (!WellFormedText.IsValid(key) || !WellFormedText.IsValid(value))
            {
                return "Metadata must be well-formed Unicode.";
            }

            var keyBytes = Encoding.UTF8.GetByteCount(key);
            if (keyBytes is 0 or > MaxKeyBytes)
            {
                return $"A key of the metadata has 1 to {MaxKeyBytes} bytes.";
            }

            if (i > 0 && key == sorted[i - 1].Key)
            {
                return $"The metadata has the key '{key}' twice.";
            }

            bytes += 4 + keyBytes + Encoding.UTF8.GetByteCount(value);
        }

        return bytes > MaxBytes ? $"Metadata has at most {MaxBytes} bytes." : "";
    }

    // Compares UTF-8, whose order is that of code points. UTF-16 has another, since surrogates sort below U+E000.
    private static int CompareUtf8(string x, string y) => !x.AsSpan().ContainsAnyInRange('\uD800', '\uFFFF')
        ? string.CompareOrdinal(x, y)
        : Encoding.UTF8.GetBytes(x).AsSpan().SequenceCompareTo(Encoding.UTF8.GetBytes(y));
}

/// <summary>Metadata as a JSON object of strings. JSON's null is C#'s null: metadata that was erased.</summary>
public sealed class MetadataConverter : JsonConverter<Metadata>
{
    /// <inheritdoc/>
    public override Metadata Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        if (reader.TokenType != JsonTokenType.StartObject)
        {
            throw new JsonException("Metadata is an object of strings.");
        }

        var pairs = new List<KeyValuePair<string, string>>();
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            var key = reader.GetString()!;
            reader.Read();
            if (reader.TokenType != JsonTokenType.String)
            {
                throw new JsonException("Metadata is an object of strings.");
            }

            pairs.Add(new(key, reader.GetString()!));
        }

        return Metadata.TryCreate(pairs, out var metadata, out var problem) ? metadata : throw new JsonException(problem);
    }

    /// <inheritdoc/>
    public override void Write(Utf8JsonWriter writer, Metadata value, JsonSerializerOptions options)
    {
        ArgumentNullException.ThrowIfNull(writer);
        ArgumentNullException.ThrowIfNull(value);
        writer.WriteStartObject();
        foreach (var (key, text) in value.Pairs)
        {
            writer.WriteString(key, text);
        }

        writer.WriteEndObject();
    }
}
