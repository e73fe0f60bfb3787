using System.Buffers.Binary;
using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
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

    // The binary form, which goes from the parser to the block and the index unchanged. Strings are made only on demand.
    private readonly byte[] _bytes;
    private KeyValuePair<string, string>[]? _pairs;

    // Boxed, since nearly all metadata has none.
    private readonly StrongBox<(Hash256 Commitment, int Size)>? _seal;

    private Metadata(byte[] bytes, StrongBox<(Hash256, int)>? seal = null)
    {
        _bytes = bytes;
        _seal = seal;
    }

    /// <summary>Metadata without pairs.</summary>
    public static Metadata None { get; } = new([0, 0]);

    /// <summary>The pairs, sorted by the bytes of their keys, each key once.</summary>
    [DataMember(IsRequired = true)]
    public IReadOnlyList<KeyValuePair<string, string>> Pairs
    {
        get => _pairs ??= DecodePairs();

        // Newtonsoft.Json fills a property's initial value, which is usually the shared None. Without a setter it would drop the pairs.
        private init
        {
            if (!value.SequenceEqual(Pairs))
            {
                throw new SerializationException("To read stored metadata, call AddSynodSerialization() on the silo's services.");
            }
        }
    }

    /// <summary>True if there are no pairs.</summary>
    public bool IsEmpty => Count == 0 && _seal is null;

    /// <summary>The length of the binary form; 0 for empty metadata.</summary>
    internal int Size => _seal?.Value.Size ?? (Count == 0 ? 0 : _bytes.Length);

    /// <summary>The number of pairs.</summary>
    internal int Count => BinaryPrimitives.ReadUInt16BigEndian(_bytes);

    /// <summary>The binary form: the number of pairs, and the pairs.</summary>
    internal ReadOnlySpan<byte> Bytes => _bytes;

    /// <summary>The commitment and the length of metadata whose pairs are not known, as in an order; null for all other metadata.</summary>
    internal (Hash256 Commitment, int Size)? Seal => _seal?.Value;

    /// <summary>Creates metadata from pairs in any order, as in <c>Metadata.Of(("item", "Atlas"), ("size", "A4"))</c>.</summary>
    /// <exception cref="ArgumentException">The pairs break a rule of <see cref="TryCreate"/>.</exception>
    public static Metadata Of(params (string Key, string Value)[] pairs)
    {
        ArgumentNullException.ThrowIfNull(pairs);
        return TryCreate(pairs.Select(pair => KeyValuePair.Create(pair.Key, pair.Value)), out var metadata, out var problem)
            ? metadata
            : throw new ArgumentException(problem, nameof(pairs));
    }

    /// <summary>
    /// Creates metadata from pairs in any order. False, with the broken rule in <paramref name="problem"/>, if they are too many
    /// or too long, a key is empty or repeated, or a text is not well-formed.
    /// </summary>
    public static bool TryCreate(
        IEnumerable<KeyValuePair<string, string>> pairs, [NotNullWhen(true)] out Metadata? metadata, out string problem)
    {
        ArgumentNullException.ThrowIfNull(pairs);
        var builder = new MetadataBuilder(stackalloc byte[MetadataBuilder.UsualBytes]);
        foreach (var (key, value) in pairs)
        {
            builder.Add(key, value);
        }

        return builder.TryBuild(out metadata, out problem);
    }

    /// <summary>Why some texts cannot be the keys of metadata, a sentence; null if they can.</summary>
    public static string? ProblemOfKeys(IReadOnlyCollection<string> keys)
    {
        ArgumentNullException.ThrowIfNull(keys);
        return keys.Count > MaxPairs
            ? $"There are at most {MaxPairs} keys."
            : keys.Select(key => TryCreate([new(key ?? "", "")], out _, out var problem) ? null : problem)
                .FirstOrDefault(problem => problem is not null);
    }

    /// <summary>True if a pair has this key.</summary>
    public bool Has(string key) => Pairs.Any(pair => pair.Key == key);

    /// <summary>The value of a key; null if no pair has it.</summary>
    public string? GetValueOrDefault(string key) => Pairs.FirstOrDefault(pair => pair.Key == key).Value;

    /// <inheritdoc/>
    public bool Equals(Metadata? other) => other is not null && Seal == other.Seal && Bytes.SequenceEqual(other.Bytes);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as Metadata);

    /// <inheritdoc/>
    public override int GetHashCode()
    {
        var hash = default(HashCode);
        hash.AddBytes(_bytes);
        return hash.ToHashCode();
    }

    /// <summary>The metadata of pairs that are valid and sorted, in binary form.</summary>
    internal static Metadata OfChecked(int count, ReadOnlySpan<byte> pairs) => count == 0 ? None : new([0, (byte)count, .. pairs]);

    /// <summary>Metadata of which only the commitment and the length are known.</summary>
    internal static Metadata Sealed(Hash256 commitment, int size) => new(None._bytes, new((commitment, size)));

    /// <summary>True if they are equal, or if one is sealed and the other is not empty.</summary>
    internal bool MayEqual(Metadata other) => (Seal ?? other.Seal) is null ? Equals(other) : !IsEmpty && !other.IsEmpty;

    private KeyValuePair<string, string>[] DecodePairs()
    {
        var pairs = new KeyValuePair<string, string>[Count];
        var next = 0;
        foreach (var pair in new Utf8Pairs(this))
        {
            pairs[next++] = new(Encoding.UTF8.GetString(pair.Key), Encoding.UTF8.GetString(pair.Value));
        }

        return pairs;
    }
}

/// <summary>Metadata as a JSON object of strings. JSON's null is C#'s null: metadata that was erased.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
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
        foreach (var pair in new Utf8Pairs(value))
        {
            writer.WriteString(pair.Key, pair.Value);
        }

        writer.WriteEndObject();
    }
}
