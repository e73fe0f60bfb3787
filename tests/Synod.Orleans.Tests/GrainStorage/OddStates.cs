using System.Collections;
using System.Collections.ObjectModel;
using System.Runtime.Serialization;
using Newtonsoft.Json;
using Newtonsoft.Json.Converters;
using Newtonsoft.Json.Linq;

namespace Synod.Orleans.Tests.States;

// Applications have members without an id too, and the storage must cope with them.
#pragma warning disable ORLEANS0004

[GenerateSerializer]
internal sealed class Holder<T>
{
    [Id(0)]
    public T? Value { get; set; }
}

[GenerateSerializer]
internal sealed class Node
{
    [Id(0)]
    private Node? _favourite;

    [Id(1)]
    public Node? Parent { get; set; }

    [Id(2)]
    public List<Node> Children { get; set; } = [];

    public Node? Favourite() => _favourite;

    public void Favour(Node node) => _favourite = node;
}

[GenerateSerializer]
internal sealed class WithSharedInitialValues
{
    public static readonly List<string> Welcome = ["welcome"];
    public static readonly ByCard Card = new();

    [Id(0)]
    public List<string> Tags { get; set; } = Welcome;

    [Id(1)]
    public ByCard Payment { get; set; } = Card;
}

[GenerateSerializer]
internal sealed class Wired
{
    [Id(0)]
    private readonly List<int> _items = [];

    public Wired() => Items = _items.AsReadOnly();

    public ReadOnlyCollection<int> Items { get; }

    public int Last => _items[^1];

    public void Add(int item) => _items.Add(item);
}

[GenerateSerializer]
internal sealed class InCents
{
    [Id(0)]
    private decimal _owed;

    public decimal Owed => _owed / 100;

    public void Add(decimal cents) => _owed += cents;
}

[GenerateSerializer]
internal sealed class Annotated
{
    [Id(0), JsonProperty("n")]
    public int Number { get; set; } = 1;

    [Id(1), JsonConverter(typeof(StringEnumConverter))]
    public Tier Tier { get; set; } = Tier.Gold;

    [Id(2), JsonIgnore]
    public string? Secret { get; set; }

    [Id(3)]
    public int Loads { get; set; }

    [JsonExtensionData]
    public Dictionary<string, JToken> Rest { get; } = [];

    [OnDeserialized]
    internal void Count(StreamingContext context) => Loads++;
}

[GenerateSerializer]
internal sealed class OwnedList : List<int>
{
    [Id(0)]
    public string? Owner { get; set; }
}

[GenerateSerializer]
internal sealed record Order(int Number, IGrainWithStringKey? Buyer);

internal sealed class Purse(string currency)
{
    public string Currency { get; } = currency;

    public decimal Balance { get; set; }
}

[GenerateSerializer]
internal sealed class WithViews
{
    public static readonly Plan Free = new();

    [NonSerialized]
    private readonly Purse _purse = new("EUR");

    [Id(0)]
    private Plan _plan = Free;

    public Purse Purse => _purse;

    public Plan Current => _plan;

    public void Choose(Plan plan) => _plan = plan;
}

[GenerateSerializer]
internal sealed class Guarded
{
    [Id(0)]
    private readonly IList<int> _wrapped = [];

    [Id(1)]
    private readonly ICollection<int> _copied = [];

    public IReadOnlyList<int> Wrapped => _wrapped.AsReadOnly();

    public int[] Copied => [.. _copied];

    public void Add(int item)
    {
        _wrapped.Add(item);
        _copied.Add(item);
    }
}

[GenerateSerializer]
internal sealed class Tagged(IEnumerable<string> tags)
{
    [Id(0)]
    private readonly HashSet<string> _tags = new(tags, StringComparer.OrdinalIgnoreCase);

    public IReadOnlySet<string> Tags => _tags;
}

internal sealed class Sku(string code)
{
    [JsonProperty("c")]
    public string Code => code;
}

[GenerateSerializer]
internal sealed class WithTypeNames
{
    [Id(0), JsonProperty(ItemTypeNameHandling = TypeNameHandling.Auto)]
    public List<Payment> Payments { get; set; } = [];
}

[GenerateSerializer]
internal sealed class Normalized
{
    [Id(0)]
    public List<int> Items { get; set; } = [];

    [OnDeserialized]
    internal void Sort(StreamingContext context) => Items.Sort();
}

/// <summary>Like a list of F#, it is made only by a function of its module.</summary>
internal sealed class FSharpChain<T> : IEnumerable<T>
{
    private readonly List<T> _items;

    internal FSharpChain(List<T> items) => _items = items;

    public IEnumerator<T> GetEnumerator() => _items.GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}

internal static class ChainModule
{
    public static FSharpChain<T> OfSeq<T>(IEnumerable<T> source) => new(source.ToList());
}

/// <summary>Like a map of F#, it is made only from tuples.</summary>
internal sealed class TupleMap(IEnumerable<Tuple<string, int>> pairs)
    : ReadOnlyDictionary<string, int>(pairs.ToDictionary(pair => pair.Item1, pair => pair.Item2));

internal sealed class PrivatelyMade : ReadOnlyCollection<int>
{
    [JsonConstructor]
    private PrivatelyMade(IEnumerable<int> items)
        : base(items.ToList())
    {
    }

    public static PrivatelyMade Of(params int[] items) => new(items);
}

internal class Unmarked
{
    public int Number { get; set; } = 1;
}

internal sealed class MoreUnmarked : Unmarked;

internal sealed class Opaque
{
    private int _count;

    public Opaque Add()
    {
        _count++;
        return this;
    }

    public override string ToString() => $"{_count}";
}
