namespace Synod.Grains;

/// <summary>The operations of a shard that a silo knows. It begins with all those of the engine.</summary>
internal sealed class OperationCatalog
{
    private static readonly OperationCodec[] OfEngine =
    [
        .. typeof(ShardOperation).Assembly.GetTypes().Where(type => type.IsSubclassOf(typeof(ShardOperation)) && !type.IsAbstract)
            .Select(type => new OperationCodec(type)),
    ];

    private readonly Dictionary<string, OperationCodec> _byName = [];
    private readonly Dictionary<Type, OperationCodec> _byType = [];

    public OperationCatalog() => Array.ForEach(OfEngine, Add);

    public IEnumerable<OperationCodec> All => _byName.Values;

    /// <exception cref="InvalidOperationException">Another operation has the same alias.</exception>
    public void Add(OperationCodec codec)
    {
        if (!_byName.TryAdd(codec.Name, codec))
        {
            throw new InvalidOperationException($"{codec.Type.Name} and {_byName[codec.Name].Type.Name} have the same [WireName].");
        }

        _byType.Add(codec.Type, codec);
    }

    public OperationCodec CodecOf(ShardOperation operation) => _byType[operation.GetType()];

    /// <exception cref="NotSupportedException">This version has no operation with that alias.</exception>
    public OperationCodec CodecOf(string name) =>
        _byName.GetValueOrDefault(name) ?? throw new NotSupportedException($"The operation {name} is unknown.");
}
