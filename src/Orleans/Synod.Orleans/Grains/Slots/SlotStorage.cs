using System.ComponentModel;
using Orleans.Storage;
using Synod.Consensus;

namespace Synod.Grains;

/// <summary>
/// Starts and stops the acceptors' grain storages with the silo, since they are not registered among its named storages. It also defines
/// the keys under which they store votes (docs/reference/formats.md, "Slot records in Azure tables").
/// </summary>
internal sealed class SlotStorage(ClusterPorts ports) : ILifecycleParticipant<ISiloLifecycle>
{
    /// <summary>The name of a slot's grain state. In Azure tables it is the row key.</summary>
    public const string StateName = "vote";

    // The type name in every stored vote's key. It differs from the slot grain's real type name, which has a prefix so that it cannot
    // collide with a grain type of the host application.
    private const string StoredType = "slot";

    /// <summary>The id under which a storage keeps a slot's state.</summary>
    public static GrainId RowOf(SlotGrainKey slot) => GrainId.Create(StoredType, slot.ToString());

    public void Participate(ISiloLifecycle observer)
    {
        var usable = ports.Acceptors.Plan.All.Select(place => place.Number).Where(number => ports.Votes.VotesOf(number) is not null);
        foreach (var storage in usable.Select(ports.SlotStorageOf).OfType<ILifecycleParticipant<ISiloLifecycle>>())
        {
            storage.Participate(observer);
        }
    }
}

/// <summary>The grain state of a slot: an acceptor's promise and vote. It is always stored as the binary slot record.</summary>
[GenerateSerializer, Alias("synod.SlotVotes")]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class SlotVotes
{
    [NonSerialized]
    private byte[]? _encoded;

    [NonSerialized]
    private SlotState? _decoded;

    /// <summary>The slot record (docs/reference/formats.md, "Slot record"); null before the first write.</summary>
    [Id(0)]
    public byte[]? Record
    {
        get => _encoded ??= Decoded is null ? null : SlotRecord.Encode(Decoded);
        set
        {
            _encoded = value;
            _decoded = null;
        }
    }

    /// <summary>
    /// The promise and vote to write, as an object. They are encoded into bytes only if a storage reads <see cref="Record"/>.
    /// </summary>
    internal SlotState? Decoded => _decoded;

    internal static SlotVotes Of(SlotState state) => new() { _decoded = state };
}

/// <summary>
/// Stores <see cref="SlotVotes"/> as the bare slot record, so that silos and a single server can open each other's tables.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class SlotVotesSerializer : IGrainStorageSerializer
{
    /// <inheritdoc/>
    public BinaryData Serialize<T>(T? input) => input is SlotVotes { Record: { } record }
        ? new BinaryData(record)
        : throw new ArgumentException($"This storage keeps {nameof(SlotVotes)} that have a record, nothing else.", nameof(input));

    /// <inheritdoc/>
    public T? Deserialize<T>(BinaryData input)
    {
        return (T)(object)new SlotVotes { Record = input.ToArray() };
    }
}
